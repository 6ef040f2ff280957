package io.venation.receipt;

import static io.venation.receipt.internal.ReceiptLayout.BUDGET_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.CYCLE_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.DIGEST_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.FAIRNESS_SPREAD_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.FLAGS_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.FLAG_PHI;
import static io.venation.receipt.internal.ReceiptLayout.LONGEST_WAIT_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.MAGIC_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.PAYLOAD_LENGTH_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.PHASE_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.R96_DIGEST_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.SEQUENCE_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.SUITE_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.VERSION_OFFSET;
import static io.venation.receipt.internal.ReceiptLayout.WITNESS_HEAD_OFFSET;

import io.venation.frame.internal.OffHeap;

/**
 * Reads and writes the fields of a receipt at an absolute address of any alignment.
 *
 * <p>It checks nothing. One thread. Allocates nothing. The setters return this object.
 */
public final class ReceiptFlyweight {
    private long address;

    /** Creates a flyweight. Call {@link #wrap} before any other method. */
    public ReceiptFlyweight() {}

    /**
     * Selects a receipt.
     *
     * @param receiptAddress absolute address of the receipt.
     * @return this.
     */
    public ReceiptFlyweight wrap(final long receiptAddress) {
        address = receiptAddress;
        return this;
    }

    /**
     * Returns the address of the receipt.
     *
     * @return absolute address.
     */
    public long address() {
        return address;
    }

    /**
     * Returns the magic.
     *
     * @return u16, {@code ReceiptLayout.MAGIC} in a receipt.
     */
    public int magic() {
        return OffHeap.getU16(address + MAGIC_OFFSET);
    }

    /**
     * Writes the magic.
     *
     * @param value u16.
     * @return this.
     */
    public ReceiptFlyweight magic(final int value) {
        OffHeap.putU16(address + MAGIC_OFFSET, value);
        return this;
    }

    /**
     * Returns the version.
     *
     * @return u8.
     */
    public int version() {
        return OffHeap.getU8(address + VERSION_OFFSET);
    }

    /**
     * Writes the version.
     *
     * @param value u8.
     * @return this.
     */
    public ReceiptFlyweight version(final int value) {
        OffHeap.putU8(address + VERSION_OFFSET, value);
        return this;
    }

    /**
     * Returns the suite byte; see {@link Suite#ofByte}.
     *
     * @return u8.
     */
    public int suite() {
        return OffHeap.getU8(address + SUITE_OFFSET);
    }

    /**
     * Writes the suite byte.
     *
     * @param value u8, {@link Suite#toByte()}.
     * @return this.
     */
    public ReceiptFlyweight suite(final int value) {
        OffHeap.putU8(address + SUITE_OFFSET, value);
        return this;
    }

    /**
     * Returns the flags.
     *
     * @return u8.
     */
    public int flags() {
        return OffHeap.getU8(address + FLAGS_OFFSET);
    }

    /**
     * Writes the flags.
     *
     * @param value u8.
     * @return this.
     */
    public ReceiptFlyweight flags(final int value) {
        OffHeap.putU8(address + FLAGS_OFFSET, value);
        return this;
    }

    /**
     * Tests flag φ.
     *
     * @return true if it is set.
     */
    public boolean phi() {
        return (flags() & FLAG_PHI) != 0;
    }

    /**
     * Returns the budget.
     *
     * @return u8.
     */
    public int budget() {
        return OffHeap.getU8(address + BUDGET_OFFSET);
    }

    /**
     * Writes the budget.
     *
     * @param value u8.
     * @return this.
     */
    public ReceiptFlyweight budget(final int value) {
        OffHeap.putU8(address + BUDGET_OFFSET, value);
        return this;
    }

    /**
     * Returns the C768 phase.
     *
     * @return u16.
     */
    public int phase() {
        return OffHeap.getU16(address + PHASE_OFFSET);
    }

    /**
     * Writes the C768 phase.
     *
     * @param value u16.
     * @return this.
     */
    public ReceiptFlyweight phase(final int value) {
        OffHeap.putU16(address + PHASE_OFFSET, value);
        return this;
    }

    /**
     * Returns the C768 cycle.
     *
     * @return u32.
     */
    public long cycle() {
        return OffHeap.getU32(address + CYCLE_OFFSET);
    }

    /**
     * Writes the C768 cycle.
     *
     * @param value u32.
     * @return this.
     */
    public ReceiptFlyweight cycle(final long value) {
        OffHeap.putU32(address + CYCLE_OFFSET, value);
        return this;
    }

    /**
     * Returns the fairness spread of the last whole cycle.
     *
     * @return u16.
     */
    public int fairnessSpread() {
        return OffHeap.getU16(address + FAIRNESS_SPREAD_OFFSET);
    }

    /**
     * Writes the fairness spread.
     *
     * @param value u16.
     * @return this.
     */
    public ReceiptFlyweight fairnessSpread(final int value) {
        OffHeap.putU16(address + FAIRNESS_SPREAD_OFFSET, value);
        return this;
    }

    /**
     * Returns the longest wait of the last whole cycle.
     *
     * @return u16, slots.
     */
    public int longestWait() {
        return OffHeap.getU16(address + LONGEST_WAIT_OFFSET);
    }

    /**
     * Writes the longest wait.
     *
     * @param value u16, slots.
     * @return this.
     */
    public ReceiptFlyweight longestWait(final int value) {
        OffHeap.putU16(address + LONGEST_WAIT_OFFSET, value);
        return this;
    }

    /**
     * Returns the number of payload bytes in the frame.
     *
     * @return u64.
     */
    public long payloadLength() {
        return OffHeap.getU64(address + PAYLOAD_LENGTH_OFFSET);
    }

    /**
     * Writes the payload length.
     *
     * @param value u64, bytes.
     * @return this.
     */
    public ReceiptFlyweight payloadLength(final long value) {
        OffHeap.putU64(address + PAYLOAD_LENGTH_OFFSET, value);
        return this;
    }

    /**
     * Returns the number of the frame in its transfer or stream, from 0.
     *
     * @return u64.
     */
    public long sequence() {
        return OffHeap.getU64(address + SEQUENCE_OFFSET);
    }

    /**
     * Writes the sequence.
     *
     * @param value u64.
     * @return this.
     */
    public ReceiptFlyweight sequence(final long value) {
        OffHeap.putU64(address + SEQUENCE_OFFSET, value);
        return this;
    }

    /**
     * Returns the address of the R96 digest.
     *
     * @return absolute address of 32 bytes.
     */
    public long r96Digest() {
        return address + R96_DIGEST_OFFSET;
    }

    /**
     * Returns the address of the frame's digest.
     *
     * @return absolute address of 32 bytes.
     */
    public long digest() {
        return address + DIGEST_OFFSET;
    }

    /**
     * Returns the address of the witness head.
     *
     * @return absolute address of 32 bytes.
     */
    public long witnessHead() {
        return address + WITNESS_HEAD_OFFSET;
    }
}
