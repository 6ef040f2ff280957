package io.venation.journal.internal;

import io.venation.receipt.Digest;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A period in which one site is the original of a stream.
 *
 * @param id            differs for each epoch. The first one has the id of the stream.
 * @param parent        id of the epoch that this one continues; its own id for the first one.
 * @param number        of its ancestors. Two epochs with one parent have the same number.
 * @param sequence      of its first frame.
 * @param chainHead     head of the receipt chain before that frame.
 * @param firstNumber   the lowest number of a message that can differ from the parent's; in a byte stream, that of a frame.
 * @param cause         why it began.
 */
public record StreamEpoch(
        UUID id, UUID parent, long number, long sequence, Digest chainHead, long firstNumber, Cause cause) {
    /** The reason for an epoch. */
    public enum Cause {
        /** The stream was created. */
        CREATION(0),
        /** The original has stopped, and has handed all its frames over. */
        SWITCHOVER(1),
        /** A site has taken the stream over without the original. */
        TAKE_OVER(2),
        /** Only the history has recorded this take-over, as in release 0.1.1. Its parent is a guess. */
        OLD_TAKE_OVER(3),
        /** The original has replaced lost frames, in a release up to 0.3.0. */
        GAP(4);

        final int code;

        Cause(final int code) {
            this.code = code;
        }

        static Cause of(final int code) throws IOException {
            return Stream.of(values())
                    .filter(cause -> cause.code == code)
                    .findAny()
                    .orElseThrow(() -> new IOException("an epoch has the unknown cause " + code));
        }
    }

    /** Returns a successor that begins at a position. */
    public StreamEpoch next(
            final UUID nextId, final ChainPosition start, final long nextNumber, final Cause nextCause) {
        return new StreamEpoch(nextId, id, number + 1, start.sequence(), start.chainHead(), nextNumber, nextCause);
    }

    /** Returns the position of its first frame. */
    public ChainPosition start() {
        return new ChainPosition(sequence, chainHead);
    }

    /** Returns the number and the start of the id, for users. */
    public String text() {
        return number + " (" + id.toString().substring(0, 8) + ")";
    }

    /** Writes 89 bytes. */
    public void write(final DataOutput out) throws IOException {
        Fields.writeId(out, id);
        Fields.writeId(out, parent);
        out.writeLong(number);
        Fields.writePosition(out, start());
        out.writeLong(firstNumber);
        out.writeByte(cause.code);
    }

    /** Reads an epoch, which can come from another site. */
    public static StreamEpoch read(final DataInput in) throws IOException {
        final UUID id = Fields.readId(in);
        final UUID parent = Fields.readId(in);
        final long number = Fields.readCount(in, Long.MAX_VALUE / 2);
        final ChainPosition start = Fields.readPosition(in);
        return new StreamEpoch(
                id,
                parent,
                number,
                start.sequence(),
                start.chainHead(),
                Fields.readCount(in, Long.MAX_VALUE),
                Cause.of(in.readByte()));
    }
}
