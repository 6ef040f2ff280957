package io.venation.sim.internal.ledger;

import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.MemberRecord;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The record and the logs of a node in a {@link ModelLedger}. They survive a crash. One thread, that of the world. */
final class ModelFiles {
    private static final Digest LEDGER = new Digest(0, 0, 0, 0);
    private static final MemberRecord EMPTY = MemberRecord.first(LEDGER, 0, 0);

    private final Set<Epoch> logs = new HashSet<>();
    private final Set<Epoch> lostLogs = new HashSet<>();
    private MemberRecord record = EMPTY;
    private MemberRecord durable = EMPTY;

    /** Forgets the changes that were not durable. */
    void onStart() {
        record = durable;
    }

    /** Returns whether the node may take part in an epoch. */
    boolean join(final Epoch epoch) {
        logs.add(epoch);
        return !hasLostLog(epoch);
    }

    boolean hasLostLog(final Epoch epoch) {
        return lostLogs.contains(epoch);
    }

    LedgerState lastSigned(final Epoch epoch) {
        return record.lastSigned(epoch);
    }

    void sign(final Epoch epoch, final LedgerState state) {
        record = record.withSigned(epoch, state, MemberRecord.LogMark.START);
    }

    void force() {
        durable = record;
    }

    void loseLogs() {
        lostLogs.addAll(logs);
    }

    /** Returns a copy of the record as it is on the disk. */
    byte[] copy() {
        return durable.toBytes();
    }

    /** Changes one copy of the record or both, and reads them as a real node does. The node must be down. */
    void damageRecord(final int copyCount, final UnaryOperator<byte[]> damage) {
        final List<byte[]> copies = new ArrayList<>(List.of(copy(), copy()));
        copies.subList(0, copyCount).replaceAll(damage);
        final Optional<MemberRecord> found = MemberRecord.newest(LEDGER, copies);
        // The sequence continues, because the scenario keeps older copies for longer than a disk does.
        durable = found.orElse(new MemberRecord(LEDGER, durable.sequence() + 1, EMPTY.joined(), List.of()));
        if (found.isEmpty()) {
            loseLogs();
        }
    }
}
