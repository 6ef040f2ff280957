package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.TransactionCommandDecoder;
import io.venation.internal.codec.ledger.TransactionCommandEncoder;
import io.venation.internal.codec.ledger.TransactionStep;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.OrderedMap;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A command for a ledger of a transaction. {@link TransactionMap} describes the steps.
 *
 * @param step     what the ledger must do.
 * @param id       of the transaction in this ledger.
 * @param commands for {@code PREPARE} and {@code COMMIT}: what the ledger must change, as commands of an {@link OrderedMap}.
 * @param receipts for {@code COMMIT}: of each {@code PREPARE}, in the order of the plan. For {@code RESOLVE}: of the decision.
 * @param plan     for {@code PREPARE} and {@code COMMIT}: the encoded {@link TransactionPlan}.
 */
public record TransactionCommand(
        TransactionStep step, TransactionId id, List<byte[]> commands, List<byte[]> receipts, byte[] plan) {
    private static final byte[] NO_PLAN = {};

    public static TransactionCommand prepare(final TransactionId id, final List<byte[]> commands, final byte... plan) {
        return new TransactionCommand(TransactionStep.PREPARE, id, commands, List.of(), plan);
    }

    public static TransactionCommand commit(
            final TransactionId id, final List<byte[]> commands, final List<byte[]> receipts, final byte... plan) {
        return new TransactionCommand(TransactionStep.COMMIT, id, commands, receipts, plan);
    }

    public static TransactionCommand abort(final TransactionId id) {
        return new TransactionCommand(TransactionStep.ABORT, id, List.of(), List.of(), NO_PLAN);
    }

    public static TransactionCommand resolve(final TransactionId id, final CommitReceipt decision) {
        return new TransactionCommand(TransactionStep.RESOLVE, id, List.of(), List.of(decision.toBytes()), NO_PLAN);
    }

    /** Returns whether a command is one of a transaction, or a {@link LedgerIntroduction}. */
    public static boolean isStep(final byte first) {
        return first >= TransactionStep.PREPARE.value() && first <= TransactionStep.INTRODUCE.value();
    }

    public byte[] toBytes() {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final TransactionCommandEncoder encoder =
                new TransactionCommandEncoder().wrap(buffer, 0).step(step).deadlineMs(id.deadlineMs());
        NodeTypes.put(encoder.plan(), id.plan());
        final TransactionCommandEncoder.CommandsEncoder changes = encoder.commandsCount(commands.size());
        commands.forEach(command -> changes.next().putCommand(command, 0, command.length));
        final TransactionCommandEncoder.ReceiptsEncoder proofs = encoder.receiptsCount(receipts.size());
        receipts.forEach(receipt -> proofs.next().putReceipt(receipt, 0, receipt.length));
        encoder.putPlanBytes(plan, 0, plan.length);
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /**
     * Decodes a command.
     *
     * @throws IndexOutOfBoundsException if it is cut off.
     */
    public static TransactionCommand parse(final DirectBuffer bytes) {
        final TransactionCommandDecoder decoder = new TransactionCommandDecoder()
                .wrap(bytes, 0, TransactionCommandDecoder.BLOCK_LENGTH, TransactionCommandDecoder.SCHEMA_VERSION);
        final TransactionStep step = decoder.step();
        final Digest hash = NodeTypes.digest(decoder.plan());
        final TransactionId id = new TransactionId(decoder.deadlineMs(), hash);
        final List<byte[]> commands = new ArrayList<>();
        for (final TransactionCommandDecoder.CommandsDecoder each : decoder.commands()) {
            final byte[] command = new byte[each.commandLength()];
            each.getCommand(command, 0, command.length);
            commands.add(command);
        }
        final List<byte[]> receipts = new ArrayList<>();
        for (final TransactionCommandDecoder.ReceiptsDecoder each : decoder.receipts()) {
            final byte[] receipt = new byte[each.receiptLength()];
            each.getReceipt(receipt, 0, receipt.length);
            receipts.add(receipt);
        }
        final byte[] plan = new byte[decoder.planBytesLength()];
        decoder.getPlanBytes(plan, 0, plan.length);
        return new TransactionCommand(step, id, commands, receipts, plan);
    }

    /** Decodes the command of a receipt. Returns null if it is no command of a transaction. */
    static TransactionCommand of(final CommitReceipt receipt) {
        final byte[] command = receipt.applied().command();
        if (receipt.applied().client() == 0
                || command.length == 0
                || !isStep(command[0])
                || LedgerIntroduction.isIntroduction(command[0])) {
            return null;
        }
        try {
            return parse(new UnsafeBuffer(command));
        } catch (final IndexOutOfBoundsException e) {
            return null;
        }
    }
}
