package io.venation.ledger;

import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.ledger.internal.TransactionCommand;
import io.venation.ledger.internal.TransactionPlan;
import io.venation.ledger.internal.TransactionTable.Participant;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiConsumer;

/**
 * Tries once to run a transaction. Each attempt has an id of its own.
 *
 * <p>One thread.
 */
final class TransactionAttempt {
    /** Longest receipt without its command. */
    private static final int RECEIPT_LENGTH = 2_304;

    private static final int COMMAND_OVERHEAD = 128;
    private static final int PART_OVERHEAD = 72;

    private final TransactionClient client;
    private final List<List<byte[]>> commands;
    private final TransactionPlan plan;
    private final List<Participant> ledgers = new ArrayList<>();
    private final BiConsumer<TransactionStatus, CommitReceipt> then;
    /** By index of the ledger: the results of {@code PREPARE}. The first one, the home, has none. */
    private final List<TransactionStatus> prepared;

    private final List<CommitReceipt> receipts;
    private int missingCount;
    /** Before, nobody can commit the transaction, because only this client has the receipts. */
    private boolean isCommitSent;

    private boolean isAbandoned;

    /**
     * Creates an attempt that sends nothing before {@link #prepare}.
     *
     * @param client   has the ledgers.
     * @param commands by ledger. The first ledger decides.
     * @param then     receives the decision, with its receipt. If it is not {@code COMMITTED} or {@code FORGOTTEN}, the transaction has
     *                 changed nothing, and never will.
     */
    TransactionAttempt(
            final TransactionClient client,
            final SequencedMap<Digest, List<byte[]>> commands,
            final BiConsumer<TransactionStatus, CommitReceipt> then) {
        this.client = client;
        this.commands = List.copyOf(commands.values());
        this.then = then;
        final Digest nonce = new Digest(
                client.random().nextLong(),
                client.random().nextLong(),
                client.random().nextLong(),
                client.random().nextLong());
        plan = new TransactionPlan(
                nonce,
                commands.entrySet().stream()
                        .map(entry -> new TransactionPlan.Part(
                                entry.getKey(),
                                client.deadlineMs(entry.getKey()),
                                TransactionPlan.Part.hash(entry.getValue())))
                        .toList());
        plan.parts().forEach(part -> ledgers.add(new Participant(part.ledger(), plan.id(part))));
        prepared = new ArrayList<>(Collections.nCopies(ledgers.size(), TransactionStatus.PREPARED));
        receipts = new ArrayList<>(Collections.nCopies(ledgers.size(), null));
    }

    /** Returns the home, and the id of this attempt there. */
    Participant home() {
        return ledgers.getFirst();
    }

    /** Checks that all commands of the transaction fit into the ledgers. The longest one contains the receipt of the decision. */
    static void checkLength(final SequencedMap<Digest, List<byte[]>> commands) {
        final int planLength = COMMAND_OVERHEAD + commands.size() * PART_OVERHEAD;
        int length = 0;
        for (final List<byte[]> part : commands.values()) {
            length += RECEIPT_LENGTH + planLength;
            length += part.stream()
                    .mapToInt(command -> Short.BYTES + command.length)
                    .sum();
        }
        if (commands.isEmpty() || length > Ledger.COMMAND_LIMIT) {
            throw new IllegalArgumentException("ledgers=" + commands.size() + " length=" + length
                    + ": must have at least one change, and at most " + Ledger.COMMAND_LIMIT + " bytes");
        }
    }

    /** Starts the attempt. */
    void prepare() {
        missingCount = ledgers.size() - 1;
        if (missingCount == 0) {
            commit();
        }
        for (int i = 1; i < ledgers.size(); i++) {
            final int index = i;
            final Participant ledger = ledgers.get(i);
            client.submit(
                    ledger.ledger(),
                    TransactionCommand.prepare(ledger.id(), commands.get(i), plan.toBytes())
                            .toBytes(),
                    (result, receipt) -> {
                        prepared.set(index, result.status());
                        receipts.set(index, receipt);
                        missingCount--;
                        if (missingCount == 0) {
                            onPrepared();
                        }
                    });
        }
    }

    /** Sends no {@code COMMIT} from now on. Returns whether the attempt can still be committed, because it has sent one before. */
    boolean abandon() {
        isAbandoned = true;
        return isCommitSent;
    }

    private void onPrepared() {
        if (!isAbandoned && prepared.stream().allMatch(status -> status == TransactionStatus.PREPARED)) {
            commit();
            return;
        }
        final TransactionStatus reason = prepared.contains(TransactionStatus.CONDITION_FAILED)
                ? TransactionStatus.CONDITION_FAILED
                : TransactionStatus.ABORTED;
        final int refusing = prepared.indexOf(reason == TransactionStatus.ABORTED ? TransactionStatus.LOCKED : reason);
        final boolean hasLocks = prepared.subList(1, prepared.size()).contains(TransactionStatus.PREPARED);
        if (refusing > 0 && !hasLocks && !isCommitSent) { // a refusal is final, so the home need not decide
            then.accept(reason, receipts.get(refusing));
            return;
        }
        client.decide(
                ledgers.getFirst(),
                (status, receipt) -> end(
                        status == TransactionStatus.ABORTED || status == TransactionStatus.FORGOTTEN && !isCommitSent
                                ? reason
                                : status,
                        receipt));
    }

    private void commit() {
        isCommitSent = true;
        final Participant home = ledgers.getFirst();
        final List<byte[]> proofs =
                receipts.stream().skip(1).map(CommitReceipt::toBytes).toList();
        final byte[] command = TransactionCommand.commit(home.id(), commands.getFirst(), proofs, plan.toBytes())
                .toBytes();
        client.submit(home.ledger(), command, (result, receipt) -> {
            if (result.status() == TransactionStatus.UNKNOWN_SIGNERS) {
                introduce(1);
            } else {
                end(result.status(), receipt);
            }
        });
    }

    /** Tells the home the members of the other ledgers. Then prepares again, for receipts by the current members. */
    private void introduce(final int index) {
        if (index == ledgers.size()) {
            prepare();
        } else {
            client.introduce(ledgers.get(index).ledger(), ledgers.getFirst().ledger(), () -> introduce(index + 1));
        }
    }

    private void end(final TransactionStatus status, final CommitReceipt decision) {
        then.accept(status, decision);
        for (int i = 1; i < ledgers.size(); i++) {
            if (prepared.get(i) == TransactionStatus.PREPARED) {
                client.resolveSoon(ledgers.get(i), ledgers.getFirst(), decision);
            }
        }
    }
}
