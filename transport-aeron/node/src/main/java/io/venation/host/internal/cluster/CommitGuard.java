package io.venation.host.internal.cluster;

import io.aeron.Aeron;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.NewLeadershipTermEventEncoder;
import io.aeron.cluster.codecs.RequestVoteEncoder;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterClock;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.agrona.BitUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Corrects cases in which Aeron Cluster 1.51 can lose committed commands. docs/internals/aeron-cluster.md lists them. A "term" is a term of Raft here. A
 * "position" is an offset in the log in bytes, and replaces the index of Raft.
 *
 * <p>The consensus module is Aeron's implementation of Raft. It has no interface for these corrections. But it reads its clock at the start
 * of each duty cycle, and after it has stored the position of another member. So this class is the clock of the module, and {@link #time}
 * changes private fields of the module. This class is also the thread factory, because only that receives the object with these fields.
 * Check each correction before you change the version of Aeron.
 */
final class CommitGuard implements ClusterClock, ThreadFactory {
    /** Length of the first entry of each term. It contains no command. */
    static final int TERM_EVENT_LENGTH = BitUtil.align(
            DataHeaderFlyweight.HEADER_LENGTH
                    + MessageHeaderEncoder.ENCODED_LENGTH
                    + NewLeadershipTermEventEncoder.BLOCK_LENGTH,
            FrameDescriptor.FRAME_ALIGNMENT);

    /** Message for the user if {@link #restartIfTruncated} acts. */
    static final String TRUNCATED =
            "a new leader of the ledger has removed commands that this member had applied. The member starts again";

    private static final VarHandle MEMBERS = field("ConsensusModuleAgent", "activeMembers");
    private static final VarHandle ELECTION = field("ConsensusModuleAgent", "election");
    private static final VarHandle LEADER = field("Election", "leaderMember");
    private static final VarHandle LEADER_TERM = field("Election", "leadershipTermId");
    private static final VarHandle LOG_TERM = field("Election", "logLeadershipTermId");
    private static final VarHandle LOG_END = field("Election", "appendPosition");

    private final ConsensusModule.Context context;
    private final EpochClock clock;
    private final Consumer<Boolean> onElection;
    private final Runnable onEnd;
    private final UnsafeBuffer request =
            new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + RequestVoteEncoder.BLOCK_LENGTH]);
    private final RequestVoteEncoder encoder =
            new RequestVoteEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder());

    /** Null until the module has a thread. From then on, only that thread uses this object. */
    private Agent agent;
    /** The running election, or else the last one. It contains the leader that this member follows. */
    private Object election;
    /** Highest value of {@link #LOG_TERM} in that election. */
    private long logTerm;

    private boolean isElecting = true;
    /** Whether a leader has removed entries that this member has applied. */
    private boolean isTruncated;

    /**
     * Creates the guard of one module. The caller makes it the {@code clusterClock} and the {@code threadFactory} of the context.
     *
     * @param context    of the module.
     * @param clock      provides the time.
     * @param onElection receives false when the member may sign states, and true when it must pause again. At first, it must pause.
     * @param onEnd      runs if the member must start again.
     */
    CommitGuard(
            final ConsensusModule.Context context,
            final EpochClock clock,
            final Consumer<Boolean> onElection,
            final Runnable onEnd) {
        this.context = context;
        this.clock = clock;
        this.onElection = onElection;
        this.onEnd = onEnd;
    }

    private static VarHandle field(final String className, final String name) {
        try {
            final Class<?> type = Class.forName("io.aeron.cluster." + className);
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                    .unreflectVarHandle(type.getDeclaredField(name));
        } catch (final ReflectiveOperationException e) {
            throw new IllegalStateException("the ledger does not work with this version of aeron-cluster. Use 1.51", e);
        }
    }

    @Override
    public Thread newThread(final Runnable runner) {
        agent = ((AgentRunner) runner).agent();
        return new Thread(runner);
    }

    @Override
    public long time() {
        final Object running = agent == null ? null : ELECTION.get(agent);
        if (running != null) {
            keepLogTerm(running);
            election = running;
        }
        if (election != null) {
            final ElectionState state = ElectionState.get(context.electionStateCounter());
            final boolean isLeader = Cluster.Role.get(context.clusterNodeRoleCounter()) == Cluster.Role.LEADER;
            if (isLeader) {
                limitPositions();
            }
            final boolean hasOldLeader = !isLeader && rejectOldLeader();
            extendBallot(state);
            restartIfTruncated(state);
            reportElection(running != null && !isCatchingUp(state) || hasOldLeader || isTruncated);
        }
        return clock.time();
    }

    /**
     * Prevents the last term of this member's log from decreasing during an election. After a restart, the member applies its log up to the
     * position that the leader has committed. Aeron then overwrites the last term with the term at that position. The member would report
     * this term, and the leader would make it delete all later terms.
     */
    private void keepLogTerm(final Object running) {
        final long term = (long) LOG_TERM.get(running);
        logTerm = running == election ? Math.max(logTerm, term) : term;
        LOG_TERM.set(running, logTerm);
    }

    /**
     * Limits the position that the leader stores for each other member. Each member reports a term and the length of its log. Aeron commits
     * the position that a majority has reached, and ignores the terms (<a href="https://github.com/aeron-io/aeron/pull/2147">Aeron 2147</a>).
     * But the log of a former leader can end with entries that nobody else has. Aeron would count them as copies of the new commands at
     * the same positions.
     */
    private void limitPositions() {
        for (final ClusterMember member : (ClusterMember[]) MEMBERS.get(agent)) {
            final RecordingLog.Entry next = context.recordingLog().findTermEntry(member.leadershipTermId() + 1);
            if (next != null && member.id() != context.clusterMemberId()) {
                final long limit = positionLimit(next.termBaseLogPosition, EpochMember.LOG_BUFFER_LENGTH);
                member.logPosition(Math.min(member.logPosition(), limit));
            }
        }
    }

    /**
     * Returns the highest position that counts for a member whose log ends in an earlier term. It includes the first entry of the next term.
     * A member that catches up reports the earlier term until that entry is committed. With a lower limit, the leader could never commit it.
     *
     * @param termEnd      position at which the earlier term ends in the log of the leader.
     * @param bufferLength length of each buffer of the log. If the entry does not fit into one, it begins in the next.
     */
    static long positionLimit(final long termEnd, final int bufferLength) {
        final long space = bufferLength - termEnd % bufferLength;
        return termEnd + (space < TERM_EVENT_LENGTH ? space : 0) + TERM_EVENT_LENGTH;
    }

    /**
     * Makes the leader resign if this member has seen a candidate of a later term. Aeron follows the old leader again if the candidate falls
     * silent. The old leader could then commit entries that the candidate removes if it has won.
     *
     * <p>A leader resigns if it receives a request for votes in a later term. This request claims an empty log, so no member grants it. A
     * leader ignores it until its own election is complete. So this member repeats it before each report of its position, on the same stream.
     *
     * @return whether this member follows such a leader.
     */
    private boolean rejectOldLeader() {
        final long candidateTerm = context.nodeStateFile().candidateTerm().candidateTermId();
        if ((long) LEADER_TERM.get(election) < candidateTerm
                && LEADER.get(election) instanceof final ClusterMember leader
                && leader.publication() != null) {
            encoder.logLeadershipTermId(Aeron.NULL_VALUE)
                    .logPosition(Aeron.NULL_VALUE)
                    .candidateTermId(candidateTerm)
                    .candidateMemberId(context.clusterMemberId())
                    .protocolVersion(ConsensusModule.Configuration.PROTOCOL_SEMANTIC_VERSION);
            leader.publication().offer(request);
            return true;
        }
        return false;
    }

    /**
     * Doubles the timeout of the election while this member waits for the result of its vote. If a member is down, the candidate waits for
     * the whole timeout before it becomes the leader. Its voters would time out at the same moment. With five or more members, the voters
     * are a majority, and can begin a later term. {@link #rejectOldLeader} would then make the new leader resign.
     */
    private void extendBallot(final ElectionState state) {
        context.electionTimeoutNs((state == ElectionState.FOLLOWER_BALLOT ? 2 : 1) * EpochMember.ELECTION_NS);
    }

    /** Requests a restart if a leader has removed applied entries. After it has shortened its log, a member returns to CANVASS. */
    private void restartIfTruncated(final ElectionState state) {
        if (!isTruncated
                && state == ElectionState.CANVASS
                && (long) LOG_END.get(election)
                        < context.commitPositionCounter().get()) {
            isTruncated = true;
            context.errorHandler().onError(new IllegalStateException(TRUNCATED));
            onEnd.run();
        }
    }

    /** Returns whether this member has recorded the term of its leader, and only lacks later entries. Under load, this can take long. */
    private boolean isCatchingUp(final ElectionState state) {
        return state == ElectionState.FOLLOWER_CATCHUP && logTerm == (long) LEADER_TERM.get(election);
    }

    /**
     * Reports when the member must not sign. A new leader commits the entries of earlier terms before a majority has recorded its own term.
     * Until then, another leader can still remove them (figure 8 of the Raft paper).
     */
    private void reportElection(final boolean isRunning) {
        if (isElecting != isRunning) {
            isElecting = isRunning;
            onElection.accept(isRunning);
        }
    }
}
