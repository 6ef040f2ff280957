package io.venation.host;

import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Runs the actions of guests for which the thread of the ledger or the store works. They run in the order of their arrival, and together
 * get up to a tenth of the time. Thread-safe.
 */
final class GuestShare {
    /** The pause after an action is so many times as long as the action. */
    private static final int PAUSE_FACTOR = 9;

    private final Lock turn = new ReentrantLock(true);
    /** By guest. A thread still waits after its connection has ended, so the limit of connections does not limit this number. */
    private final Map<Digest, Integer> waitingCounts = new ConcurrentHashMap<>();

    /**
     * Waits for the earlier actions, and runs this one.
     *
     * @throws IOException if too many actions of the guest wait.
     */
    <T> T run(final Digest guest, final Supplier<T> action) throws IOException {
        try {
            if (waitingCounts.merge(guest, 1, Integer::sum) > GuestAdmission.CLIENT_LIMIT) {
                throw new IOException("too many requests of a guest wait");
            }
            return runInTurn(action);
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
