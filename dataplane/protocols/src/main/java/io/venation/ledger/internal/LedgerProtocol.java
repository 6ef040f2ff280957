package io.venation.ledger.internal;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Recovery;
import io.venation.ledger.internal.LedgerMessage.Confirm;
import io.venation.ledger.internal.LedgerMessage.Head;
import io.venation.ledger.internal.LedgerMessage.History;
import io.venation.ledger.internal.LedgerMessage.Proof;
import io.venation.ledger.internal.LedgerMessage.Vote;
import io.venation.ledger.internal.LedgerMessage.WantProof;
import io.venation.node.Certificate;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Collects the signatures of the members, and sends the latest certified state to all nodes. So each node can read the ledger, and
 * knows its members.
 *
 * <pre>
 *   member ─ Vote ─► other members ─ Head ─► neighbours ─ Head ─► their neighbours …
 * </pre>
 *
 * <p>A node accepts only certified states, and new members only with an {@link EpochProof}. The host moves the frames of the state.
 *
 * <p>Two members can recover the ledger without knowing about each other. As soon as a majority has signed a state after one of these
 * {@linkplain Recovery recoveries}, it is final for all nodes that know this state. So if a node receives a signed state that does not
 * fit its own history, it reads the history of the sender. If its own recovery has no signed state, it continues with the other
 * history. Otherwise it reports that the ledger is split.
 *
 * <p>If neither recovery has a signed state, {@link EpochHistory#with} chooses one. But a node that has missed a change of members cannot
 * check the other recovery. So it reads the history of the sender too, and continues with it if that history rejects its own recovery.
 */
public final class LedgerProtocol implements Protocol {
    /** Interval in which the followers receive the votes for one state. Also the delay after which they receive the last vote. */
    static final long SHARE_MS = 50;

    private static final long REPEAT_MS = 1_000;
    /** A node forwards new states about once a second. */
    private static final long ANNOUNCE_NS = TimeUnit.MILLISECONDS.toNanos(900);
    /** Time after which a node reads another rival history, if it has learned nothing more about the last one. */
    private static final long RIVAL_NS = TimeUnit.SECONDS.toNanos(10);
    /** Shortest time between two reports that the ledger is split, or that the members have different states. */
    private static final long REPORT_NS = TimeUnit.MINUTES.toNanos(1);

    /** Time for a majority to sign a state, after two members have signed different ones. */
    private static final long DIFFERENCE_NS = TimeUnit.SECONDS.toNanos(5);

    /** Time after which a node forgets the last {@link Report} of another one. */
    private static final long FORGET_NS = TimeUnit.MINUTES.toNanos(10);

    /**
     * Contains what another node has last claimed to know. It is only for monitoring, so nobody checks it.
     *
     * @param height of its latest certified state.
     * @param timeNs of the arrival, by the clock of the host.
     */
    public record Report(long height, long timeNs) {}

    /** Receives the results, on the thread of the protocol. */
    public interface Listener {
        /**
         * Reports a later certified state.
         *
         * @param state       of the ledger.
         * @param certificate their signatures.
         */
        void onState(LedgerState state, Certificate certificate);

        /**
         * Reports that the ledger has a new epoch. Its members begin it with the last proof.
         *
         * @param history up to the new epoch.
         */
        void onEpoch(EpochHistory history);

        /**
         * Reports that the ledger is split: after a {@link Recovery}, a majority has signed states on each side. It stays split until a
         * user ends the nodes of one side. Called at most once a minute.
         *
         * @param node on the other side.
         */
        void onSplit(Digest node);

        /**
         * Reports that this member and another one have signed different states at the same height, and that no state has been certified for some seconds
         * since. Called at most once a minute.
         *
         * @param one   of the states.
         * @param other another one.
         */
        void onDifference(LedgerState one, LedgerState other);

        /**
         * Reports that a member has signed two states at one height.
         *
         * @param one   of the states, with the signature of that member.
         * @param other the other one.
         */
        void onTwoStates(Certificate one, Certificate other);
    }

    private final Host host;
    private final Supplier<List<Digest>> neighbours;
    private final Listener listener;
    /** For states after {@link #latest}. */
    private final StateVotes votes = new StateVotes();
    /** By node that has sent a wrong signature: until when this node ignores it. So nobody can keep this node busy. */
    private final Map<Digest, Long> ignored = new HashMap<>();

    private final Map<Digest, Report> reports = new HashMap<>();

    private final EpochHistory founding;
    private volatile EpochHistory history;
    /** The latest certified state, or null. */
    private Head latest;
    /** The latest state whose frames are on the disk of this node, or null. */
    private Head copy;
    /** See {@link #keepBranch}. */
    private Digest branch;
    /** A recovery by this node that is not durable yet, or null. */
    private Recovery recovery;
    /** The vote of this node for the latest state, or null. */
    private Vote own;

    private long announcedNs;
    /** The part of another history that this node has read, or null. */
    private EpochHistory rival;
    /** The node that has this history. */
    private Digest rivalNode;
    /** When this node has read the last part. */
    private long rivalNs;

    private long splitNs;

    /** An uncertified state of this member, and a different one of the same height; empty if there is none. */
    private List<LedgerState> different = List.of();

    /** When to report {@link #different}. */
    private long differenceNs;

    /**
     * Creates the protocol of a node.
     *
     * @param host       of the protocol.
     * @param founding   history with the first epoch alone.
     * @param neighbours returns nodes to which this one passes on new states. Together they connect all nodes.
     * @param listener   receives the results.
     */
    public LedgerProtocol(
            final Host host,
            final EpochHistory founding,
            final Supplier<List<Digest>> neighbours,
            final Listener listener) {
        this.host = host;
        this.founding = founding;
        this.history = founding;
        this.neighbours = neighbours;
        this.listener = listener;
    }

    /** Returns the epochs that this node knows. Any thread. */
    public EpochHistory history() {
        return history;
    }

    /** Returns a copy of the last reports, by node. */
    Map<Digest, Report> reports() {
        return Map.copyOf(reports);
    }

    /** Returns the latest certified state, or null. */
    public LedgerState state() {
        return latest == null ? null : latest.state();
    }

    /** Returns the signatures of {@link #state}, or null. */
    public Certificate certificate() {
        return latest == null ? null : certificate(latest);
    }

    /** Returns the latest certified state with its signatures, or null. */
    Head latest() {
        return latest;
    }

    private Certificate certificate(final Head head) {
        return head.certificate(history.network());
    }

    /** Returns what {@link #onStart} receives after a restart. */
    Message durableState() {
        return new History((recovery == null ? history : history.with(recovery)).proofs(), copy, branch);
    }

    @Override
    public void onStart(final Message persisted) {
        if (persisted instanceof final History known) {
            branch = known.branch();
            known.proofs().forEach(proof -> history = history.with(proof));
            if (known.copy() != null && history.isValid(known.copy().state(), certificate(known.copy()))) {
                copy = known.copy();
                latest = copy;
            }
            if (!known.proofs().isEmpty() && known.proofs().getLast().state().isAfter(state())) {
                latest = Head.of(known.proofs().getLast());
            }
        }
        announcedNs = host.nanoTime();
        rivalNs = announcedNs - RIVAL_NS;
        splitNs = announcedNs - REPORT_NS;
        repeat();
    }

    /** Messages can be lost, and new nodes know nothing. */
    private void repeat() {
        if (own != null && own.state().isAfter(state())) {
            send(own);
        }
        reports.values().removeIf(report -> host.nanoTime() - report.timeNs > FORGET_NS);
        announce();
        host.after(REPEAT_MS, this::repeat);
        if (!different.isEmpty() && host.nanoTime() - differenceNs >= 0) {
            differenceNs = host.nanoTime() + REPORT_NS;
            listener.onDifference(different.getFirst(), different.getLast());
        }
    }

    private void send(final Vote vote) {
        history.signers(vote.state()).members().forEach(member -> host.send(member, vote));
    }

    private void announce() {
        final long nowNs = host.nanoTime();
        if (nowNs - announcedNs < ANNOUNCE_NS) {
            return;
        }
        announcedNs = nowNs;
        if (latest != null) {
            neighbours.get().forEach(node -> host.send(node, latest));
        }
        if (history.latest().number() > (latest == null ? 1 : latest.state().epoch())) {
            sendProof(); // the new members may not have it yet
        }
    }

    private void sendProof() {
        final List<EpochProof> proofs = history.proofs();
        if (proofs.getLast() instanceof Recovery && proofs.size() > 1) { // the epoch before may never have begun
            send(proofs.get(proofs.size() - 2));
        }
        send(proofs.getLast());
    }

    private void send(final EpochProof proof) {
        final Proof message = new Proof(proof);
        history.latest().members().forEach(node -> host.send(node, message));
        neighbours.get().forEach(node -> host.send(node, message));
    }

    /**
     * Records the latest state whose frames are on the disk of this node. After a restart, the node knows it.
     *
     * @param head      the certified state.
     * @param onDurable runs when it is recorded.
     */
    void keep(final Head head, final Runnable onDurable) {
        copy = history.signers(head.state()) == null ? copy : head; // a recovery may have ended it
        host.persist(durableState(), onDurable);
    }

    /**
     * Records the root of the provisional writes. After a restart, the node knows it.
     *
     * @param root      of a map whose frames are durable.
     * @param onDurable runs when it is recorded.
     */
    void keepBranch(final Digest root, final Runnable onDurable) {
        branch = root;
        host.persist(durableState(), onDurable);
    }

    /** Returns the last root that {@link #keepBranch} has recorded, or null. */
    Digest branch() {
        return branch;
    }

    /** Returns the last state that {@link #keep} has recorded, or null. */
    Head copy() {
        return copy;
    }

    /**
     * Signs a state of this member, and sends the vote.
     *
     * @param state  of its {@link ReplicatedStateMachine}. All its frames are durable.
     * @param leader receives the vote at once; null if all members do. The others receive it after {@link #SHARE_MS}, unless this member has
     *               signed a later state. With three members, this saves two thirds of the messages and checks.
     */
    void sign(final LedgerState state, final Digest leader) {
        host.signer().sign(state.statement(history.network()), signature -> {
            if (history.signers(state) == null) {
                return; // a recovery has ended the epoch
            }
            final Vote vote = new Vote(state, signature);
            if (own == null || state.isAfter(own.state())) { // a later signature can be ready first
                own = vote;
            }
            if (leader == null) {
                send(vote);
            } else {
                host.send(leader, vote);
                host.after(SHARE_MS, () -> {
                    if (vote == own) {
                        send(vote);
                    }
                });
            }
            count(host.self(), vote);
        });
    }

    /**
     * Adds an epoch.
     *
     * @param proof that continues the history. Others have no effect.
     */
    public void add(final EpochProof proof) {
        final EpochHistory longer = isTooLate(proof) ? history : history.with(proof);
        if (longer != history) {
            replaceHistory(longer);
        }
    }

    private void replaceHistory(final EpochHistory next) {
        history = next;
        forgetLostStates();
        host.persist(durableState(), () -> {});
        sendProof();
        listener.onEpoch(history);
    }

    /** Returns whether a proof is a recovery, and another one is already final, or the old members have worked after its confirmation. */
    private boolean isTooLate(final EpochProof proof) {
        return proof instanceof final Recovery late && (isFinal(late, state()) || isOutdated(late));
    }

    /** Returns whether the old members have worked after a confirmation. A state of former members proves nothing. */
    boolean isOutdated(final Recovery confirmed) {
        return confirmed.isOutdatedBy(history.firstState())
                || confirmed.isOutdatedBy(state()) && !history.isOfFormerMembers(state());
    }

    /** Returns whether a majority has signed a state after a recovery, or after a rival of it. The state can be null. */
    private static boolean isFinal(final Recovery recovery, final LedgerState signed) {
        return signed != null
                && Epoch.generation(signed.epoch()) >= recovery.next().generation();
    }

    /** Adds an epoch that begins with a recovery by this node. No other node may know it, so it must be durable before. */
    void recover(final Recovery own) {
        recovery = own;
        host.persist(durableState(), () -> {
            recovery = null;
            add(own);
        });
    }

    private void forgetLostStates() {
        if (latest != null && history.signers(latest.state()) == null) {
            latest = Head.of(history.proofs().getLast());
        }
        copy = copy == null || history.signers(copy.state()) == null ? null : copy;
        own = own == null || history.signers(own.state()) == null ? null : own;
        votes.removeIf(state -> history.signers(state) == null);
        different = List.of();
    }

    /** Ignores a node for a second, because it has sent a wrong signature. */
    void ignore(final Digest node) {
        ignored.put(node, host.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REPEAT_MS));
    }

    /** Returns whether this node ignores another one now. */
    boolean isIgnored(final Digest node) {
        final Long untilNs = ignored.get(node);
        final boolean isIgnored = untilNs != null && untilNs - host.nanoTime() > 0;
        if (!isIgnored) {
            ignored.remove(node);
        }
        return isIgnored;
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        if (isIgnored(from)) {
            return;
        }
        switch ((LedgerMessage) message) {
            case final Vote vote -> onVote(from, vote);
            case final Head head -> {
                reports.put(from, new Report(head.state().height(), host.nanoTime()));
                onHead(from, head);
            }
            case final WantProof request ->
                history.proofs().stream()
                        .filter(proof -> request.epoch() >= 1 && proof.next().number() > request.epoch())
                        .findFirst()
                        .ifPresent(proof -> host.send(from, new Proof(proof)));
            case final Proof received -> onProof(from, received.proof());
            case History _, Confirm _ -> {
                // no node sends the first one, and the second one is for Confirmations
            }
        }
    }

    private void onProof(final Digest from, final EpochProof proof) {
        final EpochHistory before = history;
        add(proof);
        if (history != before) {
            if (proof.state().isAfter(state())) { // it is certified
                accept(Head.of(proof));
            }
            host.send(from, new WantProof(history.latest().number()));
        } else if (!isTooLate(proof) && history.isNext(proof)) {
            ignore(from);
        } else if (isRival(from) && host.nanoTime() - rivalNs < RIVAL_NS) {
            onRivalProof(from, proof);
        } else {
            if (isTooLate(proof)) {
                host.send(from, latest); // so that the other node reads this history
            }
            if (proof.next() != null && proof.next().number() > history.latest().number() || isOpenRival(proof)) {
                readRival(from);
            }
        }
    }

    /** Returns whether a proof is an unknown recovery, and no state has been signed after it or after a rival. */
    private boolean isOpenRival(final EpochProof proof) {
        return proof instanceof Recovery && !isTooLate(proof) && !history.isValid(proof);
    }

    /** Returns whether the latest epoch has begun with a recovery, and this node knows no state of it. */
    private boolean hasOpenRecovery() {
        return !history.proofs().isEmpty()
                && history.proofs().getLast() instanceof final Recovery last
                && !isFinal(last, state());
    }

    private boolean isRival(final Digest node) {
        return rival != null && node.equals(rivalNode);
    }

    /** Requests the next part of a rival history. A node reads one at a time, so that others cannot keep it busy. */
    private void readRival(final Digest from) {
        final boolean isDistrusting = history.latest().trust() == Epoch.Trust.NOBODY;
        if (isDistrusting && !hasOpenRecovery()) {
            return;
        }
        final long nowNs = host.nanoTime();
        if (nowNs - rivalNs >= RIVAL_NS) {
            rival = isDistrusting
                    ? history.withoutLatest()
                    : founding; // former members could invent one from the start
            rivalNode = from;
            rivalNs = nowNs;
        }
        if (isRival(from)) {
            host.send(from, new WantProof(rival.latest().number()));
        }
    }

    private void onRivalProof(final Digest from, final EpochProof proof) {
        if (history.latest().trust() == Epoch.Trust.NOBODY && isTooLate(proof)) {
            return; // otherwise the rival could replace earlier epochs too
        }
        final EpochHistory longer = rival.with(proof);
        if (longer != rival) {
            rival = longer;
            rivalNs = host.nanoTime();
            host.send(from, new WantProof(rival.latest().number()));
            final Recovery own = history.recoveryMissingIn(rival);
            if (own != null && !isTooLate(own) && isOpenRival(proof) && history.hasMissedChange(rival, own)) {
                replaceHistory(rival);
                rival = null;
            }
        } else if (rival.isNext(proof)) {
            ignore(from);
        }
    }

    /** Compares the histories when a majority has signed a state in the other one. */
    private void onRivalHead(final Digest from, final Head head) {
        final EpochHistory other = rival;
        rival = null;
        final Recovery own = history.recoveryMissingIn(other);
        final Recovery theirs = other.recoveryMissingIn(history);
        final boolean givesWay = theirs != null && !isFinal(theirs, head.state())
                || own != null && !isFinal(own, head.state()) && (other.isNext(own) || history.isBefore(other, own));
        if (givesWay || own == null && theirs == null) {
            return;
        }
        if (own != null && !isFinal(own, state())) {
            replaceHistory(other);
            if (head.state().isAfter(state())) {
                accept(head);
            }
        } else if (host.nanoTime() - splitNs >= REPORT_NS) {
            splitNs = host.nanoTime();
            listener.onSplit(from);
        }
    }

    private void onVote(final Digest from, final Vote vote) {
        final Epoch signers = history.signers(vote.state());
        if (signers != null
                && signers.members().contains(from)
                && !isUnknown(vote.state())
                && vote.state().isAfter(state())) {
            votes.check(host.signer(), history.network(), from, vote, isValid -> {
                if (isValid) {
                    count(from, vote);
                } else {
                    ignore(from);
                }
            });
        }
    }

    /** Returns whether this node has no proof yet with which the epoch of a state began. It could not use the state. */
    private boolean isUnknown(final LedgerState state) {
        return state.epoch() > history.latest().number();
    }

    private void count(final Digest from, final Vote vote) {
        final Epoch signers = history.signers(vote.state());
        if (signers == null || !vote.state().isAfter(state())) {
            return;
        }
        compare(vote.state(), new Certificate.Vote(from, vote.signature()));
        final Head head = votes.add(from, vote);
        if (signers.isCertified(certificate(head))) {
            accept(head);
        } else if (different.isEmpty() && own != null) {
            final LedgerState other = votes.rivalOf(own.state());
            different = other == null ? List.of() : List.of(own.state(), other);
            differenceNs = host.nanoTime() + DIFFERENCE_NS;
        }
    }

    /** Compares a valid signature with the earlier ones of the same member. */
    private void compare(final LedgerState state, final Certificate.Vote signed) {
        final Vote earlier = votes.rivalOf(state, signed.node());
        if (earlier != null) {
            listener.onTwoStates(
                    certificate(new Head(
                            earlier.state(), List.of(new Certificate.Vote(signed.node(), earlier.signature())))),
                    certificate(new Head(state, List.of(signed))));
        }
    }

    private void onHead(final Digest from, final Head head) {
        final boolean isKnown = hasEpoch(history, head.state());
        if (isKnown && !head.state().isAfter(state())) {
            return;
        }
        if (isKnown || isRival(from) && hasEpoch(rival, head.state())) {
            if (!(isKnown ? history : rival).isValid(head.state(), certificate(head))) {
                ignore(from);
            } else if (isKnown) {
                head.votes().forEach(signed -> compare(head.state(), signed));
                accept(head);
            } else {
                onRivalHead(from, head);
            }
            return;
        }
        if (isUnknown(head.state())) {
            host.send(from, new WantProof(history.latest().number()));
        }
        if (!isUnknown(head.state()) || isRival(from)) {
            readRival(from);
        }
    }

    /** Returns whether a history contains the epoch of a state, or later ones, and the members that must sign it. */
    private static boolean hasEpoch(final EpochHistory known, final LedgerState state) {
        return state.epoch() <= known.latest().number() && known.signers(state) != null;
    }

    private void accept(final Head head) {
        latest = head;
        different = List.of();
        votes.removeIf(state -> !state.isAfter(head.state()));
        announce();
        listener.onState(head.state(), certificate(head));
    }
}
