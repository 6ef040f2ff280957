package io.venation.host.internal.ledger;

import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Writes and reads the changes of a map that the members of its ledger have not merged yet. Thread-safe. */
public final class ProvisionalChanges {
    private final LedgerReplica replica;

    ProvisionalChanges(final LedgerReplica replica) {
        this.replica = replica;
    }

    /** Changes the map without a majority of the members. */
    public CompletableFuture<Integer> putProvisional(final byte[] key, final byte[] value) {
        final byte[] keyCopy = key.clone();
        final byte[] valueCopy = value == null ? null : value.clone();
        return replica.thread().start(result -> {
            try {
                if (!replica.node().provisionalWrites().put(keyCopy, valueCopy, result::complete)) {
                    result.completeExceptionally(
                            new IOException(
                                    replica.node().history().latest().trust() == Epoch.Trust.NOBODY
                                            ? "the members of the ledger do not trust each other, so each change needs two thirds of them"
                                            : "too many provisional changes wait for the ledger. Repair the lines to its members"));
                }
            } catch (final IllegalArgumentException e) {
                result.completeExceptionally(e);
            } catch (final RuntimeException e) { // for example, the disk is full
                result.completeExceptionally(new IOException(
                        "the change is not on disk (" + e.getMessage()
                                + "), but can take effect later. Check the free space, then read the key",
                        e));
            }
        });
    }

    /** Returns the entries that provisional writes have changed, and how many of these writes the ledger has not merged yet. */
    public NodeClient.ProvisionalEntries provisionalEntries(final byte... prefix) {
        return replica.call(() -> new NodeClient.ProvisionalEntries(
                replica.node().provisionalWrites().waitingCount(),
                replica.node().provisionalWrites().changes(prefix)));
    }
}
