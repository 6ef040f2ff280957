package io.venation.bench.internal.wan;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.Kernels;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkReader;
import io.venation.link.LinkWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures the delay of a stream: {@code LinkDelay write DIR FRAMES FRAMES_PER_SECOND} and {@code LinkDelay read DIR FRAMES}.
 *
 * <p>Each end prints a line for each frame. The writer prints how long the frame has waited for its fsync. The reader prints the
 * time since the call of {@code offer}, which the frame contains. If an earlier call has delayed this one, the time counts from when the
 * frame was due. Both are nanoseconds.
 */
final class LinkDelay {
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /**
     * Contains the nanoseconds of all frames except the first tenth, during which the JVMs compile.
     *
     * @param delays from {@code offer} until the frame was read, less its fsync at the source.
     * @param fsyncs from the end of {@code offer} until the frame was durable at the source.
     */
    record Result(Histogram delays, Histogram fsyncs) {
        /** Combines the outputs of both ends. */
        static Result of(final String writer, final String reader) {
            final long[] fsyncsNs = writer.lines().mapToLong(Long::parseLong).toArray();
            final long[] totalsNs = reader.lines().mapToLong(Long::parseLong).toArray();
            final Result result = new Result(new Histogram(3), new Histogram(3));
            for (int i = fsyncsNs.length / 10; i < fsyncsNs.length; i++) {
                // The writer can notice late that its fsync has ended.
                result.delays.recordValue(Math.max(0, totalsNs[i] - fsyncsNs[i]));
                result.fsyncs.recordValue(fsyncsNs[i]);
            }
            return result;
        }
    }

    private LinkDelay() {}

    /**
     * Runs one end.
     *
     * @param args see above.
     * @throws IOException if the journal fails.
     */
    public static void main(final String[] args) throws IOException {
        final Path directory = Path.of(args[1]);
        final int frameCount = Integer.parseInt(args[2]);
        final long[] durationsNs = args[0].equals("write")
                ? write(directory, frameCount, Integer.parseInt(args[3]))
                : read(directory, frameCount);
        System.out.println(LongStream.of(durationsNs).mapToObj(Long::toString).collect(Collectors.joining("\n")));
    }

    private static long[] write(final Path directory, final int frameCount, final int framesPerSecond)
            throws IOException {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[LatticeFrame.LENGTH]);
        new SplittableRandom(frameCount).nextBytes(payload.byteArray()); // a line would not carry zeros
        final long[] offeredNs = new long[frameCount];
        final TimedCommit timed;
        try (LinkWriter writer =
                LinkWriter.open(directory, Kernels.select(), new Acknowledgement.Durable(), Retention.ALL)) {
            timed = new TimedCommit(writer, frameCount);
            try (AgentRunner commit =
                    new AgentRunner(new SleepingIdleStrategy(POLL_NS), Throwable::printStackTrace, null, timed)) {
                AgentRunner.startOnThread(commit);
                final long startNs = System.nanoTime();
                for (int i = 0; i < frameCount; i++) {
                    final long dueNs = startNs + TimeUnit.SECONDS.toNanos(i) / framesPerSecond;
                    final boolean isLate = System.nanoTime() - dueNs >= 0;
                    while (System.nanoTime() - dueNs < 0) {
                        LockSupport.parkNanos(dueNs - System.nanoTime());
                    }
                    payload.putLong(0, isLate ? dueNs : System.nanoTime());
                    if (writer.offer(payload, 0, payload.capacity()) < 0) {
                        throw new IOException(directory + ": the disk is full");
                    }
                    offeredNs[i] = System.nanoTime();
                }
                while (timed.count < frameCount) {
                    LockSupport.parkNanos(POLL_NS);
                }
            }
        }
        return IntStream.range(0, frameCount)
                .mapToLong(i -> Math.max(0, timed.durableNs[i] - offeredNs[i]))
                .toArray();
    }

    /** Forces a new journal to disk, and records when each frame has become durable. */
    private static final class TimedCommit implements Agent {
        private final LinkWriter writer;
        private final long[] durableNs;
        private volatile int count;

        TimedCommit(final LinkWriter writer, final int frameCount) {
            this.writer = writer;
            durableNs = new long[frameCount];
        }

        @Override
        public int doWork() throws Exception {
            final int work = writer.commit().doWork();
            final int durable = (int) writer.acknowledged();
            Arrays.fill(durableNs, count, durable, System.nanoTime());
            count = durable;
            return work;
        }

        @Override
        public String roleName() {
            return writer.commit().roleName();
        }
    }

    private static long[] read(final Path directory, final int frameCount) throws IOException {
        final long[] delaysNs = new long[frameCount];
        try (LinkReader reader = new LinkReader(directory, 0, Kernels.select()).readUnacknowledged()) {
            System.err.println("reading");
            while (reader.next() < frameCount) {
                final int count = reader.poll((sequence, buffer, offset, length) ->
                        delaysNs[(int) sequence] = System.nanoTime() - buffer.getLong(offset));
                if (count < 0) {
                    throw new IOException(directory + ": frame " + reader.next() + " is missing or damaged");
                }
                if (count == 0) {
                    LockSupport.parkNanos(POLL_NS);
                }
            }
        }
        return delaysNs;
    }
}
