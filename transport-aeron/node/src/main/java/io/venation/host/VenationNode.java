package io.venation.host;

import io.venation.aeron.internal.AeronLibrary;
import io.venation.cam.internal.SnapshotNames;
import io.venation.cam.internal.StoreLedger;
import io.venation.frame.internal.JvmFlags;
import io.venation.host.NodeContext.Broadcast;
import io.venation.host.internal.cluster.ClusterSite;
import io.venation.host.internal.cluster.ClusterStreams;
import io.venation.host.internal.cluster.NodeChannels;
import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.connection.KnownMembers;
import io.venation.host.internal.connection.LocalNode;
import io.venation.host.internal.connection.Peers;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.guest.GuestAdmission;
import io.venation.host.internal.guest.Visitor;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.host.internal.ledger.LedgerMessages;
import io.venation.host.internal.ledger.LedgerResources;
import io.venation.host.internal.ledger.NamedLedgers;
import io.venation.host.internal.request.NodeOperations;
import io.venation.host.internal.request.Requests;
import io.venation.host.internal.runtime.Founding;
import io.venation.host.internal.runtime.KeySigner;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.host.internal.runtime.ProtocolHost;
import io.venation.host.internal.store.FrameMessages;
import io.venation.host.internal.store.NetworkStore;
import io.venation.host.internal.store.NetworkStoreClient;
import io.venation.host.internal.store.StoreAccess;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.metrics.Samples;
import io.venation.node.Signature;
import io.venation.node.internal.Message;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.overlay.internal.BroadcastListener;
import io.venation.overlay.internal.Overlay;
import io.venation.overlay.internal.OverlayCodec;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.SecureListener;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.LoggerFactory;

/**
 * A node of a network. It finds the other nodes, and broadcasts data with a proof of delivery. It authenticates and
 * encrypts all connections, on loopback too. Thread-safe.
 */
public final class VenationNode implements AutoCloseable {
    private static final long IDLE_CHECK_MS = 10_000;
    private static final long START_MS = 10_000;
    private static final int RECENT_LIMIT = 32;
    private static final long PROBLEM_NS = TimeUnit.SECONDS.toNanos(1);
    private static final String NO_STORE =
            "the members of the ledger do not trust each other, so this network has no store. Start the node without --store";

    private final NodeContext context;
    private final NodeFiles directory;
    private final AutoCloseable lock;
    private final Digest id;
    private final Founding founding;
    private final Digest network;
    private final NanoClock clock = SystemNanoClock.INSTANCE;
    private final EpochClock epochClock = SystemEpochClock.INSTANCE;
    private final NodeThread thread;
    private final DatagramKeys datagramKeys = DatagramKeys.ofNodes();
    private final Peers peers;
    private final Requests requests;
    private final OverlayCodec codec = new OverlayCodec();
    private final ProtocolHost host;
    private final SecureListener listener;
    private final NodeChannels channels;
    private final String address;
    private final LocalNode local;
    private final ErrorHandler errors;
    private final AtomicLong problemNs = new AtomicLong(clock.nanoTime() - PROBLEM_NS);

    /** All nodes that the overlay knows. */
    private final KnownMembers members;

    /** Opens when the thread of the node has started the overlay. */
    private final CountDownLatch started = new CountDownLatch(1);
    /** Opens when {@link #ledger} has its final value. */
    private final CountDownLatch ledgerStarted = new CountDownLatch(1);
    /** Held while the node stops. */
    private final Object closing = new Object();
    /** Only the thread of the node uses this field and the next one. */
    private Overlay overlay;

    private final Deque<NodeStatus.Received> recent = new ArrayDeque<>();
    private volatile List<Digest> neighbours = List.of();
    /** Null if the node has none. */
    private volatile HostedLedger ledger;
    /** Null if the main ledger has another state machine than that of {@link NodeContext#ledger()}. */
    private volatile NamedLedgers named;
    /** The same ledgers, as the application uses them. */
    private volatile ClusterLedger publicLedger;

    private volatile Transactions transactions;
    private final Map<String, ClusterLedger> publicNamed = new ConcurrentHashMap<>();
    /** Null if the node does not use it. */
    private volatile NetworkStore store;
    /** Null if the node admits no guests. */
    private volatile GuestAdmission admission;
    /** Null if the node is no guest of a public network. */
    private volatile Visitor visitor;

    private volatile String failure;
    /** Address of the last node that has run in the directory, or null. */
    private String previousAddress;

    private VenationNode(final NodeContext context, final AutoCloseable lock, final Founding founding)
            throws IOException {
        this.context = context;
        this.lock = lock;
        this.founding = founding;
        network = founding.network();
        directory = context.directory;
        errors = error -> report(context.errors, error);
        final KeyDirectory keys = directory.keys();
        final NodeKey key = keys.key();
        id = key.id().digest();
        members = new KnownMembers(key.id(), datagramKeys);
        keys.trustMembers(this::trusted);
        final InetSocketAddress listen = context.listenAddress();
        final InetAddress source = NodeContext.sourceAddress(listen);
        thread = new NodeThread("node", this::publishMembers, errors);
        peers = new Peers(
                id, keys, datagramKeys, members::isMember, source, members::addressOf, thread, this::decode, clock);
        listener = SecureListener.open(
                listen,
                keys,
                peers::accept,
                clock,
                node -> isGuest(node) ? GuestAdmission.CLIENT_LIMIT : SecureListener.CLIENT_LIMIT);
        channels = new NodeChannels(
                datagramKeys,
                key.id(),
                new InetSocketAddress(listen.getAddress(), listener.port()),
                members::addressOf);
        address = context.address != null
                ? context.address
                : context.listen.substring(0, context.listen.lastIndexOf(':') + 1) + listener.port();
        local = new LocalNode(id, address, network, members, this::onProblem);
        requests = new Requests(new Operations(), local, directory, founding, epochClock);
        host = new ProtocolHost(
                new ProtocolHost.Node(
                        id,
                        thread,
                        directory,
                        new KeySigner(key, thread),
                        clock,
                        epochClock,
                        new SecureRandom(),
                        errors),
                NodeFiles.OVERLAY,
                codec,
                peers::send);
    }

    /**
     * Starts a node. A new one first joins a network, or founds one.
     *
     * @param context settings.
     * @return the running node.
     * @throws IOException if the node cannot join or listen, or its directory cannot be used. The message is one line for
     *                     the user.
     * @throws IllegalStateException if a JVM flag or a library is missing. The message names it.
     */
    public static VenationNode launch(final NodeContext context) throws IOException {
        if (context.usesLedger || context.applications != null) {
            requireForLedger();
        } else {
            JvmFlags.require();
        }
        try { // before the node joins a network
            new Member(
                    new Digest(0, 0, 0, 0),
                    context.address == null ? context.listen : context.address,
                    context.zone,
                    0,
                    Signature.NONE,
                    Member.State.ALIVE);
        } catch (final IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        final AutoCloseable lock = context.directory.lock();
        try {
            final DirectoryCheck check =
                    new DirectoryCheck(context.directory, line -> report(context.errors, new IOException(line)));
            check.run(context.invitation != null);
            final Founding founding = FirstStart.foundOrJoin(context);
            check.copyNetwork();
            final VenationNode node = new VenationNode(context, lock, founding);
            try {
                node.start();
                return node;
            } catch (final IOException | RuntimeException e) {
                node.stop();
                throw e;
            }
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietClose(lock);
            throw e;
        }
    }

    /** Checks the JVM flags and the optional libraries that a ledger needs. */
    private static void requireForLedger() {
        try {
            Class.forName("io.aeron.cluster.ConsensusModule", false, VenationNode.class.getClassLoader());
        } catch (final ClassNotFoundException e) {
            throw new IllegalStateException(
                    "A ledger needs the libraries io.aeron:aeron-cluster and net.openhft:chronicle-bytes. Add them to"
                            + " the dependencies of your application; io.venation:bom manages their versions",
                    e);
        }
        AeronLibrary.requireForLedger();
        JvmFlags.requireForStore();
    }

    private void start() throws IOException {
        if (context.usesStore) { // before the overlay starts, so that the others see this node as gone
            NetworkStore.requireFrames(directory, id);
        } else {
            NetworkStore.requireUnused(directory, id);
        }
        directory.invitationKey(); // now, because two commands at once would make two
        previousAddress = directory.lastAddress();
        directory.address(address);
        final Message state = directory.overlayState();
        thread.run(() -> {
            overlay = new Overlay(host, network, address, context.zone, new Listener());
            overlay.onStart(state);
            started.countDown();
        });
        thread.after(IDLE_CHECK_MS, this::closeIdle);
        final Function<RootedStore, StateMachine> applications = context.usesLedger
                ? frames -> new StoreLedger(frames, network, founding.founder())
                : context.applications;
        if (applications != null) {
            final Consumer<String> warnings = LoggerFactory.getLogger(ClusterLedger.class)::warn;
            final LedgerResources shared = LedgerResources.launch(
                    peers, members, channels, () -> neighbours, errors, warnings, context.usesStore);
            ledger = HostedLedger.launch(shared, directory, founding, applications);
            publicLedger = new ClusterLedger(ledger, null);
            if (context.choosesLedgerMembers) {
                ledger.members().chooseMembers(members::zoneOf, members::isRemoved, context.ledgerTrust);
            }
        }
        if (context.usesLedger) {
            named = new NamedLedgers(ledger, directory.keys().key(), errors);
            transactions = new Transactions(named.transactions());
            named.poll();
        }
        if (context.usesStore) {
            store = NetworkStore.launch(
                    local,
                    peers,
                    directory,
                    ledger,
                    () -> admission,
                    TimeUnit.MILLISECONDS.toNanos(context.graceMs),
                    TimeUnit.MILLISECONDS.toNanos(context.connectMs),
                    errors);
            context.copies.ifPresent(store::setCopies);
        }
        if (context.admitsGuests) {
            admission = new GuestAdmission(network, ledger, store, thread, epochClock, context.proofBits);
        }
        ledgerStarted.countDown();
        final Invitation entry = directory.entry();
        if (entry != null) {
            visitor = new Visitor(entry, directory, id, context.proofBits, LowPriority::begin, errors);
        }
    }

    /** Returns the nodes that may connect to this one. */
    private List<TrustedNode> trusted() {
        final GuestAdmission current = admission;
        return current == null
                ? members.trusted()
                : Stream.concat(members.trusted().stream(), current.trusted().stream())
                        .toList();
    }

    /** Returns whether a node is a guest of this one, and no member of the network. */
    private boolean isGuest(final TrustedNode node) {
        final GuestAdmission current = admission;
        return current != null && current.isGuest(node.id()) && !members.isKnown(node);
    }

    private void closeIdle() {
        peers.closeIdle();
        thread.after(IDLE_CHECK_MS, this::closeIdle);
    }

    /** Makes the nodes that the overlay knows visible to all threads. */
    private void publishMembers() {
        if (overlay != null) {
            neighbours = List.copyOf(overlay.neighbours().keySet());
            members.publish(overlay.members());
        }
    }

    /** Decodes a message of any connection, as {@link Peers.Input} describes. */
    Runnable decode(final TrustedNode from, final MessageOutput output, final DirectBuffer message, final int length)
            throws IOException {
        try {
            return dispatch(from, output, message, length);
        } catch (final IndexOutOfBoundsException | IllegalArgumentException e) { // from the decoders of SBE
            throw new IOException(from.name() + " has sent an invalid message", e);
        }
    }

    private Runnable dispatch(
            final TrustedNode from, final MessageOutput output, final DirectBuffer message, final int length)
            throws IOException {
        await(started);
        if (context.admitsGuests && GuestAdmission.isGetWork(message)) {
            await(ledgerStarted); // otherwise the node would answer that its network is not public
        }
        final GuestAdmission current = admission;
        if (current != null
                && RequestCodec.isRequest(message)
                && !members.isKnown(from)
                && current.answer(from, output, message, length)) {
            return null;
        }
        if (FrameMessages.isFor(message)) {
            receiveForStore(from, output, message, length);
            return null;
        }
        if (RequestCodec.isRequest(message)) {
            return requests.decode(from, output, new UnsafeBuffer(message, 0, length));
        }
        final Digest node = from.id().digest();
        if (!members.isKnown(from)) {
            throw new IOException(from.name() + " is not a member of the network");
        }
        final boolean isMember = members.isMember(from); // a removed node reaches only the overlay, which tells it so
        if (isMember && named != null && NamedLedgers.isFor(message)) {
            named.receive(node, message, length);
            return null;
        }
        if (isMember && ledger != null && LedgerMessages.isFor(message)) {
            ledger.messages().receive(node, message, length);
            return null;
        }
        final Message decoded;
        try {
            decoded = codec.decode(message, 0, length);
        } catch (final IllegalArgumentException e) {
            return () -> {}; // a newer version can have sent it
        }
        return () -> overlay.onMessage(node, decoded);
    }

    /** Passes a message on to the store. The thread of this object has no work with it. */
    private void receiveForStore(
            final TrustedNode from, final MessageOutput output, final DirectBuffer message, final int length)
            throws IOException {
        final boolean isOwn = from.id().digest().equals(id); // a command with the key of this node
        if (!FrameMessages.isRequest(message)) { // the sender repeats it, so the connection need not wait for the start
            final boolean isUser =
                    isOwn || !members.isMember(from); // it may send the frames that this node has requested
            final boolean isWriter = isOwn || from.allows(Permission.Kind.STORE_WRITE, "");
            if (store != null && (!isUser || isWriter && !FrameMessages.isOfMember(message))) {
                store.messages().receive(from.id().digest(), output, message, length);
            }
            return;
        }
        await(ledgerStarted);
        final String refusal = isOwn || members.isMember(from)
                ? null
                : directory.keys().refusal(from.id(), FrameMessages.permission(message));
        if (refusal != null) {
            onProblem(refusal);
            AnswerSender.fail(output, "the node does not allow this. It has printed the command that allows it");
        } else if (store == null) {
            AnswerSender.fail(
                    output,
                    "the node does not use the store of the network. Start it with --store: venation node start --store");
        } else {
            store.messages().requireReader(output);
            store.messages().receive(from.id().digest(), output, message, length);
        }
    }

    private static void await(final CountDownLatch latch) throws IOException {
        try {
            if (latch.await(START_MS, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new IOException("the node has not started");
    }

    /** Receives the events of the overlay. */
    private final class Listener implements BroadcastListener {
        @Override
        public void onBroadcast(final Digest origin, final Digest messageId, final Payload payload) {
            final Broadcast broadcast = new Broadcast(origin, messageId, payload.data());
            recent.addFirst(new NodeStatus.Received(epochClock.time(), broadcast));
            if (recent.size() > RECENT_LIMIT) {
                recent.removeLast();
            }
            thread.run(() -> context.onBroadcast.accept(broadcast)); // if it fails, the overlay continues
        }

        /** Otherwise one liar could replace all members of the ledger. While the ledger starts, its members are unknown. */
        @Override
        public boolean mayRemove(final Digest node) {
            return (ledger != null || ledgerStarted.getCount() == 0) && !isProtected(node);
        }

        @Override
        public void onRemoval(final Digest remover) {
            failure = "node " + NodeId.of(remover)
                    + " has removed this node from the network. To join again, start it in a"
                    + " new directory with a new line from `venation node invite`";
        }

        /** The copy of a directory contains the address of the original. */
        @Override
        public void onCopy(final String otherAddress) {
            if (!otherAddress.equals(previousAddress)) {
                onProblem("another process at " + otherAddress + " has the key of this node. Stop it");
                return;
            }
            try {
                directory.address(otherAddress); // so that the next start finds the original too
            } catch (final IOException e) {
                errors.onError(e);
            }
            failure = "another process at " + otherAddress + " has the same key, so " + directory.path()
                    + " is a copy. Start this node in a new directory with a line from `venation node invite`";
        }
    }

    /** Carries out the requests of users. */
    private final class Operations implements NodeOperations {
        @Override
        public String refusal(final boolean wantsStore, final boolean trustsNobody) {
            if (wantsStore && (context.ledgerTrust == Epoch.Trust.NOBODY || ledger != null && ledger.trustsNobody())) {
                return NO_STORE;
            }
            return trustsNobody && context.usesStore
                    ? "this network has a store, so the members of its ledger must trust each other. Start the node without --trust"
                            + " nobody"
                    : null;
        }

        @Override
        public String status() {
            return status(ledger);
        }

        @Override
        public String status(final HostedLedger selected) {
            return context.statusFormat.apply(VenationNode.this.status(selected).join());
        }

        @Override
        public CompletableFuture<NodeClient.Delivery> broadcast(final byte[] data, final long deadlineMs) {
            return VenationNode.this.broadcast(data, deadlineMs);
        }

        @Override
        public CompletableFuture<String> remove(final Digest node, final boolean isForced) {
            return VenationNode.this.remove(node, isForced);
        }

        @Override
        public HostedLedger startedLedger() throws IOException {
            await(ledgerStarted);
            return ledger;
        }

        @Override
        public NamedLedgers namedLedgers() throws IOException {
            return VenationNode.this.namedLedgers();
        }
    }

    /**
     * Returns why the node can no longer take part in the network. The caller then closes it.
     *
     * @return one line for the user, or null.
     */
    public String failure() {
        if (failure == null && ledger != null) {
            failure = ledger.driverFailure();
        }
        if (failure == null && hasNewKey()) {
            failure = directory.path() + FirstStart.NEW_KEY + (context.usesStore ? " --store --dir NEW_DIR" : "");
        }
        return failure == null && context.usesStore && ledger != null && ledger.trustsNobody() ? NO_STORE : failure;
    }

    private boolean hasNewKey() {
        try {
            return !directory.keys().key().id().digest().equals(id);
        } catch (final IOException e) {
            return false; // the connections continue with the old key too
        }
    }

    /** Returns whether a node keeps a ledger whose members do not trust each other. Other nodes must not remove it from the network. */
    boolean isProtected(final Digest node) {
        return ledger != null && ledger.members().isProtected(node);
    }

    /** Returns why a user cannot remove a node from the network, or null. */
    private String removalProblem(final Digest node, final boolean isForced) {
        if (isProtected(node)) {
            return "keeps a ledger whose members do not trust each other. Replace it there first: venation ledger members NODE…";
        }
        if (ledger == null || !losesMajority(ledger.history().latest(), node)) {
            return isForced ? null : lossWithout(node);
        }
        return "without this node, too few members of the ledger would remain. "
                + (ledger.diagnosis().hasLiveQuorum()
                        ? "Replace the node first: venation ledger members NODE…"
                        : "If most of them are lost, run venation ledger recover. Otherwise start them, and replace the node"
                                + " first: venation ledger members NODE…");
    }

    /** Returns what else needs a node, or null. A user can overrule this, because a hostile node could create a ledger for itself. */
    private String lossWithout(final Digest node) {
        final String force = ". To accept the loss, add --force";
        if (store != null && store.isLastHolder(node, holder -> holder.equals(id) || members.isAlive(holder))) {
            return "no other running node has some of its frames. Copy them first: venation node drain NODE" + force;
        }
        return ledgers()
                .filter(each -> losesMajority(each.history().latest(), node))
                .map(each ->
                        "without this node, too few members of a named ledger would remain. Replace the node first:"
                                + " venation ledger members NODE…" + each.arguments() + force)
                .findFirst()
                .orElse(null);
    }

    private boolean losesMajority(final Epoch epoch, final Digest removed) {
        final long remaining = epoch.members().stream()
                .filter(member -> !member.equals(removed) && (member.equals(id) || members.isAlive(member)))
                .count();
        return epoch.members().contains(removed)
                && 2 * remaining <= epoch.members().size();
    }

    /** Returns the main ledger and the named ones. */
    private Stream<HostedLedger> ledgers() {
        return Stream.concat(Stream.ofNullable(ledger), named == null ? Stream.empty() : named.all());
    }

    /** Returns what all ledgers know about other nodes. */
    private Map<Digest, String> ofAllLedgers(final Function<HostedLedger, Map<Digest, String>> findings) {
        final Map<Digest, String> all = new HashMap<>();
        ledgers().map(findings).forEach(found -> found.forEach(all::putIfAbsent));
        return all;
    }

    /** Reports a problem that other processes can cause. Reports at most one per second, so they cannot fill the log. */
    private void onProblem(final String problem) {
        final long lastNs = problemNs.get();
        final long nowNs = clock.nanoTime();
        if (nowNs - lastNs >= PROBLEM_NS && problemNs.compareAndSet(lastNs, nowNs)) {
            errors.onError(new IOException(problem));
        }
    }

    /** Reports an error. The log can be on the full disk that is the error. */
    private static void report(final ErrorHandler handler, final Throwable error) {
        try {
            NodeThread.runInside(() -> handler.onError(error));
        } catch (final RuntimeException e) {
            // the node continues without a log
        }
    }

    /**
     * Removes another node from the network. With a store, this also frees the names of its key, which can be that of a user without a node.
     *
     * @return completes with null when the overlay has the removal on disk, or with the reason why this node refuses it.
     */
    CompletableFuture<String> remove(final Digest node, final boolean isForced) {
        return thread.start(result -> remove(node, isForced, result::complete));
    }

    private void remove(final Digest node, final boolean isForced, final Consumer<String> then) {
        final boolean isMember =
                overlay.members().stream().anyMatch(member -> member.node().equals(node));
        final TrustedNode listed = directory.keys().trustedOrNone().find(NodeId.of(node));
        final boolean isInvited = listed != null && listed.allows(Permission.Kind.MEMBER, "");
        final String problem = node.equals(id) || !isMember && !isInvited && store == null
                ? "is not another node of the network. List them: venation node status"
                : removalProblem(node, isForced);
        if (problem != null) {
            then.accept(problem);
            return;
        }
        // Also an unknown key: the overlay forgets a node after a week, but its inviter does not.
        overlay.remove(node, () -> then.accept(null));
        if (store != null) {
            store.lose(node);
        }
    }

    private NodeStatus currentStatus(final StoreStatus stored, final HostedLedger selected) {
        final List<Member> all = overlay == null ? List.of() : overlay.members();
        final Map<Digest, String> problems = new HashMap<>();
        for (final Member member : all) {
            final String problem = peers.problem(member.node());
            if (problem != null) {
                problems.put(member.node(), problem);
            }
        }
        blockedPorts().reversed().forEach(blocked -> problems.put(blocked.node(), blocked.message()));
        final Samples counters = new Samples();
        peers.counters().addTo(counters);
        if (ledger != null) {
            ledger.addTo(counters, all);
        }
        return new NodeStatus(
                network,
                id,
                all,
                overlay == null ? Map.of() : overlay.neighbours(),
                problems,
                ofAllLedgers(HostedLedger::lies),
                ofAllLedgers(each -> each.members().invalidMessages()),
                overlay == null ? Map.of() : overlay.suspected(),
                selected == null ? List.of() : selected.members().plannedChanges(),
                selected == null ? null : selected.leader(),
                visitor != null ? visitor.status() : admission == null ? null : admission.status(),
                stored,
                List.copyOf(recent),
                counters);
    }

    /** Broadcasts on the thread of the node. */
    private void broadcast(final Payload payload, final long deadlineMs, final Consumer<NodeClient.Delivery> onResult) {
        final long startNs = clock.nanoTime();
        overlay.broadcast(
                payload,
                deadlineMs,
                certificate -> onResult.accept(new NodeClient.Delivery(
                        (int) overlay.members().stream()
                                .filter(member -> member.state().compareTo(Member.State.GONE) < 0)
                                .count(),
                        certificate.signatures().size(),
                        clock.nanoTime() - startNs,
                        certificate)));
    }

    /**
     * Sends data to all nodes.
     *
     * @param data       up to 12,288 bytes.
     * @param deadlineMs time until the result, if not all nodes confirm before. A time of more than 30 s counts as 30 s.
     * @return the nodes that have the data, each with its signature. If the node closes first, an {@link IllegalStateException}.
     */
    public CompletableFuture<NodeClient.Delivery> broadcast(final byte[] data, final long deadlineMs) {
        final Payload payload = Payload.of(data);
        return thread.start(result -> broadcast(payload, deadlineMs, result::complete));
    }

    /**
     * Makes an invitation for new nodes.
     *
     * @param durationMs how long it is valid. It expires up to an hour later.
     * @return the invitation, which contains a secret.
     * @throws IOException if the directory of the node cannot be written.
     */
    public Invitation invite(final long durationMs) throws IOException {
        return directory.invite(epochClock.time() + durationMs);
    }

    /**
     * Returns the main ledger of the network.
     *
     * @return null if {@link NodeContext#ledger} has not been called.
     */
    public ClusterLedger ledger() {
        return publicLedger;
    }

    /** Returns the members of the main ledger, without waiting for it. Empty if this node does not use the ledger. */
    public List<NodeId> ledgerMembers() {
        return ledger == null
                ? List.of()
                : ledger.history().latest().members().stream().map(NodeId::of).toList();
    }

    /**
     * Returns the UDP ports that a ledger needs and cannot reach, at this node or at others. Does not wait for the ledgers.
     *
     * <p>Nodes test their paths only while one of them has no contact with the members. A result appears after about 15 s.
     *
     * @return one entry for each node and ledger, those of the main ledger first.
     */
    public List<BlockedPorts> blockedPorts() {
        return ledgers()
                .flatMap(each -> each.diagnosis().blockedPorts().stream())
                .toList();
    }

    /**
     * Returns a named ledger. It keeps a map, and accepts the commands of an {@link io.venation.ledger.OrderedMap}. The node closes it.
     *
     * @param name of the ledger. If this node does not know it yet, the method waits for up to three seconds.
     * @throws IOException if there is no such ledger, or if {@link NodeContext#ledger()} has not been called.
     */
    public ClusterLedger ledger(final String name) throws IOException {
        final HostedLedger found = namedLedgers().find(name);
        // after a recovery of the main ledger, the name can belong to another ledger
        return publicNamed.compute(
                name, (_, known) -> known != null && known.hosted() == found ? known : new ClusterLedger(found, named));
    }

    /**
     * Creates a named ledger, and waits until it works. This node must be a member of the main ledger. If the ledger exists with the same first
     * members, nothing changes.
     *
     * @param name    see {@link LedgerDefinition#NAME_RULE}.
     * @param members its first ones. Only {@link ClusterLedger#replaceMembers} changes them.
     * @param trust   whom they trust. It determines the possible numbers of members.
     * @return 0 if the ledger works. If the members of the main ledger do not trust each other, the number of those that must still make the
     *     same call.
     * @throws IOException if the ledger cannot be created, or does not answer. The message is one line for the user.
     */
    public int createLedger(final String name, final List<NodeId> members, final Epoch.Trust trust) throws IOException {
        return namedLedgers().create(name, members, trust);
    }

    /**
     * Returns the object that changes and reads several named ledgers together. The node closes it.
     *
     * @throws IOException if {@link NodeContext#ledger()} has not been called.
     */
    public Transactions transactions() throws IOException {
        namedLedgers(); // fails if there are none
        return transactions;
    }

    /** Returns the UDP ports that the members of a named ledger use if they trust each other, as distances from the port of a node. */
    public static List<Integer> portOffsets(final LedgerDefinition named) {
        return new ClusterStreams(named.number())
                .logPorts()
                .map(port -> port - ClusterSite.PORT)
                .boxed()
                .toList();
    }

    /** Returns the named ledgers. Waits while they start. */
    private NamedLedgers namedLedgers() throws IOException {
        await(ledgerStarted);
        if (named == null) {
            throw new IOException(
                    "the node has no named ledgers. Start it with --ledger: venation node start --ledger");
        }
        return named;
    }

    /**
     * Returns a new object for the calling thread that reads and writes the store of the network.
     *
     * @throws IllegalStateException if {@link NodeContext#store} has not been called.
     */
    public DistributedCAM cam() {
        return new DistributedCAM(new NetworkStoreClient(requireStore()));
    }

    /**
     * Reads a frame of the network's store, and verifies it. Waits for other nodes if necessary. Any thread, but not in a
     * callback of this node or its ledger.
     *
     * @param digest of the frame.
     * @return a copy of its 12,288 bytes. Null if no node has provided it, or if this node is closed.
     * @throws IllegalStateException if {@link NodeContext#store} has not been called.
     */
    public byte[] frame(final Digest digest) {
        return requireStore()
                .copyOf(digest)
                .completeOnTimeout(null, StoreAccess.SILENCE_MS, TimeUnit.MILLISECONDS)
                .exceptionally(e -> null)
                .join();
    }

    /**
     * Finds the snapshot that has a name in the network's store now. Any thread, but not in a callback of this node or its ledger.
     *
     * @param name of the snapshot.
     * @return its digest, or null if there is none.
     * @throws IOException if the ledger does not answer.
     */
    public Digest snapshot(final String name) throws IOException {
        return SnapshotNames.snapshot(requireStore().ledger()::get, name);
    }

    /**
     * Does the same without other nodes, if the copy of the ledger at this node has the name. The result can be about a second old. It is
     * older if this node is cut off, or sends many provisional writes.
     */
    public Digest staleSnapshot(final String name) throws IOException {
        requireStore();
        final LedgerState state = ledger.states().localState();
        final Digest known = state == null
                ? null
                : SnapshotNames.snapshot(new CertifiedMap(state, ledger.states()::frame)::get, name);
        return known == null ? snapshot(name) : known;
    }

    NetworkStore requireStore() {
        if (store == null) {
            throw new IllegalStateException("the node was launched without NodeContext.store()");
        }
        return store;
    }

    /** Returns the other nodes for a media driver of this one. */
    NodeChannels channels() {
        return channels;
    }

    /** Returns this node as its parts see it. */
    LocalNode local() {
        return local;
    }

    /** Returns the id of the node. */
    public NodeId id() {
        return NodeId.of(id);
    }

    /** Returns how the network began. */
    Founding founding() {
        return founding;
    }

    /** Returns the id of the network. */
    public Digest network() {
        return network;
    }

    /** Returns {@code HOST:PORT} at which other nodes reach this one. */
    public String address() {
        return address;
    }

    /**
     * Returns what this node knows about the network. If it uses the store, it first asks the other nodes how much they store, for up to a
     * second.
     */
    public CompletableFuture<NodeStatus> status() {
        return status(ledger);
    }

    /** Does the same, with the leader and the planned changes of a certain ledger. */
    private CompletableFuture<NodeStatus> status(final HostedLedger selected) {
        final NetworkStore current = store;
        final CompletableFuture<StoreStatus> stored =
                current == null ? CompletableFuture.completedFuture(null) : current.status();
        return stored.thenCompose(known -> thread.call(() -> currentStatus(known, selected)));
    }

    /** Stops the node. The others notice it after some seconds. In a callback of a node, the method returns before the node has stopped. */
    @Override
    public void close() {
        if (NodeThread.isInside()) { // it would wait for itself
            Thread.ofPlatform().daemon(false).name("close").start(this::stop);
        } else {
            stop();
        }
    }

    private void stop() {
        synchronized (closing) {
            CloseHelper.quietCloseAll(visitor, store, named, ledger, listener, peers, thread, host, lock);
        }
    }
}
