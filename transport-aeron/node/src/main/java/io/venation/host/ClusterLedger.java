package io.venation.host;

import io.venation.aeron.CounterMetrics;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.aeron.WorkSignal;
import io.venation.codec.cluster.LogLostEncoder;
import io.venation.codec.cluster.PresentEncoder;
import io.venation.consensus.Committee;
import io.venation.consensus.ConsensusClusters;
import io.venation.consensus.ConsensusCodec;
import io.venation.consensus.Evidence;
import io.venation.consensus.LyingHost;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.host.internal.Equivocation;
import io.venation.ledger.Beacon;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerClient;
import io.venation.ledger.LedgerCodec;
import io.venation.ledger.LedgerDefinition;
import io.venation.ledger.LedgerNode;
import io.venation.ledger.LedgerProtocol;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.ledger.StateProof;
import io.venation.ledger.TransactionMap;
import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import io.venation.node.Certificate;
import io.venation.node.Host;
import io.venation.node.Message;
import io.venation.node.Signer;
import io.venation.node.Statement;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import io.venation.security.DatagramKeys;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.LoggerFactory;

/**
 * The main ledger of a network or a named one, as one of its nodes uses it. An Aeron Cluster orders the commands of each epoch. If the members do not trust
 * each other, {@link ConsensusClusters} does it instead.
 *
 * <pre>
 *   submit ─► LedgerNode ─► ClusterClient ══► cluster ══► LedgerService ─► LedgerNode   at each member
 *                 ▲                                            │
 *                 └───────────── answers, receipts ────────────┘
 * </pre>
 *
 * <p>Thread-safe. The outcomes arrive on the thread of the ledger. Do not call {@link #epoch} or {@link #state} on that thread,
 * or after {@link #close}: they wait for the thread. After {@link #close}, no more outcomes arrive.
 */
public final class ClusterLedger implements Ledger, AutoCloseable {
    private static final String EPOCHS = "epochs";
    private static final String CONSENSUS = "consensus";
    /** Time between two turns while the node connects to a cluster, or while commands wait. No signal triggers the retry of a refused one. */
    private static final long BUSY_MS = 5;

    private static final long IDLE_MS = 100;
    private static final long KEEP_MS = 1_000;

    /** If a running node has been silent for this time, this node is no longer one of its neighbours. */
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(5);

    /** The parts of a node that all its ledgers use. */
    private record Shared(
            Peers peers,
            NodeChannels channels,
            EmbeddedDriver driver,
            Supplier<List<Digest>> neighbours,
            CheckedSignatures signatures,
            ErrorHandler errors,
            boolean usesStore) {}

    /** A command of the application. */
    private final class Submitted implements Consumer<Outcome> {
        private final byte[] command;
        private final boolean withReceipt;
        private final Consumer<Outcome> then;

        Submitted(final byte[] command, final boolean withReceipt, final Consumer<Outcome> then) {
            this.command = command;
            this.withReceipt = withReceipt;
            this.then = then;
        }

        /** Passes the command to the node. Returns false if the node is full. */
        boolean pass() {
            return node.submit(new UnsafeBuffer(command), 0, command.length, withReceipt, this) != BACK_PRESSURED;
        }

        @Override
        public void accept(final Outcome outcome) {
            waitingCount.decrementAndGet();
            try {
                then.accept(outcome);
            } catch (final RuntimeException | Error e) { // the ledger continues
                errors.onError(e);
            }
        }
    }

    private final Shared shared;
    /** Sends a message of this ledger to another node. */
    private final BiConsumer<Digest, byte[]> output;

    /** See {@link #arguments}. */
    private final String arguments;

    private final NodeDirectory directory;
    private final Digest self;
    /** Contains only the first epoch. */
    private final EpochHistory founding;

    private final ErrorHandler errors;
    private final ClusterSite site;
    private final NodeThread thread;
    private final ProtocolHost host;
    private final LedgerCodec codec = new LedgerCodec();
    private final LedgerFrames frames;
    private final LedgerMessages messages;
    private final NanoClock clock = SystemNanoClock.INSTANCE;
    private final EpochClusters clusters;
    private final ConsensusCodec consensusCodec = new ConsensusCodec();
    private final ProtocolHost consensusHost;
    private final ConsensusClusters consensus;
    private final ProvenLies lies;
    private final CertificateFiles certificates;
    private final EpochPlan plan;
    private final Dropouts dropouts;
    private volatile boolean isClosed;
    /** See {@link #leader}. */
    private volatile Digest leader;
    /** Of the latest certified state, and of the latest one that this node can read. */
    private volatile long height;

    private volatile long localHeight;
    private volatile Map<Digest, LedgerProtocol.Report> reports = Map.of();

    /** See {@link #plannedChanges}. */
    private volatile List<PlannedChange> changes = List.of();
    /** Only the thread of the ledger uses this field and the next ones. */
    private MappedFrameStore store;

    private volatile LedgerNode node;
    private WorkSignal.Listener answers;
    private boolean isTurnPlanned;
    /** See {@link #definitions}: the last result, and the state that contains it. */
    private volatile List<LedgerDefinition> definitions = List.of();

    private LedgerState definitionsState;
    /**
     * Commands that the node does not have yet, in order. The node can be full before {@link #waitingCount} reaches its limit, because it
     * keeps finished commands until all earlier ones are finished.
     */
    private final Queue<Submitted> submitted = new ConcurrentLinkedQueue<>();

    /** Whether the thread of the ledger will look for submitted commands soon. */
    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** Number of commands without an outcome, and of all commands. */
    private final AtomicInteger waitingCount = new AtomicInteger();

    private long submittedCount;

    private ClusterLedger(
            final Shared shared,
            final NodeDirectory directory,
            final EpochHistory founding,
            final ClusterStreams streams,
            final BiConsumer<Digest, byte[]> output,
            final String arguments)
            throws IOException {
        this.arguments = arguments;
        this.shared = shared;
        this.directory = directory;
        this.output = output;
        errors = shared.errors;
        final NodeKey key = directory.keys().key();
        self = key.id().digest();
        lies = new ProvenLies(directory.evidence(), errors);
        certificates = new CertificateFiles(directory.evidence(), founding.network(), errors);
        site = new ClusterSite(shared.driver, shared.channels.name(), streams, directory.ledger(), errors);
        final MemberFiles files = new MemberFiles(directory, founding.network(), errors);
        thread = new NodeThread("ledger", this::releaseStore, errors);
        final Signer signer = shared.signatures.wrap(self, new KeySigner(key, thread, this::runSignature));
        this.founding = new EpochHistory(founding.latest(), founding.nonce(), shared.signatures::isValid);
        final ProtocolHost.Node parts = new ProtocolHost.Node(
                self, thread, directory, signer, clock, SystemEpochClock.INSTANCE, new SecureRandom(), errors);
        host = new ProtocolHost(parts, EPOCHS, codec, output);
        consensusHost = new ProtocolHost(parts, CONSENSUS, consensusCodec, output);
        clusters = new EpochClusters(
                site, shared.channels, output, files, thread, clock, self, () -> node, () -> store.force());
        dropouts = new Dropouts(
                self, directory.ledger(), clusters::describe, LoggerFactory.getLogger(ClusterLedger.class)::warn);
        final Host voter = new VotingHost(consensusHost, directory, founding.network(), errors);
        consensus = new ConsensusClusters(
                Equivocation.condition()
                        .<Host>map(condition -> new LyingHost(voter, clusters::others, condition))
                        .orElse(voter),
                clusters,
                () -> node,
                Committee.TURN_LENGTH,
                lies::add,
                certificates::add);
        plan = new EpochPlan(
                thread, clock, clusters, self, () -> node, () -> lies.all().keySet());
        frames = new LedgerFrames(output, thread, () -> store, this::sources, shared.peers.counters());
        messages = new LedgerMessages(thread, frames, plan, consensus, () -> node);
    }

    /**
     * Makes or checks a signature. If the members trust each other, the thread of the ledger does the work, because a thread switch takes
     * longer. Otherwise a virtual thread does it, so that a liar cannot keep the ledger busy.
     */
    private void runSignature(final Runnable work) {
        if (trustsNobody()) {
            Thread.startVirtualThread(work);
        } else {
            thread.run(work);
        }
    }

    /**
     * Returns the nodes that may have the frames of a state. The members have new frames first. One that has just sent a message comes
     * before the others, because a request to a stopped member takes seconds.
     */
    private List<Digest> sources() {
        final Digest running = messages.lastVoter();
        return Stream.concat(
                        clusters.others().stream().sorted(Comparator.comparing(member -> !member.equals(running))),
                        shared.neighbours.get().stream())
                .distinct()
                .toList();
    }

    /** Starts the main ledger of a node, with the media driver for all its ledgers. */
    static ClusterLedger launch(
            final VenationNode owner,
            final Peers peers,
            final NodeDirectory directory,
            final Function<RootedStore, StateMachine> applications,
            final Supplier<List<Digest>> neighbours,
            final ErrorHandler errors)
            throws IOException {
        final NodeChannels channels = owner.channels();
        final EmbeddedDriver driver = EmbeddedDriver.launch(
                LineOptions.ofProperties(), EmbeddedDriver.LOCAL_SILENCE_NS, new DatagramKeys(), channels);
        final ClusterLedger ledger;
        try {
            ledger = new ClusterLedger(
                    new Shared(peers, channels, driver, neighbours, new CheckedSignatures(), errors, owner.usesStore()),
                    directory,
                    owner.founding().history(),
                    ClusterStreams.MAIN,
                    peers::send,
                    "");
        } catch (final IOException e) {
            driver.close();
            throw e;
        }
        try {
            ledger.site.startArchive(); // at each node, so that the user notices if the port is in use
        } catch (final RuntimeException e) {
            ledger.close();
            throw new IOException(
                    "cannot start the ledger at UDP port "
                            + channels.address(channels.name()).getPort() + ": " + e.getMessage(),
                    e);
        }
        return ledger.launch(applications);
    }

    /** Starts a named ledger beside this main one. Close it before this one. */
    ClusterLedger launchNamed(final LedgerDefinition definition) throws IOException {
        final Digest id = definition.id();
        return new ClusterLedger(
                        shared,
                        directory.of(definition),
                        Founding.history(definition.first(), definition.nonce()),
                        new ClusterStreams(definition.number()),
                        (to, message) -> shared.peers.send(to, NamedLedgers.wrap(id, message)),
                        " --ledger " + definition.name())
                .launch(map ->
                        new TransactionMap(map, id, Set.copyOf(definition.earlier()), shared.signatures::isValid));
    }

    private ClusterLedger launch(final Function<RootedStore, StateMachine> applications) throws IOException {
        try {
            call(() -> start(applications));
            return this;
        } catch (final CompletionException e) {
            close();
            final String problem = String.valueOf(e.getCause().getMessage());
            final boolean namesFile = problem.startsWith(directory.path() + "/");
            throw new IOException(namesFile ? problem : directory.ledger() + ": " + problem, e);
        }
    }

    private boolean start(final Function<RootedStore, StateMachine> applications) {
        final FrameKernels kernels = Kernels.select();
        final Message state;
        final Message consensusState;
        try {
            state = readHistory();
            consensusState = consensusHost.state();
            if (consensusState == null && directory.hasVoted(founding.network())) {
                throw new IOException(directory.stateFile(CONSENSUS)
                        + ": is missing or empty, so this node has lost its votes, and could contradict them. Give it a new key: venation keys rotate"
                        + directory.keys().option() + ". Then join again: venation node start --join LINE");
            }
            store = StateStore.open(directory.ledger().resolve("store"), kernels, errors);
        } catch (final IOException e) {
            throw new CompletionException(e);
        }
        node = new LedgerNode(
                host, founding, store, kernels, applications, frames.others(), consensus, shared.neighbours);
        consensus.onStart(consensusState);
        node.onStart(state);
        answers = site.signal().newListener(this::wakeSoon);
        keep();
        turn();
        return true;
    }

    /** Reads the epochs. Other nodes can prove them again. But without them, a lone member would free the only copy of its state. */
    private Message readHistory() throws IOException {
        final Path file = directory.stateFile(EPOCHS);
        if (DirectoryCheck.intactState(directory, EPOCHS) == null) {
            final Epoch joined = MemberFiles.namedEpoch(directory);
            if (joined != null
                    && joined.number() > 1
                    && joined.members().size() == 1
                    && !EpochMember.directory(site, founding.latest()).exists()
                    && Files.exists(directory.ledger().resolve("store"))) {
                throw new IOException(file + ": is missing or damaged. Restore it from a copy");
            }
            if (Files.exists(file)) {
                Files.move(
                        file, directory.ledger().resolve(LogCheck.LOST + EPOCHS), StandardCopyOption.REPLACE_EXISTING);
                errors.onError(new IOException(
                        file + ": was damaged. The node rebuilds it, without provisional writes that only it had"));
            }
        }
        return host.state();
    }

    /** The next action can run on the thread of a {@link LedgerService}. */
    private void releaseStore() {
        if (store != null) {
            store.releaseWriter();
        }
    }

    /** Runs an action on the thread of the ledger, and waits for it. */
    private <T> T call(final Supplier<T> action) {
        final CompletableFuture<T> result = thread.call(action);
        return result.join();
    }

    /**
     * Keeps the connections to the nodes of the clusters, because their keys encrypt the datagrams. Ends the clusters that the
     * ledger no longer needs.
     */
    private void keep() {
        thread.after(KEEP_MS, this::keep);
        clusters.allow();
        clusters.others().forEach(shared.peers::keep);
        announce();
        clusters.endOthers();
        plan.renew(consensus.roundCount(node.history().latest()));
        node.lies().forEach((liar, evidence) -> {
            // the members of a named ledger could invent evidence against any node
            if (!lies.isKnown(liar) && liar.equals(consensus.liar(evidence, this::counts))) {
                lies.add(Evidence.parse(evidence));
            }
        });
        changes = changes();
    }

    /** Returns whether a signature can be evidence. Members that trust each other can make an honest one sign two states. */
    private boolean counts(final Certificate signed) {
        final Statement statement = signed.statement();
        return statement.network().equals(founding.network())
                && (statement.kind() != Statement.Kind.LEDGER
                        || node.history().trustIn(statement.epoch()) == Epoch.Trust.NOBODY)
                && signed.isValid();
    }

    /** Returns whether the members of the ledger do not trust each other, as far as this node knows. */
    boolean trustsNobody() {
        return node.history().latest().trust() == Epoch.Trust.NOBODY;
    }

    /** Returns whether the ledger can get members with this trust. */
    boolean allows(final Epoch.Trust trust) {
        return clusters.allows(trust);
    }

    /** Returns whether this is the ledger of a store, whose members must trust each other. */
    boolean needsTrust() {
        return shared.usesStore && site.streams().equals(ClusterStreams.MAIN);
    }

    /** Returns whether a node is one of these members. Other nodes must not remove it from the network. */
    boolean isProtected(final Digest id) {
        final Epoch latest = node.history().latest();
        return latest.trust() == Epoch.Trust.NOBODY && latest.members().contains(id);
    }

    /** Returns the nodes that have sent invalid messages, and what was wrong. */
    Map<Digest, String> invalidMessages() {
        return clusters.invalidMessages();
    }

    /** Returns the changes that members have signed, but not enough of them. Without those that only confirm the current members. */
    private List<PlannedChange> changes() {
        final Epoch latest = node.history().latest();
        return node.plannedChanges().entrySet().stream()
                .map(change -> new PlannedChange(
                        change.getKey().members(), change.getKey().trust(), change.getValue(), latest.approvalCount()))
                .filter(change -> !change.members().equals(latest.members()) || change.trust() != latest.trust())
                .toList();
    }

    /** Returns the changes of the members that wait for more signatures, as they were in the last second. */
    List<PlannedChange> plannedChanges() {
        return changes;
    }

    /** Returns how many members must still sign a change. Returns 0 if the ledger does not have the signature of this node, or needs no more. */
    int missingSigners(final List<NodeId> members, final Epoch.Trust trust) {
        final List<Digest> next = members.stream().map(NodeId::digest).toList();
        return call(() -> node.plannedChanges().entrySet().stream()
                .filter(change -> change.getKey().members().equals(next)
                        && change.getKey().trust() == trust
                        && change.getValue().contains(self))
                .mapToInt(change -> node.history().latest().approvalCount()
                        - change.getValue().size())
                .findFirst()
                .orElse(0));
    }

    /** Changes the longest time to apply the log of an epoch. For tests. */
    void limitLog(final long durationNs) {
        thread.run(() -> plan.limitLog(durationNs));
    }

    /** Changes the most rounds of an epoch whose members do not trust each other. For tests. */
    void limitRounds(final long count) {
        thread.run(() -> plan.limitRounds(count));
    }

    private boolean isStuck(final Epoch latest) {
        final LedgerState own = clusters.lastSigned(latest);
        final long knownHeight = Math.max(height, own == null ? 0 : own.height());
        return dropouts.check(latest, plan.runningMembers(), node.appliedHeight(latest), knownHeight);
    }

    /** Tells the members that this node can keep the ledger. A member that has failed must not do so. */
    private void announce() {
        final Epoch latest = node.history().latest();
        if (clusters.isRunning(latest)
                || latest.trust() == Epoch.Trust.NOBODY
                || !latest.members().contains(self)) {
            plan.onPresent(self);
            final byte[] message = Requests.encodeCluster(
                    (buffer, header) -> new PresentEncoder().wrapAndApplyHeader(buffer, 0, header));
            clusters.others().forEach(member -> output.accept(member, message));
        }
        if (clusters.hasLostLog(latest) || latest.members().contains(self) && isStuck(latest)) {
            plan.onLogLost(self);
            final byte[] message = Requests.encodeCluster(
                    (buffer, header) -> new LogLostEncoder().wrapAndApplyHeader(buffer, 0, header));
            clusters.others().forEach(member -> output.accept(member, message));
        }
    }

    /**
     * Replaces the members from now on, whenever this node leads the ledger and {@link MemberChoice} finds better ones.
     *
     * @param zones     returns the zone of a node.
     * @param isRemoved returns whether a node has been removed from the network.
     * @param trust     whom the members trust.
     */
    void chooseMembers(
            final Function<Digest, String> zones, final Predicate<Digest> isRemoved, final Epoch.Trust trust) {
        thread.run(() -> plan.chooseMembers(zones, isRemoved, trust));
    }

    /** Works every {@value #IDLE_MS} ms. While commands wait, {@link #answers} wakes the thread more often. */
    private void turn() {
        thread.after(IDLE_MS, this::turn);
        reports = node.reports();
        work();
    }

    private void work() {
        final long seen = site.signal().count();
        final boolean isConnected = clusters.poll();
        final Epoch latest = node.history().latest();
        leader = latest.trust() == Epoch.Trust.MEMBERS ? clusters.leader(latest) : consensus.leader(latest);
        localHeight = node.localState() == null ? 0 : node.localState().height();
        height = node.state() == null ? 0 : node.state().height();
        while (!submitted.isEmpty() && submitted.peek().pass()) {
            submitted.remove();
        }
        final boolean isWaiting = node.sendCommands();
        if (isWaiting) {
            answers.runAfter(seen);
        }
        if ((isWaiting || !isConnected) && !isTurnPlanned) {
            isTurnPlanned = true;
            thread.after(BUSY_MS, () -> {
                isTurnPlanned = false;
                work();
            });
        }
    }

    @Override
    public synchronized long submit(
            final DirectBuffer command,
            final int offset,
            final int length,
            final boolean withReceipt,
            final Consumer<Outcome> then) {
        if (length > COMMAND_LIMIT) {
            throw new IllegalArgumentException("length=" + length + " not in 0.." + COMMAND_LIMIT);
        }
        if (waitingCount.get() == LedgerClient.COMMAND_COUNT_LIMIT) {
            shared.peers.counters().backPressure.increment();
            return BACK_PRESSURED;
        }
        waitingCount.incrementAndGet();
        final byte[] copy = new byte[length];
        command.getBytes(offset, copy);
        submitted.add(new Submitted(copy, withReceipt, then));
        wakeSoon();
        return submittedCount++;
    }

    /** Lets the thread of the ledger work soon, unless it will do so anyway. Any thread. */
    private void wakeSoon() {
        if (!isWoken.get() && !isWoken.getAndSet(true)) {
            thread.run(this::wake);
        }
    }

    private void wake() {
        isWoken.set(false);
        work();
    }

    /**
     * Gives the ledger other members, which trust each other. This node must be a current member. Tries until the ledger has these
     * members, until another call, or until this node is no longer a member. Until then, the current members continue.
     *
     * @param nodes up to 7, of which a majority must run.
     */
    public void replaceMembers(final List<NodeId> nodes) {
        replaceMembers(nodes, Epoch.Trust.MEMBERS);
    }

    /**
     * Does the same for members that trust each other, or nobody. If f of the current members may lie, 2f + 1 of them need the same call.
     *
     * @param nodes the next members: 4, 7, 10 or 13 that do not trust each other. Two thirds of them must run.
     * @param trust whom they trust. If a named ledger has begun with {@link Epoch.Trust#NOBODY}, this cannot change.
     * @throws IllegalArgumentException if the ledger cannot have these members or this trust. The main ledger of a store needs trust.
     */
    public void replaceMembers(final List<NodeId> nodes, final Epoch.Trust trust) {
        if (!allows(trust)) {
            throw new IllegalArgumentException(
                    "trust=" + trust + ": the first members of this named ledger did not trust each other");
        }
        if (needsTrust() && trust == Epoch.Trust.NOBODY) {
            throw new IllegalArgumentException("trust=" + trust + ": a store needs members that trust each other");
        }
        final Epoch next = new Epoch(1, 0, nodes.stream().map(NodeId::digest).toList(), trust); // checks the members
        thread.run(() -> plan.replaceMembers(next.members(), trust));
    }

    /**
     * Continues the ledger after a majority of its members was lost for good. All commands after the last state of this node are
     * lost. This node must be a member. The lost members must stay off until this call: if one of them returns later, it ends its
     * cluster, and keeps its log.
     *
     * <p>If the members do not trust each other, each member that is among the next ones needs the same call.
     *
     * @param nodes the next members, with this node. See {@link LedgerNode#recover}.
     * @return false if this node cannot recover the ledger with these members, or has no state.
     */
    public boolean recover(final List<NodeId> nodes) {
        final List<Digest> next = nodes.stream().map(NodeId::digest).toList();
        return call(() -> {
            plan.cancel();
            return node.recover(next);
        });
    }

    /** See {@link LedgerNode#recoveredState}. */
    LedgerState recoveredState(final List<Digest> nodes) {
        return call(() -> node.recoveredState(nodes));
    }

    /** See {@link LedgerNode#missingConfirmations}. */
    List<Digest> missingConfirmations() {
        return call(node::missingConfirmations);
    }

    /** Returns the members that take part in the latest epoch. */
    List<Digest> runningMembers() {
        return call(plan::runningMembers);
    }

    /** Returns the best members after the loss of too many members. */
    List<Digest> survivors(final Function<Digest, String> zones) {
        return call(() -> plan.survivors(zones));
    }

    /** Returns the latest state that this node can read without others, or null. */
    LedgerState localState() {
        return call(node::localState);
    }

    /** Returns whether {@link #localState} is the latest state that a majority has signed, as far as this node knows. */
    public boolean hasLatestState() {
        return call(() -> node.state() != null && node.state().equals(node.localState()));
    }

    /** Returns the latest epoch that this node knows. */
    public Epoch epoch() {
        return call(() -> node.history().latest());
    }

    /** Returns the end of a command that selects this ledger, for messages. */
    String arguments() {
        return arguments;
    }

    /** Returns the epochs that this node knows. Any thread. */
    EpochHistory history() {
        return node.history();
    }

    /** Returns the named ledgers at the last {@link #readDefinitions}, in the order of their creation. */
    List<LedgerDefinition> definitions() {
        return definitions;
    }

    /** Reads the named ledgers from {@link #localState}. An older state counts only if a recovery has lost the last one. */
    void readDefinitions() {
        call(() -> {
            final LedgerState state = node.localState();
            if (state != null
                    && (state.isAfter(definitionsState) || node.history().signers(definitionsState) == null)) {
                definitions = LedgerDefinition.all(store, state);
                definitionsState = state;
            }
            return true;
        });
    }

    /**
     * Returns a state with all commands that have an outcome. An empty command changes nothing, and its receipt contains such a state.
     *
     * @throws IOException if the ledger does not answer.
     */
    StateProof latest() throws IOException {
        return proof(Requests.awaitRead(submit(new UnsafeBuffer(new byte[0]), true), arguments)
                .receipt());
    }

    /** Returns the member that leads the others, or null if this node has no connection to it. */
    Digest leader() {
        return leader;
    }

    /** Returns what other members have done to deceive this one, and the files that prove it. */
    Map<Digest, String> lies() {
        return lies.all();
    }

    /** Returns the latest state that a majority has signed, or null. */
    public LedgerState state() {
        return call(node::state);
    }

    /** Returns {@link #localState} with its proof. If there is none yet, returns {@link #state} with its proof, or null. */
    StateProof proof() {
        return call(() -> {
            if (node.localState() != null) {
                return proof(node.localState(), node.localCertificate());
            }
            return node.state() == null ? null : proof(node.state(), node.certificate());
        });
    }

    /** Returns the state that a receipt contains, with its proof. */
    StateProof proof(final CommitReceipt receipt) {
        return call(() -> proof(receipt.state(), receipt.certificate()));
    }

    private StateProof proof(final LedgerState state, final Certificate certificate) {
        return new StateProof(
                founding.latest(), founding.nonce(), node.history().changes(state), state, certificate);
    }

    /**
     * Submits a command.
     *
     * @return the outcome. It fails if too many commands wait, or if the outcome is unknown.
     */
    CompletableFuture<Outcome> submit(final DirectBuffer command, final boolean withReceipt) {
        final CompletableFuture<Outcome> result = new CompletableFuture<>();
        final long position = submit(command, 0, command.capacity(), withReceipt, outcome -> {
            if (outcome == Outcome.UNKNOWN) {
                result.completeExceptionally(
                        new IOException("the ledger has removed the client of this node. The command"
                                + " may have taken effect. Read the entry before you try again"));
            } else {
                result.complete(outcome);
            }
        });
        if (position == BACK_PRESSURED) {
            result.completeExceptionally(new IOException("too many commands wait for the ledger. Try again"));
        }
        return result;
    }

    /**
     * Changes the map without a majority of the members. They merge the change as soon as this node, or another one that has the change, can
     * reach a majority. The state machine must be an {@link io.venation.ledger.OrderedMap}, or that of {@link NodeContext#ledger()}.
     *
     * @param key   up to 152 bytes.
     * @param value up to 1,024 bytes; null to delete the key.
     * @return the number of nodes that have the change on disk. It fails if the members do not trust each other, or if too many changes wait.
     *     It also fails if the disk is full, or if the node closes. In these two cases, the change can still take effect.
     */
    public CompletableFuture<Integer> putProvisional(final byte[] key, final byte[] value) {
        final byte[] keyCopy = key.clone();
        final byte[] valueCopy = value == null ? null : value.clone();
        return thread.start(result -> {
            try {
                if (!node.provisionalWrites().put(keyCopy, valueCopy, result::complete)) {
                    result.completeExceptionally(
                            new IOException(
                                    node.history().latest().trust() == Epoch.Trust.NOBODY
                                            ? "the members of the ledger do not trust each other, so each change needs two thirds of them"
                                            : "too many provisional changes wait for the ledger. Repair the lines to its members"));
                }
            } catch (final IllegalArgumentException e) {
                result.completeExceptionally(e);
            } catch (final RuntimeException e) { // for example, the disk is full
                result.completeExceptionally(new IOException(
                        "the change is not on disk (" + e.getMessage()
                                + "), but can take effect later. Check the free space, then read the key",
                        e));
            }
        });
    }

    /** Returns how many provisional writes wait for the ledger, as far as this node knows. */
    public int provisionalCount() {
        return call(() -> node.provisionalWrites().waitingCount());
    }

    /** Returns the entries that provisional writes have changed, and how many of these writes the ledger has not merged yet. */
    NodeClient.ProvisionalEntries provisionalEntries(final byte... prefix) {
        return call(() -> new NodeClient.ProvisionalEntries(
                node.provisionalWrites().waitingCount(),
                node.provisionalWrites().changes(prefix)));
    }

    /**
     * Opens the map of a state for the calling thread. The state machine must be an {@link io.venation.ledger.OrderedMap}, or that of
     * {@link NodeContext#ledger()}. This method and the map wait for the thread of the ledger, so do not use them on that thread.
     *
     * @param state from {@link #state}, or from the receipt of a command. The state of a receipt contains that command.
     * @return the map. Read it at once, because the nodes free the frames of old states.
     * @throws io.venation.tree.TreeDamageException if no node has a frame of the state.
     */
    public CertifiedMap map(final LedgerState state) {
        return new CertifiedMap(state, this::frame);
    }

    /** Returns a frame of a state. If this node does not have it, asks others. Returns null if no node has it. */
    byte[] frame(final Digest digest) {
        return frames.frame(digest);
    }

    /** Does the same without other nodes. */
    byte[] ownFrame(final Digest digest) {
        return frames.own(digest);
    }

    /** Passes the valid beacons to a receiver, which runs on the thread of the ledger. */
    void readBeacons(final Consumer<List<Beacon>> then) {
        thread.run(() -> then.accept(node.localState() == null ? List.of() : Beacon.of(store, node.localState())));
    }

    /**
     * Adds the metrics of this ledger and of the media driver. Does not wait for the thread of the ledger.
     *
     * @param members all known nodes.
     */
    void addTo(final Samples samples, final List<Member> members) {
        final long known = height;
        samples.add(Metric.LEDGER_HEIGHT, known);
        samples.add(Metric.LEDGER_UNCOPIED_HEIGHTS, Math.max(0, known - localHeight));
        samples.add(Metric.LEDGER_WAITING_COMMANDS, waitingCount.get());
        final Map<String, Long> lags = new HashMap<>(); // a node can claim the address of another one
        for (final Member member : members) {
            final LedgerProtocol.Report report = reports.get(member.node());
            if (report != null
                    && member.state() != Member.State.REMOVED
                    && (member.state() != Member.State.ALIVE || clock.nanoTime() - report.timeNs() < REPORT_NS)) {
                lags.merge(member.address(), known - Math.clamp(report.height(), 0, known), Math::max);
            }
        }
        lags.forEach((address, lag) -> samples.add(Metric.LEDGER_LAG_HEIGHTS, Map.of(Samples.PEER, address), lag));
        synchronized (shared) {
            if (!isClosed) {
                new CounterMetrics(shared.driver.aeron()).addTo(samples);
            }
        }
    }

    /** Returns the receiver of messages from other nodes. */
    LedgerMessages messages() {
        return messages;
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        clusters.endMembers();
        call(() -> {
            clusters.endClients();
            CloseHelper.quietClose(store);
            thread.end(); // the next action could be for a message, and read the memory of the closed store
            return true;
        });
        CloseHelper.quietCloseAll(host, consensusHost, thread, certificates, frames, site);
        if (site.streams().equals(ClusterStreams.MAIN)) {
            synchronized (shared) { // addTo reads the memory of the driver
                shared.driver.close();
            }
        }
    }
}
