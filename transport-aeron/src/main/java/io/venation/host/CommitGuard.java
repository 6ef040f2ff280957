package io.venation.host;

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
 * Corrects cases in which Aeron Cluster 1.51 can lose committed commands: {@link #limitPositions}, {@link #keepLogTerm},
 * {@link #rejectOldLeader} and {@link #watchElection}. A "term" is a leadership term here.
 *
 * <p>Aeron has no interface for this. But its consensus module reads the clock at the start of each duty cycle, and after it has stored the
 * report of a member. So this class is the clock of the module, and reads and writes its private fields. It also creates the thread of the
 * module, because it gets the agent that way. Check each correction before you change the version of Aeron.
 */
final class CommitGuard implements ClusterClock, ThreadFactory {
    /** Length of the event with which each term begins in the log. */
    static final int TERM_EVENT_LENGTH = BitUtil.align(
            DataHeaderFlyweight.HEADER_LENGTH
                    + MessageHeaderEncoder.ENCODED_LENGTH
                    + NewLeadershipTermEventEncoder.BLOCK_LENGTH,
            FrameDescriptor.FRAME_ALIGNMENT);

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
    /** Highest term that this election has known as the last one of the log. */
    private long logTerm;

    private boolean isElecting = true;
    /** Whether a leader has removed entries that this member has applied. */
    private boolean isEnded;

    /**
     * Creates the guard of one module. The caller makes it the {@code clusterClock} and the {@code threadFactory} of the context.
     *
     * @param context    of the module.
     * @param clock      provides the time.
     * @param onElection receives false when an election has ended, and true when the next one begins. The member starts in an election.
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
        if (agent != null) {
            final Object running = ELECTION.get(agent);
            if (running != null) {
                keepLogTerm(running);
                election = running;
            }
            if (election != null) {
                final boolean isLeader = Cluster.Role.get(context.clusterNodeRoleCounter()) == Cluster.Role.LEADER;
                if (isLeader) {
                    limitPositions();
                }
                final boolean hasOldLeader = !isLeader && rejectOldLeader();
                watchElection(running != null || hasOldLeader);
                extendBallot();
            }
        }
        return clock.time();
    }

    /**
     * Counts the log of another member only up to the end of its last term. Each member reports a term and the length of its log. Aeron
     * commits the position that a majority has reached, and ignores the terms (<a href="https://github.com/aeron-io/aeron/pull/2147">Aeron
     * 2147</a>). But the log of a former leader can end with entries that nobody else has. Aeron would count them as copies of the new
     * commands at the same positions.
     */
    private void limitPositions() {
        for (final ClusterMember member : (ClusterMember[]) MEMBERS.get(agent)) {
            final RecordingLog.Entry next = context.recordingLog().findTermEntry(member.leadershipTermId() + 1);
            if (next != null && member.id() != context.clusterMemberId()) {
                final long limit = limit(next.termBaseLogPosition, EpochMember.LOG_TERM_LENGTH);
                member.logPosition(Math.min(member.logPosition(), limit));
            }
        }
    }

    /**
     * Returns the highest position that counts for a member in an earlier term. The event of the next term counts too, and contains no
     * command. A member that catches up reports its earlier term until the leader has committed this event. So without it, each would
     * wait for the other.
     *
     * @param termEnd      position at which that term ends in the log of the leader.
     * @param bufferLength length of each buffer of the log. If the event does not fit into one, it begins in the next.
     */
    static long limit(final long termEnd, final int bufferLength) {
        final long space = bufferLength - termEnd % bufferLength;
        return termEnd + (space < TERM_EVENT_LENGTH ? space : 0) + TERM_EVENT_LENGTH;
    }

    /**
     * Keeps the last term of this member's log during an election. After a start, the member applies its log up to the position that the
     * leader names. Aeron then takes the term at that position for the last one. The member would report it, and the leader would tell the
     * member to delete all later terms.
     */
    private void keepLogTerm(final Object running) {
        final long term = (long) LOG_TERM.get(running);
        logTerm = running == election ? Math.max(logTerm, term) : term;
        LOG_TERM.set(running, logTerm);
    }

    /**
     * Makes the leader resign if this member has voted in a later term. Aeron follows such a leader if it hears nothing from the candidate.
     * Both would then commit commands that the candidate does not have, and that it deletes if it has won.
     *
     * <p>A leader resigns if it gets a request for votes in a later term. This request names no log, so nobody grants it. It precedes each
     * report of this member on the same stream, because a leader ignores it until its own election is complete.
     *
     * @return whether this member follows such a leader.
     */
    private boolean rejectOldLeader() {
        final long votedTerm = context.nodeStateFile().candidateTerm().candidateTermId();
        if ((long) LEADER_TERM.get(election) < votedTerm
                && LEADER.get(election) instanceof final ClusterMember leader
                && leader.publication() != null) {
            encoder.logLeadershipTermId(Aeron.NULL_VALUE)
                    .logPosition(Aeron.NULL_VALUE)
                    .candidateTermId(votedTerm)
                    .candidateMemberId(context.clusterMemberId())
                    .protocolVersion(ConsensusModule.Configuration.PROTOCOL_SEMANTIC_VERSION);
            leader.publication().offer(request);
            return true;
        }
        return false;
    }

    /**
     * Lets a voter wait longer for the result than the candidate does. If a member is down, Aeron's candidate wins just when its voters give
     * up. Three or more of them then begin a later term, and {@link #rejectOldLeader} would make the winner resign.
     */
    private void extendBallot() {
        final boolean hasVoted = ElectionState.get(context.electionStateCounter()) == ElectionState.FOLLOWER_BALLOT;
        context.electionTimeoutNs(hasVoted ? 2 * EpochMember.ELECTION_NS : EpochMember.ELECTION_NS);
    }

    /**
     * Reports the elections, during which the member must not sign. A new leader commits the entries of earlier terms before a majority has
     * recorded its own term. Until then, another leader can still remove them (figure 8 of the Raft paper). A member that has applied such
     * entries ends here. Its next start applies the log from the beginning.
     */
    private void watchElection(final boolean isRunning) {
        if (!isEnded
                && ElectionState.get(context.electionStateCounter()) == ElectionState.CANVASS
                && (long) LOG_END.get(election)
                        < context.commitPositionCounter().get()) {
            isEnded = true;
            onEnd.run();
        }
        if (isElecting != (isRunning || isEnded)) {
            isElecting = !isElecting;
            onElection.accept(isElecting);
        }
    }
}
