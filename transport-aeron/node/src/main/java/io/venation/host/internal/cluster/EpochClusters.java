package io.venation.host.internal.cluster;

import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.internal.codec.cluster.ReceiptEncoder;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.Clusters;
import io.venation.ledger.internal.LedgerNode;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.internal.HostAddresses;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.NanoClock;

/**
 * Runs the clusters of the latest epochs on this node: their members, if this node is one, and a client for each.
 *
 * <p>One thread, that of the ledger, unless a method says otherwise.
 */
public final class EpochClusters implements Clusters {
    private static final long RETRY_MS = 1_000;
    /** Most nodes in {@link #invalidMessages}. */
    private static final int INVALID_LIMIT = 1_000;

    /** Time for the overlay to learn the addresses of new members. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(3);
    /** Time between two messages to the next members. */
    private static final long PREPARE_MS = 100;
    /** Time for an attempt to begin the next epoch. */
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(20);

    /** A member of an epoch that runs on this node. */
    private record Running(LedgerService service, EpochMember member) {}

    private final ClusterSite site;
    private final NodeChannels channels;
    private final BiConsumer<Digest, byte[]> output;
    private final MemberFiles files;
    private final NodeThread thread;
    private final NanoClock clock;
    private final Digest self;
    private final Supplier<LedgerNode> node;
    private final Runnable forceStore;
    private final ExecutorService disk =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

    /** See {@link ClusterClient}. */
    private final ExecutorService connections = Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().daemon().name("ledger-client").factory());

    /** Starts and ends members. A virtual thread would occupy one of the few carrier threads, which also send the messages to other nodes. */
    private final Executor changes = new ThreadPoolExecutor(
            0,
            1,
            2 * RETRY_MS,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            work -> Thread.ofPlatform().daemon().name("ledger-members").unstarted(() -> NodeThread.runInside(work)));

    /** The lock of this map excludes all other changes of the members. */
    private final Map<Epoch, Running> running = new ConcurrentHashMap<>();
    /** By log: when its deletion has failed. The lock of {@link #running} protects it. */
    private final Map<File, Long> failedNs = new HashMap<>();

    /** See {@link #invalidMessages}. */
    private final Map<Digest, String> invalid = new ConcurrentHashMap<>();

    private volatile boolean isClosed;
    /** The epochs whose clusters this node needs. */
    private volatile List<Epoch> needed = List.of();

    private final Map<Epoch, ClusterClient> clients = new HashMap<>();
    /** The service of each epoch whose member this node has started. {@link #running} can get it only after the first entry. */
    private final Map<Epoch, LedgerService> started = new HashMap<>();
    /** Run when the store is durable. */
    private final List<Runnable> waiting = new ArrayList<>();

    /** The next epoch to which this node connects, or null. */
    private Epoch planned;

    private boolean isForcing;
    /** The epoch in which this node cannot take part, because it has lost the log; or null. */
    private volatile Epoch lost;
    /** The last attempt to begin an epoch: the number of the epoch, and the time of the attempt. */
    private long preparedEpoch;

    private long preparedNs;
    /** The latest epoch for whose members this node has waited, since {@link #waitNs}. */
    private long waitEpoch;

    private long waitNs;

    /**
     * Creates an object without clusters.
     *
     * @param site       for the members.
     * @param channels   of this node.
     * @param output     sends messages to other nodes.
     * @param files      record what this node has joined and signed.
     * @param thread     of the ledger.
     * @param clock      for the time limits.
     * @param self       id of this node.
     * @param node       returns the ledger of this node.
     * @param forceStore makes its store durable, on another thread.
     */
    public EpochClusters(
            final ClusterSite site,
            final NodeChannels channels,
            final BiConsumer<Digest, byte[]> output,
            final MemberFiles files,
            final NodeThread thread,
            final NanoClock clock,
            final Digest self,
            final Supplier<LedgerNode> node,
            final Runnable forceStore) {
        this.site = site;
        this.channels = channels;
        this.output = output;
        this.files = files;
        this.thread = thread;
        this.clock = clock;
        this.self = self;
        this.node = node;
        this.forceStore = forceStore;
    }

    /**
     * Returns whether this node takes part in epochs with this trust. Members that trust each other can use each other's archives, and so reach
     * other ledgers. So a named ledger of strangers never runs on Aeron Cluster. Any thread.
     */
    public boolean allows(final Epoch.Trust trust) {
        return trust == Epoch.Trust.NOBODY
                || site.streams().equals(ClusterStreams.MAIN)
                || node.get().history().epochs().getFirst().trust() == Epoch.Trust.MEMBERS;
    }

    /** Lets the members of the needed epochs take part in their clusters. */
    public void allow() {
        needed = node.get().epochs();
        channels.allow(
                site.streams(),
                needed.stream()
                        .filter(epoch -> epoch.trust() == Epoch.Trust.MEMBERS && allows(epoch.trust()))
                        .flatMap(epoch -> EpochMember.names(epoch).stream())
                        .collect(Collectors.toSet()));
    }

    /** Returns the other nodes that run the clusters, those of the earliest epoch first. They have its state. Any thread. */
    public List<Digest> others() {
        return needed.stream()
                .flatMap(epoch -> {
                    final List<Digest> members = new ArrayList<>(epoch.members());
                    Collections.rotate(members, (int) self.word0()); // so that not all nodes use the same member first
                    return members.stream();
                })
                .distinct()
                .filter(member -> !member.equals(self))
                .toList();
    }

    /** Returns whether the member of this node runs. */
    public boolean isRunning(final Epoch epoch) {
        return running.containsKey(epoch);
    }

    /** Returns whether all clients of this node are connected, and all its members have finished their elections. */
    public boolean hasContact() {
        return clients.values().stream().allMatch(ClusterClient::isConnected)
                && needed.stream()
                        .filter(epoch -> epoch.trust() == Epoch.Trust.MEMBERS
                                && epoch.members().contains(self))
                        .map(running::get)
                        .allMatch(member -> member != null && !member.service.isElecting());
    }

    /** See {@link ClusterSite#takeMissedLogCount}. */
    public int takeMissedLogCount() {
        return site.takeMissedLogCount();
    }

    /** Returns whether this node has lost the log of an epoch, or a part of it. */
    public boolean hasLostLog(final Epoch epoch) {
        return epoch.equals(lost) || site.isDamaged(EpochMember.directory(site, epoch));
    }

    /** Returns how long the member of this node needed to apply the log of an epoch. A restart takes about as long. */
    public long appliedNs(final Epoch epoch) {
        final Running member = running.get(epoch);
        return member == null ? 0 : member.service.appliedNs();
    }

    /** Returns the length of the log of an epoch in bytes, if the member of this node runs. */
    public long logLength(final Epoch epoch) {
        final Running member = running.get(epoch);
        return member == null ? 0 : member.service.logLength();
    }

    /** Returns the member that leads an epoch, or null if this node has no connection to it. */
    public Digest leader(final Epoch epoch) {
        final ClusterClient client = clients.get(epoch);
        return client == null ? null : client.leader(epoch);
    }

    /** Connects to the members of the next epoch, because this node sends commands to those of the current one. */
    private void onPlanned(final Epoch next) {
        planned = next.trust() == Epoch.Trust.MEMBERS ? next : null;
        node.get().prepare(next);
        allow();
    }

    /** Receives the answers of the clusters. Returns whether all clients are connected. */
    public boolean poll() {
        if (planned != null && needed.contains(planned)) {
            client(planned);
        }
        List.copyOf(clients.values()).forEach(ClusterClient::poll);
        return clients.values().stream().allMatch(ClusterClient::isConnected);
    }

    /** Ends all clusters that the ledger no longer needs. Deletes their logs, except those with commands that a recovery has lost. */
    public void endOthers() {
        for (final Epoch epoch : List.copyOf(clients.keySet())) {
            if (!needed.contains(epoch)) {
                clients.remove(epoch).close();
            }
        }
        started.keySet().retainAll(needed);
        final EpochHistory history = node.get().history();
        final List<Epoch> known = needed;
        changes.execute(() -> endOthers(history, known)); // a service can wait for the thread of the ledger
    }

    private void endOthers(final EpochHistory history, final List<Epoch> known) {
        synchronized (running) { // which can take a while
            if (!known.equals(needed)) { // the history can lack a recovery, after which a log must stay
                return;
            }
            for (final Epoch epoch : List.copyOf(running.keySet())) {
                if (!known.contains(epoch)) {
                    running.remove(epoch).member.close();
                    if (history.hasLostCommands(epoch.number())) {
                        site.errors()
                                .onError(new IOException(site.directory()
                                        + ": the ledger was recovered without the last commands of this member. Their log stays"
                                        + " here"));
                    }
                }
            }
            final long latest = history.latest().number();
            final List<File> kept = known.stream()
                    .map(epoch -> EpochMember.directory(site, epoch))
                    .toList();
            final Epoch last = known.getLast();
            for (final File log : EpochMember.logs(site.directory())) {
                final long number = EpochMember.epochNumber(log);
                final boolean isOver = number <= latest
                        || number == last.number()
                                && EpochMember.attempt(log) < last.attempt(); // it can no longer begin
                if (!isClosed && isOver && !kept.contains(log) && !history.hasLostCommands(number)) {
                    deleteLog(log);
                }
            }
        }
    }

    /** A failure can take seconds, in which no member can start. So the next attempt waits for a minute. */
    private void deleteLog(final File log) {
        failedNs.values().removeIf(timeNs -> clock.nanoTime() - timeNs > TimeUnit.MINUTES.toNanos(1));
        if (!failedNs.containsKey(log)) {
            EpochMember.deleteLog(site, log);
            if (log.exists()) {
                failedNs.put(log, clock.nanoTime());
            }
        }
    }

    @Override
    public void start(final Epoch epoch) {
        if (!isClosed && allows(epoch.trust()) && areKnown(epoch) && !started.containsKey(epoch)) {
            final LedgerService service = new LedgerService(node.get(), thread, site.streams(), epoch);
            started.put(epoch, service);
            allow();
            final EpochHistory history = node.get().history();
            changes.execute(() -> launch(epoch, history, service));
        }
    }

    /**
     * Returns whether this node knows the addresses of all members, or has waited for three seconds. The network may have forgotten a
     * member that is gone. The cluster also works without an address, but needs up to six seconds to use a new one.
     */
    private boolean areKnown(final Epoch epoch) {
        if (epoch.number() > waitEpoch) {
            waitEpoch = epoch.number();
            waitNs = clock.nanoTime();
        }
        return EpochMember.names(epoch).stream().allMatch(channels::isKnown) || clock.nanoTime() - waitNs > WAIT_NS;
    }

    /**
     * Records that this node joins an epoch. If it was a member before, and has lost the log, it must wait for the next epoch.
     * Otherwise it could help to elect a leader without the latest commands. Runs on {@link #changes}.
     */
    private boolean mayJoin(final Epoch epoch, final EpochHistory history) {
        try {
            final File log = EpochMember.directory(site, epoch);
            if (files.record().isNew(epoch, history) && (log.exists() || !files.isNamedAsJoined(epoch))) {
                EpochMember.makeLog(site, epoch);
                files.join(epoch, history);
                return true;
            }
            final boolean hasLog = log.exists() && !site.isDamaged(log);
            // The logs of earlier epochs are deleted. The record knows them even if the node has lost its history.
            if (!hasLog && epoch.equals(history.latest()) && !files.record().hasLeft(epoch)) {
                lost = epoch;
                site.errors()
                        .onError(
                                new IOException(
                                        files.damage(log)
                                                        .map(cause -> cause + ", so")
                                                        .orElse(site.directory() + ":")
                                                + " the log of the ledger is lost. "
                                                + (epoch.members().size() > 2
                                                        ? "This node keeps the ledger again when the other members have begun a new log"
                                                        : "Unless the members have changed, continue from the last signed state: venation ledger recover")));
            }
            if (!hasLog && epoch.number() > history.latest().number()) { // report it when the epoch begins
                thread.after(RETRY_MS, () -> started.remove(epoch));
            }
            return hasLog;
        } catch (final IOException e) { // for example, the disk is full
            site.errors().onError(e);
            thread.after(RETRY_MS, () -> started.remove(epoch));
            return false;
        }
    }

    /** Takes some tenths of a second on {@link #changes}. Meanwhile, the service of the epoch before applies commands. */
    private void launch(final Epoch epoch, final EpochHistory history, final LedgerService service) {
        synchronized (running) {
            // A later attempt can have replaced the epoch, and may run already.
            if (isClosed || !needed.contains(epoch) || !mayJoin(epoch, history)) {
                return;
            }
            try {
                for (final Epoch other : List.copyOf(running.keySet())) {
                    if (other.number() == epoch.number() || !needed.contains(other)) { // they can use the same ports
                        running.remove(other).member.close();
                    }
                }
                if (!isClosed) {
                    running.put(
                            epoch,
                            new Running(
                                    service,
                                    new EpochMember(
                                            site,
                                            epoch,
                                            service,
                                            () -> isNewIn(epoch),
                                            service::onElection,
                                            () -> restart(epoch, service))));
                }
            } catch (final RuntimeException e) {
                site.errors().onError(e);
                thread.after(RETRY_MS, () -> started.remove(epoch));
            }
        }
    }

    /** Returns whether an epoch has not begun, and this node is no member of the one before. Any thread. */
    private boolean isNewIn(final Epoch epoch) {
        final Epoch latest = node.get().history().latest();
        return epoch.number() > latest.number() && !latest.members().contains(self);
    }

    /** Starts a member again that Aeron has ended, for example because the disk was full. */
    private void restart(final Epoch epoch, final LedgerService service) {
        changes.execute(() -> {
            synchronized (running) {
                final Running ended = running.get(epoch);
                if (ended == null || ended.service != service) { // both parts of the member have ended
                    return;
                }
                running.remove(epoch);
                ended.member.close();
            }
            thread.after(RETRY_MS, () -> {
                node.get().restart(epoch);
                started.remove(epoch);
            });
        });
    }

    /** Returns whether the last attempt to begin an epoch can still succeed. */
    public boolean isPreparing() {
        return node.get().history().latest().number() < preparedEpoch && clock.nanoTime() - preparedNs < ATTEMPT_NS;
    }

    /** Lets another attempt begin at once. */
    public void endAttempt() {
        preparedEpoch = 0;
    }

    @Override
    public void prepare(final Epoch next, final Runnable onReady) {
        preparedNs = clock.nanoTime();
        preparedEpoch = next.number();
        allow();
        prepare(next, ClusterCodec.prepare(next), onReady);
    }

    private void prepare(final Epoch next, final byte[] message, final Runnable onReady) {
        if (node.get().history().latest().number() < next.number()
                && node.get().epochs().getLast().equals(next)) {
            thread.after(PREPARE_MS, () -> prepare(next, message, onReady));
            node.get().prepare(next);
            next.members().stream().filter(member -> !member.equals(self)).forEach(to -> output.accept(to, message));
            final ClusterClient client = client(next);
            if (client != null && client.isConnected()) {
                onReady.run();
            }
        }
    }

    @Override
    public void fail(final Epoch epoch, final Throwable cause) {
        site.errors().onError(cause);
        final Running member = running.get(epoch);
        if (member != null) {
            member.service.end();
        }
        changes.execute(() -> {
            synchronized (running) {
                final Running failed = running.remove(epoch);
                if (failed != null) {
                    failed.member.close();
                }
            }
            thread.run(() -> {
                node.get().restart(epoch);
                started.remove(epoch);
            });
        });
    }

    @Override
    public void onInvalid(final Digest from, final String problem) {
        if (invalid.size() < INVALID_LIMIT || invalid.containsKey(from)) {
            invalid.put(from, problem);
        }
    }

    /** Returns the nodes that have submitted invalid entries since the start, and the last problem of each. Any thread. */
    public Map<Digest, String> invalidMessages() {
        return Map.copyOf(invalid);
    }

    /** Returns the address of a node for messages, or its name if the address is unknown. */
    public String describe(final Digest other) {
        final String name = NodeId.of(other).name();
        final InetSocketAddress address = channels.address(name);
        final String host = address.getHostString();
        return address.equals(ChannelNodes.UNKNOWN) ? name : HostAddresses.text(host, address.getPort());
    }

    @Override
    public void onSplit(final Digest other) {
        site.errors()
                .onError(new IOException("the ledger is split since a recovery: "
                        + describe(other)
                        + " keeps another one. Stop the nodes of one side, and let them join again with empty"
                        + " directories"));
    }

    @Override
    public void onDifference(final LedgerState one, final LedgerState other) {
        site.errors()
                .onError(new IOException("height=" + one.height()
                        + ": the members have different states, so there are no"
                        + " receipts. The roots of two of them are " + one.stateRoot() + " and " + other.stateRoot()
                        + ". Start all members. If they run, check that the state machine is deterministic"));
    }

    /** Returns the client of a cluster, or null if the addresses of its members are not known yet. */
    private ClusterClient client(final Epoch epoch) {
        if (!clients.containsKey(epoch) && areKnown(epoch)) {
            clients.put(
                    epoch,
                    new ClusterClient(
                            () -> EpochMember.client(site.node(), site.streams(), epoch)
                                    .aeron(site.aeron()),
                            connections,
                            node.get()::reconnect,
                            answer -> node.get().onAnswer(epoch, answer),
                            this::onPlanned,
                            clock));
        }
        return clients.get(epoch);
    }

    @Override
    public boolean offer(final Epoch epoch, final DirectBuffer entry, final int length) {
        final ClusterClient client = client(epoch);
        final boolean isSent = client != null && client.offer(entry, length);
        if (isSent) {
            site.turns().onWork(null);
        }
        return isSent;
    }

    @Override
    public boolean isLeader(final Epoch epoch) {
        final Running member = running.get(epoch);
        return member != null && member.service.isLeader();
    }

    @Override
    public Digest receiptSender(final Epoch epoch) {
        final Running member = running.get(epoch);
        return member == null ? null : member.service.leader();
    }

    @Override
    public void send(final Digest to, final CommitReceipt receipt) {
        if (to.equals(self)) {
            thread.run(() -> node.get().onReceipt(receipt));
            return;
        }
        final byte[] bytes = receipt.toBytes();
        output.accept(
                to,
                ClusterCodec.encode((buffer, header) -> new ReceiptEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putReceipt(bytes, 0, bytes.length)));
    }

    @Override
    public void afterElection(final Epoch epoch, final Runnable action) {
        if (started.containsKey(epoch)) {
            started.get(epoch).afterElection(action);
        }
    }

    @Override
    public LedgerState lastSigned(final Epoch epoch) {
        return files.record().lastSigned(epoch);
    }

    @Override
    public void recordSigned(final Epoch epoch, final LedgerState state, final Runnable onDurable) {
        final LedgerService service = started.get(epoch);
        if (isClosed || service == null) {
            return;
        }
        final MutableInteger writeCount = new MutableInteger(2); // they run at the same time
        final Runnable onWritten = () -> {
            if (writeCount.decrementAndGet() == 0) {
                onDurable.run();
            }
        };
        files.sign(epoch, state, service.mark(), () -> thread.run(onWritten));
        force(onWritten);
    }

    @Override
    public void force(final Runnable onDurable) {
        if (!isClosed) {
            waiting.add(onDurable);
            force();
        }
    }

    /** Makes the store durable once for all actions that wait. During a restart, a member makes thousands of states. */
    private void force() {
        if (isForcing || waiting.isEmpty()) {
            return;
        }
        isForcing = true;
        final List<Runnable> actions = List.copyOf(waiting);
        waiting.clear();
        disk.execute(() -> {
            try {
                forceStore.run();
                actions.forEach(thread::run); // if one fails, the others still run
            } catch (final RuntimeException | Error e) { // the disk fails, and the store refuses all further writes
                site.errors().onError(e);
            }
            thread.run(() -> {
                isForcing = false;
                force();
            });
        });
    }

    /** Ends all members. They need the thread of the ledger, so another thread must call this method. */
    public void endMembers() {
        isClosed = true;
        synchronized (running) { // from now on, no member starts
            running.values().forEach(each -> CloseHelper.quietClose(each.member));
        }
    }

    /** Ends the rest, after {@link #endMembers}. The store must be open, because its changes become durable. */
    public void endClients() {
        disk.close(); // here, because only this thread adds actions
        files.close();
        CloseHelper.quietCloseAll(clients.values());
        connections.close();
    }
}
