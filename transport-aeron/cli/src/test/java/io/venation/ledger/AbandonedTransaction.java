package io.venation.ledger;

import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.ledger.internal.TransactionCommand;
import io.venation.ledger.internal.TransactionId;
import io.venation.ledger.internal.TransactionPlan;
import io.venation.ledger.internal.TransactionResult;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;

/** Runs the first steps of a transaction, as a client does that is then killed. */
public final class AbandonedTransaction {
    private AbandonedTransaction() {}

    /**
     * Puts a value into two ledgers that know each other, but does not unlock the key.
     *
     * @param commits whether the client ends after the decision. Otherwise it ends before.
     * @return false if a step has failed.
     */
    public static boolean run(
            final Ledger home,
            final Digest homeId,
            final Ledger other,
            final Digest otherId,
            final byte[] key,
            final byte[] value,
            final boolean commits) {
        final List<byte[]> commands = List.of(OrderedMap.put(key, value));
        final long deadlineMs = System.currentTimeMillis() + 60_000;
        final TransactionPlan plan = new TransactionPlan(
                new Digest(System.nanoTime(), 0, 0, 0),
                List.of(
                        new TransactionPlan.Part(homeId, deadlineMs, TransactionPlan.Part.hash(commands)),
                        new TransactionPlan.Part(otherId, deadlineMs, TransactionPlan.Part.hash(commands))));
        final TransactionId id = plan.id(plan.parts().getFirst());
        final Outcome prepared = submit(other, TransactionCommand.prepare(id, commands, plan.toBytes()));
        if (status(prepared) != TransactionStatus.PREPARED) {
            return false;
        }
        final List<byte[]> receipts = List.of(prepared.receipt().toBytes());
        return !commits
                || status(submit(home, TransactionCommand.commit(id, commands, receipts, plan.toBytes())))
                        == TransactionStatus.COMMITTED;
    }

    private static TransactionStatus status(final Outcome outcome) {
        return TransactionResult.parse(outcome.result()).status();
    }

    private static Outcome submit(final Ledger ledger, final TransactionCommand command) {
        final byte[] bytes = command.toBytes();
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        ledger.submit(new UnsafeBuffer(bytes), 0, bytes.length, true, outcome::complete);
        return outcome.join();
    }
}
