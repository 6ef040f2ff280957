package io.venation.host.internal.ledger;

import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.runtime.KeySigner;
import io.venation.internal.codec.cluster.MessageHeaderDecoder;
import io.venation.internal.codec.cluster.NamedDecoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.LedgerCreation;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.ledger.internal.OldLocks;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs the named ledgers of a node. It finds them in the main ledger, once a second. Each of them has a thread, a directory and members of
 * its own. Thread-safe.
 */
public final class NamedLedgers implements AutoCloseable {
    private static final long CHECK_MS = 1_000;
    /** Time for this node to learn of a ledger that another one has just created. */
    private static final long NEWS_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private record Running(LedgerDefinition definition, HostedLedger ledger) {}

    private final HostedLedger main;
    private final NodeKey key;
    private final ErrorHandler errors;
    private final LedgerGroup transactions;
    /** By id. The lock of this object excludes other changes. */
    private final Map<Digest, Running> running = new ConcurrentHashMap<>();
    /** By name: why a ledger does not run here. */
    private final Map<String, String> problems = new ConcurrentHashMap<>();

    private boolean isClosed;

    /** Creates an object without ledgers. */
    public NamedLedgers(final HostedLedger main, final NodeKey key, final ErrorHandler errors) {
        this.main = main;
        this.key = key;
        this.errors = errors;
        transactions = new LedgerGroup(errors, true, known -> update());
    }

    /** Starts the ledgers that this node knows, and repeats this once a second. */
    public void poll() {
        transactions.after(CHECK_MS, this::poll);
        update();
    }

    public LedgerGroup transactions() {
        return transactions;
    }

    private void update() {
        main.states().readDefinitions(); // without the lock, for which the thread of the main ledger can wait
        synchronized (this) {
            if (!isClosed) {
                final List<LedgerDefinition> definitions = main.states().definitions();
                List.copyOf(running.values()).stream()
                        .filter(each -> !definitions.contains(each.definition))
                        .forEach(this::endLost);
                definitions.stream()
                        .filter(each -> !running.containsKey(each.id()))
                        .forEach(this::open);
            }
        }
    }

    private void endLost(final Running lost) {
        running.remove(lost.definition.id());
        transactions.remove(lost.definition);
        lost.ledger.close();
        errors.onError(new IOException(
                lost.definition.name() + ": a recovery of the main ledger has lost this ledger. Its directory stays"));
    }

    private void open(final LedgerDefinition definition) {
        final HostedLedger ledger;
        try {
            ledger = main.launchNamed(definition);
        } catch (final IOException e) { // for example, the disk is full
            if (problems.put(definition.name(), e.getMessage()) == null) {
                errors.onError(e);
            }
            return;
        }
        final Digest id = definition.id();
        problems.remove(definition.name());
        transactions.add(
                definition,
                ledger,
                ledger::history,
                () -> map(ledger, ledger.latest().state()));
        running.put(id, new Running(definition, ledger));
        final OldLocks locks = new OldLocks(transactions.client(), id, () -> {
            final boolean isMember = running.containsKey(id)
                    && ledger.history().latest().members().contains(key.id().digest());
            final LedgerState state = isMember ? ledger.states().localState() : null;
            return state == null ? null : new CertifiedMap(state, ledger.states()::ownFrame);
        });
        transactions.after(0, locks::start);
    }

    private static CertifiedMap map(final HostedLedger ledger, final LedgerState state) {
        return new CertifiedMap(state, ledger.states()::frame);
    }

    /** Returns the ledgers that run. */
    public Stream<HostedLedger> all() {
        return running.values().stream().map(Running::ledger);
    }

    private HostedLedger known(final String name) {
        return running.values().stream()
                .filter(each -> each.definition.name().equals(name))
                .map(Running::ledger)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns a ledger. Waits some seconds if this node does not know it.
     *
     * @throws IOException if there is none. The message is one line for the user.
     */
    public HostedLedger find(final String name) throws IOException {
        final long startNs = System.nanoTime();
        HostedLedger found = known(name);
        while (found == null) {
            update();
            found = known(name);
            if (found == null && problems.containsKey(name)) {
                throw new IOException(problems.get(name));
            }
            if (found == null && System.nanoTime() - startNs > NEWS_NS) {
                throw LedgerGroup.unknown(name);
            }
            LockSupport.parkNanos(found == null ? POLL_NS : 0);
        }
        return found;
    }

    /** Signs the creation of a ledger, see {@code VenationNode.createLedger}. */
    public int create(final String name, final List<NodeId> members, final Epoch.Trust trust) throws IOException {
        final Epoch first = new Epoch(1, 0, members.stream().map(NodeId::digest).toList(), trust);
        final LedgerCreation creation = new LedgerCreation(
                name,
                first,
                KeySigner.sign(key, LedgerCreation.statement(main.history().network(), name, first)));
        final int result = main.await(main.submit(new UnsafeBuffer(creation.toBytes()), true))
                .result()[0];
        final String problem = switch (result) {
            case LedgerCreation.REFUSED ->
                "only a member of the main ledger can create another one. Run the command at one of them. List them: venation ledger members";
            case LedgerCreation.NAME_IN_USE -> name + ": another ledger has this name. List all: venation ledger list";
            case LedgerCreation.TOO_MANY ->
                "the network has " + LedgerDefinition.COUNT_LIMIT
                        + " named ledgers, and cannot have more. Use one of them: venation ledger list";
            default -> null;
        };
        if (problem != null) {
            throw new IOException(problem);
        }
        if (result == LedgerCreation.CREATED) {
            update(); // a lost ledger can have the same name
            final HostedLedger ledger = find(name);
            try {
                ledger.latest();
            } catch (final IOException e) {
                throw new IOException(
                        name + ": the ledger exists, but does not answer yet. "
                                + Objects.requireNonNullElse(
                                        ledger.diagnosis().udpRemedy(),
                                        "Start its members with --ledger, and allow its UDP ports: venation ledger list"),
                        e);
            }
        }
        return result;
    }

    /**
     * Returns a state with all commands and transactions that have an outcome, for some keys. If a transaction has locked one of them, this
     * method ends it first, because it can be committed already.
     *
     * @param key      the key, or the start of the keys.
     * @param isPrefix whether it is the start.
     */
    public StateProof latest(final HostedLedger ledger, final byte[] key, final boolean isPrefix) throws IOException {
        final StateProof proof = ledger.latest();
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        if (!transactions
                .client()
                .endLocks(
                        ledger.history().network(),
                        map(ledger, proof.state()),
                        key,
                        isPrefix,
                        () -> ended.complete(true))) {
            return proof;
        }
        try {
            ledger.await(ended);
        } catch (final IOException e) {
            throw new IOException(
                    "a transaction has locked the key, and the ledger that decides it does not answer. Start its members, or read an older value: add --stale",
                    e);
        }
        return ledger.latest();
    }

    /** Returns whether a message of another node belongs to a named ledger. */
    public static boolean isFor(final DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        return header.schemaId() == MessageHeaderDecoder.SCHEMA_ID && header.templateId() == NamedDecoder.TEMPLATE_ID;
    }

    /** Passes such a message on. If this node does not know the ledger yet, the message is lost. */
    public void receive(final Digest from, final DirectBuffer message, final int length) {
        try {
            final NamedDecoder named = new NamedDecoder()
                    .wrapAndApplyHeader(new UnsafeBuffer(message, 0, length), 0, new MessageHeaderDecoder());
            final Running target = running.get(DigestCodec.digest(named::getLedger));
            if (target != null) {
                final UnsafeBuffer content = new UnsafeBuffer(0, 0);
                named.wrapMessage(content);
                target.ledger.messages().receive(from, content, content.capacity());
            }
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            // of a faulty node
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        transactions.close();
        all().forEach(HostedLedger::close);
    }
}
