package io.venation.host.internal.connection;

import io.venation.receipt.Digest;
import java.util.function.Consumer;

/**
 * Describes this node and its network to its parts. Thread-safe.
 *
 * @param id       of this node.
 * @param address  {@code HOST:PORT} at which other nodes reach it.
 * @param network  id of the network.
 * @param members  the nodes that the overlay knows.
 * @param problems see {@link #onProblem}.
 */
public record LocalNode(Digest id, String address, Digest network, KnownMembers members, Consumer<String> problems) {
    /** Reports a problem that other processes can cause. The node limits the rate of these reports. */
    public void onProblem(final String problem) {
        problems.accept(problem);
    }
}
