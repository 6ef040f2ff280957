package io.venation.cli.internal.command.inspect;

import io.venation.frame.LatticeCoordinates;
import io.venation.frame.OffHeap;
import io.venation.frame.SealedFrameLayout;
import io.venation.receipt.Digest;
import io.venation.receipt.Receipt;
import io.venation.receipt.Suite;
import io.venation.seal.RejectReason;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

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

    /** Contains the fields of the 32 bytes before the receipt in a sealed frame. */
    record Envelope(int version, int kind, int flags, long reserved1, long linkSequence, String reserved2) {
        static Envelope read(final long address) {
            final byte[] reserved2 = new byte[SealedFrameLayout.RESERVED2_LENGTH];
            OffHeap.get(address + SealedFrameLayout.RESERVED2_OFFSET, reserved2, 0, reserved2.length);
            return new Envelope(
                    OffHeap.getU8(address + SealedFrameLayout.VERSION_OFFSET),
                    OffHeap.getU8(address + SealedFrameLayout.KIND_OFFSET),
                    OffHeap.getU16(address + SealedFrameLayout.FLAGS_OFFSET),
                    OffHeap.getU32(address + SealedFrameLayout.RESERVED1_OFFSET),
                    OffHeap.getU64(address + SealedFrameLayout.LINK_SEQUENCE_OFFSET),
                    HexFormat.of().formatHex(reserved2));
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
                            .formatted(envelope.version, envelope.kind, envelope.flags))
                    .append("  link sequence    %s%n".formatted(Long.toUnsignedString(envelope.linkSequence)));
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

    public Map<String, Object> json() {
        final Map<String, Object> json = new LinkedHashMap<>();
        json.put("record", number);
        json.put("offset", offset);
        if (envelope != null) {
            json.put("envelope_version", envelope.version);
            json.put("kind", envelope.kind);
            json.put("envelope_flags", envelope.flags);
            json.put("link_sequence", unsigned(envelope.linkSequence));
            json.put("key_epoch", envelope.reserved1); // deprecated
            json.put("tag", envelope.reserved2); // deprecated
        }
        json.put("version", receipt.version());
        json.put("suite", receipt.suite());
        json.put("suite_name", suiteLabel());
        json.put("flags", receipt.flags());
        json.put("phi", receipt.phi());
        json.put("budget", receipt.budget());
        json.put("phase", receipt.phase());
        json.put("cycle", receipt.cycle());
        json.put("fairness_spread", receipt.fairnessSpread());
        json.put("longest_wait", receipt.longestWait());
        json.put("payload_length", unsigned(receipt.payloadLength()));
        json.put("sequence", unsigned(receipt.sequence()));
        json.put("r96_digest", receipt.r96Digest().toString());
        json.put("digest", receipt.digest().toString());
        json.put("content_address", receipt.digest().toString()); // deprecated
        json.put("slot", slot);
        json.put("row", row());
        json.put("column", column());
        json.put("witness_head", receipt.witnessHead().toString());
        json.put("id", id.toString());
        json.put("chain_head", chainHead);
        json.put("ok", isGood());
        if (!isGood()) {
            json.put("reason", verdict());
        }
        return json;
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
