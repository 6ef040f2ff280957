package io.venation.host.internal.ledger;

import io.venation.host.NodeClient;
import io.venation.ledger.CommitReceipt;
import java.io.IOException;

/** The nodes through which another process uses the named ledgers. Any thread. */
public interface RemoteNodes {
    /** Opens a new connection to any node with a ledger. */
    NodeClient connect() throws IOException;

    /** Submits a command on such a connection, and waits for its receipt. The caller checks it. */
    CommitReceipt submitForReceipt(NodeClient node, byte[] command, long timeoutMs) throws IOException;
}
