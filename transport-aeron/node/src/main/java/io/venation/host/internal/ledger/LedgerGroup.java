package io.venation.host.internal.ledger;

import io.venation.host.NodeClient;
import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.ConsistentRead;
import io.venation.ledger.DistributedTransaction;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.TransactionClient;
import io.venation.ledger.internal.LedgerDefinition;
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

/** Changes and reads several named ledgers together, in a node or in another process. {@code Transactions} describes the methods. Thread-safe. */
public final class LedgerGroup implements AutoCloseable {
    private static final long READ_NS = TimeUnit.MILLISECONDS.toNanos(LedgerTimeouts.LEDGER_MS);

    /** Returns the map of a ledger, with all commands that have an outcome. */
    @FunctionalInterface
    interface LatestMap {
        CertifiedMap read() throws IOException;
    }

    /** Adds the ledgers that an object lacks. */
    @FunctionalInterface
    interface Update {
        void run(LedgerGroup known) throws IOException;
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
    LedgerGroup(final ErrorHandler errors, final boolean isNode, final Update update) {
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

    /** Uses the named ledgers from a process that is no node. */
    public static LedgerGroup connect(final RemoteNodes connector, final ErrorHandler errors) throws IOException {
        final LedgerGroup transactions = new LedgerGroup(errors, false, known -> known.addRemote(connector, errors));
        transactions.addRemote(connector, errors);
        return transactions;
    }

    private void addRemote(final RemoteNodes connector, final ErrorHandler errors) throws IOException {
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

    /** Returns the client for a {@link DistributedTransaction}. */
    public TransactionClient client() {
        return client;
    }

    /** Returns the id of a named ledger. */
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

    /** Reads ledgers together. */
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
            throw new IOException(AnswerSender.NO_STATE, e);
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
