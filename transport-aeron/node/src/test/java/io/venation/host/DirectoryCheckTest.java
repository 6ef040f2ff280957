package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.host.internal.byzantine.ProvenLies;
import io.venation.host.internal.store.KeptFrames;
import io.venation.overlay.Member;
import io.venation.overlay.internal.Overlay;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes with damaged files. */
@Timeout(120)
final class DirectoryCheckTest {
    @TempDir
    private Path folder;

    private final List<String> reports = new CopyOnWriteArrayList<>();

    private NodeDirectory directory(final String name) {
        return NodeDirectory.withoutPassword(folder.resolve(name));
    }

    private VenationNode launch(final String name, final Invitation invitation) throws IOException {
        return VenationNode.launch(new NodeContext(directory(name))
                .listen("127.0.0.1:0")
                .invitation(invitation)
                .onError(error -> reports.add(error.getMessage())));
    }

    private void assertHalt(final String name, final String file, final String remedy) {
        final String line = assertThrows(
                        IOException.class, () -> launch(name, null).close())
                .getMessage();
        assertTrue(line.contains(folder.resolve(name).resolve(file).toString()) && line.contains(remedy), line);
    }

    private static List<Member> awaitTwoMembers(final VenationNode node) throws InterruptedException {
        while (node.status().join().members().stream()
                        .filter(member -> member.incarnation() > 0)
                        .count()
                < 2) {
            Thread.sleep(5);
        }
        return node.status().join().members();
    }

    @Test
    void shouldStayInItsNetwork() throws IOException {
        final Digest network;
        try (VenationNode node = launch("a", null)) {
            network = node.network();
        }
        final Path file = folder.resolve("a/network");
        final byte[] intact = Files.readAllBytes(file);
        final DirectoryCheck check = new DirectoryCheck(directory("a").files(), reports::add);
        for (int i = 0; i < intact.length; i += 16) {
            final byte[] flipped = intact.clone();
            flipped[i] ^= 1;
            for (final byte[] damaged : List.of(flipped, Arrays.copyOf(intact, i))) {
                Files.write(file, damaged);
                check.run(false);
                assertArrayEquals(intact, Files.readAllBytes(file));
            }
        }
        reports.clear();
        Files.delete(file);
        try (VenationNode node = launch("a", null)) {
            assertEquals(network, node.network());
            assertEquals(List.of(file + ": was missing or damaged, and is restored"), reports);
        }
    }

    @Test
    void shouldHaltAFounderThatHasLostBothListsOfItsPeers() throws IOException {
        launch("a", null).close();
        Files.writeString(folder.resolve("a/overlay"), "damaged");
        Files.write(folder.resolve("a/keys/trusted"), new byte[400]);
        assertHalt("a", "keys/trusted", "Save the file as UTF-8");
        Files.writeString(folder.resolve("a/keys/trusted"), "damaged\n");
        assertHalt("a", "overlay", "--join FILE");
    }

    @Test
    void shouldNameItsNetworkFileIfTheRemedyLeadsToAnotherNetwork() throws IOException {
        launch("b", null).close();
        Files.writeString(folder.resolve("b/overlay"), "damaged");
        try (VenationNode other = launch("a", null)) {
            final Invitation invitation = other.invite(TimeUnit.HOURS.toMillis(1));
            final String line = assertThrows(IOException.class, () -> launch("b", invitation))
                    .getMessage();
            assertTrue(line.contains(folder.resolve("b/network") + " is damaged, restore it"), line);
        }
    }

    @Test
    @Tag("nightly")
    void shouldHaltWithoutItsPeersOrWithAnotherNetworkId() throws Exception {
        try (VenationNode first = launch("a", null)) {
            final Invitation invitation = first.invite(TimeUnit.HOURS.toMillis(1));
            launch("b", invitation).close();
            Files.delete(folder.resolve("b/overlay"));
            assertHalt("b", "overlay", "--join FILE");
            Files.writeString(folder.resolve("b/overlay"), "damaged");
            assertHalt("b", "overlay", "--join FILE");
            final List<Member> members;
            try (VenationNode second = launch("b", invitation)) {
                members = awaitTwoMembers(second);
            }
            directory("b").files().overlayState(Overlay.stateOf(members));
        }
        Files.delete(folder.resolve("b/keys/network")); // as before the first start of this version
        final Path file = folder.resolve("b/network");
        final String line = Files.readString(file);
        Files.writeString(file, (line.startsWith("0") ? "1" : "0") + line.substring(1));
        assertHalt("b", "network", "Restore it from a copy");
        Files.writeString(file, line);
        launch("b", null).close();
    }

    @Test
    void shouldNameALostKey() throws IOException {
        launch("a", null).close();
        Files.delete(folder.resolve("a/keys/key.p12"));
        assertHalt("a", "keys/key.p12", "from a copy");
    }

    @Test
    void shouldRebuildTheFilesOfASingleNode() throws IOException {
        launch("a", null).close();
        for (final String name : List.of("overlay", "damaged", "address", "keys/network", "keys/invitations")) {
            Files.writeString(folder.resolve("a").resolve(name), "x");
        }
        launch("a", null).close();
        assertFalse(Files.exists(folder.resolve("a/damaged")));
        assertTrue(
                reports.contains(folder.resolve("a/overlay") + ": was damaged. The node rebuilds it"),
                reports::toString);
    }

    @Test
    void shouldIgnoreDamagedEvidence() throws IOException {
        final Path file = Files.writeString(folder.resolve("a.evidence"), "EC");
        assertEquals(Map.of(), new ProvenLies(folder, error -> reports.add(error.getMessage())).all());
        assertTrue(reports.getFirst().startsWith(file + ": is damaged"));
    }

    @Test
    void shouldIgnoreADamagedSweepNumber() {
        final byte[] marker = ByteBuffer.allocate(16)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(5)
                .putLong(~5L)
                .array();
        assertEquals(5, KeptFrames.sweepIn(marker));
        assertEquals(5, KeptFrames.sweepIn(Arrays.copyOf(marker, 8)));
        marker[3] ^= 1;
        assertEquals(0, KeptFrames.sweepIn(marker));
    }
}
