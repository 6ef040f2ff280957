package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.TransactionPlanDecoder;
import io.venation.internal.codec.ledger.TransactionPlanEncoder;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Determines everything that a transaction does. The id of the transaction contains its hash, so no message of one transaction fits
 * another one.
 *
 * @param nonce random.
 * @param parts one for each ledger. The first ledger is the home of the transaction: it decides.
 */
public record TransactionPlan(Digest nonce, List<Part> parts) {
    /**
     * The part of a ledger.
     *
     * @param ledger     its id.
     * @param deadlineMs by its time, because the times of two ledgers can differ.
     * @param commands   hash of its commands.
     */
    public record Part(Digest ledger, long deadlineMs, Digest commands) {
        public static Digest hash(final List<byte[]> commands) {
            final byte[] hashes = new byte[commands.size() * ReceiptLayout.DIGEST_LENGTH];
            for (int i = 0; i < commands.size(); i++) {
                Digest.of(commands.get(i)).write(hashes, i * ReceiptLayout.DIGEST_LENGTH);
            }
            return Digest.of(hashes);
        }
    }

    /** Returns the id of the transaction in a ledger. */
    public TransactionId id(final Part part) {
        return new TransactionId(part.deadlineMs, Digest.of(toBytes()));
    }

    /** Returns whether all ledgers differ. */
    boolean isValid() {
        return parts.stream().map(Part::ledger).distinct().count() == parts.size();
    }

    public byte[] toBytes() {
        final byte[] bytes = new byte
                [TransactionPlanEncoder.BLOCK_LENGTH
                        + TransactionPlanEncoder.PartsEncoder.HEADER_SIZE
                        + parts.size() * TransactionPlanEncoder.PartsEncoder.sbeBlockLength()];
        final TransactionPlanEncoder encoder = new TransactionPlanEncoder().wrap(new UnsafeBuffer(bytes), 0);
        NodeTypes.put(encoder.nonce(), nonce);
        final TransactionPlanEncoder.PartsEncoder group = encoder.partsCount(parts.size());
        for (final Part part : parts) {
            group.next().deadlineMs(part.deadlineMs);
            NodeTypes.put(group.ledger(), part.ledger);
            NodeTypes.put(group.commands(), part.commands);
        }
        return bytes;
    }

    /**
     * Decodes a result of {@link #toBytes}.
     *
     * @throws IndexOutOfBoundsException if it is cut off.
     */
    static TransactionPlan parse(final byte... bytes) {
        final TransactionPlanDecoder decoder = new TransactionPlanDecoder()
                .wrap(
                        new UnsafeBuffer(bytes),
                        0,
                        TransactionPlanDecoder.BLOCK_LENGTH,
                        TransactionPlanDecoder.SCHEMA_VERSION);
        final Digest nonce = NodeTypes.digest(decoder.nonce());
        final List<Part> parts = new ArrayList<>();
        for (final TransactionPlanDecoder.PartsDecoder each : decoder.parts()) {
            parts.add(new Part(NodeTypes.digest(each.ledger()), each.deadlineMs(), NodeTypes.digest(each.commands())));
        }
        return new TransactionPlan(nonce, parts);
    }
}
