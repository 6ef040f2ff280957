package io.venation.transfer;

import io.venation.codec.session.FailureCode;
import io.venation.file.FileState;
import io.venation.hashing.Blake3;
import io.venation.hashing.FrameKernels;
import io.venation.session.SessionContext;
import io.venation.session.SessionException;
import java.nio.ByteBuffer;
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
    private final Blake3 hasher;
    private final byte[] hash = new byte[FrameKernels.DIGEST_LENGTH];
    private final ByteBuffer fields = ByteBuffer.allocate(5 * Long.BYTES);
    private final LongHashSet sent = new LongHashSet();
    private final LongHashSet inPlace = new LongHashSet();
    /** The files about which the receiver was asked. */
    private final LongArrayQueue asked = new LongArrayQueue();

    private final NanoClock clock;
    private final long startNs;

    SentFiles(final SessionContext context) {
        hasher = Blake3.hasher(context.kernels());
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
    long key(final byte[] path, final FileState state) {
        fields.clear()
                .putLong(state.size())
                .putLong(state.mode())
                .putLong(state.inode())
                .putLong(nanos(
                        state.modified().getEpochSecond(), state.modified().getNano()))
                .putLong(nanos(
                        state.changed().toInstant().getEpochSecond(),
                        state.changed().toInstant().getNano()));
        hasher.reset();
        hasher.update(fields.array(), 0, fields.capacity());
        hasher.update(path, 0, path.length);
        hasher.digest(hash, 0, hash.length);
        return ByteBuffer.wrap(hash).getLong() >>> 1; // the collections reserve negative values
    }

    private static long nanos(final long seconds, final int nanos) {
        return seconds * 1_000_000_000L + nanos; // may overflow, which does no harm to a hash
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

    boolean isInPlace(final long key) {
        return inPlace.contains(key);
    }
}
