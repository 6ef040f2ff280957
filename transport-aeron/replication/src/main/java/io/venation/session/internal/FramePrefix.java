package io.venation.session.internal;

import io.venation.frame.internal.SealedFrameLayout;

/**
 * Defines the bytes before each short frame in the frame stream of a session.
 *
 * <pre>
 *   0          4            6           8
 *   +----------+------------+-----------+------------------------------------------+
 *   | lane i32 | length u16 | check u16 | sealed frame, up to the end of its payload |
 *   +----------+------------+-----------+------------------------------------------+
 * </pre>
 *
 * <p>The check is the complement of the XOR of the three u16 before it. No digest covers the lane, and a frame of one stream can
 * be valid in another.
 */
public final class FramePrefix {
    public static final int LENGTH = Long.BYTES;

    private FramePrefix() {}

    public static long of(final int lane, final int length) {
        final long check = ~(lane ^ (lane >>> 16) ^ length);
        return Integer.toUnsignedLong(lane) | ((long) length << 32) | (check << 48);
    }

    public static int lane(final long prefix) {
        return (int) prefix;
    }

    public static int length(final long prefix) {
        return (int) (prefix >>> 32) & 0xffff;
    }

    static boolean isValid(final long prefix) {
        final int length = length(prefix);
        return prefix == of(lane(prefix), length)
                && lane(prefix) >= 0
                && length >= SealedFrameLayout.FRAME_OFFSET
                && length <= SealedFrameLayout.LENGTH;
    }
}
