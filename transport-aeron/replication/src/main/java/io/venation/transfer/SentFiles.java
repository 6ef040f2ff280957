package io.venation.transfer;

import io.venation.file.internal.EntryState;
import io.venation.internal.codec.session.FailureCode;
import io.venation.session.SessionContext;
import io.venation.session.SessionException;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.LongArrayQueue;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.NanoClock;

/**
 * Remembers the files that a sender has sent, so that it can continue after an interruption. A file is known by 63 bits of
 * a hash of its path and its state, so a file that has changed in the meantime is sent again. Uses some 20 bytes per file.
 *
 * <p>One thread: the sending agent.
 */
final class SentFiles {
    private final LongHashSet sent = new LongHashSet();
    private final LongHashSet inPlace = new LongHashSet();
    /** The files about which the receiver was asked. */
    private final LongArrayQueue asked = new LongArrayQueue();

    private final NanoClock clock;
    private final long startNs;
    private long trafficBytes;

    SentFiles(final SessionContext context) {
        clock = context.clock();
        startNs = clock.nanoTime();
    }

    /** Returns the start of the first session. */
    long startNs() {
        return startNs;
    }

    long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNs);
    }

    /** Identifies a file in a state. */
    static long key(final byte[] path, final EntryState state) {
        return FileStamp.of(state, path) >>> 1; // the collections reserve negative values
    }

    /** Adds the traffic of a session that has ended, and returns that of all sessions. */
    long addTraffic(final long bytes) {
        trafficBytes += bytes;
        return trafficBytes;
    }

    /** Forgets what an earlier receiver has said. */
    void begin() {
        inPlace.clear();
        asked.clear();
    }

    /** Returns whether the file was not known before. */
    boolean add(final long key) {
        return sent.add(key);
    }

    boolean isSent(final long key) {
        return sent.contains(key);
    }

    boolean isEmpty() {
        return sent.isEmpty();
    }

    void asked(final long key) {
        asked.addLong(key);
    }

    boolean hasAllReplies() {
        return asked.isEmpty();
    }

    /** Receives the answer to the oldest question. */
    void onReply(final boolean isInPlace) {
        if (asked.isEmpty()) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, "the receiver answers a question about a file that was not asked");
        }
        final long key = asked.removeLong();
        if (isInPlace) {
            inPlace.add(key);
        }
    }

    boolean isInPlace(final byte[] path, final EntryState state) {
        return !inPlace.isEmpty() && inPlace.contains(key(path, state));
    }
}
