package io.venation.tuning.internal;

/** Defines which term lengths and MTUs a channel of sealed frames can have. */
public final class ChannelLimits {
    /** The shortest term that has room for a full open batch. */
    public static final int TERM_MINIMUM = 512 * 1024;
    /** The longest term of Aeron. */
    public static final int TERM_LIMIT = 1024 * 1024 * 1024;
    /** Follows "must be" in an error message about a term length. */
    public static final String TERM_LENGTH_RULE = "a power of two from " + TERM_MINIMUM + " to " + TERM_LIMIT;

    /** The smallest useful MTU. */
    public static final int MTU_MINIMUM = 256;
    /** The largest MTU. An encrypted datagram is 28 bytes longer, and Aeron receives up to 65,504 bytes. */
    public static final int MTU_LIMIT = 65_472;
    /** Follows "must be" in an error message about an MTU. */
    public static final String MTU_RULE = "a multiple of 32 from " + MTU_MINIMUM + " to " + MTU_LIMIT;

    private ChannelLimits() {}

    /** Returns whether a channel can have terms of this length, in bytes. */
    public static boolean isTermLength(final long termLength) {
        return Long.bitCount(termLength) == 1 && termLength >= TERM_MINIMUM && termLength <= TERM_LIMIT;
    }

    /** Returns whether a channel can have this MTU, in bytes. */
    public static boolean isMtu(final long mtuLength) {
        return mtuLength >= MTU_MINIMUM && mtuLength <= MTU_LIMIT && mtuLength % 32 == 0;
    }
}
