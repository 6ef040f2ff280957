package io.venation.host;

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
import io.venation.ledger.Beacon;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerClient;
import io.venation.ledger.LedgerCodec;
import io.venation.ledger.LedgerNode;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.ledger.StateProof;
import io.venation.node.Certificate;
import io.venation.node.Message;
import io.venation.receipt.Digest;
import io.venation.security.DatagramKeys;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The ledger of a network, as one of its nodes uses it. An Aeron Cluster orders the commands of each epoch. If the members do not trust
 * each other, {@link ConsensusClusters} does it instead.
 *
 * <pre>
 *   submit ─► LedgerNode ─► ClusterClient ══► cluster ══► LedgerService ─► LedgerNode   at each member
 *                 ▲                                            │
 *                 └───────────── answers, receipts ────────────┘
 * </pre>
 *
 * <p>Thread-safe. The outcomes arrive on the thread of the ledger. Do not call {@link #epoch} or {@link #state} on that thread,
 * or after {@link #close}: they wait for the thread.
 */
public final class ClusterLedger implements Ledger, AutoCloseable {
    private static final String EPOCHS = "epochs";
    private static final String CONSENSUS = "consensus";
    /** System property of {@code venation try}: this node lies to the other members while a file with this name exists. */
    private static final String LIE = "io.venation.lie";
    /** Time between two turns while the node connects to a cluster. */
    private static final long CONNECT_MS = 5;

    private static final long IDLE_MS = 100;
    private static final long KEEP_MS = 1_000;
    private final Peers peers;
    private final NodeDirectory directory;
    private final Digest self;
    private final Founding founding;
    private final ErrorHandler errors;
    private final EmbeddedDriver driver;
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
    private final EpochPlan plan;
    private volatile boolean isClosed;
    /** See {@link #leader}. */
    private volatile Digest leader;
    /** See {@link #plannedChanges}. */
    private volatile List<PlannedChange> changes = List.of();
    /** Only the thread of the ledger uses this field and the next ones. */
    private MappedFrameStore store;

    private LedgerNode node;
    private WorkSignal.Listener answers;
    private boolean isConnecting;
    /**
     * Submit commands to the node, in order. The node can be full before {@link #waitingCount} reaches its limit, because it
     * keeps finished commands until all earlier ones are finished.
     */
    private final Queue<LongSupplier> submitted = new ConcurrentLinkedQueue<>();

    /** Whether the thread of the ledger will look for submitted commands soon. */
    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** Number of commands without an outcome, and of all commands. */
    private int waitingCount;

    private long submittedCount;

    private ClusterLedger(
            final VenationNode owner,
            final Peers peers,
            final NodeDirectory directory,
            final Supplier<List<Digest>> neighbours,
            final ErrorHandler errors)
            throws IOException {
        this.peers = peers;
        this.directory = directory;
        this.errors = errors;
        final NodeChannels channels = owner.channels();
        self = owner.id().digest();
        founding = owner.founding();
        lies = new ProvenLies(directory.evidence(), errors);
        driver = EmbeddedDriver.launch(
                LineOptions.ofProperties(), EmbeddedDriver.LOCAL_SILENCE_NS, new DatagramKeys(), channels);
        try {
            site = new ClusterSite(driver, channels.name(), directory(directory), errors);
        } catch (final RuntimeException e) {
            driver.close();
            throw new IOException(
                    "cannot start the ledger at UDP port "
                            + channels.address(channels.name()).getPort() + ": " + e.getMessage(),
                    e);
        }
        thread = new NodeThread("ledger", () -> {}, errors);
        final NodeKey key = directory.keys().key();
        final ProtocolHost.Node shared = new ProtocolHost.Node(
                self,
                thread,
                directory,
                new KeySigner(key, thread),
                clock,
                SystemEpochClock.INSTANCE,
                new SecureRandom(),
                errors);
        host = new ProtocolHost(shared, EPOCHS, codec, peers::send);
        consensusHost = new ProtocolHost(shared, CONSENSUS, consensusCodec, peers::send);
        clusters = new EpochClusters(
                site, channels, peers, directory, thread, clock, self, () -> node, () -> store.force());
        final String lie = System.getProperty(LIE);
        consensus = new ConsensusClusters(
                lie == null
                        ? consensusHost
                        : new LyingHost(consensusHost, clusters::others, () -> Files.exists(Path.of(lie))),
                clusters,
                () -> node,
                Committee.TURN_LENGTH,
                lies::add);
        plan = new EpochPlan(
                thread, clock, clusters, self, () -> node, () -> lies.all().keySet());
        final Supplier<List<Digest>> sources =
                () -> Stream.concat(clusters.others().stream(), neighbours.get().stream())
                        .distinct()
                        .toList(); // the members have new frames first
        frames = new LedgerFrames(peers, thread, () -> store, sources);
        messages = new LedgerMessages(thread, frames, plan, consensus, () -> node);
    }

    private static Path directory(final NodeDirectory directory) {
        return directory.path().resolve("ledger");
    }

    /** Starts the ledger of a node. */
    static ClusterLedger launch(
            final VenationNode owner,
            final Peers peers,
            final NodeDirectory directory,
            final Function<RootedStore, StateMachine> applications,
            final Supplier<List<Digest>> neighbours,
            final ErrorHandler errors)
            throws IOException {
        final ClusterLedger ledger = new ClusterLedger(owner, peers, directory, neighbours, errors);
        try {
            ledger.call(() -> ledger.start(owner.founding().history(), applications, neighbours));
            return ledger;
        } catch (final CompletionException e) {
            ledger.close();
            throw new IOException(directory(directory) + ": " + e.getCause().getMessage(), e);
        }
    }

    private boolean start(
            final EpochHistory founding,
            final Function<RootedStore, StateMachine> applications,
            final Supplier<List<Digest>> neighbours) {
        final FrameKernels kernels = Kernels.select();
        final Message state;
        final Message consensusState;
        try {
            state = host.state();
            consensusState = consensusHost.state();
            store = MappedFrameStore.open(
                    directory(directory).resolve("store"), kernels, StoreOptions.DEFAULT, StoreListener.NONE);
        } catch (final IOException e) {
            throw new CompletionException(e);
        }
        try {
            StateSweep.run(store, kernels);
        } catch (final IllegalStateException e) { // the old states stay
            errors.onError(e);
        }
        node = new LedgerNode(host, founding, store, kernels, applications, frames.others(), consensus, neighbours);
        consensus.onStart(consensusState);
        node.onStart(state);
        answers = site.signal().newListener(this::wakeSoon);
        keep();
        turn();
        return true;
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
        clusters.others().forEach(peers::keep);
        announce();
        clusters.endOthers();
        plan.renew();
        node.lies().forEach((liar, evidence) -> {
            if (!lies.isKnown(liar)) {
                lies.add(Evidence.parse(evidence));
            }
        });
        changes = changes();
    }

    /** Returns whether the members of the ledger do not trust each other, as far as this node knows. */
    boolean trustsNobody() {
        return node.history().latest().trust() == Epoch.Trust.NOBODY;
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

    /** Tells the members that this node can keep the ledger. A member that has failed must not do so. */
    private void announce() {
        final Epoch latest = node.history().latest();
        if (clusters.isRunning(latest)
                || latest.trust() == Epoch.Trust.NOBODY
                || !latest.members().contains(self)) {
            plan.onPresent(self);
            final byte[] message = Requests.encodeCluster(
                    (buffer, header) -> new PresentEncoder().wrapAndApplyHeader(buffer, 0, header));
            clusters.others().forEach(member -> peers.send(member, message));
        }
        if (clusters.hasLostLog(latest)) {
            final byte[] message = Requests.encodeCluster(
                    (buffer, header) -> new LogLostEncoder().wrapAndApplyHeader(buffer, 0, header));
            clusters.others().forEach(member -> peers.send(member, message));
        }
    }

    /**
     * Replaces the members from now on, whenever this node leads the ledger and {@link MemberChoice} finds better ones.
     *
     * @param zones returns the zone of a node.
     * @param trust whom the members trust.
     */
    void chooseMembers(final Function<Digest, String> zones, final Epoch.Trust trust) {
        thread.run(() -> plan.chooseMembers(zones, trust));
    }

    /** Works every {@value #IDLE_MS} ms. While commands wait, {@link #answers} wakes the thread more often. */
    private void turn() {
        thread.after(IDLE_MS, this::turn);
        work();
    }

    private void work() {
        final long seen = site.signal().count();
        final boolean isConnected = clusters.poll();
        final Epoch latest = node.history().latest();
        leader = latest.trust() == Epoch.Trust.MEMBERS ? clusters.leader(latest) : consensus.leader(latest);
        while (!submitted.isEmpty() && submitted.peek().getAsLong() != BACK_PRESSURED) {
            submitted.remove();
        }
        if (node.sendCommands()) {
            answers.runAfter(seen);
        }
        if (!isConnected && !isConnecting) {
            isConnecting = true;
            thread.after(CONNECT_MS, () -> {
                isConnecting = false;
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
        if (waitingCount == LedgerClient.COMMAND_COUNT_LIMIT) {
            return BACK_PRESSURED;
        }
        waitingCount++;
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
        command.getBytes(offset, copy, 0, length);
        final Consumer<Outcome> finish = outcome -> {
            finish();
            try {
                then.accept(outcome);
            } catch (final RuntimeException | Error e) { // the ledger continues
                errors.onError(e);
            }
        };
        submitted.add(() -> node.submit(copy, 0, length, withReceipt, finish));
        wakeSoon();
        return submittedCount++;
    }

    /** Lets the thread of the ledger work soon, unless it will do so anyway. Any thread. */
    private void wakeSoon() {
        if (!isWoken.getAndSet(true)) {
            thread.run(this::wake);
        }
    }

    private void wake() {
        isWoken.set(false);
        work();
    }

    private synchronized void finish() {
        waitingCount--;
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
     * @param trust whom they trust.
     */
    public void replaceMembers(final List<NodeId> nodes, final Epoch.Trust trust) {
        final List<Digest> next = nodes.stream().map(NodeId::digest).toList();
        thread.run(() -> plan.replaceMembers(next, trust));
    }

    /**
     * Continues the ledger after a majority of its members was lost for good. All commands after the last state of this node are
     * lost. This node must be a member. The lost members must stay off until this call: if one of them returns later, it ends its
     * cluster, and keeps its log.
     *
     * @param nodes the next members, up to 7, with this node. A majority of them must run.
     * @return false if this node cannot recover the ledger, because it is no member, or has no state.
     */
    public boolean recover(final List<NodeId> nodes) {
        final List<Digest> next = nodes.stream().map(NodeId::digest).toList();
        return call(() -> {
            plan.cancel();
            return node.recover(next);
        });
    }

    /** Returns the members that take part in the latest epoch. */
    List<Digest> runningMembers() {
        return call(plan::runningMembers);
    }

    /** Returns the best members after the loss of a majority. */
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
                founding.founder(), founding.nonce(), node.history().changes(state), state, certificate);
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
                        new IOException("the node had no connection to the ledger for a day. The command"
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
     */
    public CompletableFuture<Integer> putProvisional(final byte[] key, final byte[] value) {
        final CompletableFuture<Integer> result = new CompletableFuture<>();
        thread.run(() -> {
            try {
                if (!node.provisionalWrites().put(key, value, result::complete)) {
                    result.completeExceptionally(
                            new IOException(
                                    node.history().latest().trust() == Epoch.Trust.NOBODY
                                            ? "the members of the ledger do not trust each other, so each change needs two thirds of them"
                                            : "too many provisional changes wait for the ledger. Repair the lines to its members"));
                }
            } catch (final RuntimeException e) { // for example, the disk is full
                result.completeExceptionally(e);
            }
        });
        return result;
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
        CloseHelper.quietCloseAll(host, consensusHost, thread, frames, site, driver);
    }
}
