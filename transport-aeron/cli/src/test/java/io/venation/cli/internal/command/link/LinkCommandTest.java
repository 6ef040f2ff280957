package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.Format1Journal;
import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Threaded;
import io.venation.cli.internal.text.StatusJson;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.RetentionText;
import io.venation.metrics.Metric;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.agrona.IoUtil;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.jr.ob.JSON;

@Timeout(180)
final class LinkCommandTest {
    @TempDir
    private Path folder;

    private static CommandRun link(final String... args) {
        return linkWithInput(new byte[0], args);
    }

    private static CommandRun linkWithInput(final byte[] input, final String... args) {
        final String[] words = new String[args.length + 1];
        words[0] = "link";
        System.arraycopy(args, 0, words, 1, args.length);
        return CommandRun.withInput(input, words);
    }

    private static byte[] bytes(final int length) {
        final byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private String journal() {
        return folder.resolve("journal").toString();
    }

    private static void assertFails(final int exitCode, final String message, final CommandRun run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.err().contains(message), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
    }

    @Test
    void shouldReadWhatWasWritten() throws Exception {
        final byte[] first = bytes(100_000);
        final byte[] second = "a line\n".getBytes(StandardCharsets.UTF_8);
        final CommandRun written = linkWithInput(first, "write", journal(), "--json");
        assertEquals(0, written.exitCode(), written::toString);
        final Map<String, Object> fields = JSON.std.mapFrom(written.out());
        assertEquals(100_000, fields.get("bytes"));
        final int next = (int) fields.get("next");
        assertEquals(0, linkWithInput(second, "write", journal()).exitCode());

        final CommandRun read = link("read", journal());
        assertEquals(0, read.exitCode(), read::toString);
        assertArrayEquals(first, java.util.Arrays.copyOf(read.outBytes(), first.length));
        assertEquals(first.length + second.length, read.outBytes().length);
        assertArrayEquals(
                second,
                link("read", journal(), "--from", Integer.toString(next)).outBytes());
        final Map<String, Object> frame =
                JSON.std.mapFrom(link("read", journal(), "--from", Integer.toString(next), "--json")
                        .out());
        assertEquals(next, frame.get("sequence"));
        assertArrayEquals(second, Base64.getDecoder().decode((String) frame.get("data")));

        final Path segment = Path.of(journal(), "frames-0000000000000000");
        final CommandRun inspected = CommandRun.of("inspect", segment.toString());
        assertEquals(0, inspected.exitCode(), inspected::toString);
        final Map<String, Object> status =
                JSON.std.mapFrom(link("status", journal(), "--json").out());
        assertEquals(next + 1, StatusJson.sum(status, Metric.LINK_DURABLE_FRAMES_TOTAL));
        assertTrue(
                inspected.out().contains(next + 1 + " records, 0 bad, chain head " + status.get("chain_head")),
                inspected::toString);
    }

    /** The digest of a frame does not cover the length of its payload. */
    @Test
    void shouldReportAChangedLength() throws Exception {
        Format1Journal.create(
                Path.of(journal()),
                new SegmentHeader(new UUID(1, 2), Suite.DEFAULT, 16, 0, SegmentHeader.NO_HEAD),
                false);
        assertEquals(0, linkWithInput(bytes(20), "write", journal()).exitCode());
        final long lengthOffset =
                SegmentHeader.PAGE_LENGTH + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.PAYLOAD_LENGTH_OFFSET;
        try (RandomAccessFile segment = new RandomAccessFile(journal() + "/frames-0000000000000000", "rw")) {
            segment.seek(lengthOffset);
            assertEquals(20, segment.read());
            segment.seek(lengthOffset);
            segment.write(21);
        }
        assertFails(1, "from 0 to 0 does not have its original length", link("read", journal()));
    }

    @Test
    void shouldReportFramesThatTheJournalHasNeverReceived() throws Exception {
        assertEquals(0, linkWithInput(bytes(20), "write", journal()).exitCode());
        try (FrameJournal journal =
                FrameJournal.open(Path.of(journal()), Kernels.select(), SystemEpochClock.INSTANCE, true)) {
            journal.restart(FrameJournal.SEGMENT_FRAMES, SegmentHeader.NO_HEAD);
        }
        final String saved = journal() + "/before-0000000000004096";
        assertFails(
                1,
                "A restart has moved its earlier ones to " + journal() + "/before-N",
                link("read", journal(), "--from", "0"));
        assertEquals(20, link("read", saved).out().length());
        final CommandRun status = link("status", journal());
        assertTrue(status.out().contains("a restart has moved the earlier messages to " + saved), status::toString);
        assertEquals(
                List.of(Map.of("first", 1, "next", 4_096)),
                JSON.std.mapFrom(link("status", journal(), "--json").out()).get("gaps"));
    }

    @ParameterizedTest
    @CsvSource({"30m, 1GB, 30min", "30M, 7d, 30MB", "7d, 8d, ", "30min, 30MB, ", "1h30m, 90min, "})
    void shouldRefuseAnAmbiguousRetention(final String inFile, final String typed, final String problem)
            throws Exception {
        final Path config = Files.writeString(folder.resolve("link.properties"), "keep=" + inFile);
        final CommandRun run = link("write", journal(), "--config", config.toString(), "--keep", typed);
        if (problem == null) {
            assertEquals(0, run.exitCode(), run::toString);
            assertTrue(run.err().contains("keep in line 1 (replaced by the command line)"), run::toString);
        } else {
            assertFails(2, problem, run);
        }
    }

    @Test
    void shouldRefuseASecondAgeAndAnAmbiguousHold() throws Exception {
        assertFails(2, "is a second age", link("write", journal(), "--keep", "7d", "--keep", "1GB", "--keep", "8d"));
        assertFails(2, "is a second size", link("write", journal(), "--keep", "1GB", "--keep", "2GB"));
        assertFails(2, "Write 30MB", link("retain", journal(), "--site", "b", "--up-to", "30m"));
    }

    @Test
    void shouldExplainErrors() throws Exception {
        assertFails(
                1,
                "contains no journal. Check the path. To copy a stream from another site, start `venation link run`."
                        + " To begin a new stream: venation link write",
                link("read", journal()));
        Files.writeString(Files.createDirectory(folder.resolve("other")).resolve("file"), "text");
        assertFails(1, "is not empty", link("write", folder.resolve("other").toString()));
        assertFails(
                2,
                "must be written, durable, in-sync or replicated=K",
                link("write", journal(), "--acknowledge", "sent"));
        final Path config = folder.resolve("link.properties");
        Files.writeString(config, "keep=7x\nacknowledge=written\nrat=5\njson=yes\n");
        final CommandRun wrong = link("write", journal(), "--config", config.toString());
        assertFails(2, "rat: no such option", wrong);
        assertTrue(
                wrong.err().contains("'7x'") && wrong.err().contains("json=yes: must be true or false"), wrong.err());
        assertFails(
                2,
                "rat: no such option",
                CommandRun.of("--verbose", "link", "write", journal(), "--config", config.toString()));
        Files.writeString(config, "keep=7d\nacknowledge=replicated=1\njson=true\n");
        assertFails(
                2, "give only one file", link("write", journal(), "--config", config.toString(), "--config=" + config));
        final CommandRun right = link("write", journal(), "--config", config.toString(), "--acknowledge", "written");
        assertEquals(0, right.exitCode(), right::toString);
        assertEquals(0, JSON.std.mapFrom(right.out()).get("frames"));
    }

    @ParameterizedTest
    @CsvSource({
        "link source DIR, parity=99 mtu=1 page=99999 rate=1",
        "link sink 127.0.0.1:1 DIR, name= receive-port=0 keep=7x",
        "store serve --store DIR, peers=0 parity=-1"
    })
    void shouldReportAllValuesThatAreOutOfRange(final String words, final String entries) throws Exception {
        final Path config = Files.writeString(folder.resolve("link.properties"), entries.replace(' ', '\n'));
        final CommandRun run = CommandRun.of((words.replace("DIR", journal()) + " --config " + config).split(" "));
        for (final String entry : entries.split(" ")) {
            assertFails(2, "--" + entry.split("=")[0], run);
        }
    }

    @Test
    void shouldReadOneFileInAllCommandsOfALine() throws Exception {
        final Path config = folder.resolve("link.properties");
        Files.writeString(
                config, "keep=7d\nrate=fast\nvenation.line.term=5m\nvenation.receive.memory.limit=much\nnoise=1\n");
        for (final String words : List.of(
                "link source DIR",
                "link sink 127.0.0.1:1 DIR",
                "link write DIR",
                "send DIR --to 127.0.0.1:1",
                "receive --into DIR",
                "store serve --store DIR",
                "snapshot sync 127.0.0.1:1 DIR")) {
            final CommandRun run = CommandRun.of((words.replace("DIR", journal()) + " --config " + config).split(" "));
            assertFails(2, "noise: no such option", run);
            assertTrue(run.err().contains("venation.line.term=5242880: must be a power of two"), run::toString);
            assertTrue(run.err().contains("venation.receive.memory.limit=much: must be a size"), run::toString);
            assertFalse(run.err().contains("keep"), run::toString);
            assertEquals(
                    words.matches("(link source|send|store serve) .*"),
                    run.err().contains("fast"),
                    run::toString);
        }
    }

    @Test
    void shouldShowHowFarTheSinksAreBehind() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertEquals(0, linkWithInput(bytes(20), "write", journal()).exitCode());
        }
        try (JournalControl control = JournalControl.open(Path.of(journal()))) {
            final PeerStatus near = control.peer("site-b");
            near.durable(1, System.currentTimeMillis());
            near.line(81_000_000, 1_000, 12_000_000, 12_625_000);
            near.streaming(true);
            control.peer("site-c").durable(0, System.currentTimeMillis());
            final CommandRun status = link("status", journal());
            assertTrue(
                    status.out()
                            .matches(
                                    "(?s).*site-b +streaming +1 +2 frames, up to 24.9 kB, \\d+ m?s +81.0 ms, 0.1 % lost, 96 of 101"
                                            + " Mbit/s\nsite-c +unreachable +0 +3 frames, up to 37.3 kB, \\d+ m?s +no answer since .*"),
                    status::toString);
            final Map<String, Object> json =
                    JSON.std.mapFrom(link("status", journal(), "--json").out());
            final Map<?, ?> site = (Map<?, ?>) ((List<?>) json.get("sites")).getFirst();
            assertEquals(List.of("site-b", 1), List.of(site.get("name"), site.get("durable")));
            Map.of(
                            Metric.LINK_CONNECTED, 1.0,
                            Metric.LINK_LAG_FRAMES, 2.0 + 3.0,
                            Metric.ROUND_TRIP_SECONDS, 0.081,
                            Metric.LINK_LOSS_RATIO, 0.001,
                            Metric.LINK_RATE_BYTES_PER_SECOND, 12_000_000.0,
                            Metric.LINK_CAPACITY_BYTES_PER_SECOND, 12_625_000.0)
                    .forEach((metric, value) -> assertEquals(value, StatusJson.sum(json, metric), metric.name()));
        }
    }

    @Test
    void shouldReadAgesAndSizes() {
        assertEquals(new Retention(Long.MAX_VALUE, 43_200_000), RetentionText.add(Retention.ALL, "12h"));
        assertEquals(new Retention(Long.MAX_VALUE, 604_800_000), RetentionText.add(Retention.ALL, "7d"));
        assertEquals(new Retention(500_000_000, Long.MAX_VALUE), RetentionText.add(Retention.ALL, "500MB"));
        assertEquals(new Retention(200_000_000_000L, Long.MAX_VALUE), RetentionText.add(Retention.ALL, "200g"));
        assertEquals(new Retention(2_000_000_000_000L, Long.MAX_VALUE), RetentionText.add(Retention.ALL, "2t"));
    }

    /** The source has left out frames itself. The sink has no {@code --name}. */
    @Test
    @Tag("slow")
    void shouldContinueAfterMissingFramesWithRestart() throws Exception {
        final String address = FreePort.findAddress();
        assertEquals(0, linkWithInput(bytes(20), "write", journal()).exitCode());
        try (Threaded source = Threaded.start("link", "source", journal(), "--listen", address);
                Threaded sink = Threaded.start(
                        "link", "sink", address, folder.resolve("copy").toString())) {
            sink.waitFor(() -> link("status", journal()).out().matches("(?s).* streaming +1 .*"));
            sink.interrupt();
            source.interrupt();
        }
        try (FrameJournal journal =
                FrameJournal.open(Path.of(journal()), Kernels.select(), SystemEpochClock.INSTANCE, true)) {
            journal.restart(FrameJournal.SEGMENT_FRAMES, SegmentHeader.NO_HEAD);
        }
        assertEquals(
                0,
                linkWithInput(bytes(20), "write", journal(), "--acknowledge", "durable")
                        .exitCode());
        try (Threaded source = Threaded.start("link", "source", journal(), "--listen", address);
                Threaded sink = Threaded.start(
                        "link", "sink", address, folder.resolve("copy").toString(), "--restart")) {
            final String row = "(?s).*\n\\Q" + InetAddress.getLocalHost().getHostName() + "\\E +streaming +4,097 .*";
            sink.waitFor(() -> link("status", journal()).out().matches(row));
            assertTrue(sink.err().contains("the frames from 1 to 4095 are missing here"), sink.err());
            sink.interrupt();
            source.interrupt();
        }
    }

    /** A line must arrive although it does not fill a frame. */
    @Test
    @Tag("slow")
    void shouldSendLinesToAnotherSiteAsTheyCome() throws Exception {
        final String address = FreePort.findAddress();
        final String copy = folder.resolve("copy").toString();
        final String config = Files.writeString(
                        folder.resolve("link.properties"),
                        "name=site-b\nrate=80m\nparity=10\nkeep=7d\ndeduplicate=true\n")
                .toString();
        try (Forked source = start("source", journal(), "--listen", address, "--config", config);
                Forked sink = start("sink", address, copy, "--config", config)) {
            sink.waitFor(() -> sink.err().contains("connected to"));
            try (Forked write = start("write", journal(), "--acknowledge", "replicated=1");
                    Forked read = start("read", copy, "--from", "0", "--follow")) {
                final OutputStream input = write.process().getOutputStream();
                String expected = "";
                for (final String line : List.of("one\n", "two\n", "three\n")) {
                    expected += line;
                    final String all = expected;
                    input.write(line.getBytes(StandardCharsets.UTF_8));
                    input.flush();
                    read.waitFor(() -> read.out().equals(all));
                }
                input.close();
                assertEquals(0, write.outcome().exitCode());
                read.signal("INT");
                read.outcome();
            }
            try (Forked watch = start("status", journal(), "--watch")) {
                watch.waitFor(() -> watch.out().split("site-b").length > 2);
                watch.interrupt();
            }
            final CommandRun status = link("status", journal());
            assertTrue(status.out().matches("(?s).*site-b +streaming +3 +0 frames .*"), status::toString);
            sink.interrupt();
            source.waitFor(() -> link("status", journal()).out().contains("unreachable"));
            source.signal("TERM");
            assertEquals(143, source.outcome().exitCode());
            assertEquals(0, source.driverDirectories(), "shared memory remains");
            assertFails(1, "is a copy of a stream from another site", link("write", copy));
            assertEquals(0, link("promote", copy, "--force").exitCode());
            assertEquals(0, link("write", copy).exitCode());
        }
    }

    @Test
    @Tag("slow")
    void shouldEndIfTheSourceHasAnotherHistory() throws Exception {
        final String address = FreePort.findAddress();
        final String other = folder.resolve("other").toString();
        assertEquals(0, linkWithInput(bytes(10), "write", journal()).exitCode());
        assertEquals(0, linkWithInput(bytes(20), "write", other).exitCode());
        try (Threaded source = Threaded.start("link", "source", journal(), "--listen", address);
                Threaded sink = Threaded.start("link", "sink", address, other, "--name", "site-b")) {
            final CommandRun outcome = sink.outcome();
            assertEquals(1, outcome.exitCode(), outcome::toString);
            assertTrue(outcome.err().contains("has another history"), outcome::toString);
            source.interrupt();
        }
        assertEquals(
                0,
                linkWithInput(bytes(20), "write", other, "--acknowledge", "durable")
                        .exitCode(),
                "it has become no copy");
    }

    private static Forked start(final String... args) throws Exception {
        final String[] words = new String[args.length + 1];
        words[0] = "link";
        System.arraycopy(args, 0, words, 1, args.length);
        return Forked.start(List.of(), Map.of(), words);
    }

    @Test
    @Tag("slow")
    void shouldNotWriteToADeletedJournal() throws Exception {
        try (Forked write = start("write", journal())) {
            final OutputStream input = write.process().getOutputStream();
            input.write('a');
            input.flush();
            write.waitFor(() -> link("read", journal()).out().equals("a"));
            IoUtil.delete(Path.of(journal()).toFile(), false);
            input.write('b');
            input.close();
            assertFails(1, "was deleted or replaced", write.outcome());
        }
    }

    @Test
    @Tag("slow")
    void shouldNotFollowADeletedJournal() throws Exception {
        assertEquals(0, linkWithInput(bytes(20), "write", journal()).exitCode());
        try (Forked read = start("read", journal(), "--follow")) {
            read.waitFor(() -> read.out().length() == 20);
            IoUtil.delete(Path.of(journal()).toFile(), false);
            assertFails(1, "was deleted or replaced", read.outcome());
        }
    }

    @Test
    void shouldReportTheNextSequenceWithoutInput() throws Exception {
        assertEquals(0, linkWithInput(bytes(20), "write", journal()).exitCode());
        assertEquals(
                1, JSON.std.mapFrom(link("write", journal(), "--json").out()).get("next"));
    }

    @Test
    @Tag("slow")
    void shouldStartASinkWhoseHostNameDoesNotResolve() throws Exception {
        final Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        final Map<String, String> environment = Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
        try (Forked sink = Forked.start(List.of(), environment, "link", "sink", FreePort.findAddress(), journal())) {
            sink.waitFor(() -> sink.err().contains("until interrupted"));
            sink.interrupt();
        }
    }
}
