package io.venation.message;

import org.agrona.SystemUtil;

/**
 * Limits the length of messages and the memory of a receiver. Memory for long messages is allocated when they occur.
 *
 * @param maxLength        bytes of the longest message, 0..{@value #LENGTH_LIMIT}.
 * @param reassemblyLength bytes in which one receiver joins the long messages of all its publishers, ≥ {@code maxLength}.
 */
public record MessageLimits(int maxLength, long reassemblyLength) {
    /** The default of {@link #maxLength()}: 16 MiB. */
    public static final int DEFAULT_MAX_LENGTH = 16 << 20;
    /** The highest value of {@link #maxLength()}: 1 GiB. */
    public static final int LENGTH_LIMIT = 1 << 30;
    /** System property of {@link #maxLength()}. */
    public static final String MAX_LENGTH_PROPERTY = "venation.message.max.length";
    /** System property of {@link #reassemblyLength()}. */
    public static final String REASSEMBLY_LENGTH_PROPERTY = "venation.message.reassembly.length";

    /**
     * Checks the limits.
     *
     * @throws IllegalArgumentException if one is out of range.
     */
    public MessageLimits {
        if (maxLength < 0 || maxLength > LENGTH_LIMIT) {
            throw new IllegalArgumentException("maxLength=" + maxLength + ": must be 0.." + LENGTH_LIMIT);
        }
        if (reassemblyLength < maxLength) {
            throw new IllegalArgumentException(
                    "reassemblyLength=" + reassemblyLength + ": must be at least maxLength=" + maxLength);
        }
    }

    /** Returns limits with memory for four messages of the given length. */
    public static MessageLimits of(final int maxLength) {
        return new MessageLimits(maxLength, 4L * maxLength);
    }

    /** Returns the limits that the system properties set; by default 16 MiB and four times that. */
    public static MessageLimits ofProperties() {
        final MessageLimits limits = of(SystemUtil.getSizeAsInt(MAX_LENGTH_PROPERTY, DEFAULT_MAX_LENGTH));
        return new MessageLimits(
                limits.maxLength, SystemUtil.getSizeAsLong(REASSEMBLY_LENGTH_PROPERTY, limits.reassemblyLength));
    }
}
