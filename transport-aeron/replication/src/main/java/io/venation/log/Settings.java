package io.venation.log;

import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.message.MessageLimits;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;

/**
 * Contains what all logs of a site share.
 *
 * @param compression null keeps that of each stream.
 */
record Settings(
        Acknowledgement acknowledgement,
        Compression compression,
        MessageLimits limits,
        long timeoutNs,
        long closeTimeoutNs,
        ErrorHandler errorHandler) {
    /** Converts a time so that its sum with the clock can be compared. */
    static long toNanos(final Duration time) {
        return Math.clamp(TimeUnit.NANOSECONDS.convert(time), 0, Long.MAX_VALUE / 4);
    }

    /** Returns the timeout for users. */
    String timeout() {
        return TimeUnit.NANOSECONDS.toMillis(timeoutNs) + " ms";
    }
}
