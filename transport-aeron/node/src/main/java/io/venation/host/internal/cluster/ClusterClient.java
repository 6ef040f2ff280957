package io.venation.host.internal.cluster;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.logbuffer.Header;
import io.venation.internal.codec.cluster.MessageHeaderDecoder;
import io.venation.internal.codec.cluster.PrepareDecoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.Answer;
import io.venation.receipt.Digest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Connects a node to the cluster of an epoch, as a client. Connects again if necessary. One thread, that of the ledger.
 *
 * <p>Other threads open and close the connections. Even {@link AeronCluster#asyncConnect} waits for the driver several times.
 */
final class ClusterClient implements EgressListener, AutoCloseable {
    /** The cluster ends a session that is silent for 10 s. */
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * First wait for an answer. It is enough for an election. A restarted leader closes all sessions without notifying the clients, and
     * Aeron's client needs up to 14 s to notice that.
     */
    static final long ANSWER_NS = 2 * EpochMember.SILENCE_NS;

    private static final long LONGEST_ANSWER_NS = 16 * ANSWER_NS;

    /** Time between two steps of an attempt to connect. */
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Supplier<AeronCluster.Context> contexts;
    private final Executor background;
    private final Runnable onLeader;
    private final Consumer<Answer> onAnswer;
    private final Consumer<Epoch> onPlanned;
    private final NanoClock clock;
    private CompletableFuture<AeronCluster> attempt;
    private AeronCluster cluster;
    private long keptNs;
    /** Whether this client has offered an entry since the last message of the leader, and when it has offered the first one. */
    private boolean isWaiting;

    private long offeredNs;
    /**
     * Time to wait for an answer. It doubles after each timeout, because a leader answers only in the session that has sent the entry.
     * With a fixed time, a slow leader would always answer in a closed session.
     */
    private long answerNs = ANSWER_NS;

    /**
     * Creates a client that does not connect yet.
     *
     * @param contexts  returns new settings for each connection.
     * @param background opens and closes the connections. Its tasks end soon after {@link #close}. Wait for them before the driver ends.
     * @param onLeader  runs after each connection to a leader.
     * @param onAnswer  receives the answers.
     * @param onPlanned receives the next epoch when the members plan it.
     * @param clock     for messages that keep the connection.
     */
    ClusterClient(
            final Supplier<AeronCluster.Context> contexts,
            final Executor background,
            final Runnable onLeader,
            final Consumer<Answer> onAnswer,
            final Consumer<Epoch> onPlanned,
            final NanoClock clock) {
        this.contexts = contexts;
        this.background = background;
        this.onLeader = onLeader;
        this.onAnswer = onAnswer;
        this.onPlanned = onPlanned;
        this.clock = clock;
    }

    boolean isConnected() {
        return cluster != null && !cluster.isClosed();
    }

    /** Returns the leader among the members of the cluster, or null if there is no connection. */
    Digest leader(final Epoch epoch) {
        return isConnected() ? epoch.members().get(cluster.leaderMemberId()) : null;
    }

    boolean offer(final DirectBuffer entry, final int length) {
        if (!isConnected()) {
            return false;
        }
        if (!isWaiting) {
            isWaiting = true;
            offeredNs = clock.nanoTime();
        }
        return cluster.offer(entry, 0, length) > 0;
    }

    /** Connects, or receives answers. */
    void poll() {
        try {
            if (isConnected()) {
                cluster.pollEgress();
                final long nowNs = clock.nanoTime();
                if (isWaiting && nowNs - offeredNs >= answerNs) {
                    answerNs = Math.min(2 * answerNs, LONGEST_ANSWER_NS);
                    close();
                } else if (nowNs - keptNs >= KEEP_ALIVE_NS && cluster.sendKeepAlive()) {
                    keptNs = nowNs;
                }
            } else {
                connect();
            }
        } catch (final RuntimeException e) { // no majority runs, or it has closed the session
            close();
        }
    }

    private void connect() {
        if (attempt == null) {
            final AeronCluster.Context context = contexts.get().egressListener(this);
            final CompletableFuture<AeronCluster> result = new CompletableFuture<>();
            background.execute(() -> connect(context, result));
            attempt = result;
        }
        cluster = attempt.getNow(null);
        if (cluster != null) {
            attempt = null;
            isWaiting = false;
            onLeader.run();
        }
    }

    /** Connects, until the attempt times out or {@link #close} cancels the result. */
    private static void connect(final AeronCluster.Context context, final CompletableFuture<AeronCluster> result) {
        try (AeronCluster.AsyncConnect steps = AeronCluster.asyncConnect(context)) {
            AeronCluster connected = steps.poll();
            while (connected == null && !result.isCancelled()) {
                LockSupport.parkNanos(STEP_NS);
                connected = steps.poll();
            }
            if (!result.complete(connected)) {
                CloseHelper.quietClose(connected);
            }
        } catch (final RuntimeException e) { // usually, no majority runs
            result.completeExceptionally(e);
        } finally {
            result.cancel(false); // after an Error, which the thread reports, the client tries again
        }
    }

    @Override
    public void onMessage(
            final long sessionId,
            final long timeMs,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header) {
        isWaiting = false;
        answerNs = ANSWER_NS;
        final MessageHeaderDecoder message = new MessageHeaderDecoder().wrap(buffer, offset);
        if (message.schemaId() == MessageHeaderDecoder.SCHEMA_ID) {
            final PrepareDecoder prepare = new PrepareDecoder().wrapAndApplyHeader(buffer, offset, message);
            final byte[] epoch = new byte[Math.clamp(prepare.epochLength(), 0, length)];
            prepare.getEpoch(epoch, 0, epoch.length);
            onPlanned.accept(Epoch.parse(epoch));
        } else {
            onAnswer.accept(Answer.decode(buffer, offset, length));
        }
    }

    @Override
    public void onNewLeader(
            final long sessionId, final long termId, final int leaderId, final String ingressEndpoints) {
        isWaiting = false;
        onLeader.run();
    }

    @Override
    public void close() {
        final AeronCluster open = attempt == null || attempt.cancel(false) || attempt.isCompletedExceptionally()
                ? cluster
                : attempt.join();
        if (open != null) {
            background.execute(() -> CloseHelper.quietClose(open));
        }
        attempt = null;
        cluster = null;
    }
}
