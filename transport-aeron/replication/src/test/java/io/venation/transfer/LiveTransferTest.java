package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.file.OmittedEntries;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Updates copies of sources that change between and during transfers. */
@SmallProfile
final class LiveTransferTest {
    private static final int LENGTH = 4_000_000;
    private static TestLink link;

    @TempDir
    private Path folder;

    private Path source;

    @BeforeAll
    static void launch() throws IOException {
        link = new TestLink(TestLink.Channel.IPC, null);
    }

    @AfterAll
    static void close() {
        link.close();
    }

    @BeforeEach
    void receive() throws IOException {
        source = Files.createDirectory(folder.resolve("source"));
        link.permitting(Files.createDirectory(folder.resolve("target")));
    }

    private TransferDetails update() throws Exception {
        try (SendAgent sender = link.sender(source, TestLink.live(TransferFeature.INCREMENTAL))) {
            assertNull(link.finish(sender).failure());
            TreeComparison.assertSame(source, link.target, "update");
            return sender.details();
        }
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void shouldRepeatOrReportAFileThatShrinks(final boolean isIncremental, final boolean isRemoved) throws Exception {
        final Path file = source.resolve("file");
        new TestTree(1).fill(file, LENGTH);
        new TestTree(2).fill(source.resolve("later"), 100_000);
        Files.writeString(link.target.resolve("file"), "old");
        final Path surplus = Files.createFile(link.target.resolve("surplus"));
        final SendOptions options = isIncremental
                ? TestLink.live(TransferFeature.DELETE, TransferFeature.INCREMENTAL)
                : TestLink.live(TransferFeature.DELETE);
        try (SendAgent sender = link.sender(source, options)) {
            Turns.until(() -> sender.sentBytes() > 0, sender, link.receiver);
            Files.writeString(file, "new");
            if (isRemoved) {
                Files.delete(file);
            }
            assertNull(link.finish(sender).failure());
        }
        assertEquals(isRemoved ? "old" : "new", Files.readString(link.target.resolve("file")));
        assertEquals(
                isRemoved ? List.of(new OmittedEntries.Entry("file", "No such file or directory")) : List.of(),
                options.omitted().failed());
        assertFalse(Files.exists(surplus));
        assertEquals(-1, Files.mismatch(source.resolve("later"), link.target.resolve("later")));
        TreeRoundTripTest.assertNoTemporary(link.target);
    }

    @Test
    void shouldNotLinkToAFileThatWasReplaced() throws Exception {
        new TestTree(1).fill(source.resolve("0"), LENGTH);
        Files.createLink(source.resolve("b"), Files.writeString(source.resolve("a"), "linked"));
        Files.writeString(source.resolve("c"), "later");
        final SendOptions options = TestLink.live(TransferFeature.INCREMENTAL, TransferFeature.HARD_LINKS);
        try (SendAgent sender = link.sender(source, options)) {
            Turns.until(() -> sender.sentBytes() > 0, sender, link.receiver);
            Files.delete(source.resolve("a"));
            Files.writeString(source.resolve("a"), "other");
            assertNull(link.finish(sender).failure());
        }
        assertEquals(2, options.omitted().failedCount());
        assertFalse(Files.exists(link.target.resolve("b")));
        assertEquals("later", Files.readString(link.target.resolve("c")));
    }

    @Test
    void shouldNotCountAFileThatTheTargetDrops() throws Exception {
        Files.writeString(source.resolve("dropped"), "12345");
        Files.writeString(source.resolve("taken"), "123");
        Files.createDirectories(link.target.resolve("dropped/inner"));
        try (SendAgent sender = link.sender(source, TestLink.live())) {
            for (final TransferSummary summary : List.of(link.finish(sender), link.lastReceived())) {
                assertEquals(1, summary.files());
                assertEquals(3, summary.bytes());
            }
        }
    }

    @Test
    void shouldFindASingleFileUnchanged() throws Exception {
        final Path file = Files.writeString(source.resolve("file"), "one");
        try (TestLink inbox = new TestLink(TestLink.Channel.IPC, folder.resolve("inbox")).asInbox()) {
            for (int run = 0; run < 2; run++) {
                try (SendAgent sender = inbox.sender(file, TestLink.live(TransferFeature.INCREMENTAL))) {
                    assertNull(inbox.finish(sender).failure());
                    assertEquals(run, sender.details().unchangedFiles());
                }
            }
        }
    }

    @Test
    void shouldNotDeleteTheNamesOfSkippedEntries() throws Exception {
        final List<String> command = new ArrayList<>(List.of("mkfifo", "last"));
        for (int i = 0; i < OmittedEntries.LIST_LIMIT; i++) {
            command.add("fifo" + i);
        }
        assertEquals(
                0,
                new ProcessBuilder(command).directory(source.toFile()).start().waitFor());
        final Path kept = Files.createFile(link.target.resolve("last"));
        final Path surplus = Files.createFile(link.target.resolve("surplus"));
        try (SendAgent sender = link.sender(source, TestLink.live(TransferFeature.DELETE))) {
            assertNull(link.finish(sender).failure());
        }
        assertTrue(Files.exists(kept));
        assertFalse(Files.exists(surplus));
    }

    @Test
    void shouldSendOnlyTheNewChunks() throws Exception {
        final byte[] bytes = new byte[LENGTH];
        new SplittableRandom(3).nextBytes(bytes);
        Arrays.fill(
                bytes, LENGTH - 100_000, LENGTH, (byte) 0); // chunks that repeat, and that differ only in their length
        final Path file = Files.write(source.resolve("file"), bytes);
        assertTrue(update().sentBytes() > LENGTH);
        Files.writeString(file, "!");
        Files.write(file, bytes, StandardOpenOption.APPEND);
        assertTrue(update().sentBytes() < LENGTH / 10);
        Files.write(file, Arrays.copyOf(bytes, LENGTH - 7));
        assertTrue(update().sentBytes() < LENGTH / 10);
        assertEquals(1, update().unchangedFiles());
        assertEquals(0, link.lastReceived().frames());
    }

    @Test
    void shouldFindChangesThatKeepLengthAndTimeAtEitherEnd() throws Exception {
        for (final String name : List.of("a", "a.b", "b")) { // as bytes, a.b/ precedes a/
            final Path directory = Files.createDirectory(source.resolve(name));
            Files.writeString(directory.resolve("file"), "one");
            for (int i = 0; i < 30; i++) { // several batches
                Files.createFile(directory.resolve(i + "x".repeat(200)));
            }
        }
        try (SendAgent sender = link.sender(source, TestLink.live())) {
            assertNull(link.finish(sender).failure());
        }
        assertEquals(93, update().unchangedFiles());
        for (final Path file :
                List.of(source.resolve("a/file"), source.resolve("a.b/file"), link.target.resolve("b/file"))) {
            final FileTime modified = Files.getLastModifiedTime(file);
            Files.setLastModifiedTime(Files.writeString(file, "two"), modified);
        }
        assertEquals(90, update().unchangedFiles());
        assertEquals(3, link.lastReceived().files());
    }
}
