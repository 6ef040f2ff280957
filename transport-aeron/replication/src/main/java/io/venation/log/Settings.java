package io.venation.log;

import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.internal.write.MessageWriter;
import io.venation.message.MessageLimits;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;

/**
 * Contains the settings of a log.
 *
 * @param compression null keeps that of each stream.
 */
record Settings(
        Acknowledgement acknowledgement,
        Compression compression,
        MessageLimits limits,
        int queueLength,
        long timeoutNs,
        long closeTimeoutNs,
        ErrorHandler errorHandler) {
    /** Converts a time so that its sum with the clock can be compared. */
    static long toNanos(final Duration time) {
        return Math.clamp(TimeUnit.NANOSECONDS.convert(time), 0, Long.MAX_VALUE / 4);
    }

    /** Returns the settings for a new log. The count is that of the logs which its site has opened before. */
    Settings forLog(final int count) {
        final int length = count < MessageWriter.LONG_QUEUE_LIMIT ? queueLength : MessageWriter.SHORT_QUEUE_LENGTH;
        return new Settings(acknowledgement, compression, limits, length, timeoutNs, closeTimeoutNs, errorHandler);
    }

    /** Returns the timeout for users. */
    String timeout() {
        return TimeUnit.NANOSECONDS.toMillis(timeoutNs) + " ms";
    }
}
