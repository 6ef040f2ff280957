package io.venation.ledger;

import io.venation.ledger.internal.OtherLedgers;
import io.venation.ledger.internal.TransactionTable;
import io.venation.ledger.internal.VectorClock;
import io.venation.receipt.Digest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads several ledgers together: each transaction is visible in all of them, or in none.
 *
 * <p>Each map knows which heights of the other ledgers it has seen in receipts. If the map of another ledger is older, {@link #outdated}
 * returns that ledger. Get a newer map of it, and create the object again.
 *
 * <p>One thread.
 */
public final class ConsistentRead {
    private final Map<Digest, CertifiedMap> maps;

    /**
     * Creates the object.
     *
     * @param maps by the id of the ledger: a certified map. A transaction that ended before is visible if its ledgers have ordered a
     *             command since then, and the maps contain it.
     */
    public ConsistentRead(final Map<Digest, CertifiedMap> maps) {
        this.maps = Map.copyOf(maps);
    }

    /** Returns the ledgers whose maps are too old. If there are any, do not use {@link #get}. */
    public List<Digest> outdated() {
        final VectorClock seen =
                maps.values().stream().map(OtherLedgers::clock).reduce(VectorClock.EMPTY, VectorClock::with);
        return maps.entrySet().stream()
                .filter(entry -> entry.getValue().height() < seen.get(entry.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Returns the other ledgers with which the maps have had transactions. Add their maps, unless a hostile client has invented them. A
     * transaction can have read what another one has written, in any of them.
     */
    public Set<Digest> missing() {
        final Set<Digest> partners = new HashSet<>();
        for (final CertifiedMap map : maps.values()) {
            partners.addAll(OtherLedgers.clock(map).counters().keySet());
            TransactionTable.prepared(map).values().forEach(home -> partners.add(home.ledger()));
        }
        partners.removeAll(maps.keySet());
        return partners;
    }

    /** Returns whether a transaction has locked keys in one of the maps. */
    public boolean hasLocks() {
        return maps.values().stream()
                .anyMatch(map -> !TransactionTable.prepared(map).isEmpty());
    }

    /**
     * Returns a value.
     *
     * @param ledger one of the maps. If a transaction has locked the key, its other ledgers must be there too.
     * @param key    to look up.
     * @return the value, or null if the ledger does not contain the key.
     */
    public byte[] get(final Digest ledger, final byte... key) {
        return TransactionTable.get(maps, ledger, key);
    }
}
