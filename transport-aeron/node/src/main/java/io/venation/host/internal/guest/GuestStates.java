package io.venation.host.internal.guest;

import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.StateProof;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Reads the current state of the ledger for guests. Each read costs the members a command, so all waiting guests share one, and the
 * reads are paced. A guest gets only the result of a read that began after its request. Thread-safe.
 */
final class GuestStates {
    /** Shortest time between the starts of two reads. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long COPY_NS = TimeUnit.MILLISECONDS.toNanos(LedgerTimeouts.LEDGER_MS);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final HostedLedger ledger;
    private final AtomicLong startCount = new AtomicLong();
    /** Protects the other fields. */
    private final Lock turn = new ReentrantLock(true);

    private long startNs = System.nanoTime() - INTERVAL_NS;
    /** Result of the last read, or null if it has failed. */
    private StateProof state;

    GuestStates(final HostedLedger ledger) {
        this.ledger = ledger;
    }

    /** Returns a state with all commands that have an outcome, or null if the ledger does not answer. */
    StateProof current() {
        final long earlierCount = startCount.get();
        turn.lock();
        try {
            if (startCount.get() == earlierCount) {
                LockSupport.parkNanos(startNs + INTERVAL_NS - System.nanoTime());
                startNs = System.nanoTime();
                state = null;
                startCount.incrementAndGet();
                state = read();
            }
            return state;
        } catch (final IOException e) {
            return null; // its message has details that only operators need
        } finally {
            turn.unlock();
        }
    }

    /** Waits until this node has copied the state, because guests get only the frames that it has. */
    private StateProof read() throws IOException {
        final LedgerState latest = ledger.latestReceipt().state();
        while (latest.isAfter(ledger.states().localState())) {
            if (System.nanoTime() - startNs > COPY_NS) {
                return null;
            }
            LockSupport.parkNanos(POLL_NS);
        }
        return ledger.states().proof();
    }
}
