package io.venation.host;

import io.venation.ledger.CertifiedMap;
import io.venation.ledger.ConsistentRead;
import io.venation.ledger.DistributedTransaction;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerDefinition;
import io.venation.ledger.TransactionClient;
import io.venation.receipt.Digest;
import io.venation.tree.TreeDamageException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * Changes and reads several named ledgers together. A node has such an object: {@link VenationNode#transactions}. Other processes use
 * {@link #connect}.
 *
 * <p>Thread-safe. The outcomes of transactions arrive on a thread of this object, which must not wait.
 */
public final class Transactions implements AutoCloseable {
    private static final long READ_NS = TimeUnit.MILLISECONDS.toNanos(Requests.LEDGER_MS);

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

    /** Returns the map of a ledger, with all commands that have an outcome. */
    @FunctionalInterface
    interface LatestMap {
        CertifiedMap read() throws IOException;
    }

    /** Adds the ledgers that an object lacks. */
    @FunctionalInterface
    interface Update {
        void run(Transactions known) throws IOException;
    }

    private record Entry(LedgerDefinition definition, LatestMap latest) {}

    private final NodeThread thread;
    private final TransactionClient client;
    private final Update update;
    /** Empty at a node. Its lock also protects the next field. */
    private final List<RemoteLedger> remote = new ArrayList<>();

    private boolean isClosed;
    /** By id. */
    private final Map<Digest, Entry> ledgers = new ConcurrentHashMap<>();

    /**
     * Creates an object without ledgers.
     *
     * @param errors      receives the exceptions of the thread.
     * @param isNode      whether the ledgers run in this process. Otherwise the commands use several connections, and have no order.
     * @param update      adds the ledgers that are missing.
     */
    Transactions(final ErrorHandler errors, final boolean isNode, final Update update) {
        this.update = update;
        thread = new NodeThread("transactions", () -> {}, errors);
        final RandomGenerator random = new SecureRandom();
        client = new TransactionClient(new TransactionClient.Environment() {
            @Override
            public long clockMs() {
                return System.currentTimeMillis();
            }

            @Override
            public RandomGenerator random() {
                return random;
            }

            @Override
            public void after(final long delayMs, final Runnable action) {
                thread.after(delayMs, action);
            }

            @Override
            public void execute(final Runnable action) {
                thread.run(action);
            }

            @Override
            public boolean sharesFrames() {
                return isNode;
            }
        });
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
        final Transactions transactions = new Transactions(errors, false, known -> known.addRemote(connector, errors));
        transactions.addRemote(connector, errors);
        return transactions;
    }

    private void addRemote(final Connector connector, final ErrorHandler errors) throws IOException {
        final List<LedgerDefinition> definitions;
        try (NodeClient node = connector.connect()) {
            definitions = node.ledgers(false);
        }
        synchronized (remote) {
            for (final LedgerDefinition definition : definitions) {
                if (!isClosed && !ledgers.containsKey(definition.id())) {
                    final RemoteLedger ledger = new RemoteLedger(definition, connector, errors);
                    remote.add(ledger);
                    add(definition, ledger, ledger::history, ledger::latest);
                }
            }
        }
    }

    /** Adds a ledger. One thread at a time. */
    void add(
            final LedgerDefinition definition,
            final Ledger ledger,
            final Supplier<EpochHistory> history,
            final LatestMap latest) {
        ledgers.put(client.add(ledger, history, definition.earlier()::contains), new Entry(definition, latest));
    }

    void remove(final LedgerDefinition definition) {
        ledgers.remove(definition.id());
        client.remove(definition.id());
    }

    /** Runs an action on the thread of this object after a time in ms. */
    void after(final long delayMs, final Runnable action) {
        thread.after(delayMs, action);
    }

    /** Returns the client for a {@link DistributedTransaction}. It has all named ledgers. */
    public TransactionClient client() {
        return client;
    }

    /**
     * Returns the id of a named ledger. A node knows a new ledger about a second after its creation.
     *
     * @param name of the ledger.
     * @throws IOException if the node knows no such ledger.
     */
    public Digest ledger(final String name) throws IOException {
        if (find(name) == null) {
            update.run(this);
        }
        final Digest id = find(name);
        if (id == null) {
            throw unknown(name);
        }
        return id;
    }

    private Digest find(final String name) {
        return ledgers.entrySet().stream()
                .filter(entry -> entry.getValue().definition.name().equals(name))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    static IOException unknown(final String name) {
        return new IOException(name + ": the node knows no ledger with this name. List them: venation ledger list");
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
        final long startNs = System.nanoTime();
        final Set<Digest> needed = new HashSet<>(List.of(ids));
        try {
            while (System.nanoTime() - startNs < READ_NS) {
                final ConsistentRead read = new ConsistentRead(latest(needed));
                final Set<Digest> partners = read.missing();
                if (!ledgers.keySet().containsAll(partners)) {
                    update.run(this);
                    partners.removeIf(partner -> isInvented(partner, needed));
                }
                if (partners.isEmpty() && read.outdated().isEmpty()) {
                    return read;
                }
                needed.addAll(partners);
            }
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        } catch (final TreeDamageException e) {
            throw new IOException(Requests.NO_STATE, e);
        }
        throw new IOException(
                "the states of the ledgers have not fitted together for 20 s. Try again. If one of them was recovered, it can have lost transactions");
    }

    /** Returns whether a partner of some ledgers counts as invented by a hostile client: this object does not know it, and it is no possible home. */
    private boolean isInvented(final Digest partner, final Set<Digest> ids) {
        return !ledgers.containsKey(partner)
                && ids.stream()
                        .map(ledgers::get)
                        .noneMatch(entry ->
                                entry != null && entry.definition.earlier().contains(partner));
    }

    /** Reads the latest maps at the same time. Otherwise each could be too new for the one before, again and again. */
    private Map<Digest, CertifiedMap> latest(final Set<Digest> ids) throws IOException {
        final Map<Digest, FutureTask<CertifiedMap>> reads = new HashMap<>();
        for (final Digest id : ids) {
            reads.put(id, new FutureTask<>(entry(id).latest::read));
            Thread.startVirtualThread(reads.get(id));
        }
        final Map<Digest, CertifiedMap> maps = new HashMap<>();
        try {
            for (final Digest id : ids) {
                maps.put(id, reads.get(id).get());
            }
            return maps;
        } catch (final ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private Entry entry(final Digest id) throws IOException {
        final Entry entry = ledgers.get(id);
        if (entry == null) {
            throw unknown(id.toString());
        }
        return entry;
    }

    /**
     * Stops at once. The ledgers end the unfinished transactions, whose outcomes never arrive. A node closes its object itself. In a
     * callback, the method returns before the object has stopped.
     */
    @Override
    public void close() {
        if (NodeThread.isInside()) { // it would wait for itself
            Thread.ofPlatform().daemon(false).name("close").start(this::close);
            return;
        }
        thread.close();
        synchronized (remote) {
            isClosed = true;
            CloseHelper.quietCloseAll(remote);
        }
    }
}
