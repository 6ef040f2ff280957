package io.venation.cli.internal.command.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.EndlessFile;
import io.venation.cli.Forked;
import io.venation.transfer.TestTree;
import io.venation.transfer.TreeComparison;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Runs {@code venation replicate} as a process, and checks its output, exit codes and files. */
final class ReplicateProcessTest {
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
    /** Words that remove the capabilities with which root ignores permission bits. Empty for other users. */
    private static final List<String> WITHOUT_PRIVILEGE =
            IS_ROOT ? List.of("setpriv", "--bounding-set", "-dac_override,-dac_read_search") : List.of();

    @TempDir
    private Path folder;

    private Path source;
    private Path target;

    @BeforeEach
    void name() {
        source = folder.resolve("source");
        target = folder.resolve("target");
    }

    @ParameterizedTest
    @CsvSource({"ipc,C", "udp,C", "ipc,C.UTF-8", "udp,POSIX"})
    @Tag("nightly")
    void shouldCarryNamesInEveryLocale(final String transport, final String locale) throws Exception {
        final long seed = 31;
        new TestTree(seed).grow(source);
        final CommandRun outcome = Forked.run(
                List.of(),
                Map.of("LC_ALL", locale),
                "replicate",
                source.toString(),
                target.toString(),
                "--transport",
                transport);
        assertEquals(0, outcome.exitCode(), outcome::toString);
        assertEquals("", outcome.err());
        TreeComparison.assertSame(source, target, "seed=" + seed + " locale=" + locale);
    }

    /** The second copy replaces read-only directories and files. */
    @Test
    @Tag("nightly")
    void shouldCarryATreeTwiceWithoutPrivilege() throws Exception {
        final long seed = 32;
        new TestTree(seed).grow(source);
        Files.setAttribute(source, "unix:mode", 0555);
        for (int round = 1; round <= 2; round++) {
            final CommandRun outcome =
                    Forked.run(WITHOUT_PRIVILEGE, Map.of(), "replicate", source.toString(), target.toString());
            assertEquals(0, outcome.exitCode(), outcome::toString);
            TreeComparison.assertSame(source, target, "seed=" + seed + " round=" + round);
        }
    }

    @Test
    void shouldPrintExactlyTheFieldsOfJson() throws Exception {
        final long seed = 33;
        Files.createDirectory(source);
        new TestTree(seed).fill(source.resolve("one"), 30_000);
        new TestTree(seed).fill(source.resolve("two"), 0);
        final Path receipts = folder.resolve("receipts");
        final CommandRun outcome = CommandRun.of(
                "replicate", source.toString(), target.toString(), "--json", "--receipts", receipts.toString());
        assertEquals(0, outcome.exitCode(), outcome::toString);
        assertEquals(1, outcome.out().lines().count());
        final Map<String, Object> fields = JSON.std.mapFrom(outcome.out());
        assertEquals(
                Set.of(
                        "peer",
                        "name",
                        "bytes",
                        "files",
                        "frames",
                        "seconds",
                        "gb_per_s",
                        "frames_per_s",
                        "rejected",
                        "kernel",
                        "chain_head",
                        "sent_bytes",
                        "complete",
                        "failed_count",
                        "failed",
                        "skipped_count",
                        "skipped",
                        "ok"),
                fields.keySet());
        assertEquals(30_000, fields.get("bytes"));
        assertEquals(2, fields.get("files"));
        assertEquals(3, fields.get("frames"));
        assertEquals(0, fields.get("rejected"));
        assertEquals(true, fields.get("ok"));
        final double seconds = ((Number) fields.get("seconds")).doubleValue();
        assertEquals(30_000 / 1e9 / seconds, ((Number) fields.get("gb_per_s")).doubleValue(), 1e-9);
        assertEquals(3 / seconds, ((Number) fields.get("frames_per_s")).doubleValue(), 1e-6);
        assertEquals(chainHead(Files.readAllBytes(receipts)), fields.get("chain_head"));
        assertEquals(3 * 128, Files.size(receipts));
    }

    /** Computes the chain head (lattice model §6) with the JDK's SHA-3. */
    private static String chainHead(final byte[] receipts) throws Exception {
        byte[] head = new byte[32];
        for (int k = 1; k <= receipts.length / 128; k++) {
            final MessageDigest id = MessageDigest.getInstance("SHA3-256");
            id.update("HOLO-RECEIPT-1".getBytes(StandardCharsets.US_ASCII));
            id.update(receipts, (k - 1) * 128, 128);
            final MessageDigest step = MessageDigest.getInstance("SHA3-256");
            step.update("HOLO-CHAIN-1".getBytes(StandardCharsets.US_ASCII));
            step.update(head);
            step.update(ByteBuffer.allocate(8)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(k)
                    .array());
            head = step.digest(id.digest());
        }
        return HexFormat.of().formatHex(head);
    }

    @Test
    void shouldCopyOneFileUnderItsNewName() throws Exception {
        new TestTree(34).fill(source, 50_000);
        Files.setAttribute(source, "unix:mode", 0640);
        final CommandRun outcome = CommandRun.of("replicate", source.toString(), target.toString());
        assertEquals(0, outcome.exitCode(), outcome::toString);
        assertEquals(-1, Files.mismatch(source, target));
        assertEquals(0640, (int) Files.getAttribute(target, "unix:mode") & 0777);
        assertEquals(Files.getLastModifiedTime(source), Files.getLastModifiedTime(target));
        assertTrue(outcome.out().contains("50.0 kB in 1 file, 5 frames verified"), outcome::toString);
    }

    @Test
    void shouldCopyOneFileIntoADirectoryThatIsThere() throws Exception {
        Files.writeString(source, "new");
        Files.createDirectory(target);
        Files.writeString(target.resolve("other"), "stays");
        for (int round = 1; round <= 2; round++) {
            final CommandRun outcome = CommandRun.of("replicate", source.toString(), target.toString());
            assertEquals(0, outcome.exitCode(), outcome::toString);
            assertLeft(target, "other", "source");
            assertEquals("new", Files.readString(target.resolve("source")));
        }
    }

    @Test
    void shouldReplaceALinkInsteadOfTheFileBehindIt() throws Exception {
        Files.writeString(source, "new");
        final Path behind = Files.writeString(folder.resolve("behind"), "old");
        Files.createSymbolicLink(target, behind);
        assertEquals(
                0,
                CommandRun.of("replicate", source.toString(), target.toString()).exitCode());
        assertEquals("old", Files.readString(behind));
        assertFalse(Files.isSymbolicLink(target));
        assertEquals("new", Files.readString(target));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"source", "source/inside", "source/inside/new", ".", "linkToSource/inside", "source/../source"})
    void shouldRefuseATargetThatMeetsTheSource(final String name) throws Exception {
        Files.createDirectories(source.resolve("inside"));
        Files.writeString(source.resolve("inside/file"), "x");
        Files.createSymbolicLink(folder.resolve("linkToSource"), source);
        assertFailure(
                CommandRun.of(
                        "replicate", source.toString(), folder.resolve(name).toString()),
                "TARGET",
                "SOURCE");
        try (Stream<Path> all = Files.walk(source)) {
            assertEquals(3, all.count());
        }
    }

    @Test
    void shouldRefuseReceiptsInsideTheSource() throws Exception {
        Files.createDirectory(source);
        assertFailure(
                CommandRun.of(
                        "replicate",
                        source.toString(),
                        target.toString(),
                        "--receipts",
                        source.resolve("receipts").toString()),
                "--receipts",
                "inside SOURCE");
    }

    @Test
    void shouldRefuseFifosAndSocketsBeforeAnythingIsSent() throws Exception {
        Files.createDirectory(source);
        Files.writeString(source.resolve("a"), "x");
        assertEquals(
                0,
                new ProcessBuilder("mkfifo", source.resolve("fifo").toString())
                        .start()
                        .waitFor());
        assertFailure(
                CommandRun.of("replicate", source.toString(), target.toString(), "--strict"),
                "fifo",
                "FIFO, socket or device");
        assertFalse(Files.exists(target));
        Files.delete(source.resolve("fifo"));
        try (var socket = java.nio.channels.ServerSocketChannel.open(java.net.StandardProtocolFamily.UNIX)) {
            socket.bind(java.net.UnixDomainSocketAddress.of(source.resolve("socket")));
            assertFailure(
                    CommandRun.of("replicate", source.toString(), target.toString(), "--strict"),
                    "socket",
                    "FIFO, socket or device");
        }
        final CommandRun skipped = CommandRun.of("replicate", source.toString(), target.toString());
        assertEquals(0, skipped.exitCode(), skipped::toString);
        assertTrue(skipped.err().contains("skipped: socket"), skipped::toString);
        assertLeft(target, "a");
        assertFailure(CommandRun.of("replicate", "/dev/null", target.toString()), "/dev/null");
    }

    @Test
    @Tag("nightly")
    void shouldRemoveWhatAKilledProcessHasLeft() throws Exception {
        Files.createDirectory(source);
        EndlessFile.create(source.resolve("endless"));
        final Path evidence = Files.createDirectory(folder.resolve("evidence"));
        final String[] arguments = {
            "replicate",
            source.toString(),
            target.toString(),
            "--receipts",
            evidence.resolve("receipts").toString()
        };
        try (Forked killed = Forked.start(List.of(), Map.of(), arguments)) {
            killed.waitFor(() -> left(target).stream().anyMatch(name -> name.endsWith(".part")));
            killed.process().destroyForcibly().waitFor();
        }
        assertFalse(left(evidence).isEmpty());
        Files.delete(source.resolve("endless"));
        Files.writeString(source.resolve("file"), "x");
        final CommandRun outcome = CommandRun.of(arguments);
        assertEquals(0, outcome.exitCode(), outcome::toString);
        assertLeft(target, "file");
        assertLeft(evidence, "receipts");
    }

    @Test
    void shouldRefuseNamesOfTemporaryFiles() throws Exception {
        Files.createDirectory(source);
        Files.writeString(source.resolve(".venation-0.part"), "x");
        assertFailure(
                CommandRun.of("replicate", source.toString(), target.toString(), "--strict"),
                ".venation-0.part",
                "remove or rename it");
        assertFalse(Files.exists(target));
    }

    @Test
    @Tag("nightly")
    void shouldNameWhatCannotBeRead() throws Exception {
        Files.createDirectory(source);
        Files.writeString(source.resolve("readable"), "x");
        Files.writeString(source.resolve("secret"), "x");
        Files.setAttribute(source.resolve("secret"), "unix:mode", 0);
        assertFailure(
                Forked.run(WITHOUT_PRIVILEGE, Map.of(), "replicate", source.toString(), target.toString(), "--strict"),
                "secret: Permission denied");
        assertFalse(Files.exists(target.resolve("secret")));
        Files.delete(source.resolve("secret"));
        Files.createDirectory(source.resolve("closed"));
        Files.setAttribute(source.resolve("closed"), "unix:mode", 0);
        assertFailure(
                Forked.run(WITHOUT_PRIVILEGE, Map.of(), "replicate", source.toString(), target.toString(), "--strict"),
                "closed: Permission denied");
        final CommandRun rest =
                Forked.run(WITHOUT_PRIVILEGE, Map.of(), "replicate", source.toString(), target.toString());
        assertEquals(3, rest.exitCode(), rest::toString);
        assertLeft(target, "readable");
        Files.setAttribute(source.resolve("closed"), "unix:mode", 0700);
    }

    @Test
    @Tag("nightly")
    void shouldNameATargetThatCannotBeWritten() throws Exception {
        Files.createDirectory(source);
        Files.writeString(source.resolve("file"), "x");
        Files.createDirectory(target);
        Files.setAttribute(target, "unix:mode", 0555);
        assertFailure(
                Forked.run(
                        WITHOUT_PRIVILEGE,
                        Map.of(),
                        "replicate",
                        source.resolve("file").toString(),
                        target.toString()),
                target.toString(),
                "Permission denied");
        assertLeft(target);
        assertFailure(
                Forked.run(
                        WITHOUT_PRIVILEGE,
                        Map.of(),
                        "replicate",
                        source.toString(),
                        target.resolve("new").toString()),
                target.toString());
    }

    /** The JDK opens a file to set its time. */
    @Test
    @Tag("nightly")
    void shouldRestoreAFileThatItsOwnerCannotRead() throws Exception {
        Assumptions.assumeTrue(IS_ROOT, "only root can store such a file");
        Files.setAttribute(Files.writeString(Files.createDirectory(source).resolve("shadow"), "x"), "unix:mode", 0);
        final String store = folder.resolve("store").toString();
        assertEquals(
                0,
                CommandRun.of("snapshot", "create", "etc", source.toString(), "--store", store)
                        .exitCode());
        final CommandRun result = Forked.run(
                WITHOUT_PRIVILEGE, Map.of(), "snapshot", "restore", "etc", target.toString(), "--store", store);
        assertEquals(0, result.exitCode(), result::toString);
        assertEquals(Set.of(), Files.getPosixFilePermissions(target.resolve("shadow")));
    }

    /** The command could write the file, but not make its name durable. */
    @Test
    @Tag("nightly")
    void shouldRefuseATargetThatCannotBeRead() throws Exception {
        Files.writeString(source, "x");
        Files.createDirectory(target);
        Files.setAttribute(target, "unix:mode", 0300);
        final CommandRun result =
                Forked.run(WITHOUT_PRIVILEGE, Map.of(), "replicate", source.toString(), target.toString());
        Files.setAttribute(target, "unix:mode", 0700);
        assertFailure(result, target.toString(), "Permission denied");
        assertLeft(target);
    }

    @Test
    @Tag("nightly")
    void shouldLeaveNothingWhereAFileBecomesTooLarge() throws Exception {
        Files.createDirectory(source);
        new TestTree(35).fill(source.resolve("large"), 120_000_000);
        final CommandRun outcome = Forked.run(
                List.of("sh", "-c", "trap '' XFSZ; ulimit -f 200000; exec \"$@\"", "sh"),
                Map.of(),
                "replicate",
                source.toString(),
                target.toString());
        assertEquals(3, outcome.exitCode(), outcome::toString);
        assertTrue(outcome.err().contains("not copied: large: "), outcome::toString);
        assertLeft(target);
    }

    /** Uses a real full disk if the test may mount one. */
    @Test
    @Tag("nightly")
    void shouldLeaveNothingWhereTheDiskIsFull() throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("disk"));
        if (!IS_ROOT || !mount(disk)) {
            return;
        }
        try {
            Files.createDirectory(source);
            new TestTree(36).fill(source.resolve("fits"), 100_000);
            new TestTree(36).fill(source.resolve("too-large"), 2_000_000);
            for (final String transport : new String[] {"ipc", "udp"}) {
                assertFailure(
                        CommandRun.of(
                                "replicate",
                                source.toString(),
                                disk.resolve(transport).toString(),
                                "--transport",
                                transport),
                        "too-large",
                        "No space left on device");
                assertLeft(disk.resolve(transport), "fits");
                Files.delete(disk.resolve(transport).resolve("fits"));
            }
        } finally {
            new ProcessBuilder("umount", disk.toString()).start().waitFor();
        }
    }

    private static boolean mount(final Path disk) throws Exception {
        return new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", disk.toString())
                        .start()
                        .waitFor()
                == 0;
    }

    @Test
    void shouldReplaceAnotherKindExceptADirectoryWithContents() throws Exception {
        Files.createDirectories(source.resolve("name"));
        Files.createDirectory(target);
        Files.writeString(target.resolve("name"), "a file");
        assertEquals(
                0,
                CommandRun.of("replicate", source.toString(), target.toString()).exitCode());
        assertTrue(Files.isDirectory(target.resolve("name")));
        Files.delete(source.resolve("name"));
        Files.delete(target.resolve("name"));
        Files.writeString(source.resolve("name"), "a file");
        Files.createDirectories(target.resolve("name/contents"));
        assertFailure(
                CommandRun.of("replicate", source.toString(), target.toString(), "--strict"), "name", "is a directory");
        assertFailure(
                CommandRun.of("replicate", source.resolve("name").toString(), target.toString()),
                target.toString(),
                "is a directory");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicate",
                "replicate one",
                "replicate one two three",
                "replicate one two --transport smoke",
                "replicate one two --suite md5",
                "replicate one two --r96 none",
                "replicate one two --kernel quantum",
                "replicate one two --mtu 1441",
                "replicate one --store two --delete",
                "replicate one --store two --dry-run",
                "replicate one two --dry-run --receipts three",
                "send one --to 127.0.0.1:1 --store x --incremental",
                "receive --store x --allow-delete",
                "send one",
                "send one --to nowhere",
                "send one --to host:0",
                "replicate one two --store three",
                "send /one --to 127.0.0.1:1 --store x",
                "receive --listen here --into x",
                "receive --into x --store y",
                "receive"
            })
    void shouldEndWithTwoOnWrongUsage(final String line) throws Exception {
        final CommandRun outcome = CommandRun.of(line.split(" "));
        assertEquals(2, outcome.exitCode(), outcome::toString);
        assertEquals(1, outcome.err().lines().count(), outcome::toString);
    }

    @Test
    void shouldEndWithOneWhereTheSourceIsMissing() throws Exception {
        assertFailure(CommandRun.of("replicate", source.toString(), target.toString()), "no such file or directory");
        assertFalse(Files.exists(target));
    }

    private static void assertFailure(final CommandRun outcome, final String... words) {
        assertEquals(1, outcome.exitCode(), outcome::toString);
        assertEquals(1, outcome.err().lines().count(), outcome::toString);
        for (final String word : words) {
            assertTrue(outcome.err().contains(word), () -> word + " in " + outcome);
        }
    }

    private static void assertLeft(final Path directory, final String... names) throws IOException {
        assertArrayEquals(names, left(directory).toArray());
    }

    private static List<String> left(final Path directory) throws IOException {
        final List<String> left = new ArrayList<>();
        if (Files.exists(directory)) {
            try (Stream<Path> entries = Files.list(directory)) {
                entries.map(entry -> entry.getFileName().toString()).sorted().forEach(left::add);
            }
        }
        return left;
    }
}
