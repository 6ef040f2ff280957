package io.venation.journal.internal.control;

import io.venation.nativehash.internal.NativeLibrary;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Lets virtual threads wait for a futex, which would block their carriers. A platform thread sleeps there for all that expect the same
 * values of a file. Any thread.
 */
final class VirtualWaits {
    /** A platform thread can outlast the threads for which it sleeps. */
    private static final long LONGEST_SLEEP_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Map<Expectation, CountDownLatch> SLEEPS = new ConcurrentHashMap<>();
    private static final Executor SLEEPERS = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("venation-wait").factory());

    /** Contains the value of the word at an offset, and that of a second word or 0. */
    record Expectation(ControlSignal file, long offset, long word, long otherWord) {}

    private VirtualWaits() {}

    /** Returns whether the calling thread must use {@link #await}. */
    static boolean isNeeded() {
        return Thread.currentThread().isVirtual() && NativeLibrary.isAvailable();
    }

    /** Waits until a platform thread has ended a sleep, whose argument is its longest time in ns. It can return early. */
    static void await(final Expectation expected, final long timeoutNs, final LongConsumer sleep) {
        final CountDownLatch end = SLEEPS.computeIfAbsent(expected, _ -> start(expected, timeoutNs, sleep));
        try {
            final boolean _ = end.await(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (final InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static CountDownLatch start(final Expectation expected, final long timeoutNs, final LongConsumer sleep) {
        final CountDownLatch end = new CountDownLatch(1);
        SLEEPERS.execute(() -> {
            try {
                sleep.accept(Math.min(timeoutNs, LONGEST_SLEEP_NS));
            } finally {
                SLEEPS.compute(expected, (_, _) -> null); // unlike a removal, it waits until the entry exists
                end.countDown();
            }
        });
        return end;
    }
}
