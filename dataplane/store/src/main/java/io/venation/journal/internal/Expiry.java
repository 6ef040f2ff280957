package io.venation.journal.internal;

import java.util.UUID;

/**
 * Stores where the expired part of a journal ends. Readers deliver nothing before that place, even if its segments are still there. The value
 * has a check, so damage hides nothing, and the retention computes it again. Any thread of any process.
 */
public final class Expiry {
    private static final int CHECK_BITS = 16;

    private Expiry() {}

    /** Returns the number of the first message that has not expired; in a byte stream, that of a frame. Allocates nothing. */
    public static long end(final JournalView control) {
        final long word = control.get(Gauge.EXPIRED_END);
        final StreamEpoch epoch = control.state().epoch();
        return Math.max(unpack(word, epoch.id()), Math.min(unpack(word, epoch.parent()), epoch.firstNumber()));
    }

    /** Returns whether a message or frame lies before the {@link #end}. For a later one, that costs one load from memory. */
    public static boolean hides(final JournalView control, final long number) {
        return number < control.get(Gauge.EXPIRED_END) >>> CHECK_BITS && number < end(control);
    }

    /** Stores a higher end, which was computed in an epoch. */
    public static void raise(final JournalView control, final long number, final UUID epochId) {
        control.set(Gauge.EXPIRED_END, pack(Math.max(number, end(control)), epochId));
    }

    private static long pack(final long number, final UUID epochId) {
        final long check = (number ^ epochId.getLeastSignificantBits()) * 0x9e3779b97f4a7c15L;
        return number << CHECK_BITS | check >>> (Long.SIZE - CHECK_BITS);
    }

    private static long unpack(final long word, final UUID epochId) {
        return word == pack(word >>> CHECK_BITS, epochId) ? word >>> CHECK_BITS : 0;
    }
}
