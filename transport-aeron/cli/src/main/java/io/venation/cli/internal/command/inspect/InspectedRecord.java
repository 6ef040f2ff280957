package io.venation.cli.internal.command.inspect;

import io.venation.cli.internal.text.Json;
import io.venation.frame.internal.LatticeCoordinates;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.Receipt;
import io.venation.seal.RejectReason;
import java.math.BigInteger;

/**
 * Contains one record that {@code inspect} has read, and the result of its verification.
 *
 * @param number    index of the record in the file, from 0.
 * @param offset    offset of the record in the file, in bytes.
 * @param envelope  envelope of a sealed frame; null for a receipt without a frame.
 * @param receipt   fields of the receipt, unchecked.
 * @param slot      placement slot of the digest.
 * @param id        receipt id.
 * @param chainHead head of the receipt chain up to and including this record.
 * @param reason    the first rule that the record violates, or {@link RejectReason#NONE}.
 */
public record InspectedRecord(
        long number,
        long offset,
        Envelope envelope,
        Receipt receipt,
        int slot,
        Digest id,
        String chainHead,
        RejectReason reason) {

    /** Contains the fields of the 32 bytes before the receipt in a sealed frame, without the reserved ones. */
    record Envelope(int envelopeVersion, int kind, int envelopeFlags, BigInteger linkSequence) {
        static Envelope read(final long address) {
            return new Envelope(
                    OffHeap.getU8(address + SealedFrameLayout.VERSION_OFFSET),
                    OffHeap.getU8(address + SealedFrameLayout.KIND_OFFSET),
                    OffHeap.getU16(address + SealedFrameLayout.FLAGS_OFFSET),
                    unsigned(OffHeap.getU64(address + SealedFrameLayout.LINK_SEQUENCE_OFFSET)));
        }
    }

    public boolean isGood() {
        return reason == RejectReason.NONE;
    }

    public String verdict() {
        return reason.sentence();
    }

    public String text() {
        final StringBuilder text =
                new StringBuilder(1_024).append("record %d at byte %d: %s%n".formatted(number, offset, verdict()));
        if (envelope != null) {
            text.append("  envelope         version %d, kind %d, flags %d%n"
                            .formatted(envelope.envelopeVersion, envelope.kind, envelope.envelopeFlags))
                    .append("  link sequence    %s%n".formatted(envelope.linkSequence));
        }
        return text.append("  magic, version   %04x, %d%n"
                        .formatted(Short.toUnsignedInt(Short.reverseBytes((short) receipt.magic())), receipt.version()))
                .append("  suite            %d (%s)%n".formatted(receipt.suite(), suiteLabel()))
                .append("  flags            %d (phi %d)%n".formatted(receipt.flags(), receipt.phi() ? 1 : 0))
                .append("  budget           %d%n".formatted(receipt.budget()))
                .append("  phase, cycle     %d, %d%n".formatted(receipt.phase(), receipt.cycle()))
                .append("  spread, wait     %d, %d%n".formatted(receipt.fairnessSpread(), receipt.longestWait()))
                .append("  payload length   %s%n".formatted(Long.toUnsignedString(receipt.payloadLength())))
                .append("  sequence         %s%n".formatted(Long.toUnsignedString(receipt.sequence())))
                .append("  R96 digest       %s%n".formatted(receipt.r96Digest()))
                .append("  digest           %s%n".formatted(receipt.digest()))
                .append("  slot             %d (%d,%d)%n".formatted(slot, row(), column()))
                .append("  witness head     %s%n".formatted(receipt.witnessHead()))
                .append("  receipt id       %s%n".formatted(id))
                .append("  chain head       %s".formatted(chainHead))
                .toString();
    }

    public String json() {
        record Place(long record, long offset) {}
        record Format(int version, int suite, String suiteName, int flags, boolean phi) {}
        record Schedule(int budget, int phase, long cycle, int fairnessSpread, int longestWait) {}
        record Content(BigInteger payloadLength, BigInteger sequence, Digest r96Digest, Digest digest) {}
        record Placement(int slot, int row, int column) {}
        record Chain(Digest witnessHead, Digest id, String chainHead, boolean isOk, String reason) {}
        final Receipt r = receipt;
        return Json.merged(
                new Place(number, offset),
                envelope,
                new Format(r.version(), r.suite(), suiteLabel(), r.flags(), r.phi()),
                new Schedule(r.budget(), r.phase(), r.cycle(), r.fairnessSpread(), r.longestWait()),
                new Content(unsigned(r.payloadLength()), unsigned(r.sequence()), r.r96Digest(), r.digest()),
                new Placement(slot, row(), column()),
                new Chain(r.witnessHead(), id, chainHead, isGood(), isGood() ? null : verdict()));
    }

    private String suiteLabel() {
        return Suite.isByte(receipt.suite()) ? Suite.ofByte(receipt.suite()).label() : "unknown";
    }

    private int row() {
        return LatticeCoordinates.page(slot);
    }

    private int column() {
        return LatticeCoordinates.byteInPage(slot);
    }

    private static BigInteger unsigned(final long value) {
        return new BigInteger(Long.toUnsignedString(value));
    }
}
