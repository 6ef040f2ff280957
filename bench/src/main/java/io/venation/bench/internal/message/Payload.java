package io.venation.bench.internal.message;

import io.venation.cli.internal.process.CommandFailure;
import java.util.SplittableRandom;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes and checks messages of one length: a number, fixed random bytes, and the complement of the number. One thread. Allocates nothing
 * for a message.
 */
public final class Payload implements Content {
    static final int MIN_LENGTH = 2 * Long.BYTES;
    /** The length for measurements that have only one. */
    static final int TYPICAL_LENGTH = 100;

    private final UnsafeBuffer message;
    private final int tailOffset;

    public Payload(final int length) {
        final byte[] bytes = new byte[length];
        new SplittableRandom(length).nextBytes(bytes);
        // The spare bytes keep the data of other threads out of the last cache line.
        message = new UnsafeBuffer(BufferUtil.allocateDirectAligned(length + 128, 128), 0, length);
        message.putBytes(0, bytes);
        tailOffset = length - Long.BYTES;
    }

    @Override
    public int meanLength() {
        return message.capacity();
    }

    @Override
    public DirectBuffer numbered(final long number) {
        message.putLong(0, number);
        message.putLong(tailOffset, ~number);
        return message;
    }

    @Override
    public void check(final long number, final DirectBuffer buffer, final int offset, final int length) {
        compare(number, buffer, offset, length, Long.BYTES);
    }

    /** Checks the length, both ends and a word of each cache line. This is for receivers whose time is measured. */
    public void checkSample(final long number, final DirectBuffer buffer, final int offset, final int length) {
        compare(number, buffer, offset, length, BitUtil.CACHE_LINE_LENGTH);
    }

    private void compare(
            final long number, final DirectBuffer buffer, final int offset, final int length, final int stride) {
        boolean isEqual = length == message.capacity()
                && buffer.getLong(offset) == number
                && buffer.getLong(offset + tailOffset) == ~number;
        for (int i = stride; isEqual && i < tailOffset; i += stride) {
            final long difference = buffer.getLong(offset + i) ^ message.getLong(i);
            final int tailBytes = Math.max(0, i + Long.BYTES - tailOffset);
            isEqual = (difference << (Byte.SIZE * tailBytes)) == 0;
        }
        if (!isEqual) {
            throw new CommandFailure("message " + number + " is missing or differs from the one that was sent");
        }
    }
}
