package io.venation.receipt.internal;

import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;

/**
 * Holds the fields of a receipt as a value, without checking them. Not for the hot path.
 *
 * @param magic          u16, {@link ReceiptLayout#MAGIC} in a valid receipt.
 * @param version        u8.
 * @param suite          u8; see {@link Suite#ofByte}.
 * @param flags          u8.
 * @param budget         u8.
 * @param phase          u16.
 * @param cycle          u32.
 * @param fairnessSpread u16.
 * @param longestWait    u16, slots.
 * @param payloadLength  u64, bytes.
 * @param sequence       u64.
 * @param r96Digest      SHA3-256 of the histogram of R96 classes.
 * @param digest digest of the frame, as the sealer wrote it.
 * @param witnessHead    zero if there is no chain.
 */
public record Receipt(
        int magic,
        int version,
        int suite,
        int flags,
        int budget,
        int phase,
        long cycle,
        int fairnessSpread,
        int longestWait,
        long payloadLength,
        long sequence,
        Digest r96Digest,
        Digest digest,
        Digest witnessHead) {
    /**
     * Reads all fields of a receipt.
     *
     * @param receipt wraps the receipt.
     * @return their values.
     */
    public static Receipt read(final ReceiptFlyweight receipt) {
        return new Receipt(
                receipt.magic(),
                receipt.version(),
                receipt.suite(),
                receipt.flags(),
                receipt.budget(),
                receipt.phase(),
                receipt.cycle(),
                receipt.fairnessSpread(),
                receipt.longestWait(),
                receipt.payloadLength(),
                receipt.sequence(),
                Digest.read(receipt.r96Digest()),
                Digest.read(receipt.digest()),
                Digest.read(receipt.witnessHead()));
    }

    /**
     * Tests flag φ.
     *
     * @return true if it is set.
     */
    public boolean phi() {
        return (flags & ReceiptLayout.FLAG_PHI) != 0;
    }
}
