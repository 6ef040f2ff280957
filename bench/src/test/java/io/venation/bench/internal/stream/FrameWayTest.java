package io.venation.bench.internal.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.openhft.chronicle.core.analytics.AnalyticsFacade;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that each transport delivers all frames in order, notices a wrong frame, and leaves no files. */
final class FrameWayTest {
    @TempDir
    private Path directory;

    static List<Named<Supplier<FrameWay>>> ways() {
        return List.of(
                Named.of("ring raw", () -> new RingWay(false)),
                Named.of("ring sealed", () -> new RingWay(true)),
                Named.of("one-to-one", OneToOneRingWay::new),
                Named.of("disruptor", DisruptorWay::new),
                Named.of("tcp", TcpWay::new));
    }

    @ParameterizedTest
    @MethodSource("ways")
    void shouldReceiveWhatIsSent(final Supplier<FrameWay> way) {
        try (FrameWay frames = way.get()) {
            send(frames, 1_000);
        }
    }

    /** A burst of no time sends one batch. Usually the sender ends before the receiver starts. */
    @ParameterizedTest
    @MethodSource("ways")
    void shouldLeaveNoFrameOfABurstForTheNextOne(final Supplier<FrameWay> way) throws Exception {
        try (FrameWay frames = way.get();
                ThreadPair threads = new ThreadPair()) {
            for (int i = 0; i < 100; i++) {
                assertTrue(Throughput.burst(threads, frames, 0) > 0);
                assertEquals(0, threads.onReceiver(frames::receive).get());
            }
        }
    }

    /** Workers publish a batch after its commit. A small MTU cuts a batch into fragments, which need not fit at once. */
    @ParameterizedTest
    @CsvSource({"1, aeron:ipc", "0, aeron:ipc?mtu=1408|term-length=512k"})
    void shouldEndABurstWithItsLastBatch(final int workers, final String channel) throws Exception {
        try (LatticePlane plane = LatticePlane.launch(new PlaneContext().sealWorkers(workers));
                FrameWay frames = new AeronWays(plane).sealed(channel);
                ThreadPair threads = new ThreadPair()) {
            for (int count = 0; count < 10; ) {
                count += Throughput.burst(threads, frames, 5_000_000) > 0 ? 1 : 0; // 0 without a connection or a window
                assertEquals(0, threads.onReceiver(frames::receive).get());
            }
        }
    }

    @Test
    @Tag("nightly")
    void shouldKeepFewFilesOfAQueueAndNoneAfterwards() throws IOException {
        try (FrameWay frames = new ChronicleQueueWay(directory)) {
            send(frames, 4 * ChronicleQueueWay.FRAMES_PER_FILE);
            try (Stream<Path> files = Files.find(
                    directory, 2, (path, attributes) -> path.toString().endsWith(".cq4"))) {
                final long count = files.count();
                assertTrue(count >= 1 && count <= 3, () -> count + " files");
            }
        }
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void shouldNotReportToTheMakersOfTheQueue() {
        assertThrows(ClassNotFoundException.class, () -> Class.forName("net.openhft.chronicle.analytics.Analytics"));
        assertEquals("true", System.getProperty("chronicle.analytics.disable"));
        assertFalse(AnalyticsFacade.isEnabled());
    }

    @Test
    void shouldNoticeAFrameThatWasNotSent() {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[LatticeFrame.LENGTH]);
        new RandomFrames().fill(frame, 0);
        new RandomFrames().readNext(frame, 0);
        frame.putByte(64, (byte) ~frame.getByte(64));
        assertThrows(CommandFailure.class, () -> new RandomFrames().readNext(frame, 0));
    }

    private static void send(final FrameWay frames, final int atLeast) {
        int sent = 0;
        int received = 0;
        while (received < atLeast) {
            sent += frames.send();
            received += frames.receive();
        }
        assertTrue(received <= sent, () -> "received more frames than were sent");
    }
}
