package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.TestJvm;
import io.venation.security.internal.SecureListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.crypto.digests.Blake3Digest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyDirectoryTest {
    private static final char[] NO_PASSWORD = {};

    @TempDir
    private Path folder;

    private Path path;
    private KeyDirectory keys;

    @BeforeEach
    void describe() {
        path = folder.resolve("config/keys");
        keys = new KeyDirectory(path, NO_PASSWORD);
    }

    private KeyDirectory reopened() {
        return new KeyDirectory(path, NO_PASSWORD);
    }

    private static String mode(final Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16LE"})
    void shouldNeitherUseNorReplaceAListInAnotherEncoding(final Charset charset) throws IOException {
        final NodeId id = keys.key().id();
        final Path file = path.resolve(KeyDirectory.TRUSTED);
        final byte[] list = ("a " + id + " member # Büro\n").getBytes(charset);
        Files.write(file, list);
        final List<Executable> uses = List.of(
                keys::trusted,
                () -> keys.trust("b", NodeKey.generate().id(), ""),
                () -> keys.remove("a"),
                () -> SecureListener.open(new InetSocketAddress("127.0.0.1", 0), keys, _ -> null, System::nanoTime));
        final String problem = file + ": line 1: is not text in UTF-8. Save the file as UTF-8";
        for (final Executable use : uses) {
            assertEquals(problem, assertThrows(IOException.class, use).getMessage());
        }
        assertEquals(List.of(problem), keys.trustedOrNone().faults());
        assertArrayEquals(list, Files.readAllBytes(file));
        assertEquals(id, reopened().key().id());
    }

    @Test
    void shouldMakeAPrivateKeyOnFirstUse() throws IOException {
        final NodeId id = keys.key().id();
        assertEquals(id, reopened().key().id());
        assertEquals(id, NodeId.parse(id.toString()));
        assertEquals("rwx------", mode(path));
        assertEquals("rw-------", mode(path.resolve("key.p12")));
    }

    @Test
    void shouldLeaveTheFilesToTheOwnerIfRootChangesThem() throws IOException {
        final NodeId id = keys.key().id();
        assumeTrue((int) Files.getAttribute(path, "unix:uid") == 0, "skipped: only root can give files away");
        Files.setAttribute(path, "unix:uid", 1_234);
        keys.trust("peer", id, "");

        assertEquals(1_234, Files.getAttribute(path.resolve(KeyDirectory.TRUSTED), "unix:uid"));
        assertEquals(1_234, Files.getAttribute(path.resolve("lock"), "unix:uid"));
    }

    @Test
    void shouldUseTheHashOfThePublicKeyAsId() throws IOException {
        final Blake3Digest oracle = new Blake3Digest();
        final byte[] hash = new byte[NodeId.LENGTH];
        oracle.update(keys.key().publicKey(), 0, keys.key().publicKey().length);
        oracle.doFinal(hash, 0);
        assertArrayEquals(hash, keys.key().id().bytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "key.p12"})
    void shouldRefuseAKeyThatOtherUsersCanRead(final String name) throws IOException {
        keys.key();
        final Path file = path.resolve(name).normalize();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx---rw-"));
        final String message =
                assertThrows(IOException.class, () -> reopened().key()).getMessage();
        assertTrue(message.startsWith(file + ": other users can access it."), message);
        assertTrue(message.endsWith((name.equals(".") ? "chmod 700 " : "chmod 600 ") + file), message);
    }

    @Test
    void shouldRemoveTheRightsOfAGroupAtTheStart() throws IOException {
        final NodeId id = keys.key().id();
        keys.trust("peer", id, "");
        Files.setAttribute(path, "unix:mode", 02770);
        Files.setAttribute(path.resolve("key.p12"), "unix:mode", 0660);
        Files.setAttribute(path.resolve("trusted"), "unix:mode", 0660);
        assertEquals(id, reopened().key().id());
        assertEquals("rwx------", mode(path));
        assertEquals("rw-------", mode(path.resolve("key.p12")));
        assertEquals("rw-------", mode(path.resolve("trusted")));
    }

    @Test
    void shouldKeepItsPeersIfOnlyAModeChanges() throws IOException {
        keys.trust("peer", keys.key().id(), "");
        final List<TrustedNode> nodes = keys.trusted().nodes();
        final Path list = path.resolve("trusted");
        for (final int mode : List.of(0, 0777)) {
            Files.setAttribute(list, "unix:mode", mode);
            Files.setAttribute(path, "unix:mode", mode);
            assertEquals(nodes, keys.trustedOrNone().nodes());
            Files.setAttribute(path, "unix:mode", 0777);
        }
        Files.writeString(list, "stranger " + NodeKey.generate().id() + " operate");
        assertEquals(List.of(), keys.trustedOrNone().nodes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepOnlyUnchangedNodesWhileTheListIsRefused(final boolean isOpenToAll) throws IOException {
        for (final String name : List.of("same", "gone", "changed")) {
            keys.trust(name, NodeKey.generate().id(), "", "read:" + name);
        }
        final TrustedNode same = keys.trusted().find("same");
        final Path list = path.resolve("trusted");
        final String valid = Files.readString(list);
        final String changed = valid.replaceAll("gone .*", "new " + keys.key().id() + " operate")
                .replace("read:changed", "read:*");
        Files.setAttribute(path, "unix:mode", isOpenToAll ? 0777 : 0700);
        for (final String text : List.of(changed, valid)) {
            Files.writeString(list, (isOpenToAll ? "# office\n" : "# Büro\n") + text, StandardCharsets.ISO_8859_1);
            assertEquals(List.of(same), keys.trusted().nodes());
            assertEquals(1, keys.trusted().faults().size());
            assertThrows(IOException.class, () -> keys.remove("same"));
        }
        Files.setAttribute(path, "unix:mode", 0700);
        Files.writeString(list, valid);
        assertEquals(3, keys.trusted().nodes().size());
    }

    @Test
    void shouldReadASecretOfKubernetes() throws IOException {
        final NodeId id = keys.key().id();
        keys.trust("peer", id, "");
        final Path secret = Files.setAttribute(Files.createDirectory(folder.resolve("secret")), "unix:mode", 01777);
        Files.createSymbolicLink(secret.resolve("..data"), path);
        for (final String name : List.of("key.p12", "trusted")) {
            Files.createSymbolicLink(secret.resolve(name), Path.of("..data", name));
        }
        final KeyDirectory mounted = new KeyDirectory(secret);
        assertEquals(id, mounted.key().id());
        assertEquals(id, mounted.trusted().find("peer").id());
        assertThrows(IOException.class, () -> mounted.remove("peer"));
        keys.remove("peer");
        assertEquals(List.of(), mounted.trusted().nodes());
        assertEquals(01777, (int) Files.getAttribute(secret, "unix:mode") & 07777);
    }

    @Test
    void shouldRefuseAListThatAnotherUserHasAdded() throws IOException {
        final NodeId id = keys.key().id();
        assumeTrue((int) Files.getAttribute(path, "unix:uid") == 0, "skipped: only root can give files away");
        Files.setAttribute(path, "unix:mode", 01777);
        final Path list = Files.writeString(path.resolve("trusted"), "stranger " + id + " operate");
        Files.setAttribute(list, "unix:uid", 1_234);
        final String message = assertThrows(IOException.class, keys::trusted).getMessage();
        assertTrue(message.startsWith(list + ": belongs to the user 1234"), message);
    }

    @Test
    void shouldEncryptTheKeyWithAPassword() throws IOException {
        final NodeId id = new KeyDirectory(path, "secret".toCharArray()).key().id();
        assertEquals(id, new KeyDirectory(path, "secret".toCharArray()).key().id());
        assertThrows(WrongPasswordException.class, () -> keys.key());
        assertThrows(WrongPasswordException.class, () -> new KeyDirectory(path, "other".toCharArray()).rotate());
    }

    /** The private key, the certificates and the checksum each have a number of iterations. */
    @Test
    void shouldSpendTimeOnlyOnAPassword() throws IOException {
        keys.key();
        assertIterations("020101");
        keys.changePassword("secret".toCharArray());
        assertIterations("02022710"); // 10,000
        keys.changePassword(NO_PASSWORD);
        assertIterations("020101");
    }

    private void assertIterations(final String encodedCount) throws IOException {
        final String file = HexFormat.of().formatHex(Files.readAllBytes(path.resolve("key.p12")));
        final String keyLength = "020120"; // follows the number if the data is encrypted
        assertEquals(3, file.split(encodedCount + keyLength, -1).length, file);
        assertTrue(file.endsWith(encodedCount), file);
    }

    @Test
    void shouldKeepTheKeyOfARunningProcess() throws IOException {
        final NodeId id = keys.key().id();
        final KeyDirectory other = reopened();
        other.changePassword("secret".toCharArray());
        for (int i = 0; i < 2; i++) {
            assertEquals(id, keys.key().id());
            assertThrows(WrongPasswordException.class, () -> keys.rotate());
        }
        other.changePassword(NO_PASSWORD);
        assertEquals(id, keys.key().id());
        final NodeId next = keys.rotate().id();
        assertEquals(next, keys.key().id());
        other.changePassword("secret".toCharArray());
        Files.delete(path.resolve("key.p12"));
        assertEquals(next, keys.key().id());
        assertFalse(Files.exists(path.resolve("key.p12")));
    }

    @Test
    void shouldReportADamagedKeyAndKeepIt() throws IOException {
        keys.key();
        final Path file = path.resolve("key.p12");
        final byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length / 2] ^= 1;
        Files.write(file, damaged);
        assertThrows(IOException.class, () -> reopened().key());
        assertArrayEquals(damaged, Files.readAllBytes(file));
    }

    @Test
    void shouldSignANewKeyWithTheOldOne() throws Exception {
        final NodeKey old = keys.key();
        final KeyDirectory other = reopened();
        other.key();
        for (int i = 0; i < 10; i++) {
            keys.rotate();
        }
        final NodeKey key = other.key(); // a running process notices the change
        assertNotEquals(old.id(), key.id());
        final X509Certificate[] certificates = reopened().key().certificates();
        assertEquals(8, certificates.length);
        for (int i = 1; i < certificates.length; i++) {
            certificates[i - 1].verify(certificates[i].getPublicKey());
        }
    }

    @Test
    void shouldNeverReplaceASymbolicLink() throws IOException {
        keys.key();
        final Path file = path.resolve("key.p12");
        final Path elsewhere = folder.resolve("elsewhere");
        Files.move(file, elsewhere);
        Files.createSymbolicLink(file, elsewhere);
        assertThrows(IOException.class, () -> keys.rotate());
        Files.delete(elsewhere); // for example, its disk is not mounted
        assertThrows(IOException.class, () -> reopened().key());
        assertTrue(Files.isSymbolicLink(file));
    }

    @Test
    void shouldUseADirectoryBehindASymbolicLink() throws IOException {
        final NodeId id = keys.key().id();
        final Path link = Files.createSymbolicLink(folder.resolve("link"), path);
        final KeyDirectory linked = new KeyDirectory(link, NO_PASSWORD);
        assertEquals(id, linked.key().id());
        assertNotEquals(id, linked.rotate().id());
    }

    @Test
    @Tag("slow")
    void shouldKeepTheKeyIfTheDiskIsFull() throws Exception {
        final NodeId id = keys.key().id();
        final List<String> command =
                new ArrayList<>(List.of("sh", "-c", "trap '' XFSZ; ulimit -f 0; exec \"$@\"", "sh"));
        command.addAll(TestJvm.shortLived("-XX:-UsePerfData", Rotation.class.getName(), path.toString()));
        final Process process =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes());
        assertNotEquals(0, process.waitFor(), output);
        assertTrue(output.contains("key.p12: File too large"), output);
        assertEquals(id, reopened().key().id());
        assertFalse(Files.exists(path.resolve("key.p12.new")));
    }

    @Test
    @Tag("slow")
    void shouldHaveAKeyAfterAKillAtAnyMoment() throws Exception {
        for (int i = 0; i < 3; i++) {
            final Process process = new ProcessBuilder(TestJvm.shortLived(Rotation.class.getName(), path.toString()))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            for (int rotation = 0; rotation <= i; rotation++) {
                assertEquals('.', process.getInputStream().read());
            }
            process.destroyForcibly();
            assertTrue(process.waitFor(10, TimeUnit.SECONDS));
            final NodeId id = reopened().key().id();
            assertNotEquals(id, reopened().rotate().id());
        }
    }

    /** Rotates the key in an own process until it is killed. Prints a character for each new key. */
    static final class Rotation {
        private Rotation() {}

        public static void main(final String[] arguments) throws IOException {
            final KeyDirectory keys = new KeyDirectory(Path.of(arguments[0]), NO_PASSWORD);
            while (true) {
                keys.rotate();
                System.out.print('.');
                System.out.flush();
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldLoseNoChangeOfSeveralProcesses() throws Exception {
        final List<Process> processes = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            processes.add(
                    new ProcessBuilder(TestJvm.shortLived(Trust.class.getName(), path.toString(), "process" + i + "-"))
                            .inheritIO()
                            .start());
        }
        Trust.main(new String[] {path.toString(), "test-"});
        for (final Process process : processes) {
            assertEquals(0, process.waitFor());
        }
        assertEquals(3 * Trust.COUNT, keys.trusted().nodes().size());
    }

    /** Adds trusted nodes. */
    static final class Trust {
        static final int COUNT = 8;

        private Trust() {}

        public static void main(final String[] arguments) throws IOException {
            final KeyDirectory keys = new KeyDirectory(Path.of(arguments[0]), NO_PASSWORD);
            for (int i = 0; i < COUNT; i++) {
                final TrustedNode node =
                        new TrustedNode(arguments[1] + i, NodeKey.generate().id(), List.of(), "");
                keys.changeTrusted(nodes -> nodes.with(node));
            }
        }
    }
}
