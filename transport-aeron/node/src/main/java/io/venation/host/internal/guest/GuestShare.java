package io.venation.host.internal.guest;

import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Gives guests at most a tenth of the time of the ledger thread and the store thread. Runs their actions one at a time, in the order of arrival.
 * Thread-safe.
 */
final class GuestShare {
    /** The pause after an action is so many times as long as the action. */
    private static final int PAUSE_FACTOR = 9;

    private final Lock turn = new ReentrantLock(true);
    /** Number of actions of each guest. The limit of connections does not bound it: a thread still waits after its connection has ended. */
    private final Map<Digest, Integer> waitingCounts = new ConcurrentHashMap<>();

    /** Answers a request. */
    interface Action<T> {
        T run() throws IOException;
    }

    /** Waits for the earlier actions, and runs this one. Fails as {@link #count} does. */
    <T> T run(final Digest guest, final Supplier<T> action) throws IOException {
        return count(guest, () -> runInTurn(action));
    }

    /**
     * Runs an action at once, and counts it until it ends. This is for actions that mostly wait for disks or other nodes.
     *
     * @throws IOException if too many actions of the guest wait.
     */
    <T> T count(final Digest guest, final Action<T> action) throws IOException {
        try {
            if (waitingCounts.merge(guest, 1, Integer::sum) > GuestAdmission.CLIENT_LIMIT) {
                throw new IOException("the guest has too many waiting requests");
            }
            return action.run();
        } finally {
            waitingCounts.computeIfPresent(guest, (_, count) -> count == 1 ? null : count - 1);
        }
    }

    private <T> T runInTurn(final Supplier<T> action) {
        turn.lock();
        try {
            final long startNs = System.nanoTime();
            final T result = action.get();
            LockSupport.parkNanos(PAUSE_FACTOR * (System.nanoTime() - startNs));
            return result;
        } finally {
            turn.unlock();
        }
    }
}
