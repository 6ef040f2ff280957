package io.venation.ledger.internal;

import io.venation.ledger.CertifiedMap;
import io.venation.ledger.TransactionClient;
import io.venation.ledger.internal.TransactionTable.Participant;
import io.venation.receipt.Digest;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Ends the transactions of clients that have stopped. Any node can do this for a ledger. It looks for locks once a second, and ends those
 * that it has seen before.
 *
 * <p>One thread, that of the client.
 */
public final class OldLocks {
    private static final long INTERVAL_MS = 1_000;

    private final TransactionClient client;
    private final Digest ledger;
    private final Supplier<CertifiedMap> latest;
    private Set<TransactionId> seen = Set.of();
    private final Set<TransactionId> ending = new HashSet<>();

    /**
     * Creates an object that does nothing before {@link #start}.
     *
     * @param client has the ledger, and the others with which it has transactions.
     * @param ledger its id.
     * @param latest returns the latest certified map of the ledger, or null if there is none yet.
     */
    public OldLocks(final TransactionClient client, final Digest ledger, final Supplier<CertifiedMap> latest) {
        this.client = client;
        this.ledger = ledger;
        this.latest = latest;
    }

    /** Begins to look for locks. */
    public void start() {
        client.after(INTERVAL_MS, this::start);
        final CertifiedMap map = latest.get();
        if (map == null) {
            return;
        }
        final Map<TransactionId, Participant> prepared = TransactionTable.prepared(map);
        prepared.forEach((id, home) -> {
            if (seen.contains(id) && client.has(home.ledger()) && ending.add(id)) {
                client.end(new Participant(ledger, id), home, () -> ending.remove(id));
            }
        });
        seen = prepared.keySet();
    }
}
