package io.venation.bench.internal.commit;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Describes what the clients do in a turn.
 *
 * @param perSecond commits of all clients; 0 if each client starts its next commit after the last one.
 */
record Load(int clientCount, int perSecond) {
    static final int CLIENT_LIMIT = 256;
    /** At a fixed rate, the clients can all be busy for 10 ms before a commit must wait for one. */
    private static final int RATE_PER_CLIENT = 100;

    /** Contains the figures of a turn. At a fixed rate, a delay begins at the planned time of its commit. */
    record Result(double p50Us, double p99Us, double perSecond) {}

    static Load closed(final int clientCount) {
        return new Load(clientCount, 0);
    }

    static Load fixed(final int perSecond) {
        return new Load(Math.clamp(perSecond / RATE_PER_CLIENT, 2, CLIENT_LIMIT / 2), perSecond);
    }

    /** Runs the clients for a time, and returns the delays in ns. Planned commits that have not begun by twice that time are left out. */
    Histogram run(final List<Committer.Client> clients, final byte[][] messages, final long durationNs)
            throws InterruptedException, ExecutionException {
        final AtomicLong next = new AtomicLong();
        final long startNs = System.nanoTime();
        final List<Callable<Histogram>> tasks = clients.subList(0, clientCount).stream()
                .<Callable<Histogram>>map(client -> () -> run(client, messages, next, startNs, durationNs))
                .toList();
        final Histogram delays = new Histogram(3);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (final Future<Histogram> part : threads.invokeAll(tasks)) {
                delays.add(part.get());
            }
        }
        return delays;
    }

    private Histogram run(
            final Committer.Client client,
            final byte[][] messages,
            final AtomicLong next,
            final long startNs,
            final long durationNs)
            throws IOException, InterruptedException, ExecutionException {
        final Histogram delays = new Histogram(2);
        while (true) {
            final long number = next.getAndIncrement();
            final long elapsedNs = System.nanoTime() - startNs;
            final long plannedNs = perSecond == 0 ? elapsedNs : number * TimeUnit.SECONDS.toNanos(1) / perSecond;
            if (number > 0 && (plannedNs >= durationNs || elapsedNs >= 2 * durationNs)) {
                return delays;
            }
            for (long leftNs = plannedNs - elapsedNs; leftNs > 0; leftNs = startNs + plannedNs - System.nanoTime()) {
                LockSupport.parkNanos(leftNs);
            }
            client.commit(messages[(int) (number % messages.length)]);
            delays.recordValue(System.nanoTime() - startNs - plannedNs);
        }
    }

    /** Returns its name in the results. */
    @Override
    public String toString() {
        return perSecond == 0 ? "clients-" + clientCount : "rate-" + perSecond;
    }
}
