package io.venation.cli.internal.command.link;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.internal.text.StatusJson;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamEpoch;
import io.venation.metrics.Metric;
import io.venation.transfer.Turns;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Uses a link as a log. Each character of a text stands for one byte. */
@Timeout(180)
final class LinkMessagesCommandTest {
    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    private String[] words(final String command) {
        final List<String> words = new ArrayList<>(List.of(("link " + command).split(" ", -1)));
        words.add(2, directory.toString());
        return words.toArray(String[]::new);
    }

    private CommandRun run(final String command, final String input) {
        return CommandRun.withInput(input.getBytes(ISO_8859_1), words(command));
    }

    private String out(final String command, final String input) {
        final CommandRun run = run(command, input);
        assertEquals(0, run.exitCode(), run.err());
        return new String(run.outBytes(), ISO_8859_1);
    }

    private String out(final String command) {
        return out(command, "");
    }

    private static void assertEnds(final int exitCode, final String text, final CommandRun run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.err().contains(text), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
    }

    private FutureTask<Integer> start(
            final String command, final ReadableByteChannel in, final OutputStream out, final OutputStream err) {
        final FutureTask<Integer> task =
                new FutureTask<>(() -> CommandRun.run(words(command), CommandRun.console(in, out, err)));
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    @Test
    void shouldCompressUntilItIsToldOtherwise() throws IOException {
        final String lines = "a line of a log\n".repeat(50_000);
        out("write --lines --compress zstd:3", "");
        out("write --lines", lines);
        assertTrue(out("status").contains("next 50,000, compressed with zstd:3"));
        assertTrue(Files.size(directory.resolve("frames-0000000000000000")) < 4_096 * 81 + lines.length() / 2);
        out("write --lines --compress none", "last\n");
        assertEquals("none", JSON.std.mapFrom(out("status --json")).get("compression"));
        assertEquals(lines + "last\n", out("read"));
        assertEnds(2, "--compress: needs --lines or --framed", run("write --compress zstd", ""));
        assertEnds(2, "no effect with --last-position", run("write --last-position --compress zstd", ""));
        assertEnds(2, "a level from 1 to 19, not 'zstd:20'", run("write --lines --compress zstd:20", ""));
    }

    @Test
    void shouldKeepTheBytesOfLinesAndFramedMessages() throws IOException {
        final String lines = "\357\273\277a\r\n\n\0\212\377\r\13\n" + "x".repeat(300_000) + "\nlast";
        assertEquals(
                "300 kB in 5 messages written, the next has number 5\n",
                out("write --lines --max-length 300000", lines));
        assertEquals(lines + "\n", out("read"));
        final String framed = out("read --framed") + "\0\0\0\3a\nb";
        out("write --framed", framed);
        assertEquals(framed, out("read --framed --from 5"));
        final Map<String, Object> last = JSON.std.mapFrom(out("read --json --from 10"));
        assertEquals(List.of(10, "YQpi"), List.of(last.get("number"), last.get("data")));
        assertEnds(1, "message 3 is longer than this reader's limit", run("read --max-length 1k", ""));
    }

    @Test
    void shouldWriteTheMessagesBeforeInvalidInput() {
        assertEnds(1, "line 2 is longer than 2 bytes", run("write --lines --max-length 2", "a\nbcd\ne\n"));
        assertEnds(1, "message 2 is incomplete", run("write --framed", "\0\0\0\1b\0\0\0\2c"));
        assertEnds(1, "message 1 is incomplete", run("write --framed", "\0\0"));
        assertEnds(1, "line 2 has the position 5 after 5", run("write --lines --positions", "5 c\n5 d\n"));
        assertEnds(1, "line 1 has no line feed", run("write --lines --positions", "6 d"));
        for (final String line : List.of("\n", "d\n", "-1 d\n", "9223372036854775808 d\n")) {
            assertEnds(1, "line 1 has no position", run("write --lines --positions", line));
        }
        assertEnds(1, "Add --lines or --framed", run("write", "d"));
        assertEnds(2, "needs --lines or --framed", run("write --positions", ""));
        assertEquals("a\nb\nc\n", out("read"));
    }

    @Test
    void shouldShowChangeAndClearWhatTheRetentionWaitsFor() {
        out("write --lines", "a\n");
        out("consumer billing --shared");
        assertEnds(2, "waits for nothing yet", run("retain --up-to 1GB", ""));
        assertEnds(2, "--up-to is missing", run("retain --site b", ""));
        assertEnds(0, "does not know site b yet", run("retain --site b --consumer billing --up-to 1GB", ""));
        out("retain --up-to 500GB");
        assertEquals("the retention waits for site b, consumer billing, up to 500 GB\n", out("retain"));
        out("retain --clear");
        assertEquals("{\"consumers\":[],\"sites\":[]}\n", out("retain --json"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAcknowledgeAndRefuseWhileTheInputIsOpen(final boolean isFramed) throws Exception {
        final Pipe pipe = Pipe.open();
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Pipe.SinkChannel input = pipe.sink();
                Pipe.SourceChannel source = pipe.source()) {
            final FutureTask<Integer> write = start(
                    "write --positions --print-acknowledged --max-length 9 " + (isFramed ? "--framed" : "--lines"),
                    source,
                    out,
                    out);
            input.write(ISO_8859_1.encode(isFramed ? "\0\0\0\1\0\0\0\0\0\0\0\7a" : "7\ta\n"));
            Turns.until(
                    () -> out.toString(ISO_8859_1).equals("acknowledged 0 position -1\nacknowledged 1 position 7\n"));
            assertEquals("a\n", out("read"));
            input.write(ISO_8859_1.encode("\377".repeat(100)));
            assertEquals(1, write.get());
            assertTrue(
                    out.toString(ISO_8859_1).contains("raise --max-length. Before that: 1 byte in 1 message written"));
        }
    }

    @Test
    void shouldDropHalfALineIfASignalEndsTheProducerFirst() throws Exception {
        final ByteBuffer text = ISO_8859_1.encode("whole\nhal");
        final ReadableByteChannel producer = new ReadableByteChannel() {
            @Override
            public int read(final ByteBuffer target) {
                if (text.hasRemaining()) {
                    target.put(text);
                    return text.limit();
                }
                Thread.currentThread().interrupt(); // stands for the signal
                return -1;
            }

            @Override
            public boolean isOpen() {
                return true;
            }

            @Override
            public void close() {}
        };
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        start("write --lines", producer, out, out).get();
        assertEquals("whole\n", out("read"));
        assertTrue(out.toString(ISO_8859_1).contains("an incomplete message of 3 bytes was not written"));
    }

    @Test
    void shouldWriteAReplayedInputOnce() throws IOException {
        assertEquals("-1\n", out("write --last-position"));
        out("write --lines --positions", "0:a\n     2\t b\n");
        assertEquals("2\n", out("write --last-position"));
        assertEquals(
                Map.of("messages", 1, "bytes", 1, "skipped", 2, "next", 3, "position", 9),
                JSON.std.mapFrom(out("write --lines --positions --json", "0:a\n2: b\n9 c\n")));
        assertEnds(1, "has another message at position 2", run("write --lines --positions", "2 rotated\n10 d\n"));
        assertEquals("a\n b\nc\n", out("read"));
    }

    @Test
    void shouldStartAtANumberOrATime() throws Exception {
        out("write --lines", "a\nb\n");
        final long laterMs = System.currentTimeMillis() + 1;
        Turns.until(() -> System.currentTimeMillis() >= laterMs);
        out("write --lines", "c\n");
        assertEquals("b\nc\n", out("read --from 1"));
        assertEquals("c\n", out("read --from " + Instant.ofEpochMilli(laterMs).atOffset(ZoneOffset.ofHours(5))));
        for (final String place : List.of("first", "1h", "2d", "2001-02-03", "2001-02-03T04:05")) {
            assertEquals("a\nb\nc\n", out("read --from " + place));
        }
        assertEnds(0, "Continue with --from 3", run("read --from end", ""));
        assertTrue(run("read --from 4", "").err().contains("message 4 is beyond the end"));
        assertEnds(1, "is in the future", run("read --from 9999-01-01", ""));
        assertEnds(2, "not '2001-02-30'", run("read --from 2001-02-30", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines"})
    void shouldContinueMoveAndRemoveAConsumer(final String write) throws Exception {
        out(write, "a\n");
        assertEquals("a\n", out("read --consumer billing"));
        out(write, "b\n");
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        assertEquals(1, start("read --consumer billing", null, closed, err).get());
        assertTrue(err.toString(ISO_8859_1).matches("(?s).*Consumer billing continues at \\w+ 1\n.*"));
        assertTrue(out("status").matches("(?s).*\nbilling +1  1 (message|frame), \\d+ m?s\n"));
        final Map<String, Object> status = JSON.std.mapFrom(out("status --json"));
        assertEquals(1, StatusJson.sum(status, Metric.LINK_CONSUMER_LAG));
        assertEquals(1, ((Map<?, ?>) ((List<?>) status.get("consumers")).getFirst()).get("next"));
        assertEquals("b\n", out("read --consumer billing"));
        out("consumer billing --to first");
        assertEnds(1, "3 is beyond the end", run("consumer billing --to 3", ""));
        assertEquals("a\nb\n", out("read --consumer billing"));
        out("consumer billing --remove");
        assertEnds(1, "has no consumer billing", run("consumer billing --remove", ""));
        assertEnds(2, "must have 1 to 64", run("consumer .. --remove", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines"})
    void shouldFollowAnEmptyJournalAndStopBeyondAFork(final String write) throws Exception {
        out("write");
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final FutureTask<Integer> read = start("read --follow --consumer billing", null, out, err);
        Turns.until(() -> Files.exists(directory.resolve("consumers")));
        out(write, "a\n");
        out(write, "b\n");
        Turns.until(() -> out.toString(ISO_8859_1).equals("a\nb\n"));
        try (FrameJournal journal = FrameJournal.open(directory, Kernels.select(), SystemEpochClock.INSTANCE, true)) {
            journal.rewind(
                    1,
                    journal.control()
                            .state()
                            .lineage
                            .with(journal.control()
                                    .state()
                                    .epoch()
                                    .next(
                                            UUID.randomUUID(),
                                            new ChainPosition(2, SegmentHeader.NO_HEAD),
                                            0,
                                            StreamEpoch.Cause.TAKE_OVER)));
        }
        final String problem = "from 1 to 1, which a rewind has moved to";
        assertEnds(1, problem, new CommandRun(read.get(), out.toByteArray(), err.toString(ISO_8859_1)));
        assertEnds(1, problem, run("read --consumer billing", ""));
        assertEquals(1, StatusJson.sum(JSON.std.mapFrom(out("status --json")), Metric.LINK_CONSUMER_BLOCKED));
    }

    @Test
    void shouldNameTheMessagesAroundADamagedFrame() throws IOException {
        List.of("a\n", "b\n", "c\n").forEach(line -> out("write --lines", line));
        final FrameLocation location = FrameLocation.of(directory, 1);
        try (RandomAccessFile file = new RandomAccessFile(location.file().toFile(), "rw")) {
            file.seek(location.payloadOffset());
            file.write(0);
        }
        final CommandRun read = run("read", "");
        assertEnds(
                1,
                "(the next intact message is 2). To repair the journal, run `venation link verify " + directory
                        + "`. Then continue with --from 1",
                read);
        assertEquals("a\nc\n", read.out() + out("read --from 2"));
    }

    @Test
    void shouldPrintWhatTheGuideShows() throws IOException {
        final Matcher command = Pattern.compile("\\$ (?:printf '(.*)' \\| )?venation (.*)\n((?:[^$`].*\n)*)")
                .matcher(
                        Files.readString(Path.of(System.getProperty("venation.root"), "docs/guides/link-messages.md")));
        int count = 0;
        for (; command.find(); count++) {
            final String input =
                    command.group(1) == null ? "" : command.group(1).translateEscapes();
            final CommandRun run = CommandRun.withInput(
                    input.getBytes(ISO_8859_1),
                    command.group(2).replace("/srv", directory.toString()).split(" ", -1));
            assertEquals(command.group(3), run.out() + run.err());
        }
        assertEquals(11, count);
    }

    @Test
    @Tag("slow")
    void shouldExcludeOtherProcessesAndCommitAtASignal() throws Exception {
        out("write --lines", "a\nb\n");
        try (Forked read = Forked.start(List.of(), Map.of(), words("read --follow --consumer billing"))) {
            read.waitFor(() -> read.out().equals("a\nb\n"));
            assertEnds(1, "consumer billing is in use", run("read --consumer billing", ""));
            read.signal("TERM");
            assertEnds(143, "Consumer billing continues at message 2", read.outcome());
        }
        assertEquals("", out("read --consumer billing"));
    }
}
