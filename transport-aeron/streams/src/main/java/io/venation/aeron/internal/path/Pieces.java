package io.venation.aeron.internal.path;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Joins the pieces of one peer's datagrams. They can arrive in any order, and mixed with those of the next 15 datagrams. If a piece is lost,
 * so is its datagram, and Aeron repairs it.
 *
 * <p>One thread: the driver's receiver. Allocates only for a datagram that is longer than the earlier ones.
 */
final class Pieces {
    private static final int SLOT_COUNT = 16;

    /** One incomplete datagram. */
    private static final class Slot {
        private byte[] bytes = {};
        private int number;
        private int wholeLength;
        private int partLength;
        /** A bit for each piece that has not arrived; 0 if the slot is free. */
        private long missing;
    }

    private final Slot[] slots = new Slot[SLOT_COUNT];
    private int extraLength;

    Pieces() {
        for (int i = 0; i < SLOT_COUNT; i++) {
            slots[i] = new Slot();
        }
    }

    /**
     * Adds a piece, and ignores a malformed one.
     *
     * @param piece receives the whole datagram if this was its last piece.
     * @return the length of the whole datagram, or 0.
     */
    int add(final UnsafeBuffer piece, final int length) {
        final int partLength = length - PathLayout.PIECE_HEADER_LENGTH;
        if (partLength <= 0) {
            return 0;
        }
        final int number = piece.getInt(PathLayout.NUMBER_OFFSET, LITTLE_ENDIAN);
        final int index = Byte.toUnsignedInt(piece.getByte(PathLayout.INDEX_OFFSET));
        final int wholeLength = PathLayout.unsigned(piece, PathLayout.WHOLE_LENGTH_OFFSET);
        final int count = Math.ceilDiv(wholeLength, partLength);
        if (index >= count || count > PathLayout.PIECE_LIMIT || wholeLength > piece.capacity()) {
            return 0;
        }
        final Slot slot = slots[number & (SLOT_COUNT - 1)];
        if (slot.missing == 0
                || slot.number != number
                || slot.wholeLength != wholeLength
                || slot.partLength != partLength) {
            slot.bytes = slot.bytes.length < wholeLength ? new byte[wholeLength] : slot.bytes;
            slot.number = number;
            slot.wholeLength = wholeLength;
            slot.partLength = partLength;
            slot.missing = -1L >>> (Long.SIZE - count);
        }
        final int offset = index * partLength;
        piece.getBytes(PathLayout.PIECE_HEADER_LENGTH, slot.bytes, offset, Math.min(partLength, wholeLength - offset));
        slot.missing &= ~(1L << index);
        if (slot.missing != 0) {
            return 0;
        }
        piece.putBytes(0, slot.bytes, 0, wholeLength);
        extraLength = PathLayout.extraLength(wholeLength, count, length);
        return wholeLength;
    }

    /** Returns {@link PathLayout#extraLength} of the last whole datagram. */
    int extraLength() {
        return extraLength;
    }
}
