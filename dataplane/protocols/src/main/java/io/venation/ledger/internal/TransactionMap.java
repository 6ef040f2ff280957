package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.internal.codec.ledger.TransactionStep;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.TransactionTable.Entry;
import io.venation.ledger.internal.TransactionTable.Participant;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import io.venation.store.FrameStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An {@link OrderedMap} that takes part in transactions over several ledgers. One of these ledgers, the home, decides. So there is no
 * coordinator that could be lost.
 *
 * <pre>
 *   client ─► each other ledger   PREPARE   checks the conditions, and locks the keys
 *          ─► home                COMMIT    checks its own conditions and all receipts of PREPARE, writes, and stores the decision
 *          ─► each other ledger   RESOLVE   checks the receipt of the decision, writes or not, and unlocks the keys
 * </pre>
 *
 * <ul>
 *   <li>The first decision stands. Any client can send {@code ABORT} to the home. The result is the decision, and its receipt ends the
 *       locks in the other ledgers.
 *   <li>Commands for a locked key return {@link OrderedMap#LOCKED}. Nobody waits, so there is no deadlock.
 *   <li>After its deadline, a transaction can be neither prepared nor committed. The home remembers a decision until its deadline is over
 *       and no other ledger has a lock of the transaction. A ledger that has no record then answers {@code FORGOTTEN}. For a lock, this
 *       means that the transaction was aborted.
 * </ul>
 *
 * <p>One thread, that of the store. Tests plant bugs in subclasses.
 */
public class TransactionMap implements StateMachine {
    private final Digest ledger;
    private final Set<Digest> homes;
    private final OrderedMap map;
    private final TransactionTable transactions;
    private final OtherLedgers others;

    /**
     * Creates an empty map.
     *
     * @param store      receives the nodes of the map.
     * @param ledger     id of this ledger: {@link EpochHistory#network}.
     * @param homes      ids of the other ledgers that may decide a transaction with locks in this one. All members need the same set,
     *                   which cannot change later. A hostile client could otherwise name a home that never answers, and lock keys for ever.
     * @param signatures checks the signatures of a certificate; {@link Certificate#isValid} outside simulations.
     */
    @SuppressWarnings("this-escape") // the map tests keys only when it applies commands
    public TransactionMap(
            final FrameStore store,
            final Digest ledger,
            final Set<Digest> homes,
            final Predicate<Certificate> signatures) {
        this.ledger = ledger;
        this.homes = Set.copyOf(homes);
        map = new OrderedMap(store, true, this::isLocked);
        transactions = new TransactionTable(map);
        others = new OtherLedgers(map, signatures);
    }

    /** Returns whether commands must not change a key now. */
    boolean isLocked(final byte... key) {
        return transactions.isLocked(key);
    }

    /** Returns a value. A transaction that is not resolved yet has no effect on it. */
    public byte[] get(final byte... key) {
        return map.get(key);
    }

    @Override
    public int apply(
            final long logTimeMs,
            final DirectBuffer command,
            final int offset,
            final int length,
            final MutableDirectBuffer result) {
        if (length == 0 || !TransactionCommand.isStep(command.getByte(offset))) {
            return map.apply(logTimeMs, command, offset, length, result);
        }
        transactions.forget(logTimeMs);
        TransactionStatus status;
        long epoch = 0;
        try {
            final DirectBuffer bytes = new UnsafeBuffer(command, offset, length);
            if (LedgerIntroduction.isIntroduction(bytes.getByte(0))) {
                epoch = others.introduce(LedgerIntroduction.parse(bytes));
                status = TransactionStatus.INTRODUCED;
            } else {
                status = apply(logTimeMs, TransactionCommand.parse(bytes));
            }
        } catch (final IndexOutOfBoundsException | IllegalArgumentException e) { // malformed
            status = TransactionStatus.REFUSED;
        }
        return new TransactionResult(status, logTimeMs, Math.min(logTimeMs, transactions.earliestMs()), epoch)
                .write(result);
    }

    private TransactionStatus apply(final long logTimeMs, final TransactionCommand command) {
        final TransactionPlan plan = command.plan().length == 0 ? null : TransactionPlan.parse(command.plan());
        final TransactionStatus known = known(command.step(), command.id(), logTimeMs);
        return switch (command.step()) {
            case PREPARE ->
                !isPart(plan, command)
                                || isHome(plan)
                                || !homes.contains(plan.parts().getFirst().ledger())
                        ? TransactionStatus.REFUSED
                        : known == null ? prepare(plan, command) : known;
            case COMMIT ->
                !isPart(plan, command) || !isHome(plan)
                        ? TransactionStatus.REFUSED
                        : known == null ? commit(plan, command) : known;
            case ABORT -> known == null ? end(command.id(), TransactionStatus.ABORTED, List.of()) : known;
            case RESOLVE -> known == TransactionStatus.PREPARED ? resolve(command) : TransactionStatus.FORGOTTEN;
            default -> TransactionStatus.REFUSED;
        };
    }

    /** Returns what this ledger knows about a transaction, or null if it can still prepare or decide it. */
    TransactionStatus known(final TransactionStep step, final TransactionId id, final long logTimeMs) {
        final Entry entry = transactions.get(id);
        if (entry != null) {
            return entry.status();
        }
        return logTimeMs > id.deadlineMs() ? TransactionStatus.FORGOTTEN : null;
    }

    /** Returns whether a command contains the part of this ledger. */
    private boolean isPart(final TransactionPlan plan, final TransactionCommand command) {
        return plan != null
                && plan.isValid()
                && plan.parts().stream()
                        .anyMatch(part -> part.ledger().equals(ledger)
                                && part.commands().equals(TransactionPlan.Part.hash(command.commands()))
                                && plan.id(part).equals(command.id()));
    }

    private boolean isHome(final TransactionPlan plan) {
        return plan.parts().getFirst().ledger().equals(ledger);
    }

    private TransactionStatus end(
            final TransactionId id, final TransactionStatus status, final List<Participant> participants) {
        transactions.end(id, status, participants);
        return status;
    }

    private TransactionStatus prepare(final TransactionPlan plan, final TransactionCommand command) {
        final List<OrderedMap.Change> changes = changes(command);
        if (changes.isEmpty()) { // without a lock, no member would find and end this transaction
            return TransactionStatus.REFUSED;
        }
        final TransactionStatus status = check(changes);
        if (status == TransactionStatus.PREPARED) {
            final TransactionPlan.Part home = plan.parts().getFirst();
            transactions.prepare(command.id(), new Participant(home.ledger(), plan.id(home)), locked(changes));
            return status;
        }
        return status == TransactionStatus.REFUSED ? status : end(command.id(), status, List.of());
    }

    /** Returns the changes whose keys need locks: all of them, also those that only check a value. */
    List<OrderedMap.Change> locked(final List<OrderedMap.Change> changes) {
        return changes;
    }

    private List<OrderedMap.Change> changes(final TransactionCommand command) {
        return command.commands().stream()
                .map(bytes -> map.decode(new UnsafeBuffer(bytes)))
                .toList();
    }

    /** Checks the conditions of all changes. Returns {@code PREPARED} if they are met. */
    private TransactionStatus check(final List<OrderedMap.Change> changes) {
        final TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        TransactionStatus status = TransactionStatus.PREPARED;
        for (final OrderedMap.Change change : changes) {
            switch (map.check(change)) {
                case OrderedMap.DONE -> {
                    // the next one
                }
                case OrderedMap.LOCKED -> status = TransactionStatus.LOCKED;
                case OrderedMap.CONDITION_FAILED ->
                    status = status == TransactionStatus.LOCKED ? status : TransactionStatus.CONDITION_FAILED;
                default -> {
                    return TransactionStatus.REFUSED;
                }
            }
            if (change.key().length > TransactionTable.KEY_LIMIT || !keys.add(change.key())) {
                return TransactionStatus.REFUSED;
            }
        }
        return status;
    }

    private TransactionStatus commit(final TransactionPlan plan, final TransactionCommand command) {
        final List<TransactionPlan.Part> parts =
                plan.parts().subList(1, plan.parts().size());
        if (command.receipts().size() != parts.size()) {
            return TransactionStatus.REFUSED;
        }
        final List<CommitReceipt> receipts = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            final CommitReceipt receipt = OtherLedgers.parse(command.receipts().get(i));
            final TransactionStatus status = check(
                    receipt,
                    new Participant(parts.get(i).ledger(), plan.id(parts.get(i))),
                    List.of(TransactionStep.PREPARE));
            if (status != TransactionStatus.PREPARED) {
                return status == TransactionStatus.UNKNOWN_SIGNERS ? status : TransactionStatus.REFUSED;
            }
            receipts.add(receipt);
        }
        receipts.forEach(this::accept);
        final List<OrderedMap.Change> changes = changes(command);
        final TransactionStatus status = check(changes);
        if (status != TransactionStatus.PREPARED) {
            return status == TransactionStatus.REFUSED ? status : end(command.id(), status, List.of());
        }
        changes.forEach(change -> map.set(change.key(), change.isDelete() ? null : change.value()));
        return end(command.id(), TransactionStatus.COMMITTED, participants(plan));
    }

    /** Returns the ledgers that may need the decision of this one. */
    List<Participant> participants(final TransactionPlan plan) {
        return plan.parts().stream()
                .skip(1)
                .map(part -> new Participant(part.ledger(), plan.id(part)))
                .toList();
    }

    private TransactionStatus resolve(final TransactionCommand command) {
        final Participant home = transactions.get(command.id()).ledgers().getFirst();
        final CommitReceipt receipt = command.receipts().isEmpty()
                ? null
                : OtherLedgers.parse(command.receipts().getFirst());
        final TransactionStatus decision =
                switch (check(receipt, home, List.of(TransactionStep.COMMIT, TransactionStep.ABORT))) {
                    case COMMITTED -> TransactionStatus.COMMITTED;
                    case ABORTED, CONDITION_FAILED, LOCKED, FORGOTTEN -> TransactionStatus.ABORTED;
                    case UNKNOWN_SIGNERS -> TransactionStatus.UNKNOWN_SIGNERS;
                    default -> TransactionStatus.REFUSED;
                };
        if (decision == TransactionStatus.COMMITTED || decision == TransactionStatus.ABORTED) {
            accept(receipt);
            transactions.resolve(command.id(), decision);
        }
        return decision;
    }

    /**
     * Checks a receipt of another ledger.
     *
     * @param receipt     from a client; null if it is malformed.
     * @param participant whose receipt is necessary.
     * @param steps       which command it must prove.
     * @return the proven result; {@code UNKNOWN_SIGNERS} or {@code REFUSED} if the receipt does not prove it.
     */
    private TransactionStatus check(
            final CommitReceipt receipt, final Participant participant, final List<TransactionStep> steps) {
        final TransactionCommand proven = receipt == null ? null : TransactionCommand.of(receipt);
        final TransactionResult result = receipt == null
                ? null
                : TransactionResult.parse(receipt.applied().result());
        if (proven == null
                || result == null
                || !receipt.network().equals(participant.ledger())
                || !steps.contains(proven.step())
                || !isOf(participant.id(), proven)) {
            return TransactionStatus.REFUSED;
        }
        if (!others.isKnown(receipt)) {
            return TransactionStatus.UNKNOWN_SIGNERS;
        }
        return others.isValid(receipt) ? result.status() : TransactionStatus.REFUSED;
    }

    /** Returns whether a command belongs to a transaction. */
    boolean isOf(final TransactionId id, final TransactionCommand command) {
        return id.equals(command.id());
    }

    private void accept(final CommitReceipt receipt) {
        others.accept(receipt, TransactionResult.parse(receipt.applied().result()));
        transactions.release(receipt.network(), others.earliestMs(receipt.network()));
    }

    @Override
    public Digest root() {
        return map.root();
    }

    @Override
    public void open(final Digest root) {
        map.open(root);
        transactions.open();
        others.open();
    }

    @Override
    public void onRecovery(final long logTimeMs) {
        map.onRecovery(logTimeMs);
    }
}
