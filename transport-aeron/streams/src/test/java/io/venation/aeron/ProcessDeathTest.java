package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.venation.MemoryFolder;
import io.venation.TestJvm;
import io.venation.aeron.DoomedProcess.Point;
import io.venation.transfer.Turns;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.agrona.IoUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills a process at one end of a stream, at a named point or at a random time, while the driver keeps running. If a
 * publisher dies, its committed frames must arrive, its Aeron session must end, and a new one must work. If a
 * subscriber dies, other subscribers must lose no frame, and the publisher may wait only until the driver's timeout.
 *
 * <p>Processes die in parallel, each on its own stream, because each takes seconds to start. {@code
 * venation.kills} is the number of processes that die at random times.
 */
@Tag("slow")
final class ProcessDeathTest {
    private static final int RANDOM_KILLS = Integer.getInteger("venation.kills", 4);
    private static final int KILLS_PER_ROUND = 4;
    private static final long LONGEST_LIFE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** More frames than the window and the verified runs can contain. */
    private static final int FRAMES_AFTERWARDS = 100;

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private final List<Doomed> all = new ArrayList<>();
    private MediaDriver driver;
    private LatticePlane plane;
    private int streamCount;

    /** A process that the test kills, and the other end of its stream in this process. */
    private abstract class Doomed {
        final int streamId = ++streamCount;
        final Point point;
        final String channel;
        final FrameSubscription subscription;
        final NumberedReader reader = new NumberedReader();
        final AtomicBuffer progress;
        private final Process process;
        private final BufferedReader output;
        private boolean hasSaid;
        private long deathNs;

        Doomed(final Point point, final String transport, final int limit, final int workerCount) throws Exception {
            this.point = point;
            channel = transport.equals("ipc") ? "aeron:ipc" : "aeron:udp?endpoint=127.0.0.1:" + FreePort.find();
            subscription = plane.addSubscription(channel, streamId);
            final Path file = folder.resolve("progress-" + streamId);
            progress = new UnsafeBuffer(IoUtil.mapNewFile(file.toFile(), DoomedProcess.PROGRESS_LENGTH));
            process = new ProcessBuilder(TestJvm.shortLived(
                            DoomedProcess.class.getName(),
                            driver.aeronDirectoryName(),
                            channel,
                            Integer.toString(streamId),
                            point.name(),
                            Integer.toString(limit),
                            Integer.toString(workerCount),
                            file.toString()))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            output = process.inputReader();
            all.add(this);
        }

        /** Runs one turn of this end. */
        abstract void turn();

        /** Returns whether all frames that must arrive after the death have arrived. */
        abstract boolean isOver();

        /** Opens the dead end again. */
        abstract void renew();

        /** Returns whether frames have arrived since the end was opened again. */
        abstract boolean goesOn();

        final boolean isAtPoint() {
            try {
                if (!hasSaid && output.ready()) {
                    assertEquals(point.name(), output.readLine());
                    hasSaid = true;
                }
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            assertTrue(process.isAlive(), this::toString);
            return hasSaid;
        }

        final void dieIn(final long durationNs) {
            deathNs = System.nanoTime() + durationNs;
        }

        final boolean isDue() {
            return System.nanoTime() - deathNs >= 0;
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }

        final void expire() {
            DeadClients.expire(driver, plane, progress.getLongVolatile(DoomedProcess.CLIENT_ID_OFFSET));
        }

        @Override
        public String toString() {
            return point + " on " + channel + ", stream " + streamId + ": " + reader.count + " frames read, progress "
                    + progress.getLong(0) + (hasSaid ? ", at its point" : "") + (process.isAlive() ? ", alive" : "");
        }
    }

    private final class DoomedPublisher extends Doomed {
        private final int limit;
        private NumberedSender renewed;
        private int quietTurns;
        private boolean mustExpire;

        DoomedPublisher(final Point point, final String transport, final int limit, final int workerCount)
                throws Exception {
            super(point, transport, limit, workerCount);
            this.limit = limit;
        }

        @Override
        void turn() {
            quietTurns = subscription.poll(reader, 64) == 0 ? quietTurns + 1 : 0;
            if (mustExpire && isDrained()) {
                mustExpire = false;
                expire();
            }
        }

        @Override
        void kill() {
            super.kill();
            quietTurns = 0;
            mustExpire = true;
        }

        /** A poll that reaches the padding at the end of a term returns 0, although the next poll finds frames. */
        private boolean isDrained() {
            return quietTurns > 1;
        }

        private long committedCount() {
            return switch (point) {
                case COMMITTED -> DoomedProcess.COMMITTED_BEFORE + limit;
                case SENDING -> Math.max(DoomedProcess.COMMITTED_BEFORE, progress.getLongVolatile(0));
                default -> DoomedProcess.COMMITTED_BEFORE;
            };
        }

        /** If several claims are open on IPC, Aeron 1.51 pads only the first, so the session does not end. */
        private boolean mayStay() {
            return limit > 1 && point != Point.COMMITTED;
        }

        @Override
        boolean isOver() {
            return isDrained() && reader.count >= committedCount() && (mayStay() || !subscription.isConnected());
        }

        @Override
        void renew() {
            assertTrue(point == Point.SENDING || reader.count == committedCount(), this::toString);
            renewed = new NumberedSender(plane.addPublication(channel, streamId));
            renewed.next = reader.next;
        }

        @Override
        boolean goesOn() {
            if (renewed.publication.nextSequence() == 0) {
                renewed.send(1);
            }
            return renewed.publication.nextSequence() > 0 && reader.next == renewed.next;
        }
    }

    private final class DoomedSubscriber extends Doomed {
        private final NumberedSender sender = new NumberedSender(plane.addPublication(channel, streamId));
        private final NumberedReader renewedReader = new NumberedReader();
        private FrameSubscription renewed;
        private long target = Long.MAX_VALUE;

        DoomedSubscriber(final Point point, final String transport, final int limit, final int workerCount)
                throws Exception {
            super(point, transport, limit, workerCount);
        }

        @Override
        void turn() {
            if (sender.next < target) {
                sender.send(1 + (int) (sender.next % FrameBatch.LIMIT));
            }
            subscription.poll(reader, 64);
        }

        @Override
        void kill() {
            super.kill();
            expire();
            target = sender.next + FRAMES_AFTERWARDS;
        }

        @Override
        boolean isOver() {
            return sender.next >= target && reader.count == sender.next;
        }

        @Override
        void renew() {
            renewed = plane.addSubscription(channel, streamId);
            target = Long.MAX_VALUE;
        }

        @Override
        boolean goesOn() {
            renewed.poll(renewedReader, 64);
            return renewedReader.count >= FRAMES_AFTERWARDS;
        }
    }

    @BeforeEach
    void launch() {
        driver = MediaDriver.launch(DeadClients.driverContext(folder.resolve("driver"))
                .imageLivenessTimeoutNs(TimeUnit.SECONDS.toNanos(5)));
        plane = LatticePlane.connect(new PlaneContext()
                .isOpen(true)
                .aeronDirectoryName(driver.aeronDirectoryName())
                .termLength(TestStream.TERM_LENGTH)
                .closeTimeoutNs(0)
                .requiresContinuity(true));
    }

    @AfterEach
    void close() {
        all.forEach(doomed -> doomed.process.destroyForcibly().onExit().join());
        plane.close();
        driver.close();
    }

    /** Returns whether the condition holds for each stream, after each had one turn. */
    private boolean holds(final Predicate<Doomed> condition) {
        boolean holds = true;
        for (final Doomed doomed : all) {
            doomed.turn();
            holds &= condition.test(doomed);
        }
        return holds;
    }

    private void await(final Predicate<Doomed> condition) throws Exception {
        try {
            Turns.until(() -> holds(condition));
        } catch (final AssertionError e) {
            throw new AssertionError(all.toString(), e);
        }
    }

    private void outlive() throws Exception {
        await(Doomed::isOver);
        all.forEach(Doomed::renew);
        await(Doomed::goesOn);
    }

    private void killEachAtItsPoint() throws Exception {
        await(Doomed::isAtPoint);
        all.forEach(Doomed::kill);
        outlive();
    }

    @Test
    void shouldDeliverWhatAPublisherHasCommittedWhereverItDies() throws Exception {
        for (final Point point : List.of(Point.CLAIMED, Point.FILLED, Point.SEALED, Point.COMMITTED)) {
            new DoomedPublisher(point, "ipc", 1, 0);
        }
        new DoomedPublisher(Point.FILLED, "ipc", FrameBatch.LIMIT, 0);
        new DoomedPublisher(Point.SEALED, "ipc", FrameBatch.LIMIT, 0);
        new DoomedPublisher(Point.SEALED, "udp", 1, 0);
        killEachAtItsPoint();
    }

    @Test
    void shouldGoOnWithoutASubscriberWhereverItDies() throws Exception {
        new DoomedSubscriber(Point.JOINED, "ipc", FrameBatch.LIMIT, 0);
        new DoomedSubscriber(Point.HANDLING, "ipc", FrameBatch.LIMIT, 0);
        new DoomedSubscriber(Point.HANDLING, "ipc", FrameBatch.LIMIT, 2);
        new DoomedSubscriber(Point.POLLED, "udp", FrameBatch.LIMIT, 0);
        killEachAtItsPoint();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldOutliveProcessesThatDieAtAnyTime(final long seed) throws Exception {
        final SplittableRandom random = new SplittableRandom(seed);
        final String transport = random.nextBoolean() ? "ipc" : "udp";
        new DoomedPublisher(Point.SENDING, transport, 1, 0);
        new DoomedPublisher(Point.SENDING, "ipc", FrameBatch.LIMIT, random.nextInt(3));
        new DoomedSubscriber(Point.POLLING, "ipc", 1 + random.nextInt(40), 0);
        new DoomedSubscriber(Point.POLLING, transport, 1 + random.nextInt(40), random.nextInt(3));
        await(Doomed::isAtPoint);
        all.forEach(doomed -> doomed.dieIn(random.nextLong(LONGEST_LIFE_NS)));
        final List<Doomed> alive = new ArrayList<>(all);
        Turns.rapidlyUntil(() -> {
            holds(doomed -> true);
            alive.removeIf(doomed -> {
                final boolean isDue = doomed.isDue();
                if (isDue) {
                    doomed.kill();
                }
                return isDue;
            });
            return alive.isEmpty();
        });
        outlive();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Math.ceilDiv(RANDOM_KILLS, KILLS_PER_ROUND));
    }
}
