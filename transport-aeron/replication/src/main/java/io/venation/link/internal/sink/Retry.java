package io.venation.link.internal.sink;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Spaces the attempts to connect, and reports a repeated failure once. One thread. */
final class Retry {
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    private final Consumer<String> log;
    private long startedNs;
    /** From the start of an attempt to that of the next one. */
    private long pauseNs;

    private String reported = "";

    Retry(final Consumer<String> log) {
        this.log = log;
    }

    /** Returns whether the pause is over. */
    boolean isDue(final long nowNs) {
        return pauseNs == 0 || nowNs - startedNs >= pauseNs;
    }

    /** Starts an attempt if the pause is over. */
    boolean tryStart(final long nowNs) {
        if (!isDue(nowNs)) {
            return false;
        }
        startedNs = nowNs;
        return true;
    }

    /** Returns the last failure since the last connection, or an empty text. */
    String failure() {
        return reported;
    }

    void onConnected() {
        reported = "";
    }

    void onProgress() {
        pauseNs = 0;
    }

    void onFailure(final String reason) {
        pauseNs = Math.clamp(2 * pauseNs, FIRST_PAUSE_NS, LONGEST_PAUSE_NS);
        if (!reason.equals(reported)) { // a source can be unreachable for days
            log.accept(reason + "; connecting again");
            reported = reason;
        }
    }
}
