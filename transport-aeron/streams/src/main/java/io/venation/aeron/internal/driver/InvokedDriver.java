package io.venation.aeron.internal.driver;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.agrona.concurrent.Agent;

/**
 * Runs a driver that has no thread. Any thread, because Aeron also runs the driver inside each call that waits for it. If another thread
 * is running the driver, a call does nothing.
 */
final class InvokedDriver implements Agent {
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private final IntSupplier turn;

    InvokedDriver(final IntSupplier turn) {
        this.turn = turn;
    }

    @Override
    public int doWork() {
        if (!isRunning.compareAndSet(false, true)) {
            return 0;
        }
        try {
            return turn.getAsInt();
        } finally {
            isRunning.setRelease(false);
        }
    }

    @Override
    public String roleName() {
        return "venation-driver";
    }
}
