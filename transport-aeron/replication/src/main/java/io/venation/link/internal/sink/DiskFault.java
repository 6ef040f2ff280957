package io.venation.link.internal.sink;

import io.venation.seal.ResultCode;
import org.agrona.concurrent.NanoClock;

/** Tells why and when a journal has refused the frames of another site. */
public record DiskFault(String reason, long timeNs) {
    /** Returns null if the result of an append is no error. */
    public static DiskFault of(final long result, final NanoClock clock) {
        return result >= 0
                ? null
                : new DiskFault(
                        result == ResultCode.DISK_FULL ? "the disk is full" : "the disk has failed", clock.nanoTime());
    }
}
