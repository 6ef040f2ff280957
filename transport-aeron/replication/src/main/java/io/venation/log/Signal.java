package io.venation.log;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Lets threads sleep until the next event. A thread reads the count, tests its condition, and then waits. Any thread. A sender takes no lock. */
final class Signal {
    private final AtomicLong count = new AtomicLong();
    private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();

    long count() {
        return count.get();
    }

    void send() {
        count.incrementAndGet();
        if (!waiting.isEmpty()) {
            waiting.forEach(LockSupport::unpark);
        }
    }

    /** Waits until the count differs from one that the caller has seen. Returns false if the deadline has passed. */
    boolean await(final long seen, final long deadlineNs) throws InterruptedException {
        waiting.add(Thread.currentThread());
        try {
            for (long leftNs = deadlineNs - System.nanoTime(); leftNs > 0; leftNs = deadlineNs - System.nanoTime()) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (count.get() != seen) {
                    return true;
                }
                LockSupport.parkNanos(leftNs);
            }
            return false;
        } finally {
            waiting.remove(Thread.currentThread());
        }
    }
}
