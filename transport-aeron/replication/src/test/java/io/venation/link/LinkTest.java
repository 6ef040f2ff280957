package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.Format1Journal;
import io.venation.Halves;
import io.venation.SmallDisk;
import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.write.Originals;
import io.venation.receipt.Suite;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.store.StoreException;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the source and the sinks of a stream on the thread of the test. */
@Timeout(120)
@SmallProfile
final class LinkTest {
    private static final int SEGMENT_FRAMES = 16;
    private static final Retention TWO_SEGMENTS = new Retention(2 * (4_096 + SEGMENT_FRAMES * 100L), Long.MAX_VALUE);

    @TempDir
    private Path folder;

    private final FrameKernels kernels = Kernels.select();
    private final List<String> log = new ArrayList<>();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[100]);
    private EmbeddedDriver driver;
    private int port;
    private Path origin;
    private long firstValue;
    /** Of the sources and sinks that the test starts next. */
    private Retention kept = Retention.ALL;

    @BeforeEach
    void launch() throws IOException {
        driver = EmbeddedDriver.launch();
        port = FreePort.find();
        origin = folder.resolve("origin");
        create(origin, SEGMENT_FRAMES, kernels);
    }

    @AfterEach
    void close() {
        driver.close();
    }

    /** Creates a journal with short segments. */
    static void create(final Path directory, final int segmentFrames, final FrameKernels kernels) throws IOException {
        FrameJournal.create(
                        directory,
                        new SegmentHeader(UUID.randomUUID(), Suite.DEFAULT, segmentFrames, 0, SegmentHeader.NO_HEAD),
                        kernels,
                        SystemEpochClock.INSTANCE,
                        false)
                .close();
    }

    /** Applies a retention as if a further site had all frames, so that it can overtake the real copies. */
    static void overtake(final Path directory, final Retention retention) throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            final PeerStatus further = control.peer("further");
            further.confirm(control.durable(), control.state().epoch().id(), 1);
            retention.apply(directory, control, System.currentTimeMillis(), 0, _ -> {});
            further.remove();
        }
    }

    private void write(final Path directory, final int count, final Retention retention) throws IOException {
        try (LinkWriter writer = LinkWriter.open(directory, kernels, new Acknowledgement.Durable(), retention)) {
            for (int i = 0; i < count; i++) {
                final long sequence = writer.offer(payload, 0, payload.putLongAscii(0, firstValue + i));
                assertTrue(sequence >= 0);
            }
            writer.commit().doWork();
            assertTrue(writer.acknowledged() >= count);
        }
    }

    private void write(final int count) throws IOException {
        write(origin, count, Retention.ALL);
    }

    private SessionContext context() {
        return SessionContext.of(driver.aeron(), kernels);
    }

    private LinkAgent source(final Path directory, final int mtu) throws IOException {
        return Halves.source(
                context(),
                SessionEndpoint.at("127.0.0.1", port),
                new Halves.Served(directory, kept, mtu, publication -> null, log::add));
    }

    private LinkAgent sink(final String name, final boolean restarts) throws IOException {
        final int sourcePort = port;
        return Halves.sink(
                context(),
                () -> SessionEndpoint.to("127.0.0.1", sourcePort, 0),
                new Halves.Copied(
                        folder.resolve(name), name, restarts, name.startsWith("deduplicated"), kept, log::add));
    }

    /** A service manager starts them together. Both must use the same stream. */
    @Test
    @Tag("slow")
    void shouldCreateOneJournalForASourceAndAWriter() throws Exception {
        for (int run = 0; run < 20; run++) {
            final Path directory = folder.resolve("new " + run);
            final Callable<UUID> open = () -> {
                try (FrameJournal journal = Originals.open(directory, Kernels.select(), SystemEpochClock.INSTANCE)) {
                    return journal.control().header().streamId();
                }
            };
            try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
                final List<Future<UUID>> opened = threads.invokeAll(List.of(open, open));
                assertEquals(opened.getFirst().get(), opened.getLast().get());
            }
        }
    }

    private static boolean hasAll(final LinkAgent source, final String... sinks) {
        return Stream.of(sinks)
                .allMatch(name -> Halves.control(source).peer(name).durable()
                        == Halves.control(source).durable());
    }

    /** Compares all segments of two journals, except for the zeroes that a running sink keeps at their end. */
    private static void assertSame(final Path journal, final Path copy) throws IOException {
        try (Stream<Path> paths = Files.list(journal)) {
            for (final Path path : (Iterable<Path>)
                    paths.filter(path -> path.getFileName().toString().startsWith("frames-"))::iterator) {
                final byte[] own = Files.readAllBytes(path);
                final byte[] other = Files.readAllBytes(copy.resolve(path.getFileName()));
                final int length = Math.max(own.length, other.length);
                assertArrayEquals(Arrays.copyOf(own, length), Arrays.copyOf(other, length), path.toString());
            }
        }
    }

    /** Returns the value of an Aeron counter, or the lowest long if it does not exist. */
    private long counter(final String label) {
        final long[] found = {Long.MIN_VALUE};
        driver.aeron().countersReader().forEach((value, id, text) -> {
            if (text.equals(label)) {
                found[0] = value;
            }
        });
        return found[0];
    }

    /** The second MTU is too small for a frame. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_440})
    void shouldCopyAStreamToTwoSinks(final int mtu) throws Exception {
        write(40);
        try (LinkAgent source = source(origin, mtu);
                LinkAgent first = sink("first", false);
                LinkAgent second = sink("second", false)) {
            Turns.until(() -> hasAll(source, "first", "second"), source, first, second);
            write(30);
            Turns.until(() -> hasAll(source, "first", "second"), source, first, second);
            assertEquals(70, Halves.control(source).replicated(2));
            Turns.until(() -> counter("venation link frames durable there: second") == 70, source, first, second);
            // The driver adds the counters one by one, and each begins with 0. Loopback is not measured.
            Turns.until(() -> counter("venation link loss ppm: second") == PeerStatus.UNKNOWN, source, first, second);
            assertEquals(0, counter("venation link bytes behind: second"));
        }
        assertSame(origin, folder.resolve("first"));
        assertSame(origin, folder.resolve("second"));
    }

    /** The writer forces the frames, but not the control file. */
    @Test
    void shouldFindTheDurableFramesAfterALossOfPower() throws Exception {
        write(10);
        final byte[] old = Files.readAllBytes(origin.resolve("control"));
        write(10);
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
        }
        Files.write(origin.resolve("control"), old);
        port = FreePort.find();
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false)) {
            assertEquals(20, Halves.control(source).durable());
            Turns.until(() -> hasAll(source, "copy"), source, sink);
        }
    }

    /** After a loss of power, the writer gives the sequences of lost frames to new ones. */
    @Test
    void shouldSendOnlyDurableFrames() throws Exception {
        try (LinkWriter writer = LinkWriter.open(origin, kernels, new Acknowledgement.Durable(), Retention.ALL);
                LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false)) {
            assertEquals(0, writer.offer(payload, 0, 1));
            final PeerStatus copy = Halves.control(source).peer("copy");
            Turns.until(copy::isStreaming, source, sink);
            for (int i = 0; i < 2; i++) { // the sink answers a message of the source, and reports its frames
                final long heardMs = copy.heardMs();
                Turns.until(() -> copy.heardMs() > heardMs, source, sink);
            }
            try (JournalControl control = JournalControl.open(folder.resolve("copy"))) {
                assertEquals(0, control.written());
                writer.commit().doWork();
                Turns.until(() -> control.written() == 1, source, sink);
            }
        }
    }

    /** The second source must not change what the first copy shows about its own source. */
    @Test
    void shouldCopyACopy() throws Exception {
        write(20);
        try (LinkAgent source = source(origin, 0);
                LinkAgent first = sink("first", false)) {
            Turns.until(() -> hasAll(source, "first"), source, first);
            final String sourceName = "127.0.0.1:" + port;
            port = FreePort.find();
            try (LinkAgent copy = source(folder.resolve("first"), 0);
                    LinkAgent second = sink("second", false)) {
                write(20);
                Turns.until(() -> hasAll(source, "first") && hasAll(copy, "second"), source, first, copy, second);
                Turns.until(() -> Halves.control(copy).peer(sourceName).isStreaming(), source, first, copy, second);
                assertEquals(40, Halves.control(copy).peer("second").durable());
            }
        }
        assertSame(origin, folder.resolve("second"));
    }

    @Test
    void shouldContinueWithSinkOrSourceOrAnOldBackup() throws Exception {
        write(20);
        final Path copy = folder.resolve("copy");
        final Path backup = folder.resolve("backup");
        try (LinkAgent source = source(origin, 0)) {
            try (LinkAgent sink = sink("copy", false)) {
                Turns.until(() -> hasAll(source, "copy"), source, sink);
            }
            Files.createDirectory(backup);
            try (Stream<Path> paths = Files.list(copy)) {
                for (final Path path : (Iterable<Path>) paths::iterator) {
                    Files.copy(path, backup.resolve(path.getFileName()));
                }
            }
            write(20);
            try (LinkAgent sink = sink("copy", false)) {
                Turns.until(() -> hasAll(source, "copy"), source, sink);
            }
        }
        write(20);
        try (LinkAgent source = source(origin, 0)) {
            try (LinkAgent sink = sink("copy", false)) {
                Turns.until(() -> hasAll(source, "copy"), source, sink);
            }
            assertSame(origin, copy);
            IoUtil.delete(copy.toFile(), false);
            Files.move(backup, copy);
            try (LinkAgent sink = sink("copy", false)) {
                // A restored directory counts from 0, and its first report can already include new frames.
                Turns.until(() -> Halves.control(source).peer("copy").durable() == 0, source, sink);
                Turns.until(() -> hasAll(source, "copy"), source, sink);
            }
        }
        assertSame(origin, copy);
    }

    /** A loss of power tears a frame that is not durable at the source, and one that the disk of the sink has reported as durable. */
    @Test
    void shouldContinueAfterATornTailAtBothEnds() throws Exception {
        write(10);
        final Path copy = folder.resolve("copy");
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
        }
        final String segment = "frames-0000000000000000";
        final byte[] bytes = Files.readAllBytes(origin.resolve(segment));
        final int half = SealedFrameLayout.LENGTH / 2;
        Files.write(origin.resolve(segment), Arrays.copyOf(bytes, bytes.length + half));
        Files.write(copy.resolve(segment), Arrays.copyOf(bytes, (int)
                FrameLocation.of(copy, 7).payloadOffset()));
        write(10);
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false)) {
            Turns.until(() -> Halves.control(source).peer("copy").durable() == 20, source, sink);
        }
        assertSame(origin, copy);
    }

    @Test
    void shouldAcknowledgeAFrameOnlyAtTheSecondSite() throws Exception {
        try (LinkWriter writer = LinkWriter.open(origin, kernels, new Acknowledgement.Replicated(2), Retention.ALL);
                LinkAgent source = source(origin, 0);
                LinkAgent first = sink("first", false)) {
            writer.offer(payload, 0, 1);
            writer.commit().doWork();
            Turns.until(() -> Halves.control(source).peer("first").durable() == 1, source, first);
            assertEquals(0, writer.acknowledged());
            try (LinkAgent second = sink("second", false)) {
                Turns.until(() -> writer.acknowledged() == 1, source, first, second);
            }
        }
    }

    @Test
    void shouldAcknowledgeWrittenFramesWithoutAForce() throws Exception {
        try (LinkWriter writer = LinkWriter.open(origin, kernels, new Acknowledgement.Written(), Retention.ALL);
                JournalControl control = JournalControl.open(origin)) {
            assertEquals(0, writer.offer(payload, 0, 1));
            assertEquals(List.of(1L, 0L), List.of(writer.acknowledged(), control.durable()));
        }
    }

    /** A new sink begins at the first kept frame. If earlier ones were deleted, it would acknowledge frames that exist nowhere. */
    @Test
    void shouldDeleteFramesOnlyAfterTheirAcknowledgement() throws Exception {
        final int count = 5 * SEGMENT_FRAMES;
        final Path copy = folder.resolve("copy");
        kept = TWO_SEGMENTS;
        try (LinkWriter writer = LinkWriter.open(origin, kernels, new Acknowledgement.Replicated(1), kept);
                LinkAgent source = source(origin, 0)) {
            for (int i = 0; i < count; i++) {
                writer.offer(payload, 0, 1);
            }
            writer.commit().doWork();
            source.doWork();
            assertEquals(List.of(0L, 0L), List.of(Halves.control(source).first(), writer.acknowledged()));
            kept = Retention.ALL;
            try (LinkAgent sink = sink("copy", false)) {
                Turns.until(() -> writer.acknowledged() == count, source, sink);
            }
            assertEquals(0, read(copy, 0));
            Turns.until(() -> Halves.control(source).first() == 3 * SEGMENT_FRAMES, source);
            kept = TWO_SEGMENTS;
            try (LinkAgent sink = sink("copy", false);
                    JournalControl control = JournalControl.open(copy)) {
                Turns.until(() -> control.first() == 3 * SEGMENT_FRAMES, source, sink);
            }
        }
    }

    @Test
    void shouldShowAnUnreachableSinkInTheCounters() throws Exception {
        write(10);
        try (LinkAgent source = source(origin, 0)) {
            try (LinkAgent sink = sink("copy", false)) {
                Turns.until(() -> hasAll(source, "copy"), source, sink);
            }
            Turns.until(() -> !Halves.control(source).peer("copy").isStreaming(), source);
            Halves.control(source).peer("copy").line(1, 1, 1, 1); // as if the last connection had measured this
            write(3);
            Turns.until(
                    () -> counter("venation link ms behind: copy") > 0
                            && counter("venation link frames behind: copy") == 3
                            && counter("venation link bytes behind: copy") == 3 * SealedFrameLayout.LENGTH,
                    source);
            assertEquals(0, counter("venation link bytes per second: copy"));
            assertEquals(10, counter("venation link frames durable there: copy"));
        }
    }

    @Test
    void shouldRefuseAnotherHistory() throws Exception {
        write(20);
        final Path copy = folder.resolve("copy");
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
        }
        assertThrows(StoreException.class, () -> write(copy, 3, Retention.ALL));
        Halves.failOver(copy);
        write(copy, 3, Retention.ALL); // both sites write to the stream
        firstValue = 1_000;
        write(5);
        create(folder.resolve("other"), SEGMENT_FRAMES, kernels);
        write(folder.resolve("other"), 3, Retention.ALL);
        try (LinkAgent source = source(origin, 0)) {
            for (final String name : List.of("copy", "other")) {
                final Path file = folder.resolve(name).resolve("frames-0000000000000000");
                final byte[] before = Files.readAllBytes(file);
                try (LinkAgent sink = sink(name, true)) {
                    final AgentTerminationException refused =
                            assertThrows(AgentTerminationException.class, () -> Turns.until(() -> false, source, sink));
                    assertTrue(refused.getMessage().contains("has another history"), refused.getMessage());
                }
                assertArrayEquals(before, Files.readAllBytes(file));
            }
        }
    }

    @Test
    void shouldContinueAfterDeletedFramesOnlyOnRequest() throws Exception {
        write(10);
        final Path copy = folder.resolve("copy");
        try (LinkAgent source = source(origin, 0)) {
            try (LinkAgent sink = sink("copy", false)) {
                Turns.until(() -> hasAll(source, "copy"), source, sink);
            }
            write(origin, 5 * SEGMENT_FRAMES, TWO_SEGMENTS);
            assertEquals(0, Halves.control(source).first(), "a weaker writer deletes frames that no copy has");
            overtake(origin, TWO_SEGMENTS);
            final long first = Halves.control(source).first();
            assertTrue(first > 10);
            try (LinkAgent sink = sink("copy", false)) {
                final AgentTerminationException refused =
                        assertThrows(AgentTerminationException.class, () -> Turns.until(() -> false, source, sink));
                assertTrue(
                        refused.getMessage().contains("no longer has the frames from 10 to " + (first - 1)),
                        refused.getMessage());
            }
            try (LinkAgent sink = sink("copy", true);
                    LinkAgent created = sink("new", false)) {
                Turns.until(() -> hasAll(source, "copy", "new"), source, sink, created);
            }
            assertSame(origin, copy);
            assertSame(origin, folder.resolve("new"));
            try (LinkReader reader = new LinkReader(copy, 0, kernels)) {
                final List<Long> read = new ArrayList<>();
                assertEquals(
                        LinkReader.NOT_KEPT, reader.poll((sequence, buffer, offset, length) -> read.add(sequence)));
                assertEquals(first, reader.skip());
                while (reader.poll((sequence, buffer, offset, length) -> read.add(sequence)) > 0) {
                    // until the end
                }
                assertEquals(Halves.control(source).written() - 1, read.getLast());
            }
        }
    }

    /** A second copy is made from the first one, which has restarted. So the second one must restart too. */
    @Test
    void shouldCopyACopyWithAGapOnRequest() throws Exception {
        write(10);
        final Path copy = folder.resolve("copy");
        try (LinkAgent source = source(origin, 0)) {
            for (final String name : List.of("copy", "second")) {
                try (LinkAgent sink = sink(name, false)) {
                    Turns.until(() -> hasAll(source, name), source, sink);
                }
            }
            write(5 * SEGMENT_FRAMES);
            overtake(origin, TWO_SEGMENTS);
            final long first = Halves.control(source).first();
            try (LinkAgent sink = sink("copy", true)) {
                Turns.until(() -> hasAll(source, "copy"), source, sink);
                port = FreePort.find();
                try (LinkAgent second = source(copy, 0)) {
                    try (LinkAgent refused = sink("second", false)) {
                        final AgentTerminationException ended = assertThrows(
                                AgentTerminationException.class, () -> Turns.until(() -> false, second, refused));
                        assertTrue(
                                ended.getMessage().contains("no longer has the frames from 10 to " + (first - 1)),
                                ended.getMessage());
                    }
                    try (LinkAgent third = sink("second", true)) {
                        Turns.until(() -> hasAll(second, "second"), second, third);
                        write(SEGMENT_FRAMES);
                        Turns.until(
                                () -> hasAll(source, "copy") && hasAll(second, "second"), source, sink, second, third);
                    }
                    assertEquals(
                            JournalControl.NOT_DAMAGED, Halves.control(second).damaged());
                }
            }
            assertEquals(List.of(new SavedTail.Skipped(10, first)), SavedTail.skipped(copy));
        }
        assertEquals(SavedTail.skipped(copy), SavedTail.skipped(folder.resolve("second")));
        assertSame(copy, folder.resolve("second"));
        assertEquals(LinkReader.NOT_KEPT, read(copy, 0));
        try (JournalControl control = JournalControl.open(copy)) {
            assertEquals(JournalControl.NOT_DAMAGED, control.damaged());
        }
    }

    /** Replaces the empty origin, and creates copies. Only in format 1 does a frame with a changed length stay valid. */
    private void useFormat1(final String... copies) throws IOException {
        final SegmentHeader header =
                new SegmentHeader(UUID.randomUUID(), Suite.DEFAULT, SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD);
        for (final String name : List.of("control", "state-0", "state-1")) {
            Files.delete(origin.resolve(name));
        }
        Format1Journal.create(origin, header, false);
        for (final String copy : copies) {
            Format1Journal.create(folder.resolve(copy), header, true);
        }
    }

    /** Locates a frame of the second segment. */
    private FrameLocation location(final int index) throws IOException {
        return FrameLocation.of(origin, (long) SEGMENT_FRAMES + index);
    }

    private static void damage(final Path directory, final long offset) throws IOException {
        damage(directory, SEGMENT_FRAMES, offset);
    }

    private static void damage(final Path directory, final long segment, final long offset) throws IOException {
        final Path path = directory.resolve("frames-%016d".formatted(segment));
        final byte[] bytes = Files.readAllBytes(path);
        bytes[(int) offset] ^= 1;
        Files.write(path, bytes);
    }

    private long read(final Path directory, final long from) throws IOException {
        try (LinkReader reader = new LinkReader(directory, from, kernels)) {
            int count;
            do {
                count = reader.poll((sequence, buffer, offset, length) -> {});
            } while (count > 0);
            return count;
        }
    }

    /** Damages a payload, a receipt and a header, then removes a whole segment. */
    @ParameterizedTest
    @ValueSource(strings = {"origin", "copy"})
    void shouldFetchDamagedFramesFromTheOtherSite(final String damaged) throws Exception {
        write(4 * SEGMENT_FRAMES + 3);
        final Path directory = folder.resolve(damaged);
        final Path intact = folder.resolve("intact");
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false);
                LinkAgent other = sink("intact", false)) {
            Turns.until(() -> hasAll(source, "copy", "intact"), source, sink, other);
            damage(directory, location(3).payloadOffset());
            damage(directory, location(3).digestOffset());
            damage(directory, location(7).lengthOffset());
            damage(directory, 40);
            try (JournalControl control = JournalControl.open(directory)) {
                assertEquals(LinkReader.DAMAGED, read(directory, 0));
                assertEquals(19, control.damaged());
                Turns.until(() -> control.damaged() == JournalControl.NOT_DAMAGED, source, sink, other);
                Files.delete(directory.resolve("frames-0000000000000032"));
                assertEquals(LinkReader.NOT_KEPT, read(directory, 0));
                assertEquals(32, control.damaged());
                Turns.until(() -> control.damaged() == JournalControl.NOT_DAMAGED, source, sink, other);
            }
            assertEquals(0, read(directory, 0));
        }
        assertSame(intact, directory);
    }

    /** The receipt of each frame is valid, but the payload has another length. */
    @ParameterizedTest
    @ValueSource(strings = {"origin", "copy"})
    void shouldFetchTheOriginalLengthOfAPayload(final String damaged) throws Exception {
        useFormat1("copy");
        write(2 * SEGMENT_FRAMES + 3);
        final Path directory = folder.resolve(damaged);
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
            damage(directory, location(5).lengthOffset());
            final StoreException changed = assertThrows(StoreException.class, () -> read(directory, 0));
            assertTrue(changed.getMessage().contains("does not have its original length"), changed.getMessage());
            try (JournalControl control = JournalControl.open(directory)) {
                assertEquals(SEGMENT_FRAMES, control.damaged());
                Turns.until(() -> control.damaged() == JournalControl.NOT_DAMAGED, source, sink);
            }
            assertEquals(0, read(directory, 0));
        }
        assertSame(origin, folder.resolve("copy"));
    }

    /** A new sink would accept each frame. It gets them after another sink has repaired the source. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotSendAPayloadWithAnotherLength(final int format) throws Exception {
        if (format == 1) {
            useFormat1("copy", "late");
        }
        write(2 * SEGMENT_FRAMES);
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false);
                LinkAgent late = sink("late", false)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
            damage(origin, location(5).lengthOffset());
            Turns.until(() -> hasAll(source, "late"), source, sink, late);
        }
        assertSame(folder.resolve("copy"), origin);
        assertSame(origin, folder.resolve("late"));
    }

    /** Nothing at the source tells the chain head before its first segment. */
    @Test
    void shouldRepairTheFirstHeaderFromASink() throws Exception {
        write(origin, 5 * SEGMENT_FRAMES, TWO_SEGMENTS);
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false);
                LinkAgent late = sink("late", false)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
            damage(origin, Halves.control(source).first(), 40);
            Turns.until(() -> hasAll(source, "late"), source, sink, late);
        }
        assertSame(folder.resolve("copy"), origin);
        assertSame(origin, folder.resolve("late"));
    }

    @Test
    void shouldLogOnlyTheFirstFramesOfARepairedSegment() throws Exception {
        write(3 * SEGMENT_FRAMES);
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
            Files.delete(origin.resolve("frames-%016d".formatted(SEGMENT_FRAMES)));
            try (LinkAgent late = sink("late", false)) {
                Turns.until(() -> hasAll(source, "late"), source, sink, late);
            }
        }
        assertSame(origin, folder.resolve("late"));
        final List<String> repairs =
                log.stream().filter(line -> line.contains("repaired from")).toList();
        assertEquals(10, repairs.size(), log::toString);
        assertTrue(repairs.getLast().endsWith("omits the frames that follow it in this segment"), log::toString);
    }

    /** The source cannot compare its history with that of the sink before the repair. No other sink has the frame. */
    @Test
    void shouldRepairAReceiptWhenItsSinkReturns() throws Exception {
        write(SEGMENT_FRAMES + 9);
        try (LinkAgent source = source(origin, 0)) {
            try (LinkAgent sink = sink("copy", false)) {
                Turns.until(() -> hasAll(source, "copy"), source, sink);
            }
            damage(origin, location(3).receiptOffset());
            damage(origin, location(5).digestOffset());
            write(3);
            try (LinkAgent sink = sink("copy", false)) {
                Turns.until(() -> hasAll(source, "copy"), source, sink);
            }
        }
        assertSame(folder.resolve("copy"), origin);
    }

    /** A new sink gets the frame after another one has replaced it. */
    @Test
    @Tag("slow")
    void shouldRepairAFrameThatASinkHasRejected() throws Exception {
        write(2 * SEGMENT_FRAMES);
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("copy", false);
                LinkAgent late = sink("late", false)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
            damage(origin, location(3).payloadOffset());
            Turns.until(() -> hasAll(source, "late"), source, sink, late);
        }
        assertSame(folder.resolve("copy"), origin);
        assertSame(origin, folder.resolve("late"));
    }

    @Test
    void shouldContinueWhenAFullDiskHasSpaceAgain() throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=3m"), "skipped: this user cannot mount a small disk");
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = sink("disk/copy", false)) {
            write(10);
            Turns.until(() -> hasAll(source, "disk/copy"), source, sink);
            SmallDisk.fillUp(disk);
            final Path other = disk.resolve("other");
            assertEquals(
                    other + ": No space left on device",
                    assertThrows(IOException.class, () -> write(other, 1, Retention.ALL))
                            .getMessage());
            write(60);
            Turns.until(() -> log.stream().anyMatch(line -> line.contains("copy: the disk is full")), source, sink);
            Files.delete(disk.resolve("filler"));
            Turns.until(() -> hasAll(source, "disk/copy"), source, sink);
            assertSame(origin, disk.resolve("copy"));
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    @Test
    void shouldRefuseToSendFromAReadOnlyDisk() throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=3m"), "skipped: this user cannot mount a small disk");
        try {
            create(disk.resolve("journal"), SEGMENT_FRAMES, kernels);
            assertTrue(SmallDisk.mount(disk, "remount,ro"));
            final StoreException refused = assertThrows(StoreException.class, () -> source(disk.resolve("journal"), 0));
            assertTrue(refused.getMessage().contains("cannot be written"), refused.getMessage());
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    /** Returns the position of the longest Aeron stream. */
    private long sentBytes() {
        final long[] longest = {0};
        driver.aeron().countersReader().forEach((value, id, label) -> {
            if (label.startsWith("snd-pos")) {
                longest[0] = Math.max(longest[0], value);
            }
        });
        return longest[0];
    }

    /** The second half repeats frames of the first half, and each batch also contains new frames. */
    @Test
    void shouldSendRepeatedFramesOnce() throws Exception {
        write(30);
        try (LinkAgent source = Halves.source(
                        context().counted(),
                        SessionEndpoint.at("127.0.0.1", port),
                        new Halves.Served(origin, kept, 0, _ -> null, log::add));
                LinkAgent sink = sink("deduplicated", false)) {
            Turns.until(() -> hasAll(source, "deduplicated"), source, sink);
            firstValue = 20;
            write(30); // 10 repeats and 20 new ones
            firstValue = 0;
            write(30);
            Turns.until(() -> hasAll(source, "deduplicated"), source, sink);
            write(20);
            Turns.until(() -> hasAll(source, "deduplicated"), source, sink);
            assertEquals(50, counter("venation frames sealed: all sessions"));
            assertTrue(sentBytes() < 2 * SealedFrameLayout.LENGTH, "neither repeats nor zeroes are sent");
        }
        assertSame(origin, folder.resolve("deduplicated"));
        assertTrue(log.stream().noneMatch(line -> line.contains("repeats")), log::toString);
    }

    @Test
    void shouldEndABatchIfTheHandlerMovesOrClosesTheReader() throws Exception {
        write(10);
        final LinkReader reader = new LinkReader(origin, 0, kernels);
        assertEquals(1, reader.poll((_, _, _, _) -> reader.seek(5)));
        assertEquals(1, reader.poll((_, _, _, _) -> {
            reader.close();
            assertEquals(10, reader.control().written(), "the handler still uses the memory of the reader");
        }));
        assertThrows(IllegalStateException.class, () -> reader.control().written());
    }

    @Test
    void shouldUseTheSmallMtuOfASinkForAllStreams() throws Exception {
        write(1);
        final Halves.Copied options = new Halves.Copied(folder.resolve("copy"), "copy", false, false, kept, log::add);
        try (LinkAgent source = source(origin, 0);
                LinkAgent sink = Halves.sink(context(), () -> SessionEndpoint.to("127.0.0.1", port, 1_216), options)) {
            Turns.until(() -> hasAll(source, "copy"), source, sink);
            driver.aeron()
                    .countersReader()
                    .forEach((value, id, label) ->
                            assertTrue(!label.startsWith("snd-pos") || label.contains("mtu=1216"), label));
        }
    }

    @Test
    void shouldOpenAJournalThatAppearsLater() throws Exception {
        write(5);
        try (LinkAgent source = source(origin, 0);
                LinkAgent late = sink("copy", false)) {
            try (LinkAgent first = sink("disk", false)) {
                Turns.until(() -> hasAll(source, "disk"), source, first);
            }
            Files.move(folder.resolve("disk"), folder.resolve("copy"));
            Turns.until(() -> hasAll(source, "copy"), source, late);
        }
    }
}
