package io.venation.host.internal.cluster;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.Answer;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.MemberRecord.LogMark;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes the log of a cluster to the ledger of the node. All epochs of a node share its store, so the thread of the service
 * takes turns with that of the ledger.
 */
final class LedgerService implements ClusteredService {
    private static final long LONGEST_TIMER_MS = 1_000;
    /** Time for a client to receive earlier answers. */
    private static final long OFFER_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Most answers that wait. The clients repeat the commands of further ones. */
    private static final int UNSENT_LIMIT = 4_096;

    private record Unsent(long sessionId, Answer answer) {}

    private final Queue<Unsent> unsent = new ArrayDeque<>();
    /** See {@link LedgerNode#mayAnswer}; after the last entry. */
    private boolean mayAnswer;

    private final LedgerNode node;
    private final NodeThread thread;
    private final Epoch epoch;
    private final int answerStreamId;
    private final UnsafeBuffer output = new UnsafeBuffer(new byte[Answer.LENGTH_LIMIT]);
    private Cluster cluster;
    /** When the latest timer ends, or {@link Long#MAX_VALUE} if it has ended. */
    private long timerMs = Long.MAX_VALUE;
    /**
     * Id of the latest timer. Each one has its own. If the service reschedules a timer as it expires, the log contains two events
     * for it. A follower then counts one event too many. Aeron ignores its next timer with this id, even if it has become the leader.
     */
    private long timerId;
    /** When the ledger needs a timer, and the epoch that it plans, after the last entry. */
    private long neededTimerMs;

    private Epoch planned;
    /** The planned epoch that the clients know, or null. */
    private Epoch announced;
    /** By session: the node that has opened it. */
    private final Map<Long, Digest> senders = new HashMap<>();
    /** Sessions whose clients did not receive the last answer in time. */
    private final Set<Long> slowSessions = new HashSet<>();

    /** See {@link #afterElection}; or null. Only actions of {@link #thread} use this field. */
    private Runnable waiting;

    private volatile boolean isElecting = true;
    private volatile boolean isLeader;
    private volatile Digest leader;
    private volatile LogMark mark = LogMark.START;
    /** Only actions of {@link #thread} use this field and the next one. */
    private long appliedNs;

    private boolean isEnded;

    /**
     * Creates the service of a member.
     *
     * @param node   applies the entries.
     * @param thread of the ledger.
     * @param streams of the ledger.
     * @param epoch  of the cluster.
     */
    LedgerService(final LedgerNode node, final NodeThread thread, final ClusterStreams streams, final Epoch epoch) {
        answerStreamId = streams.id(ClusterStreams.Stream.EGRESS, epoch);
        this.node = node;
        this.thread = thread;
        this.epoch = epoch;
    }

    /** Returns whether this member leads the cluster. It can be cut off, and not know it. Any thread. */
    boolean isLeader() {
        return isLeader;
    }

    /** Returns the leader of the last term in the log, or null. Any thread. */
    Digest leader() {
        return leader;
    }

    /** Returns how long it took to apply the log. A restart takes about as long. Call this method on the thread of the ledger. */
    long appliedNs() {
        return appliedNs + node.deferredNs(epoch);
    }

    /** Returns the length of the log in bytes. Any thread. */
    long logLength() {
        return mark.position();
    }

    /** Returns how far this service has read the log. Any thread. */
    LogMark mark() {
        return mark;
    }

    /** Notes that an election of the member begins or ends, see {@link CommitGuard}. Any thread. */
    void onElection(final boolean isRunning) {
        isElecting = isRunning;
        thread.run(this::runWaiting);
    }

    /** Returns whether the member is in an election. Any thread. */
    boolean isElecting() {
        return isElecting;
    }

    /** Runs an action as soon as the member is in no election, instead of one that still waits. Call this method on the thread of the ledger. */
    void afterElection(final Runnable action) {
        waiting = action;
        runWaiting();
    }

    private void runWaiting() {
        if (!isElecting && waiting != null) {
            final Runnable action = waiting;
            waiting = null;
            action.run();
        }
    }

    /** Ignores the rest of the log. Call this method on the thread of the ledger. */
    void end() {
        isEnded = true;
    }

    @Override
    public void onStart(final Cluster started, final Image snapshot) {
        cluster = started;
    }

    @Override
    public void onSessionMessage(
            final ClientSession session,
            final long timeMs,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header) {
        mark = new LogMark(header.position(), mark.entryBytes() + length);
        if (session.responseStreamId() != answerStreamId) {
            return; // otherwise a client could let the leader receive its own answers as new commands
        }
        final Digest sender = senders.computeIfAbsent(session.id(), id -> sender(session));
        List<Answer> answers = apply(timeMs, buffer, offset, length, sender);
        while (answers == null) { // the state of the epoch before has not arrived yet
            final long sinceNs = System.nanoTime();
            while (System.nanoTime() - sinceNs < RETRY_NS) {
                cluster.idleStrategy().idle();
            }
            answers = apply(timeMs, buffer, offset, length, sender);
        }
        for (int i = 0; isLeader && i < answers.size() && unsent.size() < UNSENT_LIMIT; i++) {
            unsent.add(new Unsent(session.id(), answers.get(i)));
        }
        sendAnswers();
        planTimer(timeMs);
        announcePlan();
    }

    private List<Answer> apply(
            final long timeMs, final DirectBuffer buffer, final int offset, final int length, final Digest sender) {
        return call(() -> isEnded ? List.of() : node.apply(epoch, timeMs, buffer, offset, length, sender));
    }

    /** Sends the answers as soon as this member has the certified log. Its followers can be faster, and certify entries before it applies them. */
    private void sendAnswers() {
        while (mayAnswer && !unsent.isEmpty()) {
            final Unsent next = unsent.remove();
            final ClientSession session = cluster.getClientSession(next.sessionId);
            if (session != null) {
                send(session, next.answer.encode(output, 0));
            }
        }
    }

    /** Lets the clients connect to the next members before this epoch ends. */
    private void announcePlan() {
        if (planned != null && !planned.equals(announced)) {
            announced = planned;
            final UnsafeBuffer message = new UnsafeBuffer(ClusterCodec.prepare(planned));
            cluster.forEachClientSession(session -> session.offer(message, 0, message.capacity())); // it can be lost
        }
    }

    /** Returns the node that has opened a session. A hostile node can send entries in the session of another one. */
    private static Digest sender(final ClientSession session) {
        final String endpoint = ChannelUri.parse(session.responseChannel()).get(CommonContext.ENDPOINT_PARAM_NAME);
        return NodeId.parse(endpoint.substring(0, endpoint.indexOf(':'))).digest();
    }

    /** Sends an answer, or loses it if the client is slow. */
    private void send(final ClientSession session, final int length) {
        boolean isSent = session.offer(output, 0, length) >= 0;
        if (!isSent && !slowSessions.contains(session.id())) {
            cluster.idleStrategy().idle(1); // reports work, so the driver wakes and sends the earlier answers
        }
        final long startNs = System.nanoTime();
        while (!isSent && !slowSessions.contains(session.id()) && System.nanoTime() - startNs < OFFER_NS) {
            cluster.idleStrategy().idle();
            isSent = session.offer(output, 0, length) >= 0;
        }
        if (isSent) {
            slowSessions.remove(session.id());
        } else {
            slowSessions.add(session.id());
        }
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timeMs) {
        mark = new LogMark(cluster.logPosition(), mark.entryBytes());
        call(() -> {
            if (!isEnded) {
                node.tick(epoch, timeMs);
            }
            return true;
        });
        if (correlationId == timerId) {
            timerMs = Long.MAX_VALUE;
        }
        planTimer(timeMs);
    }

    /** Plans a timer. All members plan the same one. The clock of a new leader can be behind, so it ends soon in any case. */
    private void planTimer(final long timeMs) {
        if (neededTimerMs < timerMs) {
            timerMs = Math.min(neededTimerMs, timeMs + LONGEST_TIMER_MS);
            timerId++;
            while (!cluster.scheduleTimer(timerId, timerMs)) {
                cluster.idleStrategy().idle();
            }
        }
    }

    /** Runs an action between those of the ledger's thread. */
    private <T> T call(final Supplier<T> action) {
        try {
            return thread.callHere(() -> {
                final long startNs = System.nanoTime();
                final T value = action.get();
                neededTimerMs = node.tickMs(epoch);
                planned = node.plannedAfter(epoch);
                mayAnswer = isLeader && !isEnded && node.mayAnswer(epoch);
                appliedNs += System.nanoTime() - startNs;
                return value;
            });
        } catch (final NodeThread.ClosedException e) { // after other exceptions, Aeron continues with the next entry
            throw new AgentTerminationException(e);
        }
    }

    @Override
    public void onRoleChange(final Cluster.Role role) {
        isLeader = role == Cluster.Role.LEADER;
        unsent.clear();
    }

    @Override
    public void onNewLeadershipTermEvent(
            final long termId,
            final long position,
            final long timeMs,
            final long termPosition,
            final int leaderId,
            final int logSessionId,
            final TimeUnit unit,
            final int version) {
        leader = epoch.members().get(leaderId);
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication publication) {
        throw new UnsupportedOperationException("the next epoch replaces the log");
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long timeMs) {
        // the ledger has clients of its own
    }

    @Override
    public void onSessionClose(final ClientSession session, final long timeMs, final CloseReason reason) {
        slowSessions.remove(session.id()); // the client connects again
        senders.remove(session.id());
    }

    @Override
    public void onTerminate(final Cluster ended) {
        // the state is in the store
    }
}
