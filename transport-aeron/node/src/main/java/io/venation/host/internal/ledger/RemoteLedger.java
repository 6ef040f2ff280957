package io.venation.host.internal.ledger;

import io.venation.host.NodeClient;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.host.internal.runtime.Founding;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.ledger.Recovery;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.LedgerDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/**
 * A named ledger, as a process that is no node uses it. It checks all receipts and states against the definition of the ledger. If a
 * connection fails or stays silent, the outcome of its command is {@link Outcome#UNKNOWN}. All other outcomes have receipts.
 *
 * <p>Thread-safe. The outcomes arrive on any thread.
 */
final class RemoteLedger implements Ledger, AutoCloseable {
    /** A connection carries one request at a time. */
    private static final int CONNECTION_LIMIT = 8;

    /** A node that is cut off from the members accepts a command, and does not answer. Another node can. */
    private static final long FIRST_PATIENCE_MS = 2_000;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    @FunctionalInterface
    private interface Request<T> {
        T send(NodeClient node) throws IOException;
    }

    private final LedgerDefinition definition;
    private final RemoteNodes connector;
    private final ErrorHandler errors;
    /** Whether a failure was reported since the last receipt. */
    private final AtomicBoolean isReported = new AtomicBoolean();

    private final Semaphore permits = new Semaphore(CONNECTION_LIMIT, true);
    private final Set<NodeClient> open = ConcurrentHashMap.newKeySet();
    private final Queue<NodeClient> idle = new ConcurrentLinkedQueue<>();
    private final AtomicLong submittedCount = new AtomicLong();
    private volatile EpochHistory history;
    private volatile boolean isClosed;

    /** The latest state whose signatures this object has checked, or null. It can outdate the confirmation of a recovery. */
    private LedgerState verified;
    /** Time for a receipt. It doubles after a failure, so that a slow ledger can answer too. */
    private volatile long patienceMs = FIRST_PATIENCE_MS;

    RemoteLedger(final LedgerDefinition definition, final RemoteNodes connector, final ErrorHandler errors) {
        this.errors = errors;
        this.definition = definition;
        this.connector = connector;
        history = Founding.history(definition.first(), definition.nonce());
    }

    /** Returns the changes of the members, up to the last receipt or state. */
    EpochHistory history() {
        return history;
    }

    /** Sends a request on a free connection, or on a new one. */
    private <T> T call(final Request<T> request) throws IOException {
        permits.acquireUninterruptibly();
        NodeClient node = idle.poll();
        try {
            if (node == null && !isClosed) {
                node = connector.connect();
                node.selectLedger(definition.name());
                open.add(node);
            }
            if (isClosed) {
                throw new IOException("the connections to the ledger are closed");
            }
            final T answer = request.send(node);
            idle.add(node);
            node = null;
            return answer;
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        } finally {
            if (node != null) {
                open.remove(node);
                node.close();
            }
            permits.release();
        }
    }

    @Override
    public long submit(
            final DirectBuffer command,
            final int offset,
            final int length,
            final boolean withReceipt,
            final Consumer<Outcome> then) {
        final byte[] bytes = new byte[length];
        command.getBytes(offset, bytes);
        Thread.startVirtualThread(() -> then.accept(submit(bytes)));
        return submittedCount.getAndIncrement();
    }

    private Outcome submit(final byte... command) {
        final long timeoutMs = patienceMs;
        try {
            final CommitReceipt receipt = call(node -> {
                final EpochHistory before = history;
                final CommitReceipt sent = connector.submitForReceipt(node, command, timeoutMs);
                if (history.signers(sent.state()) == null) {
                    learn(node.state(true));
                }
                if (before.isOfFormerMembers(sent.state())
                        || !history.isValid(sent)
                        || !Arrays.equals(sent.applied().command(), command)) {
                    throw new IOException("the node has sent a wrong receipt");
                }
                note(sent.state());
                return sent;
            });
            patienceMs = FIRST_PATIENCE_MS;
            isReported.set(false);
            return new Outcome(
                    receipt.applied().height(),
                    receipt.applied().index(),
                    receipt.applied().result(),
                    receipt);
        } catch (final IOException e) {
            patienceMs = Math.min(2 * timeoutMs, LedgerTimeouts.LEDGER_MS);
            if (timeoutMs == LedgerTimeouts.LEDGER_MS
                    && !isClosed
                    && !isReported.getAndSet(true)) { // several failures in a row
                errors.onError(new IOException(
                        definition.name() + ": transactions wait for this ledger: " + e.getMessage(), e));
            }
            LockSupport.parkNanos(RETRY_NS);
            return Outcome.UNKNOWN;
        }
    }

    /** Adds the changes of the members in a proof. Fails if the current members have not signed its state. */
    private synchronized void learn(final StateProof proof) throws IOException {
        EpochHistory later = history;
        for (final EpochProof change : proof.changes()) {
            if (!(change instanceof final Recovery recovery
                    && recovery.isOutdatedBy(verified)
                    && !later.isOfFormerMembers(verified))) {
                later = later.with(change);
            }
        }
        if (!later.isValid(proof.state(), proof.certificate())) { // the founder can invent the changes in a proof
            throw new IOException("the node has sent a state of another ledger, or of former members");
        }
        history = later;
        note(proof.state());
    }

    private synchronized void note(final LedgerState valid) {
        if (valid.isAfter(verified) && !history.isOfFormerMembers(valid)) {
            verified = valid;
        }
    }

    /** Returns the map with all commands that have an outcome. */
    CertifiedMap latest() throws IOException {
        final EpochHistory before = history;
        final StateProof proof = call(node -> node.state(true));
        if (before.isOfFormerMembers(proof.state())) {
            throw new IOException("the node has sent a state of former members");
        }
        learn(proof);
        return new CertifiedMap(proof.state(), digest -> {
            try {
                return call(node -> node.frame(digest));
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public void close() {
        isClosed = true;
        CloseHelper.quietCloseAll(open);
    }
}
