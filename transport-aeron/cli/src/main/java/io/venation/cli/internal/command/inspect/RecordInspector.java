package io.venation.cli.internal.command.inspect;

import io.venation.frame.internal.LatticeCoordinates;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.SegmentHeader;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.Receipt;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.receipt.internal.ReceiptIds;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.seal.RejectReason;
import io.venation.seal.internal.ReceiptRules;
import java.util.HexFormat;

/**
 * Verifies the records of one file in order. All records must have the first valid suite in the file. Sequences count
 * from 0, or from the first sequence of a segment. A gap is reported once. One thread: the thread of the kernels.
 */
public final class RecordInspector {
    private static final int NO_SUITE = -1;

    private final FrameKernels kernels;
    private final ReceiptIds ids;
    private final ReceiptChain chain;
    private final ReceiptFlyweight receipt = new ReceiptFlyweight();
    private int agreedSuite = NO_SUITE;
    private FrameVerifier verifier;
    private long expectedSequence;

    public RecordInspector(final FrameKernels kernels) {
        this.kernels = kernels;
        ids = new ReceiptIds(kernels);
        chain = new ReceiptChain(kernels);
    }

    /** Continues the sequences and the chain of a journal at the start of a segment. */
    public void begin(final SegmentHeader segment) {
        agreedSuite = segment.suite().toByte();
        expectedSequence = segment.firstSequence();
        chain.reset(segment.firstSequence(), segment.chainHead());
    }

    /** Returns the number of the next record. */
    public long next() {
        return chain.length();
    }

    /**
     * Inspects the next record.
     *
     * @param address absolute address of a receipt, or of a sealed frame.
     * @param length  {@link ReceiptLayout#LENGTH} or {@link SealedFrameLayout#LENGTH}.
     * @param offset  offset of the record in its file, in bytes.
     * @return the fields of the record and the result of the verification.
     */
    public InspectedRecord inspect(final long address, final int length, final long offset) {
        final boolean isFrame = length == SealedFrameLayout.LENGTH;
        receipt.wrap(isFrame ? address + SealedFrameLayout.RECEIPT_OFFSET : address);
        if (agreedSuite == NO_SUITE && Suite.isByte(receipt.suite())) {
            agreedSuite = receipt.suite();
        }
        final long number = chain.length();
        final RejectReason reason =
                isFrame ? verify(address) : ReceiptRules.check(receipt, agreedSuite, expectedSequence);
        expectedSequence = nextSequence(reason);
        final long id = ids.compute(receipt.address(), ReceiptLayout.LENGTH, 1);
        chain.appendIds(id, 1);
        return new InspectedRecord(
                number,
                offset,
                isFrame ? InspectedRecord.Envelope.read(address) : null,
                Receipt.read(receipt),
                LatticeCoordinates.placementSlot(receipt.digest()),
                Digest.read(id),
                chainHead(),
                reason);
    }

    public String chainHead() {
        return HexFormat.of().formatHex(chain.head());
    }

    private RejectReason verify(final long address) {
        if (verifier == null) {
            if (agreedSuite == NO_SUITE) {
                return RejectReason.SUITE;
            }
            verifier = new FrameVerifier(kernels, Suite.ofByte(agreedSuite));
        }
        final boolean onLink = OffHeap.getU64(address + SealedFrameLayout.LINK_SEQUENCE_OFFSET) != 0;
        verifier.verify(address, SealedFrameLayout.LENGTH, 1, expectedSequence, onLink);
        return verifier.reason(0);
    }

    /**
     * After a gap, continues at the sequence of the receipt if all its other fields are valid. A damaged receipt
     * changes nothing.
     */
    private long nextSequence(final RejectReason reason) {
        final boolean isGap = reason == RejectReason.SEQUENCE
                && ReceiptRules.check(receipt, agreedSuite, ReceiptRules.ANY_SEQUENCE) == RejectReason.NONE;
        return (isGap ? receipt.sequence() : expectedSequence) + 1;
    }
}
