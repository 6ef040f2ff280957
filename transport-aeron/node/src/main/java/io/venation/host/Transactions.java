package io.venation.host;

import io.venation.host.internal.ledger.LedgerGroup;
import io.venation.host.internal.ledger.RemoteNodes;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.ConsistentRead;
import io.venation.ledger.DistributedTransaction;
import io.venation.ledger.TransactionClient;
import io.venation.receipt.Digest;
import io.venation.tree.TreeDamageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.agrona.ErrorHandler;

/**
 * Changes and reads several named ledgers together. A node has such an object: {@link VenationNode#transactions}. Other processes use
 * {@link #connect}.
 *
 * <p>Thread-safe. The outcomes of transactions arrive on a thread of this object, which must not wait.
 */
public final class Transactions implements AutoCloseable {
    /** Opens connections for a process that is no node. */
    @FunctionalInterface
    public interface Connector {
        /**
         * Connects to any node with a ledger. After a failure, the next call should try another node. Any thread.
         *
         * @return a new connection. The node must allow the user to {@code operate}.
         * @throws IOException if the node does not answer.
         */
        NodeClient connect() throws IOException;
    }

    private record Connections(Connector connector) implements RemoteNodes {
        @Override
        public NodeClient connect() throws IOException {
            return connector.connect();
        }

        @Override
        public CommitReceipt submitForReceipt(final NodeClient node, final byte[] command, final long timeoutMs)
                throws IOException {
            return node.submitForReceipt(command, timeoutMs);
        }
    }

    private final LedgerGroup group;

    Transactions(final LedgerGroup group) {
        this.group = group;
    }

    /**
     * Uses the named ledgers from a process that is no node. If a connection fails, transactions continue on another one.
     *
     * @param connector opens up to eight connections for each ledger.
     * @param errors    receives the exceptions of callbacks. If five requests for a ledger fail in a row, it also receives the reason, as an
     *                  {@link IOException}. The transactions continue to try until their timeout.
     * @return the object. Close it.
     * @throws IOException if the node does not answer, or does not allow it.
     */
    public static Transactions connect(final Connector connector, final ErrorHandler errors) throws IOException {
        return new Transactions(LedgerGroup.connect(new Connections(connector), errors));
    }

    /** Returns the client for a {@link DistributedTransaction}. It has all named ledgers. */
    public TransactionClient client() {
        return group.client();
    }

    /**
     * Returns the id of a named ledger. A node knows a new ledger about a second after its creation.
     *
     * @param name of the ledger.
     * @throws IOException if the node knows no such ledger.
     */
    public Digest ledger(final String name) throws IOException {
        return group.ledger(name);
    }

    /**
     * Reads ledgers together. The result contains each transaction that has ended before this call. It contains a later one completely, with all
     * transactions whose changes that one has read or replaced, or not at all. This locks nothing, and disturbs no transaction.
     *
     * @param ids of the ledgers. The method also reads all others with which they have had transactions.
     * @return the values. They are loaded when they are needed, which is possible for about ten seconds. Otherwise
     *     {@link ConsistentRead#get} throws a {@link TreeDamageException} or an {@link UncheckedIOException}.
     * @throws IOException if one of the ledgers does not answer, or if their states do not fit together for 20 s.
     */
    public ConsistentRead read(final Digest... ids) throws IOException {
        return group.read(ids);
    }

    /**
     * Stops at once. The ledgers end the unfinished transactions, whose outcomes never arrive. A node closes its object itself. In a
     * callback, the method returns before the object has stopped.
     */
    @Override
    public void close() {
        group.close();
    }
}
