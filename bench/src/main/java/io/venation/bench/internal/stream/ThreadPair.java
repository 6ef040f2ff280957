package io.venation.bench.internal.stream;

import io.venation.bench.internal.measure.Spread;
import io.venation.store.internal.LibC;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLongArray;

/** Owns the sending and the receiving thread of a benchmark. Close it before the transports, because closing waits for both threads. */
public final class ThreadPair implements AutoCloseable {
    /** Bytes of the C library's {@code cpu_set_t}. */
    private static final int MASK_LENGTH = 128;

    private static final int BATCH_COUNT = 8;
    private static final int ROUND_TRIPS_PER_BATCH = 50;
    /** A thread yields after so many attempts, because a container can lose processors and run both threads on one. */
    private static final int SPINS_PER_YIELD = 1 << 15;
    /** Index of the counter in an array. The other elements keep all other data out of its cache line. */
    private static final int COUNTER = 16;

    private final ExecutorService sender = Executors.newSingleThreadExecutor();
    private final ExecutorService receiver = Executors.newSingleThreadExecutor();
    private boolean isPinned;
    private boolean hasSpareProcessor;

    <T> Future<T> onSender(final Callable<T> task) {
        return sender.submit(task);
    }

    <T> Future<T> onReceiver(final Callable<T> task) {
        return receiver.submit(task);
    }

    /**
     * Binds the threads to the first two cores that this process may use. Otherwise Linux often wakes both on one core, and separates them
     * only milliseconds later. On other systems, or with one core, this method does nothing.
     */
    public void pin() throws IOException, InterruptedException, ExecutionException {
        if (!System.getProperty("os.name").equals("Linux")) {
            return;
        }
        final BitSet allowed = affinity("sched_getaffinity", new BitSet());
        if (allowed.cardinality() >= 2) {
            final int first = allowed.nextSetBit(0);
            final int second = onOtherCore(allowed, first);
            isPinned = onSender(() -> pinTo(first)).get()
                    & onReceiver(() -> pinTo(second)).get();
            hasSpareProcessor = allowed.cardinality() > 2;
        }
    }

    /**
     * Runs a task that starts other threads, such as those of a media driver. If the pinned threads occupy all processors, the new threads
     * stay on the receiver's processor. Linux would move unpinned threads between the two processors, and that changes the speed of a
     * raw stream.
     */
    public <T> T startThreads(final Callable<T> task) throws InterruptedException, ExecutionException {
        // A new thread inherits the processors of the thread that starts it.
        final FutureTask<T> result = new FutureTask<>(task);
        if (hasSpareProcessor) {
            result.run();
        } else {
            receiver.execute(result);
        }
        return result.get();
    }

    /** Returns another processor, preferably on another core of the same socket. */
    private static int onOtherCore(final BitSet allowed, final int first) throws IOException {
        for (final int other : allowed.stream().toArray()) {
            if (share(first, other, "physical_package_id") && !share(first, other, "thread_siblings_list")) {
                return other;
            }
        }
        return allowed.nextSetBit(first + 1);
    }

    private static boolean share(final int one, final int other, final String property) throws IOException {
        final String file = "/sys/devices/system/cpu/cpu%s/topology/" + property;
        final Path ofOne = Path.of(file.formatted(one));
        final Path ofOther = Path.of(file.formatted(other));
        return Files.isReadable(ofOne)
                && Files.isReadable(ofOther)
                && Files.readString(ofOne).equals(Files.readString(ofOther));
    }

    private static boolean pinTo(final int processor) {
        final BitSet mask = new BitSet();
        mask.set(processor);
        return !affinity("sched_setaffinity", mask).isEmpty();
    }

    /** Calls a function of the C library for this thread. Returns the mask after the call, or an empty one after a failure. */
    private static BitSet affinity(final String name, final BitSet mask) {
        final byte[] bytes = Arrays.copyOf(mask.toByteArray(), MASK_LENGTH);
        return LibC.call(name, 0, MASK_LENGTH, MemorySegment.ofArray(bytes)) == 0
                ? BitSet.valueOf(bytes)
                : new BitSet();
    }

    /**
     * Measures the distance between the two cores: the time in which a cache line moves from one to the other and back. The host of a
     * virtual machine can change it at any time. Returns NaN if the threads are not pinned.
     */
    public double distanceNs() throws InterruptedException, ExecutionException {
        if (!isPinned) {
            return Double.NaN;
        }
        final AtomicLongArray line = new AtomicLongArray(2 * COUNTER);
        onReceiver(() -> batchNs(line, 1));
        return onSender(() -> batchNs(line, 0)).get() / ROUND_TRIPS_PER_BATCH;
    }

    /** Increments the counter in turns with the other thread, starting at a value. Returns the median time of a batch. */
    private static double batchNs(final AtomicLongArray line, final int start) {
        final double[] batchesNs = new double[BATCH_COUNT];
        long turn = start;
        for (int batch = 0; batch < BATCH_COUNT; batch++) {
            final long startNs = System.nanoTime();
            for (int i = 0; i < ROUND_TRIPS_PER_BATCH; i++, turn += 2) {
                // no Thread.onSpinWait, because its pause would count as distance
                for (int spins = 1; line.get(COUNTER) != turn; spins++) {
                    if (spins % SPINS_PER_YIELD == 0) {
                        Thread.yield();
                    }
                }
                line.setRelease(COUNTER, turn + 1);
            }
            batchesNs[batch] = System.nanoTime() - startNs;
        }
        return Spread.of(batchesNs).median();
    }

    @Override
    public void close() {
        sender.close();
        receiver.close();
    }
}
