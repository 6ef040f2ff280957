package io.venation.aeron;

import io.aeron.logbuffer.LogBufferDescriptor;
import io.venation.aeron.internal.DriverLimits;
import org.agrona.BitUtil;
import org.agrona.SystemUtil;

/**
 * Limits the shared memory for streams from the network on this machine. A sender chooses the length of its terms, and
 * the receiving driver allocates three of them for each stream.
 *
 * @param termLength  longest term in bytes, a power of two from 64 KiB to 1 GiB.
 * @param memoryBytes for all streams together, ≥ 1 MiB. An address gets at most as much as it leaves to others: one
 *     address half, each of two a third.
 */
public record ReceiveLimits(int termLength, long memoryBytes) {
    /** System property of {@link #termLength()}. */
    public static final String TERM_LENGTH_PROPERTY = "venation.receive.term.limit";
    /** System property of {@link #memoryBytes()}. */
    public static final String MEMORY_PROPERTY = "venation.receive.memory.limit";

    private static final int TERM_LENGTH_DEFAULT = 64 * 1024 * 1024;
    private static final long MEMORY_DEFAULT = 4L * 1024 * 1024 * 1024;

    /**
     * Checks the limits.
     *
     * @throws IllegalArgumentException if one is out of range.
     */
    public ReceiveLimits {
        if (!BitUtil.isPowerOfTwo(termLength)
                || termLength < LogBufferDescriptor.TERM_MIN_LENGTH
                || termLength > LogBufferDescriptor.TERM_MAX_LENGTH) {
            throw new IllegalArgumentException(TERM_LENGTH_PROPERTY + "=" + termLength
                    + ": must be a power of two from " + LogBufferDescriptor.TERM_MIN_LENGTH + " to "
                    + LogBufferDescriptor.TERM_MAX_LENGTH);
        }
        if (memoryBytes < DriverLimits.MEMORY_MINIMUM) {
            throw new IllegalArgumentException(
                    MEMORY_PROPERTY + "=" + memoryBytes + ": must be at least " + DriverLimits.MEMORY_MINIMUM);
        }
    }

    /**
     * Returns the limits of the system properties. The defaults are terms of 64 MiB, and 4 GiB for all streams.
     *
     * @return the limits.
     * @throws IllegalArgumentException if a property is out of range.
     */
    public static ReceiveLimits ofProperties() {
        return new ReceiveLimits(
                SystemUtil.getSizeAsInt(TERM_LENGTH_PROPERTY, TERM_LENGTH_DEFAULT),
                SystemUtil.getSizeAsLong(MEMORY_PROPERTY, MEMORY_DEFAULT));
    }
}
