package io.venation.bench.internal.measure;

import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Extends a warm-up until the JIT compilers of this process and of its descendants have become quiet. One thread. */
public final class Compilers {
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(90);
    /** The compilers are quiet if they have used less than this share of one core in a period. */
    private static final double QUIET_SHARE = 0.2;

    /** Does a short piece of the work that will be measured. */
    @FunctionalInterface
    public interface Work {
        /** Returns when the piece is done. */
        void run() throws IOException, InterruptedException;
    }

    private Compilers() {}

    /** Repeats the work until the compilers have been quiet for 4 s, and for at most 90 s. Without {@code /proc}, it ends after 4 s. */
    public static void warmUp(final Work work) throws IOException, InterruptedException {
        warmUp(work, System::nanoTime, Compilers::usedNs);
    }

    static void warmUp(final Work work, final LongSupplier clock, final LongSupplier usedNs)
            throws IOException, InterruptedException {
        final long startNs = clock.getAsLong();
        for (boolean isQuiet = false; !isQuiet && clock.getAsLong() - startNs < LIMIT_NS; ) {
            final long periodStartNs = clock.getAsLong();
            final long usedBeforeNs = usedNs.getAsLong();
            while (clock.getAsLong() - periodStartNs < PERIOD_NS) {
                Interruption.require();
                work.run();
            }
            isQuiet = usedNs.getAsLong() - usedBeforeNs < QUIET_SHARE * (clock.getAsLong() - periodStartNs);
        }
    }

    /** Returns the processor time of the compilers' threads that are alive. */
    static long usedNs() {
        final ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), self.descendants())
                .mapToLong(Compilers::usedNs)
                .sum();
    }

    private static long usedNs(final ProcessHandle process) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            return threads.mapToLong(Compilers::usedNs).sum();
        } catch (final IOException e) { // the process has ended, or the system is not Linux
            return 0;
        }
    }

    private static long usedNs(final Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).contains("CompilerThre")
                    ? Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
                    : 0;
        } catch (final IOException e) { // the thread has ended
            return 0;
        }
    }
}
