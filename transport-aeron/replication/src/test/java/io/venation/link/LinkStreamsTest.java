package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.Halves;
import io.venation.SmallDisk;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.frame.LatticeFrame;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.proof.SignedHeads;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies several streams over one connection. */
final class LinkStreamsTest extends LinkSites {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCopyFramesOfAllLengthsToTheirStreams(final boolean isDeduplicated) throws Exception {
        deduplicates = isDeduplicated;
        final Random random = new Random(65);
        final String[] names = {"a", "b", "c"};
        for (final String name : names) {
            write(
                    name,
                    random.ints(120, -3_000, 16_000)
                            .mapToObj(length -> name.repeat(Math.clamp(length, 0, LatticeFrame.LENGTH)))
                            .toList());
        }
        try (LinkAgent source = source(names);
                LinkAgent sink = sink(copy("a", "a2"), copy("b", "b2"), copy("c", "c2"))) {
            Turns.until(() -> areCopied(names), source, sink);
        }
        for (final String name : names) {
            assertEquals(read(name), read(name + 2));
            assertEquals(1, logged("connected to the stream " + name), sinkLog::toString);
        }
    }

    @Test
    void shouldLearnTheContentAndTheSuiteOfEachStream() throws Exception {
        final Suite other = IntStream.range(0, 256)
                .filter(Suite::isByte)
                .mapToObj(Suite::ofByte)
                .filter(suite -> !suite.equals(Suite.DEFAULT))
                .findFirst()
                .orElseThrow();
        FrameJournal.create(
                        folder.resolve("bytes"),
                        new SegmentHeader(new UUID(1, 2), other, SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD),
                        kernels,
                        SystemEpochClock.INSTANCE,
                        false)
                .close();
        try (LinkAgent source = source("messages", "bytes");
                LinkAgent sink = sink(copy("messages", "m"), copy("bytes", "b"))) {
            Turns.until(() -> logged("connected to") == 2, source, sink);
            writeMessage("messages", 30_000);
            write("bytes", List.of("text"));
            Turns.until(() -> areCopied("messages", "bytes"), source, sink);
        }
        assertEquals(List.of("text"), read("b"));
        try (LinkMessageReader reader = LinkMessageReader.open(folder.resolve("m"))) {
            assertEquals(1, reader.poll((_, _, length, _) -> assertEquals(30_000, length), 10));
        }
    }

    @Test
    void shouldAskForTheStreamOnlyIfThereIsAChoice() throws Exception {
        try (LinkAgent source = source("orders", "prices")) {
            assertRefused("has several streams. Choose one with --stream: orders, prices", source, copy("", "copy"));
            assertRefused("has no stream ../orders", source, copy("../orders", "copy"));
            assertFalse(Files.exists(folder.resolve("copy")));
            for (final String name : List.of("prices", "")) {
                sinkLog.clear();
                try (LinkAgent sink = sink(copy(name, "copy"))) {
                    Turns.until(() -> logged("connected to the stream prices") == 1, source, sink);
                }
            }
            assertRefused("it belongs to another stream", source, copy("orders", "copy"));
        }
    }

    @Test
    void shouldRefuseAmbiguousStreams() {
        port = FreePort.find();
        assertThrows(IllegalArgumentException.class, () -> source("a/orders", "b/orders"));
        assertThrows(
                IllegalArgumentException.class, () -> source(texts("a", 1_025).toArray(String[]::new)));
        assertThrows(IllegalArgumentException.class, () -> sink(copy("a", "a"), copy("a", "b")));
        assertThrows(IllegalArgumentException.class, () -> sink(copy("a", "a"), copy("b", "./a")));
        assertThrows(IllegalArgumentException.class, () -> sink(copy("a", "a"), copy("", "b")));
        assertThrows(IllegalArgumentException.class, () -> sink(copy("a".repeat(1_025), "a")));
        assertEquals(0, folder.toFile().list().length);
    }

    @Test
    void shouldTakeTurnsUnderBackPressure() throws Exception {
        final int count = 800;
        try (LinkAgent source = source("a", "b");
                LinkAgent sink = sink(copy("a", "a2"), copy("b", "b2"))) {
            Turns.until(() -> logged("connected to") == 2, source, sink);
            write("a", texts("a".repeat(12_000), count));
            write("b", texts("b".repeat(12_000), count));
            try (JournalControl a = JournalControl.open(folder.resolve("a2"));
                    JournalControl b = JournalControl.open(folder.resolve("b2"))) {
                final Agent check = Turns.of(
                        () -> assertTrue(Math.abs(a.written() - b.written()) <= 2 * JournalReader.BATCH_LIMIT));
                Turns.until(() -> a.written() + b.written() == 2 * count, source, source, source, source, sink, check);
            }
        }
    }

    @Test
    void shouldKeepIdleStreamsConnected() throws Exception {
        try (LinkAgent source = source("a", "b");
                LinkAgent sink = sink(copy("a", "a2"), copy("b", "b2"))) {
            Turns.until(() -> logged("connected to") == 2, source, sink);
            final PeerStatus status = Halves.control(source).peer("sink");
            for (int second = 0; second < 12; second++) {
                status.durable(0, 0);
                skipSecond();
                Turns.until(() -> status.heardMs() > 0, source, sink);
            }
            write("b", List.of("late"));
            Turns.until(() -> areCopied("b"), source, sink);
            assertEquals(2, sinkLog.size(), sinkLog::toString);
        }
    }

    private void flip(final String directory, final long sequence) throws IOException {
        final FrameLocation frame = FrameLocation.of(folder.resolve(directory), sequence);
        final byte[] bytes = Files.readAllBytes(frame.file());
        bytes[(int) frame.payloadOffset()] ^= 1;
        Files.write(frame.file(), bytes);
    }

    @Test
    void shouldContinueBesideDamagedForeignAndDeletedStreams() throws Exception {
        for (final String name : List.of("good", "damaged", "foreign", "foreign2", "deleted")) {
            write(name, texts(name, 40));
        }
        flip("damaged", 5);
        try (LinkAgent source = source("good", "damaged", "foreign", "deleted");
                LinkAgent sink = sink(
                        copy("damaged", "damaged2"),
                        copy("foreign", "foreign2"),
                        copy("deleted", "deleted2"),
                        copy("good", "good2"))) {
            Turns.until(
                    () -> logged("damaged: frame 5 does not verify") > 0 && areCopied("good", "deleted"), source, sink);
            IoUtil.delete(folder.resolve("deleted").toFile(), false);
            skipSecond();
            Turns.until(
                    () -> logged("was deleted or replaced") > 0 && logged("This stream has stopped") == 1,
                    source,
                    sink);
            try (JournalControl control = JournalControl.open(folder.resolve("foreign2"))) {
                assertTrue(control.peers().getFirst().failure().contains("has another history"));
            }
            write("foreign2", List.of("the sink has released it"));
            write("good", texts("more", 40));
            Turns.until(() -> areCopied("good"), source, sink);
            flip("damaged", 5);
            flip("good2", 7);
            try (JournalControl control = JournalControl.open(folder.resolve("good2"))) {
                control.damaged(7);
            }
            Turns.until(() -> areCopied("damaged") && logged("good: frame 7 was damaged, repaired") == 1, source, sink);
        }
        assertEquals(1, logged("connected to the stream good"));
        assertEquals(read("good"), read("good2"));
        assertEquals(read("damaged"), read("damaged2"));
    }

    @Test
    void shouldContinueBesideAFullDisk() throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=3m"), "skipped: this user cannot mount a small disk");
        try (LinkAgent source = source("a", "b");
                LinkAgent sink = sink(copy("a", "disk/a"), copy("b", "b2"))) {
            Turns.until(() -> logged("connected to") == 2, source, sink);
            SmallDisk.fillUp(disk);
            write("a", texts("a".repeat(12_000), 100));
            Turns.until(() -> logged("the disk is full") > 0, source, sink);
            write("b", List.of("b"));
            Turns.until(() -> areCopied("b"), source, sink);
            Files.delete(disk.resolve("filler"));
            Turns.until(() -> areCopied("a"), source, sink);
            assertEquals(read("a"), read("disk/a"));
            assertEquals(1, logged("connected to the stream b"));
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    private static void trust(
            final KeyDirectory own, final String name, final KeyDirectory other, final String... streams)
            throws IOException {
        final TrustedNode node = new TrustedNode(
                name,
                other.key().id(),
                Stream.of(streams)
                        .map(stream -> new Permission(Permission.Kind.READ, stream))
                        .toList(),
                "");
        own.changeTrusted(nodes -> nodes.with(node));
    }

    private boolean isSignedTwice(final String directory) {
        try {
            return SignedHeads.read(folder.resolve(directory), 0).size() == 2;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldCheckThePermissionAndSignForEachStream() throws Exception {
        final KeyDirectory sourceKeys = new KeyDirectory(folder.resolve("source keys"), new char[0]);
        final KeyDirectory sinkKeys = new KeyDirectory(folder.resolve("sink keys"), new char[0]);
        trust(sourceKeys, "sink", sinkKeys, "a", "b");
        trust(sinkKeys, "source", sourceKeys);
        write("a", texts("a", 3));
        write("b", texts("b", 3));
        try (EmbeddedDriver second = EmbeddedDriver.launch();
                NodeConnections sourceNodes = new NodeConnections(driver, sourceKeys, System::nanoTime);
                NodeConnections sinkNodes = new NodeConnections(second, sinkKeys, System::nanoTime);
                LinkAgent source = source(context(driver, sourceNodes), "hidden", "a", "b", "secret")) {
            final SessionContext context = context(second, sinkNodes);
            try (LinkAgent sink =
                    sink(context, copy("a", "a2"), copy("b", "b2"), copy("secret", "s"), copy("absent", "x"))) {
                Turns.until(() -> areCopied("a", "b") && logged("not allowed") == 2, source, sink);
                assertEquals(2, logged("missing permission. This site may read: a, b;"), sinkLog::toString);
                skipSecond();
                Turns.until(() -> Stream.of("a", "b", "a2", "b2").allMatch(this::isSignedTwice), source, sink);
                trust(sourceKeys, "sink", sinkKeys, "b");
                skipSecond();
                Turns.until(() -> logged("a: the source at") > 0, source, sink);
                write("a", List.of("withdrawn"));
                write("b", List.of("allowed"));
                Turns.until(() -> areCopied("b"), source, sink);
                assertEquals(2, logged("connected to"));
            }
            try (LinkAgent sink = sink(context, copy("", "only"))) {
                Turns.until(() -> logged("connected to the stream b") == 2, source, sink);
            }
        }
        assertEquals(texts("a", 3), read("a2"));
        assertFalse(Files.exists(folder.resolve("s")));
        assertEquals(0, logged("hidden"));
    }
}
