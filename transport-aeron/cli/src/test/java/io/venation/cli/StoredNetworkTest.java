package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.venation.aeron.FreePort;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.ledger.internal.MemberRecord;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the directories and proofs of a network that a release has written.
 *
 * <p>Its four nodes have a store. Nodes a, b and c keep the main ledger, and b keeps the ledger paris. All four keep the
 * ledger rome without trusting each other, and d has equivocated there.
 */
@ParameterizedClass
@ValueSource(strings = {"network-853a9eef", "network-a1c51b39", "network-c0dc29a5", "network-5fcc8497"})
@Timeout(300)
final class StoredNetworkTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");
    private static final int LEDGER_ID_OFFSET = 8;

    @Parameter
    private String archive;

    @TempDir
    private Path path;

    private final List<VenationNode> nodes = new ArrayList<>();
    private CommandFolder folder;

    @BeforeEach
    void unpack() throws Exception {
        folder = CommandFolder.unpack(archive, path);
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(nodes);
    }

    /** The nodes find each other only at their recorded ports. No other test chooses these. */
    private void launch(final String name, final UnaryOperator<NodeContext> options) throws IOException {
        final NodeDirectory directory = NodeDirectory.withoutPassword(path.resolve(name));
        nodes.add(VenationNode.launch(options.apply(new NodeContext(directory)
                .manualLedgerMembers()
                .listen(name.equals("guest") ? FreePort.findAddress() : directory.address())
                .statusFormat(status -> NodeStatusText.of(status, _ -> {})))));
    }

    @Test
    @Tag("nightly")
    void shouldReadAndExtendTheLedgersAndTheStore() throws Exception {
        for (final String name : NAMES) {
            launch(name, NodeContext::store);
        }

        assertContinues("", "green");
        assertContinues(" --ledger paris", "blue");
        assertContinues(" --ledger rome", "red");
        for (final String name : NAMES) {
            assertEquals("alone\n", folder.await("ledger get founded --latest --dir ./" + name));
        }
        final String store = " --dir ./d --store " + nodes.getLast().address();
        folder.await("snapshot create tuesday ./command.members" + store);
        folder.output("snapshot restore monday ./restored --keep-modes" + store);
        folder.assertCopy("restored");
        assertEquals(Files.readString(path.resolve("command.members")), folder.output("store cat tuesday" + store));
    }

    private void assertContinues(final String ledger, final String colour) throws InterruptedException {
        final String at = ledger + " --dir ./b";
        assertEquals(colour + "\n", folder.await("ledger get colour --latest" + at));
        folder.await("ledger put shape round" + at);
        assertEquals("round\n", folder.await("ledger get shape --disclose --proof ./" + colour + at));
        folder.output("inspect ./" + colour);
    }

    /** A member that cannot read them recovers from the others, so a running network would hide the fault. */
    @Test
    void shouldReadTheSignedStates() throws IOException {
        assumeFalse(archive.equals("network-853a9eef"), "this release has no such files");
        for (final String name : List.of("a/signed", "a/keys/signed", "b/signed", "c/signed")) {
            final byte[] bytes = Files.readAllBytes(path.resolve(name));

            final MemberRecord record = MemberRecord.newest(Digest.read(bytes, LEDGER_ID_OFFSET), List.of(bytes))
                    .orElseThrow();

            assertFalse(record.signed().isEmpty(), name);
            assertArrayEquals(bytes, record.toBytes(), name);
        }
    }

    @Test
    void shouldStayAGuest() throws Exception {
        launch("a", context -> context.store().admitGuests());
        launch("guest", UnaryOperator.identity());

        final String status = folder.run("node status --dir ./guest").out();

        assertTrue(status.contains("public network: "), status);
    }

    @Test
    void shouldVerifyTheProofs() throws IOException {
        for (final String name : List.of("value.proof", "absence.proof", "delivery.proof", "lie.evidence")) {
            folder.assertPrints(name + ".json", "inspect ./" + name);
        }
        folder.assertPrints(
                "command.receipt.json",
                "inspect ./command.receipt --members " + Files.readString(path.resolve("command.members")));
    }

    @Test
    void shouldCompareTheCertificates() throws IOException {
        final String files;
        try (Stream<Path> all = Files.walk(path)) {
            files = String.join(
                    " ",
                    all.map(file -> "./" + path.relativize(file))
                            .filter(name -> name.matches("\\./[ab]/.*\\.certificates"))
                            .toList());
        }

        final String result = folder.output("ledger compare " + files + " --into ./evidence");

        assertTrue(result.matches("[1-9]\\d* certificates, evidence against 0 members\n"), result);
    }
}
