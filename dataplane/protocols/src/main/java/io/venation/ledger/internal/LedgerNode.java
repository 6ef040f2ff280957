package io.venation.ledger.internal;

import io.venation.hashing.FrameKernels;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.Recovery;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.Answer.Code;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import io.venation.store.RootedStore;
import io.venation.tree.TreeDamageException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs the ledger in a node. If the node is a member, it applies the log, signs the states, and sends receipts. In any case,
 * it submits commands, and knows the certified states.
 *
 * <p>One thread, that of the host. Tests plant a bug in a subclass.
 */
public class LedgerNode implements Protocol, Ledger, LedgerProtocol.Listener {
    private static final long REPEAT_MS = 1_000;
    /** Delay of a deferred state, so that the answers reach the client first. Otherwise the first command after a pause would wait for it. */
    private static final long STATE_DELAY_MS = 2;

    private final Host host;
    private final LocalStore store;
    private final FrameKernels kernels;
    private final Function<RootedStore, StateMachine> applications;
    private final Clusters clusters;
    private final LedgerProtocol protocol;
    private final LedgerClient client;
    private final LogFrame frame;
    private final LocalStates states;
    private final RunningMembers members;
    private final Confirmations confirmations;
    private final NextEpoch nextEpoch = new NextEpoch();
    /** By liar: evidence of this node that the ledger may not contain yet. */
    private final Map<Digest, byte[]> accusations = new HashMap<>();
    /** See {@link #lies}. */
    private Map<Digest, byte[]> lies = Map.of();

    private LedgerState liesState;
    private final Supplier<List<Digest>> neighbours;
    /** Null before the start. */
    private ProvisionalWrites provisionalWrites;

    /**
     * Creates the ledger of a node.
     *
     * @param host         of the node.
     * @param founding     history with the first epoch alone.
     * @param store        receives the state, and contains nothing else.
     * @param kernels      of the thread.
     * @param applications creates a state machine with an empty state.
     * @param others       provides the frames of other nodes, and has verified them. It can return nothing at first, and the
     *                     frames when it is asked again.
     * @param clusters     order the commands.
     * @param neighbours   as for {@link LedgerProtocol}.
     */
    @SuppressWarnings("this-escape") // the protocol calls this object only after onStart
    public LedgerNode(
            final Host host,
            final EpochHistory founding,
            final LocalStore store,
            final FrameKernels kernels,
            final Function<RootedStore, StateMachine> applications,
            final FrameSource others,
            final Clusters clusters,
            final Supplier<List<Digest>> neighbours) {
        this.host = host;
        this.store = store;
        this.kernels = kernels;
        this.applications = applications;
        this.clusters = clusters;
        this.neighbours = neighbours;
        protocol = new LedgerProtocol(host, founding, neighbours, this);
        client = new LedgerClient(
                host.self(),
                kernels,
                host.random(),
                (entry, length) -> clusters.offer(protocol.history().latest(), entry, length));
        frame = new LogFrame(kernels);
        members = new RunningMembers(host, clusters);
        confirmations = new Confirmations(host, protocol);
        states = new LocalStates(host, store, others, protocol, clusters::force, this::onCopied);
    }

    private void onCopied() {
        startMembers();
        skip(members.get(
                protocol.history().latest())); // the others may wait for its vote, and their time limits double
    }

    /** Creates the machine of a member. Tests plant bugs here. */
    public ReplicatedStateMachine machine(
            final EpochHistory history, final Epoch epoch, final StateMachine application) {
        return new ReplicatedStateMachine(history, epoch, store, application, kernels, liarsOf(history, epoch));
    }

    /**
     * Returns a function that checks evidence, for {@link #machine}. Two states count only in their own epoch, and only if its members
     * trust nobody. On Aeron Cluster, an honest member can sign two states after it has lost its log.
     */
    final Function<byte[], Digest> liarsOf(final EpochHistory history, final Epoch epoch) {
        final Predicate<Statement> counts = signed -> signed.kind() != Statement.Kind.LEDGER
                || epoch.trust() == Epoch.Trust.NOBODY && signed.epoch() == epoch.number();
        return evidence ->
                clusters.liar(evidence, signed -> counts.test(signed.statement()) && history.isSigned(signed));
    }

    /** Creates the object that changes the map without a majority. */
    protected ProvisionalWrites newProvisionalWrites(
            final LedgerProtocol known, final LocalStates local, final Ledger ledger) {
        return new ProvisionalWrites(host, store, known, local, clusters::force, neighbours, ledger);
    }

    /** Returns the object that changes the map without a majority. The state machine must be or contain an {@link OrderedMap}. */
    public ProvisionalWrites provisionalWrites() {
        return provisionalWrites;
    }

    private LedgerMember member(final Epoch epoch) {
        return new LedgerMember(
                epoch, machine(protocol.history(), epoch, applications.apply(store)), protocol, clusters, states);
    }

    @Override
    public void onStart(final Message persisted) {
        protocol.onStart(persisted);
        client.onEpoch(protocol.history());
        states.start();
        provisionalWrites = newProvisionalWrites(protocol, states, client);
        provisionalWrites.start();
        repeatVote();
        repeat();
    }

    /** A node records certificates only once a second. With the last votes, the members make the last one again, even without their logs. */
    private void repeatVote() {
        final LedgerState last = clusters.lastSigned(protocol.history().latest());
        if (last != null && last.isAfter(protocol.state()) && states.isPinned(last.stateRoot())) {
            clusters.force(() -> protocol.sign(last, null));
        }
    }

    private void repeat() {
        host.after(REPEAT_MS, this::repeat); // first, so that a failure of a cluster does not end the repetition
        states.unpinOthers(neededStates());
        states.free();
        startMembers();
        begin();
        end();
        accuse();
        requestState();
        repeatConfirmation();
        // Check this first. The next line sends writes again, even if another node has merged them.
        final boolean isPostponed = postponesCopy();
        provisionalWrites.repeat();
        states.record(); // record() and follow() come last, because they fail if the disk is full
        if (!isPostponed) {
            follow();
        }
    }

    /**
     * Repeats the confirmation of this node. If the old members work again, their first states can have a time before it. So this node
     * submits an empty command. Its state has a later time, and cancels the confirmation.
     */
    private void repeatConfirmation() {
        confirmations.repeat();
        if (confirmations.isInDoubt() && client.waitingCount() == 0) {
            client.submit(new UnsafeBuffer(new byte[0]), 0, 0, true, outcome -> {});
            sendCommands();
        }
    }

    /** Ends the wait for a state that members that do not trust each other have postponed. */
    private void requestState() {
        final LedgerMember current = members.get(protocol.history().latest());
        if (current != null && current.machine().needsTick(host.clockMs())) {
            offer(current.epoch(), new LogCommand.Tick());
        }
    }

    /** Copies the latest state. A member that still applies its log needs no copy. */
    private void follow() {
        final LedgerMember current = members.get(protocol.history().latest());
        if (current == null || !current.hasAdvanced()) {
            states.follow();
            skip(current);
        }
    }

    /**
     * Returns whether the next copy waits, because this node is no member and has many writes for the ledger. A copy would slow the members down. The next
     * states would also replace most of its frames.
     */
    private boolean postponesCopy() {
        return members.get(protocol.history().latest()) == null
                && provisionalWrites.isSendingMany()
                && states.canWait();
    }

    /** Lets a member that has missed too much continue with the copied state. In a cluster, it applies the log instead. */
    private void skip(final LedgerMember member) {
        final LedgerMessage.Head copied = states.copied();
        if (member != null
                && copied != null
                && member.epoch().trust() == Epoch.Trust.NOBODY
                && copied.state().epoch() == member.epoch().number()
                && isBehind(member, copied.state())) {
            clusters.force(() -> skip(member, copied.state()));
        }
    }

    private void skip(final LedgerMember member, final LedgerState state) {
        if (!isBehind(member, state)) {
            return; // it has caught up meanwhile, and would sign other states at the same heights
        }
        final LedgerMember resumed = member(member.epoch());
        final byte[] block;
        try {
            block = resumed.machine().resume(state);
        } catch (final TreeDamageException e) {
            return; // the disk has lost this copy, so the member waits for the copy of a later state
        }
        if (!resumed.machine().isClosed()) { // a member must apply the last Close itself, to get the hand-over receipt
            members.put(resumed);
            clusters.save(member.epoch(), state, block);
        }
    }

    private boolean isBehind(final LedgerMember member, final LedgerState state) {
        return members.get(member.epoch()) == member
                && state.height() >= member.machine().height() // the member may have postponed this state
                && state.isAfter(member.machine().state());
    }

    /**
     * Lets the member of this node continue with a state of its epoch, instead of the log before it.
     *
     * @param epoch whose members do not trust each other.
     * @param state in the store.
     * @return the last block of the state, as it was passed to {@link #endBlock}.
     */
    public byte[] resume(final Epoch epoch, final LedgerState state) {
        final LedgerMember member = member(epoch);
        final byte[] block = member.machine().resume(state);
        members.put(member);
        // A crash can have lost the certificate of this state. A lagging member needs it, because the blocks before are
        // freed.
        host.after(0, () -> run(epoch, LedgerMember::sign));
        return block;
    }

    /**
     * Returns whether the store has a whole state. If it has lost a part of it, the root can still be there.
     *
     * @param state of the ledger.
     * @return true if the state is pinned.
     */
    public boolean hasStored(final LedgerState state) {
        return states.isPinned(state.stateRoot());
    }

    /**
     * Ends a block of the log. Members that do not trust each other call this method instead of {@link #tick}.
     *
     * @param epoch of which this node is a member.
     * @param block identifies the block, up to 64 bytes.
     */
    public void endBlock(final Epoch epoch, final byte... block) {
        final boolean isPlanned = members.run(
                epoch,
                member -> {
                    member.endBlock(block);
                    return member.machine().candidate() != null;
                },
                false);
        if (isPlanned) {
            host.after(0, this::end); // not inside of a call from the log
        }
    }

    /** Returns the roots of the states that running members have made, and of those with which their logs begin. */
    private Set<Digest> neededStates() {
        final long first = certifiedEpoch();
        final Set<Digest> needed = protocol.history().proofs().stream()
                .filter(proof -> proof.next().number() >= first)
                .map(proof -> proof.state().stateRoot())
                .collect(Collectors.toSet());
        members.all().forEach(member -> member.machine().states().forEach(state -> needed.add(state.stateRoot())));
        final LedgerState signed = clusters.lastSigned(protocol.history().latest());
        if (signed != null && signed.isAfter(localState())) {
            needed.add(signed.stateRoot()); // it can have a certificate that this node does not know
        }
        needed.addAll(members.otherStates());
        needed.addAll(clusters.savedStates());
        needed.addAll(provisionalWrites.roots());
        return needed;
    }

    /** Returns the latest epoch that is known to have begun. The ones before are over. */
    private long certifiedEpoch() {
        final long latest = protocol.history().latest().number();
        if (nextEpoch.after(protocol.history().latest()) != null) {
            return latest; // its members plan the next one, so it has begun
        }
        if (hasRecovered()) {
            return latest;
        }
        final long before = Math.max(1, latest - 1); // that epoch has signed the hand-over
        return protocol.state() == null
                ? before
                : Math.max(before, protocol.state().epoch());
    }

    /** Returns whether the latest epoch has begun with a {@link Recovery}, which ends all epochs before at once. */
    private boolean hasRecovered() {
        final List<EpochProof> proofs = protocol.history().proofs();
        return !proofs.isEmpty() && proofs.getLast() instanceof Recovery;
    }

    /** Returns the clusters that this node needs or uses: those of the latest epochs, and a candidate for the next one. */
    public List<Epoch> epochs() {
        return nextEpoch.epochs(protocol.history(), certifiedEpoch());
    }

    private void startMembers() {
        final List<Epoch> epochs = epochs();
        members.retain(epochs);
        for (final Epoch epoch : epochs) {
            if (epoch.members().contains(host.self())
                    && !members.hasFailed(epoch)
                    && (epoch.number() <= protocol.history().latest().number() || hasState())) {
                if (members.get(epoch) == null) {
                    members.put(member(epoch));
                }
                clusters.start(epoch);
            }
        }
    }

    /** Returns whether this node has a current state, so that only the last changes remain at the end of the epoch. */
    private boolean hasState() {
        final LedgerMember current = members.get(protocol.history().latest());
        return current != null && current.machine().height() > 0 || states.follow();
    }

    /**
     * Starts the cluster of the next epoch, if this node is a member of it, and has a state of the current one. The cluster
     * refuses all commands until the current epoch has ended. Call this method again until then.
     *
     * @param planned from a member of the current epoch.
     */
    public void prepare(final Epoch planned) {
        if (nextEpoch.prepare(protocol.history().latest(), planned)) {
            startMembers();
        }
    }

    /**
     * Does the same for another node, if enough members of the current epoch request it: one, or f + 1 if f can lie.
     *
     * @param from    has sent the request.
     * @param planned as above.
     */
    public void prepare(final Digest from, final Epoch planned) {
        if (nextEpoch.isRequested(protocol.history().latest(), from, planned)) {
            prepare(planned);
        }
    }

    /**
     * Orders the first command of a new epoch, until the epoch has signed a state. If the members trust each other, a node with waiting
     * commands sends it too.
     */
    private void begin() {
        final EpochHistory history = protocol.history();
        final Epoch latest = history.latest();
        final boolean hasBegun = protocol.state() != null && protocol.state().epoch() == latest.number()
                || nextEpoch.after(latest) != null; // its members plan the next one
        final boolean isWaiting = latest.trust() == Epoch.Trust.MEMBERS && client.waitingCount() > 0;
        if (latest.number() > 1 && !hasBegun && (isWaiting || latest.members().contains(host.self()))) {
            offer(latest, new LogCommand.Start(history.proofs().getLast()));
        }
    }

    /** Lets each member end the epoch if enough of them plan the next one. If they trust each other, the one that has planned it does. */
    private void end() {
        final Epoch latest = protocol.history().latest();
        final Epoch next = latest.trust() == Epoch.Trust.NOBODY ? plannedAfter(latest) : null;
        if (next != null && !nextEpoch.isEnded(next)) {
            end(latest, next);
        }
    }

    /** Ends the current epoch as soon as the members of the next one run. */
    private void end(final Epoch current, final Epoch next) {
        nextEpoch.end(next);
        prepare(next);
        sign(
                next,
                Statement.Kind.CLOSE,
                0,
                signature ->
                        clusters.prepare(next, () -> offer(current, new LogCommand.Close(next.attempt(), signature))));
    }

    /**
     * Adds evidence against a member to the ledger, so that all nodes know it.
     *
     * @param liar     that has lied.
     * @param evidence for {@link Clusters#liar}.
     */
    public void accuse(final Digest liar, final byte... evidence) {
        accusations.putIfAbsent(liar, evidence);
    }

    private void accuse() {
        final Epoch latest = protocol.history().latest();
        accusations.keySet().removeIf(liar -> lies().containsKey(liar));
        accusations.forEach((liar, evidence) -> {
            if (latest.members().contains(liar)) {
                offer(latest, new LogCommand.Accusation(evidence));
            }
        });
    }

    /** Returns the evidence in the latest state that this node can read, by the member that has lied. */
    public Map<Digest, byte[]> lies() {
        final LedgerState state = localState();
        if (state != null && !state.equals(liesState)) {
            lies = KnownLiars.of(store, state);
            liesState = state;
        }
        return lies;
    }

    /**
     * Returns whether the log of an epoch needs commands. Before the epoch and after its end, they have no effect, and only fill the disks.
     *
     * @param epoch of which this node is a member.
     */
    public boolean needsCommands(final Epoch epoch) {
        final LedgerMember member = members.get(epoch);
        return epoch.number() <= protocol.history().latest().number()
                && (member == null || !member.machine().isClosed());
    }

    private void offer(final Epoch epoch, final LogCommand command) {
        final int length = frame.seal(command);
        clusters.offer(epoch, frame.entry(), length);
    }

    /** Returns the epochs that this node knows. Any thread. */
    public EpochHistory history() {
        return protocol.history();
    }

    /** Returns a copy of the last reports, by node. A node reports to its neighbours once a second. */
    public Map<Digest, LedgerProtocol.Report> reports() {
        return protocol.reports();
    }

    /** Returns the latest certified state, or null. */
    public LedgerState state() {
        return protocol.state();
    }

    /** Returns the signatures of {@link #state}, or null. */
    public Certificate certificate() {
        return protocol.certificate();
    }

    /** Returns the latest certified state that this node can read without others, or null. */
    public LedgerState localState() {
        final LedgerMessage.Head head = states.readable();
        return head == null ? null : head.state();
    }

    /** Returns the signatures of {@link #localState}, or null. */
    public Certificate localCertificate() {
        final LedgerMessage.Head head = states.readable();
        return head == null ? null : head.certificate(protocol.history().network());
    }

    /**
     * Begins an epoch after a majority of the members was lost for good. The ledger loses all commands after {@link #localState}. Its
     * old members must no longer run. If one of them returns, it ends its cluster as soon as it receives a message about the new epoch.
     *
     * <p>If the members do not trust each other, f + 1 of them must be among the next members. Each of these must call this method with the
     * same nodes. The calls count only as long as the old members decide nothing.
     *
     * @param nodes the next members, with the same trust. They include this node.
     * @return false if this node is no member, if there is no state, or if these nodes cannot continue the ledger.
     */
    public boolean recover(final List<Digest> nodes) {
        states.follow();
        final EpochHistory history = protocol.history();
        final Epoch old = history.latest();
        final LedgerMessage.Head last = confirmations.state(states.copied(), nodes);
        final List<Digest> remaining = old.remainingIn(nodes);
        if (last == null
                || !old.trust().allows(nodes.size())
                || !remaining.contains(host.self())
                || remaining.size() < old.survivorCount()) {
            return false;
        }
        if (old.trust() == Epoch.Trust.NOBODY) {
            confirmations.confirm(last, nodes);
            return true;
        }
        final Digest network = history.network();
        final Epoch next = Epoch.recovered(history, nodes, host.random());
        host.signer()
                .sign(
                        Recovery.statement(network, last.state(), next),
                        signature -> protocol.recover(
                                new Recovery(last.state(), last.certificate(network), next, signature)));
        return true;
    }

    /**
     * Returns the state with which {@link #recover} would continue, or null.
     *
     * @param nodes the next members.
     */
    public LedgerState recoveredState(final List<Digest> nodes) {
        final LedgerMessage.Head last = confirmations.state(states.readable(), nodes);
        return last == null ? null : last.state();
    }

    /** Returns the members that must still call {@link #recover} as this one has; null if no call of this node counts at the moment. */
    public List<Digest> missingConfirmations() {
        return confirmations.missing();
    }

    /**
     * Applies an entry of the log of an epoch.
     *
     * @param epoch  of which this node is a member.
     * @param timeMs clock of the leader.
     * @param entry  contains the entry.
     * @param offset of the first byte.
     * @param length in bytes.
     * @param sender node that has sent the entry to the cluster.
     * @return answers for the sender; null if the node lacks the state with which the epoch begins. Apply the same entry
     *     again then.
     */
    public List<Answer> apply(
            final Epoch epoch,
            final long timeMs,
            final DirectBuffer entry,
            final int offset,
            final int length,
            final Digest sender) {
        return members.run(
                epoch,
                member -> {
                    final List<Answer> answers = member.apply(timeMs, entry, offset, length, sender);
                    if (member.machine().isStateDeferred()) {
                        host.after(STATE_DELAY_MS, () -> run(epoch, later -> later.endEntry(host)));
                    }
                    return answers;
                },
                List.of()); // or the epoch is over
    }

    private void run(final Epoch epoch, final Consumer<LedgerMember> action) {
        members.run(
                epoch,
                member -> {
                    action.accept(member);
                    return true;
                },
                false);
    }

    /**
     * Prepares the member of this node for the first entry of the log, which its cluster repeats after a restart.
     *
     * @param epoch of the member.
     */
    public void restart(final Epoch epoch) {
        members.remove(epoch);
    }

    /**
     * Applies a timer of the log.
     *
     * @param epoch  of which this node is a member.
     * @param timeMs clock of the leader.
     */
    public void tick(final Epoch epoch, final long timeMs) {
        run(epoch, member -> member.tick(timeMs));
    }

    /**
     * Returns whether the answers of {@link #apply} may leave this node. Until then, they can come from a log that lacks certified commands.
     *
     * @param epoch of the member.
     * @return true if the log of the member begins with the longest certified one that this node knows.
     */
    public boolean mayAnswer(final Epoch epoch) {
        final LedgerMember member = members.get(epoch);
        return member != null && member.hasCertifiedLog();
    }

    /**
     * Returns how far a member has applied its log.
     *
     * @param epoch of the member.
     * @return the height; −1 if the member does not run, or if its log contradicts its last signature.
     */
    public long appliedHeight(final Epoch epoch) {
        final LedgerMember member = members.get(epoch);
        return member == null ? -1 : member.appliedHeight();
    }

    /**
     * Returns how long a member has spent on deferred states between entries.
     *
     * @param epoch of the member.
     * @return time in ns.
     */
    public long deferredNs(final Epoch epoch) {
        final LedgerMember member = members.get(epoch);
        return member == null ? 0 : member.deferredNs();
    }

    /**
     * Returns when the log needs a timer.
     *
     * @param epoch of which this node is a member.
     * @return time in ms by the clock of the entries; {@link Long#MAX_VALUE} for never.
     */
    public long tickMs(final Epoch epoch) {
        final LedgerMember member = members.get(epoch);
        return member == null ? Long.MAX_VALUE : member.machine().tickMs();
    }

    /**
     * Returns the epoch that the members of another one plan.
     *
     * @param epoch of which this node is a member.
     * @return the latest attempt to begin the next epoch, or null.
     */
    public Epoch plannedAfter(final Epoch epoch) {
        final LedgerMember member = members.get(epoch);
        return member == null ? null : member.machine().candidate();
    }

    @Override
    public long submit(
            final DirectBuffer command,
            final int offset,
            final int length,
            final boolean withReceipt,
            final Consumer<Outcome> then) {
        return client.submit(command, offset, length, withReceipt, then);
    }

    /**
     * Sends the waiting commands. Call this method after {@link #submit}, and again while commands wait.
     *
     * @return whether commands wait for their outcomes.
     */
    public boolean sendCommands() {
        client.doWork(host.nanoTime());
        return client.waitingCount() > 0;
    }

    /** Sends all commands again that have no outcome. Call this method after a change of the leader. */
    public void reconnect() {
        client.reconnect();
    }

    /**
     * Gives the ledger other members. If a message is lost, another member does the same, or this node is no member, nothing
     * changes. Call this method again then.
     *
     * @param nodes the next members, 1 to 7.
     */
    public void replaceMembers(final List<Digest> nodes) {
        replaceMembers(nodes, Epoch.Trust.MEMBERS);
    }

    /**
     * Does the same, and determines whether the next members trust each other. If f current members can lie, 2f + 1 of them must call
     * this method with the same arguments. A later call with others replaces the signature of this node.
     *
     * @param nodes the next members.
     * @param trust whether they trust each other. It determines the possible numbers of members.
     */
    public void replaceMembers(final List<Digest> nodes, final Epoch.Trust trust) {
        final Epoch current = protocol.history().latest();
        final LedgerMember member = current.trust() == Epoch.Trust.NOBODY ? members.get(current) : null;
        final long attempt =
                member == null ? nextEpoch.attempt() : member.machine().plans().attempt();
        final Epoch next = new Epoch(current.number() + 1, attempt, nodes, trust);
        if (member != null
                && (member.machine().plans().isPlanned(next, timeMs(member))
                        || plannedChanges().getOrDefault(next, List.of()).contains(host.self()))) {
            return;
        }
        final long timeMs = member == null
                ? host.clockMs()
                : Math.max(timeMs(member), member.machine().plans().signedMs(host.self()) + 1);
        sign(
                next,
                Statement.Kind.CANDIDATE,
                timeMs,
                signature -> offer(current, new LogCommand.Candidate(next, timeMs, signature)));
    }

    private void sign(
            final Epoch next, final Statement.Kind kind, final long timeMs, final Consumer<Signature> onSigned) {
        host.signer().sign(next.statement(protocol.history().network(), kind, timeMs), onSigned);
    }

    /** Returns the planned changes of members that do not trust each other, with the members that have signed them. */
    public Map<Epoch, List<Digest>> plannedChanges() {
        final LedgerMember member = members.get(protocol.history().latest());
        return member == null ? Map.of() : member.machine().plans().signers(timeMs(member));
    }

    /** Returns the time of this node, or that of the ledger if the clock is behind. */
    private long timeMs(final LedgerMember member) {
        return Math.max(host.clockMs(), member.machine().logTimeMs());
    }

    /**
     * Signs a change that replaces lost members, without a user. Call this method once a second at each member of a ledger whose members
     * do not trust each other.
     *
     * <p>The members can have different views. So this one signs the change that most others have signed, if f + 1 have done so, and if it
     * only replaces lost members. One of them is honest, so no liar can choose the new member alone.
     *
     * @param choice the next members that this node would choose; the current ones for no change.
     * @param isLost returns whether a node has lied, or is gone.
     */
    public void replaceLost(final List<Digest> choice, final Predicate<Digest> isLost) {
        final Epoch current = protocol.history().latest();
        final List<Digest> next = plannedChanges().entrySet().stream()
                .filter(change -> change.getValue().size() >= current.closeCount())
                .filter(change -> current.isRepairedBy(change.getKey(), isLost))
                .max(Comparator.<Map.Entry<Epoch, List<Digest>>>comparingInt(
                                change -> change.getValue().size())
                        .thenComparing(change -> Digest.of(change.getKey().toBytes())))
                .map(change -> change.getKey().members())
                .orElse(choice);
        if (!next.equals(current.members())) {
            replaceMembers(next, current.trust());
        }
    }

    /**
     * Handles an answer to an entry that this node has sent.
     *
     * @param epoch  whose cluster has answered. If it is over, the answer has no effect. After a recovery, the same client id and number
     *               can belong to another command.
     * @param answer from the leader.
     */
    public void onAnswer(final Epoch epoch, final Answer answer) {
        if (!epochs().contains(epoch)) {
            return;
        }
        client.onAnswer(answer, host.nanoTime());
        if (answer.client() == 0 && answer.code() == Code.OUT_OF_ORDER && answer.first() > 0) {
            nextEpoch.setAttempt(answer.first());
        }
        if (answer.client() == 0 && !answer.outcomes().isEmpty()) {
            final byte[] result = answer.outcomes().getFirst().result();
            if (result.length > 0) { // of a Candidate or a Close
                final Epoch next = Epoch.parse(result);
                final Epoch current = protocol.history().latest();
                if (next.number() == current.number() + 1 && !next.equals(nextEpoch.after(current))) {
                    end(current, next);
                }
            }
        }
    }

    /**
     * Returns whether this node needs receipts from others. Members that do not trust each other make them themselves, and no liar can keep
     * them busy with wrong ones.
     */
    public boolean needsReceipts() {
        return !protocol.history().latest().makesReceipts(host.self());
    }

    /**
     * Handles a receipt for a command of this node, which this node has made.
     *
     * @param receipt that is valid. Any other has no effect.
     */
    public void onReceipt(final CommitReceipt receipt) {
        onReceipt(host.self(), receipt);
    }

    /**
     * Does the same for a receipt of another node. If it is wrong, this node ignores the other one for a second, because each check takes
     * several signatures.
     *
     * @param from    has sent the receipt.
     * @param receipt from anywhere.
     */
    public void onReceipt(final Digest from, final CommitReceipt receipt) {
        if (!client.needs(receipt)
                || protocol.isIgnored(from)
                || protocol.history().isOfFormerMembers(receipt.state())) {
            return; // in a new epoch, the client requests new receipts
        }
        if (protocol.history().isValid(receipt)) {
            client.onReceipt(receipt, host.nanoTime());
        } else if (protocol.history().signers(receipt.state()) != null) { // otherwise this node lacks the latest epoch
            protocol.ignore(from);
        }
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        if (message instanceof final BranchMessage writes) {
            provisionalWrites.onMessage(from, writes);
        } else if (message instanceof final LedgerMessage.Confirm confirm) {
            confirmations.onMessage(from, confirm.recovery());
        } else {
            protocol.onMessage(from, message);
        }
    }

    @Override
    public void onState(final LedgerState state, final Certificate certificate) {
        for (final LedgerMember each : members.all()) {
            run(each.epoch(), LedgerMember::certify);
        }
        if (members.get(protocol.history().latest()) == null && !postponesCopy()) {
            states.onState();
        }
    }

    @Override
    public void onEpoch(final EpochHistory history) {
        nextEpoch.clear();
        accusations
                .values()
                .removeIf(evidence -> liarsOf(history, history.latest()).apply(evidence) == null);
        members.retain(epochs()); // after a recovery, the old members answer no more commands
        members.forgetFailures();
        client.onEpoch(history);
        host.after(
                0,
                () -> { // not inside of a call from a member
                    startMembers();
                    begin();
                    client.reconnect(); // the members refuse commands that arrive before Start
                    sendCommands();
                });
    }

    @Override
    public void onTwoStates(final Certificate one, final Certificate other) {
        clusters.onTwoStates(one, other);
    }

    @Override
    public void onSplit(final Digest other) {
        clusters.onSplit(other);
    }

    @Override
    public void onDifference(final LedgerState one, final LedgerState other) {
        clusters.onDifference(one, other);
    }
}
