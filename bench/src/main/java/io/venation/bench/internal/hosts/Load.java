package io.venation.bench.internal.hosts;

import java.util.concurrent.TimeUnit;

/**
 * Describes the messages of a turn.
 *
 * @param length of each message, in bytes.
 * @param stepNs is the pause after an echo, or the time between the planned times of two messages.
 */
record Load(Kind kind, int length, long stepNs) {
    enum Kind {
        /** The receiver returns each message, and the sender waits for it. */
        ECHO,
        /** Each message has a planned time. */
        PLANNED,
        /** The sender offers as many messages as the stream accepts. */
        FULL
    }

    private static final int LENGTH = 100;

    static final Load LONE = new Load(Kind.ECHO, LENGTH, TimeUnit.MICROSECONDS.toNanos(200));

    static Load planned(final int perSecond) {
        return new Load(Kind.PLANNED, LENGTH, TimeUnit.SECONDS.toNanos(1) / perSecond);
    }

    static Load full(final int length) {
        return new Load(Kind.FULL, length, 0);
    }

    /** Lone messages are too few for the JIT compiler, so a warm-up also sends them without pauses. */
    Load hurried() {
        return kind == Kind.ECHO ? new Load(kind, length, 0) : this;
    }

    String request(final long durationNs) {
        return "turn " + kind + " " + length + " " + stepNs + " " + durationNs;
    }
}
