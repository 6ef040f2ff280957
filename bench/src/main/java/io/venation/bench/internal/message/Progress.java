package io.venation.bench.internal.message;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import io.venation.seal.ResultCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for the measured system, and ends the benchmark if that system has stopped. */
final class Progress {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private Progress() {}

    /** Sleeps until a condition holds, so that the other threads get the core. */
    static void await(final String what, final BooleanSupplier condition) {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            Interruption.require();
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw new CommandFailure("waited a minute for " + what
                        + ". Check the free disk space, stop other programs, and try again");
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Returns whether an offer has succeeded. Fails if it is useless to repeat the offer. */
    static boolean isAccepted(final long result) {
        if (result <= ResultCode.CLOSED) {
            throw new CommandFailure(
                    result <= ResultCode.DISK_FULL
                            ? "the disk is full or has failed. Choose another with --dir, or lower --mib"
                            : "a stream was closed during the benchmark. Stop other programs, and try again");
        }
        return result >= 0;
    }
}
