package io.venation.message.internal;

import io.venation.message.MessageClaim;
import io.venation.seal.ResultCode;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;

/**
 * Packs the messages of one thread, and passes them to an outlet when the batch is full or the caller flushes. It has no queue. Only a long
 * message waits in a buffer of its own, because the outlet may take it in parts. Allocates only for one that is longer than the earlier ones.
 */
public final class ExclusiveSender {
    private final MessageEncoder encoder;
    private final FrameOutlet outlet;
    private final int maxLength;
    private final EpochClock clock;
    private final MessageBuffer aside = new MessageBuffer();

    /** Bytes of the message in {@link #aside} that is not completely packed, or 0. */
    private int asideLength;

    private int sealedCount;
    private int sentCount;
    private long ticket;
    private boolean hasClaim;

    public ExclusiveSender(
            final MessageEncoder encoder, final FrameOutlet outlet, final int maxLength, final EpochClock clock) {
        this.encoder = encoder;
        this.outlet = outlet;
        this.maxLength = maxLength;
        this.clock = clock;
    }

    /** Implements {@link io.venation.message.MessagePublisher#offer}. */
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        check(length);
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        final int index = reserve(length);
        if (index < 0) {
            return index;
        }
        (length <= MessageLayout.WHOLE_LIMIT ? encoder.buffer() : aside.bytes).putBytes(index, buffer, offset, length);
        commit(length);
        return ++ticket;
    }

    /** Implements {@link io.venation.message.MessagePublisher#tryClaim}. The owner must pass the end of the claim to {@link #end}. */
    public long tryClaim(final int length, final MessageClaim claim, final MessageClaim.Owner owner) {
        check(length);
        if (claim.isOpen()) {
            throw new IllegalStateException("the claim is open: commit or abort it first");
        }
        final int index = reserve(length);
        if (index < 0) {
            return index;
        }
        claim.open(owner, length, length <= MessageLayout.WHOLE_LIMIT ? encoder.buffer() : aside.bytes, index, length);
        hasClaim = true;
        return ++ticket;
    }

    /** Ends the claim of a message with this length. */
    public void end(final int length, final boolean isCommitted) {
        hasClaim = false;
        if (isCommitted) {
            commit(length);
        }
    }

    private void check(final int length) {
        if (length < 0 || length > maxLength) {
            throw new IllegalArgumentException("length=" + length + ": must be 0.." + maxLength);
        }
        requireNoClaim();
    }

    private void requireNoClaim() {
        if (hasClaim) {
            throw new IllegalStateException("a claim is open: commit or abort it first");
        }
    }

    /** Returns the index for a message, or a negative result code. */
    private int reserve(final int length) {
        final long state = outlet.state();
        if (state < 0) {
            return (int) state;
        }
        final boolean isWhole = length <= MessageLayout.WHOLE_LIMIT;
        if ((sentCount < sealedCount || asideLength > 0 || (isWhole && encoder.reserve(length) < 0)) && !flush()) {
            return (int) ResultCode.BACK_PRESSURED;
        }
        if (isWhole) {
            return encoder.reserve(length);
        }
        aside.reserve(length, 0);
        return 0;
    }

    private void commit(final int length) {
        if (length <= MessageLayout.WHOLE_LIMIT) {
            encoder.commit(length);
        } else {
            asideLength = length;
        }
    }

    /** Sends as much as the outlet takes. Returns true if no message is left. */
    public boolean flush() {
        requireNoClaim();
        while (!isEmpty()) {
            if (sentCount == sealedCount) {
                if (asideLength > 0 && encoder.add(aside.bytes, 0, asideLength, MessageLayout.NO_POSITION)) {
                    asideLength = 0;
                }
                sealedCount = encoder.seal(clock.time());
                sentCount = 0;
            }
            sentCount += outlet.append(encoder.address(sentCount), sealedCount - sentCount);
            if (sentCount < sealedCount) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the outlet has all committed messages. */
    public boolean isEmpty() {
        return sentCount == sealedCount && asideLength == 0 && encoder.isEmpty();
    }

    /** Returns whether a claim is open. */
    public boolean hasClaim() {
        return hasClaim;
    }

    /** Frees the memory. If a claim is open, its thread can still write there, so the garbage collector does that. */
    public void close() {
        if (!hasClaim) {
            encoder.close();
            aside.free();
        }
    }
}
