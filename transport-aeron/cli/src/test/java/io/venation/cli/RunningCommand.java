package io.venation.cli;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A command that runs beside the test. Each character of its output is one byte. */
public sealed interface RunningCommand extends Closeable permits Forked, Threaded {
    String out() throws IOException;

    String err() throws IOException;

    boolean isAlive();

    /** Interrupts a command that serves, and waits for its end. It must have removed its shared memory. */
    void interrupt() throws Exception;

    /** Waits for the end of the command. */
    CommandRun outcome() throws Exception;

    /** Waits until a condition is true. Fails if the command ends first. */
    default void waitFor(final Callable<Boolean> condition) throws Exception {
        final long startNs = System.nanoTime();
        Polling.until(() -> {
            final boolean canWait = isAlive() && System.nanoTime() - startNs < TimeUnit.MINUTES.toNanos(2);
            final boolean isMet = condition.call();
            if (!isMet && !canWait) {
                fail(out() + err());
            }
            return isMet;
        });
    }
}
