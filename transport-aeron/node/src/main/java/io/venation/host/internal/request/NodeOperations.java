package io.venation.host.internal.request;

import io.venation.host.NodeClient;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.host.internal.ledger.NamedLedgers;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The operations of a running node that requests can start. Thread-safe. */
public interface NodeOperations {
    /** Returns why a new node cannot join the network with its options, or null. */
    String refusal(boolean wantsStore, boolean trustsNobody);

    /** Waits for the status of the node, and returns it as a text. */
    String status();

    /** Does the same, with the leader and the planned changes of a certain ledger. */
    String status(HostedLedger selected);

    /** Sends data to all nodes. */
    CompletableFuture<NodeClient.Delivery> broadcast(byte[] data, long deadlineMs);

    /** Removes another node from the network. The result is null, or the reason why this node refuses it. */
    CompletableFuture<String> remove(Digest node, boolean isForced);

    /** Returns the main ledger, or null if the node has none. Waits while it starts. */
    HostedLedger startedLedger() throws IOException;

    /** Returns the named ledgers, or fails if the node has none. Waits while they start. */
    NamedLedgers namedLedgers() throws IOException;
}
