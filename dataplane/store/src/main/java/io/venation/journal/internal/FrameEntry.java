package io.venation.journal.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.Relation;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.journal.FrameEntryEncoder;
import io.venation.internal.codec.journal.SegmentHeaderEncoder;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.internal.ReceiptRules;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Reads and writes an entry in the table of a segment of format 2.
 *
 * <pre>
 *   segment:  header page 4,096 | segmentFrames entries of 80 | payloads, without their zeroes
 *   entry:    R96 digest 32 | digest 32 | offset of the payload u64 | its length u32 | checksum u32
 * </pre>
 *
 * <p>The suite and the sequence determine the rest of a sealed frame. The checksum covers the sequence, the offset and the
 * length, which no digest covers. One thread at a time. Allocates nothing after construction.
 */
public final class FrameEntry {
    /** Version in the header of a segment that has a table. */
    public static final int VERSION = 2;
    /** Bytes of an entry. */
    public static final int LENGTH = FrameEntryEncoder.BLOCK_LENGTH;

    static final int DIGEST_OFFSET = FrameEntryEncoder.digestEncodingOffset();
    static final int PAYLOAD_OFFSET_OFFSET = FrameEntryEncoder.payloadOffsetEncodingOffset();
    static final int PAYLOAD_LENGTH_OFFSET = FrameEntryEncoder.payloadLengthEncodingOffset();

    private static final int CHECKSUM_OFFSET = FrameEntryEncoder.checksumEncodingOffset();
    private static final int DIGESTS_LENGTH = 2 * ReceiptLayout.DIGEST_LENGTH;
    /** No segment is this long. */
    private static final long OFFSET_LIMIT = 1L << 40;

    static {
        Relation.holds(
                DIGEST_OFFSET == ReceiptLayout.DIGEST_OFFSET - ReceiptLayout.R96_DIGEST_OFFSET,
                "the digests lie as in a receipt");
    }

    private final CRC32C crc = new CRC32C();
    private final byte[] checked = new byte[Long.BYTES + CHECKSUM_OFFSET - PAYLOAD_OFFSET_OFFSET];
    private final ByteBuffer checkedBytes = ByteBuffer.wrap(checked).order(ByteOrder.LITTLE_ENDIAN);
    private final ReceiptFlyweight receipt = new ReceiptFlyweight();
    private long address;
    private long sequence;

    /** Creates a flyweight that wraps nothing yet. */
    public FrameEntry() {}

    /** Returns whether the segment with this header page has a table. */
    public static boolean hasTable(final ByteBuffer page) {
        return page.duplicate().order(ByteOrder.LITTLE_ENDIAN).getShort(SegmentHeaderEncoder.versionEncodingOffset())
                >= VERSION;
    }

    /** Returns the offset of an entry in its file. The payloads start at the index {@code segmentFrames}. */
    public static long offset(final long index) {
        return SegmentHeader.PAGE_LENGTH + index * LENGTH;
    }

    /** Returns how many bytes of a sealed frame a segment stores as its payload. */
    public static int storedLength(final long sealedFrame) {
        return Math.clamp(
                OffHeap.getU64(sealedFrame + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.PAYLOAD_LENGTH_OFFSET),
                0,
                LatticeFrame.LENGTH);
    }

    /** Moves to the entry at an address, which belongs to the frame with a sequence. */
    public FrameEntry wrap(final long address, final long sequence) {
        this.address = address;
        this.sequence = sequence;
        return this;
    }

    /** Describes a sealed frame whose payload is at an offset of the file. */
    public void write(final long sealedFrame, final long payloadOffset) {
        OffHeap.copy(
                sealedFrame + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.R96_DIGEST_OFFSET,
                address,
                DIGESTS_LENGTH);
        OffHeap.putU64(address + PAYLOAD_OFFSET_OFFSET, payloadOffset);
        OffHeap.putU32(address + PAYLOAD_LENGTH_OFFSET, storedLength(sealedFrame));
        OffHeap.putU32(address + CHECKSUM_OFFSET, checksum());
    }

    private long checksum() {
        checkedBytes.putLong(0, sequence);
        OffHeap.get(address + PAYLOAD_OFFSET_OFFSET, checked, Long.BYTES, checked.length - Long.BYTES);
        crc.reset();
        crc.update(checked, 0, checked.length);
        return crc.getValue();
    }

    /** Returns whether the entry has zeroes for a digest, as it has before its frame is written. No flipped bit changes this. */
    public boolean isBlank() {
        final int length = ReceiptLayout.DIGEST_LENGTH;
        return (OffHeap.isZero(address, length) || OffHeap.isZero(address + DIGEST_OFFSET, length)) && !isIntact();
    }

    /** Returns whether offset and length are undamaged. */
    public boolean isIntact() {
        return payloadOffset() > SegmentHeader.PAGE_LENGTH
                && payloadOffset() < OFFSET_LIMIT
                && OffHeap.getU32(address + CHECKSUM_OFFSET) == checksum();
    }

    /** Returns the offset of the payload in the file. */
    public long payloadOffset() {
        return OffHeap.getU64(address + PAYLOAD_OFFSET_OFFSET);
    }

    /** Returns the bytes of the payload, 0..12,288 even if the entry is damaged. */
    public int payloadLength() {
        return (int) Math.min(OffHeap.getU32(address + PAYLOAD_LENGTH_OFFSET), LatticeFrame.LENGTH);
    }

    /** Returns the offset after the payload. */
    public long payloadEnd() {
        return payloadOffset() + payloadLength();
    }

    /** Writes the receipt of the frame to an address. */
    public void restoreReceipt(final long target, final Suite suite) {
        ReceiptRules.write(receipt.wrap(target), suite.toByte(), sequence, payloadLength());
        OffHeap.copy(address, target + ReceiptLayout.R96_DIGEST_OFFSET, DIGESTS_LENGTH);
    }

    /** Writes all parts of the sealed frame to an address, except the payload. */
    public void restoreFrame(final long target, final Suite suite) {
        OffHeap.zero(target, SealedFrameLayout.ENVELOPE_LENGTH);
        OffHeap.putU8(target + SealedFrameLayout.VERSION_OFFSET, SealedFrameLayout.VERSION);
        OffHeap.putU8(target + SealedFrameLayout.KIND_OFFSET, SealedFrameLayout.KIND_LATTICE_FRAME);
        OffHeap.putU64(target + SealedFrameLayout.LINK_SEQUENCE_OFFSET, sequence);
        restoreReceipt(target + SealedFrameLayout.RECEIPT_OFFSET, suite);
        OffHeap.zero(target + SealedFrameLayout.FRAME_OFFSET + payloadLength(), LatticeFrame.LENGTH - payloadLength());
    }

    /** Writes a sealed frame that stands for a damaged entry. It has no digests, so every verifier rejects it. */
    public void restoreDamaged(final long target, final Suite suite) {
        restoreFrame(target, suite);
        OffHeap.zero(target + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.R96_DIGEST_OFFSET, DIGESTS_LENGTH);
        OffHeap.zero(target + SealedFrameLayout.FRAME_OFFSET, payloadLength());
    }
}
