package io.venation.file.internal.target;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** Lets a copy continue on a file system that refuses or ignores modes and times, and counts the entries that lose them. Any thread. */
public final class AttributeLosses {
    private final AtomicLong count = new AtomicLong();
    private volatile boolean isExpected;

    public interface Change {
        void apply() throws IOException;
    }

    /** Notes that the file system refuses attributes even for a new file. Elsewhere a refusal is a failure, as for another user's entry. */
    public void expect() {
        isExpected = true;
    }

    /** Makes a change, and returns false after an expected refusal. */
    public boolean attempt(final Change change) throws IOException {
        try {
            change.apply();
            return true;
        } catch (final IOException e) {
            if (!isExpected) {
                throw e;
            }
            return false;
        }
    }

    public void countUnless(final boolean hasAttributes) {
        if (!hasAttributes) {
            count.incrementAndGet();
        }
    }

    /** Passes one warning for all entries that were counted since the last call. */
    public void report(final TargetSettings options) {
        final long entryCount = count.getAndSet(0);
        if (entryCount > 0) {
            options.onWarning.accept(
                    new byte[0],
                    "the target's file system has not kept the mode or time of " + entryCount
                            + (entryCount == 1 ? " entry" : " entries"));
        }
    }
}
