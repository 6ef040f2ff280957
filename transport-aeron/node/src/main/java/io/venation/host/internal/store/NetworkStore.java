package io.venation.host.internal.store;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.ShardStatus;
import io.venation.cam.internal.FrameHost;
import io.venation.cam.internal.StoreCodec;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreNode;
import io.venation.host.DiskUsage;
import io.venation.host.StoreStatus;
import io.venation.host.internal.connection.LocalNode;
import io.venation.host.internal.connection.Peers;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.host.internal.runtime.KeySigner;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.host.internal.runtime.ProtocolHost;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.LedgerState;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.store.MappedFrameStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The store of a network, as one of its nodes uses it. The node keeps the frames of some shards in a store of its own.
 *
 * <pre>
 *   DistributedCAM ─► put ──► StoreNode ══► holders: fetch, write, force, sign
 *                  └► read ─► own disk, or the holders, one after the other
 * </pre>
 *
 * <p>Thread-safe, except the methods of {@link FrameHost}, which the thread of this object calls.
 */
public final class NetworkStore implements FrameHost, StoreAccess {
    private static final String NAME = "frames";
    static final long READ_MS = 200;
    private static final long PLAN_NS = TimeUnit.SECONDS.toNanos(2);
    /** The thread of this object can wait for a disk that has failed. */
    private static final long STATUS_MS = 20_000;

    /** Name of the file with the durable state. */
    public static final String STATE = "shards";

    /** Time for a new node to copy the ledger. */
    static final long START_NS = TimeUnit.SECONDS.toNanos(20);

    /** Most shards whose wanted frames this node reads at a time. Their digests are on the heap meanwhile. */
    private static final int MARK_READER_LIMIT = 8;
    /** Stands for a store that does not answer. */
    public static final StoreStatus UNKNOWN_STATUS =
            new StoreStatus(0, 0, 0, null, List.of(), Map.of(), Collections.emptySortedMap(), Set.of(), 0);

    private final LocalNode owner;
    private final Path directory;
    private final KeyDirectory keys;
    private final long graceNs;
    private final long connectNs;
    private final HostedLedger ledger;
    /** Returns null while the node admits no guests. */
    private final Supplier<GuestCopies> guestCopies;

    private final Digest self;
    private final NodeThread thread;
    private final ProtocolHost host;
    private final StoreCodec codec = new StoreCodec();
    private final long openedNs = System.nanoTime();
    /** Frames that this process stores. */
    private final OfferedFrames offered = new OfferedFrames();

    private final FrameUploads.User user = (frame, then) -> then.accept(offered.get(frame));
    private final FrameUploads uploads;
    private final FrameMessages messages;
    /** Only the thread of this object uses this field and the next ones. */
    private final FrameTransfers transfers;

    private final DiskReports reports;
    private final FrameChecks checks;
    private DamagedFrames damaged;
    private KeptFrames disk;
    private FrameCopies copies;
    private StoreNode node;
    private UsageMeter meter;
    private HolderPlan plan;
    /** Other threads read it. */
    private volatile ShardMap plannedMap;

    private long plannedNs = System.nanoTime() - PLAN_NS;
    private LedgerState read;
    /** Height of the ledger after the start of this node. */
    private long startHeight = Long.MAX_VALUE;

    private boolean knowsLedger;

    private CertifiedMap entries;

    /** Frames that are on their way from users to this disk. */
    private int arrivingCount;

    private final SharedReads reads = new SharedReads();
    /** Shards whose wanted frames another thread reads. */
    private final Set<Integer> markedShards = new HashSet<>();
    /** By shard: a read of its wanted frames that has not begun. A later sweep replaces it. */
    private final SequencedMap<Integer, Runnable> markReads = new LinkedHashMap<>();

    private NetworkStore(
            final LocalNode owner,
            final Peers peers,
            final NodeFiles directory,
            final HostedLedger ledger,
            final Supplier<GuestCopies> guestCopies,
            final long graceNs,
            final long connectNs,
            final ErrorHandler errors)
            throws IOException {
        this.owner = owner;
        this.directory = directory.frames();
        keys = directory.keys();
        this.graceNs = graceNs;
        this.connectNs = connectNs;
        this.ledger = ledger;
        this.guestCopies = guestCopies;
        self = owner.id();
        thread = new NodeThread(NAME, () -> {}, errors);
        transfers = new FrameTransfers(thread, SystemNanoClock.INSTANCE, peers::send);
        reports = new DiskReports(thread, peers::send);
        checks = new FrameChecks(thread, peers::send);
        uploads = new FrameUploads(thread, () -> node);
        messages = new FrameMessages(this, thread, transfers, uploads, peers.counters());
        host = new ProtocolHost(
                new ProtocolHost.Node(
                        self,
                        thread,
                        directory,
                        new KeySigner(directory.keys().key(), thread),
                        SystemNanoClock.INSTANCE,
                        SystemEpochClock.INSTANCE,
                        new SecureRandom(),
                        errors),
                STATE,
                codec,
                peers::send);
    }

    /**
     * Starts the store of a node.
     *
     * @param graceNs   other nodes replace a holder that has been gone for this time.
     * @param connectNs time after the start in which other holders may not be connected yet.
     */
    public static NetworkStore launch(
            final LocalNode owner,
            final Peers peers,
            final NodeFiles directory,
            final HostedLedger ledger,
            final Supplier<GuestCopies> guestCopies,
            final long graceNs,
            final long connectNs,
            final ErrorHandler errors)
            throws IOException {
        final NetworkStore store =
                new NetworkStore(owner, peers, directory, ledger, guestCopies, graceNs, connectNs, errors);
        try {
            store.thread.call(() -> store.start(directory)).join();
            return store;
        } catch (final CompletionException e) {
            store.close();
            throw new IOException(directory.frames() + ": " + e.getCause().getMessage(), e);
        }
    }

    private boolean start(final NodeFiles directory) {
        final State state;
        try {
            state = savedState(directory);
            damaged = new DamagedFrames(thread, directory, owner::onProblem);
            final FrameRestore restore = new FrameRestore(this, owner, thread, damaged);
            disk = new KeptFrames(this.directory, thread, damaged, restore::run, owner::onProblem);
            copies = new FrameCopies(transfers, disk);
        } catch (final IOException e) {
            throw new CompletionException(e);
        }
        node = new StoreNode(
                host,
                owner.network(),
                (command, offset, length, withReceipt, then) -> ledger.submit(
                        command, offset, length, withReceipt, outcome -> thread.run(() -> then.accept(outcome))),
                this);
        node.onStart(state);
        ledger.submit(new UnsafeBuffer(new byte[0]), true)
                .thenAccept(outcome -> thread.run(() -> startHeight = outcome.height()));
        readLedger();
        meter = new UsageMeter(thread, this.directory.toFile(), disk);
        plan = new HolderPlan(owner, node, meter, reports, graceNs);
        plan();
        scrub();
        return true;
    }

    /**
     * Fails if this node has lost the frames for which it has signed. With an empty disk, it could otherwise confirm that a new holder has
     * everything.
     */
    public static void requireFrames(final NodeFiles directory, final Digest node) throws IOException {
        if (isNeeded(savedState(directory), node)
                && MappedFrameStore.suite(directory.frames()).isEmpty()) {
            throw new IOException(directory.frames()
                    + ": contains no store, but the network relies on the frames there. Start a new node in another"
                    + " directory with a line from `venation node invite`. The other nodes copy the frames to it");
        }
    }

    /** Fails if a node has shards, because it must not start without its store then. The others would wait for it. */
    public static void requireUnused(final NodeFiles directory, final Digest node) throws IOException {
        if (isNeeded(savedState(directory), node)) {
            throw new IOException(
                    directory.path() + " contains a node that stores frames. Start it with --store. If the"
                            + " network no longer has a store, delete "
                            + directory.path().resolve(STATE));
        }
    }

    private static State savedState(final NodeFiles directory) throws IOException {
        final byte[] bytes = directory.state(STATE);
        return bytes == null ? null : (State) new StoreCodec().decode(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static boolean isNeeded(final State state, final Digest node) {
        return state != null
                && state.map().shards().stream()
                        .anyMatch(shard -> shard.holders().contains(node) || node.equals(shard.joining()));
    }

    private void scrub() {
        thread.after(disk.scrub(), this::scrub);
    }

    private void readLedger() {
        thread.after(READ_MS, this::readLedger);
        final LedgerState local = ledger.states().localState();
        if (local != null && !local.equals(read)) {
            entries = new CertifiedMap(local, ledger.states()::frame);
            node.onLedger(entries::get);
            read = local;
        }
        knowsLedger |= isCurrent();
    }

    /** Returns whether the durable shard map is at least as new as the ledger was at the start of this node. */
    private boolean isCurrent() {
        return read != null && read.height() >= startHeight && node.hasPersisted();
    }

    @Override
    public long recordedSweep() {
        return disk.recordedSweep();
    }

    @Override
    public void recordSweep(final long sweep) {
        try {
            disk.recordSweep(sweep);
        } catch (final IOException e) { // a node with a failed disk must still follow the map, and give its shards away
            owner.onProblem(directory + ": " + e.getMessage());
        }
    }

    @Override
    public boolean knowsLedger() {
        return knowsLedger;
    }

    /** Makes a plan every few seconds, and as soon as the changes of the last one are complete. */
    private void plan() {
        thread.after(READ_MS, this::plan);
        final ShardMap map = node.map();
        final boolean isNewAndSettled =
                map != plannedMap && map.shards().stream().noneMatch(Shard::isChanging);
        if (isNewAndSettled || System.nanoTime() - plannedNs >= PLAN_NS) {
            plannedMap = map;
            plannedNs = System.nanoTime();
            plan.run(entries);
        }
    }

    // ---- status

    /** Returns whether a node was the only running holder of a shard at the last plan. Any thread. */
    public boolean isLastHolder(final Digest holder, final Predicate<Digest> isRunning) {
        final ShardMap map = plannedMap;
        return map != null
                && map.shards().stream()
                        .anyMatch(shard -> shard.holders().stream()
                                .filter(isRunning)
                                .toList()
                                .equals(List.of(holder)));
    }

    /** Returns what this node and the others know about the store. Any thread. */
    public CompletableFuture<StoreStatus> status() {
        final CompletableFuture<StoreStatus> status = thread.start(result -> {
            final List<Digest> others = plan.runningOthers();
            reports.refresh(others, () -> result.complete(currentStatus(others)));
        });
        return status.completeOnTimeout(UNKNOWN_STATUS, STATUS_MS, TimeUnit.MILLISECONDS);
    }

    private StoreStatus currentStatus(final List<Digest> others) {
        final Map<Digest, DiskUsage> disks = new HashMap<>(Map.of(self, diskUsage()));
        for (final Digest other : others) {
            final DiskUsage usage = reports.of(other);
            if (usage != null) {
                disks.put(other, usage);
            }
        }
        final Map<Digest, List<Long>> frameCounts = new HashMap<>();
        disks.forEach((each, usage) -> frameCounts.put(each, usage.frameCounts()));
        final ShardMap map = plan.capacities().isEmpty() ? null : node.map(); // at the start, the nodes are unknown
        return new StoreStatus(
                disk.count(),
                copies.count(),
                others.size() + 1,
                map,
                map == null
                        ? List.of()
                        : ShardStatus.of(map, plan.capacities(), owner.members()::zoneOf, plan::isRunning, frameCounts),
                disks,
                plan.losses(),
                plan.drained(),
                TimeUnit.NANOSECONDS.toMillis(graceNs));
    }

    /** Returns how much this node stores. */
    DiskUsage diskUsage() {
        return meter.usage(node.map());
    }

    /** Receives how much another node stores. */
    void onDiskUsage(final Digest from, final DiskUsage usage) {
        reports.onReport(from, usage);
    }

    // ---- frames on this disk

    /** Returns the nodes that should have a frame. */
    List<Digest> holders(final Digest frame) {
        return node.holders(frame);
    }

    /** Returns the next frames of a page that this node should have, in ascending order. */
    public CompletableFuture<List<Digest>> list(final int page, final Digest after, final int limit) {
        final CompletableFuture<List<Digest>> frames = new CompletableFuture<>();
        disk.list(page, after, limit, frames::complete);
        return frames.orTimeout(SILENCE_MS, TimeUnit.MILLISECONDS); // the node can be closed
    }

    boolean admitsGuests() {
        return guestCopies.get() != null;
    }

    /** Provides an extra copy of a frame that a guest holds, or null. */
    void readExtraCopy(final Digest frame, final Consumer<byte[]> then) {
        final GuestCopies guests = guestCopies.get();
        if (guests == null) {
            then.accept(null);
        } else {
            guests.fetch(transfers, frame, then);
        }
    }

    /** Replaces a damaged frame on this disk. */
    void replace(final Digest frame, final byte... bytes) {
        copies.write(frame, bytes);
        disk.force(() -> {});
    }

    /** Provides a frame without other nodes: from memory, from this disk, or from a user that stores it now. Otherwise provides null. */
    void provide(final Digest frame, final Consumer<byte[]> then) {
        final byte[] own = own(frame);
        if (own == null) {
            uploads.fetch(frame, then);
        } else {
            then.accept(own);
        }
    }

    /** Does the same for another node. Counts the read, unless that node copies the frame to its own disk. */
    void provide(final Digest reader, final Digest frame, final Consumer<byte[]> then) {
        if (!node.isHolder(frame, reader)) {
            meter.onRead(frame);
        }
        provide(frame, then);
    }

    private byte[] own(final Digest frame) {
        final byte[] known = uploads.get(frame);
        return known == null ? disk.get(frame) : known;
    }

    @Override
    public boolean contains(final Digest frame) {
        return disk.contains(frame);
    }

    @Override
    public long count() {
        return disk.count();
    }

    @Override
    public boolean hasRoom(final int count) {
        return disk.hasRoom(count + copies.waitingCount() + arrivingCount);
    }

    @Override
    public Digest sum(final IntPredicate slots) {
        return disk.sum(slots);
    }

    @Override
    public List<Digest> frames(final IntPredicate slots) {
        return disk.frames(slots);
    }

    @Override
    public Set<Digest> damaged() {
        return damaged.all();
    }

    @Override
    public void free(final Collection<Digest> frames) {
        if (!disk.hasFailed()) { // the node must still give its shards to others
            disk.free(frames);
        }
    }

    @Override
    public void fetch(final Digest source, final List<Digest> frames, final Runnable then) {
        final int[] left = {frames.size()};
        for (final Digest frame : frames) {
            final Runnable finish = () -> {
                if (--left[0] == 0) {
                    disk.force(then);
                }
            };
            if (source.equals(self)) {
                arrivingCount++;
                provide(frame, bytes -> {
                    arrivingCount--;
                    if (bytes != null) {
                        disk.write(frame, bytes);
                    }
                    finish.run();
                });
            } else {
                copies.copy(source, frame, finish);
            }
        }
    }

    // ---- sweeps

    @Override
    public void mark(final State state, final Consumer<Digest> then) {
        startSweepThread(() -> passOn(then, () -> SweepMarks.write(this, state).root()));
    }

    @Override
    public void marked(final Digest marks, final int shard, final Consumer<Set<Digest>> then) {
        if (markedShards.contains(shard)) {
            return;
        }
        final Consumer<Set<Digest>> onRead = wanted -> {
            markedShards.remove(shard);
            readMarks();
            if (wanted != null) {
                then.accept(wanted);
            }
        };
        markReads.put(shard, () -> passOn(onRead, () -> SweepMarks.read(this, marks, shard)));
        readMarks();
    }

    private void readMarks() {
        if (markedShards.size() < MARK_READER_LIMIT && !markReads.isEmpty()) {
            final Map.Entry<Integer, Runnable> next = markReads.pollFirstEntry();
            startSweepThread(next.getValue());
            markedShards.add(next.getKey());
        }
    }

    private static void startSweepThread(final Runnable work) {
        Thread.ofPlatform().daemon().name("sweep").start(work);
    }

    /** Runs an action that waits for frames. Passes its result to the thread of the store, or null if it fails. */
    private <T> void passOn(final Consumer<T> then, final Callable<T> action) {
        T result = null;
        try {
            result = action.call();
        } catch (final Exception e) { // a later attempt can succeed
            owner.onProblem("the sweep waits: " + e.getMessage());
        } finally { // also after an OutOfMemoryError
            final T passed = result;
            thread.run(() -> then.accept(passed));
        }
    }

    // ---- clients

    @Override
    public CompletableFuture<Stored> put(final long sweep, final boolean isMarks, final Map<Digest, byte[]> frames) {
        final CompletableFuture<Stored> result = new CompletableFuture<>();
        if (offered.add(frames, result)) {
            thread.run(() -> uploads.put(user, sweep, isMarks, frames.keySet(), result));
        }
        return result;
    }

    @Override
    public long sentCount() {
        return offered.sentCount();
    }

    @Override
    public void read(final List<Digest> frames, final BiConsumer<Digest, byte[]> then) {
        final long startNs = System.nanoTime();
        thread.run(() -> frames.forEach(frame -> read(frame, startNs, bytes -> then.accept(frame, bytes))));
    }

    /** Provides a frame that the caller may change, or null if no node has it. Any thread. */
    public CompletableFuture<byte[]> copyOf(final Digest frame) {
        return thread.start(result -> read(frame, bytes -> result.complete(bytes == null ? null : bytes.clone())));
    }

    /** Provides a frame, or null if no node has it. */
    void read(final Digest frame, final Consumer<byte[]> then) {
        read(frame, System.nanoTime(), then);
    }

    /**
     * Provides a frame from this disk, from another holder, or from a user that stores it now. The user is last, because it may not answer.
     * After the start of a node, waits until it knows the holders, and for those that are not connected yet.
     */
    private void read(final Digest frame, final long startNs, final Consumer<byte[]> then) {
        final byte[] known = uploads.get(frame);
        final byte[] own = known == null ? disk.get(frame) : known;
        if (own == null) {
            readFromOthers(frame, startNs, then);
            return;
        }
        if (known == null) {
            meter.onRead(frame);
        }
        then.accept(own);
    }

    private void readFromOthers(final Digest frame, final long startNs, final Consumer<byte[]> then) {
        if (node.holders(frame).isEmpty() && System.nanoTime() - startNs < START_NS) {
            thread.after(READ_MS, () -> read(frame, startNs, then));
            return;
        }
        final List<Digest> holders = new ArrayList<>(node.holders(frame));
        holders.remove(self);
        Collections.shuffle(holders, host.random());
        order(holders, owner.members()::isAlive, transfers::load);
        final boolean isOnlyHolder = holders.isEmpty() && isCurrent();
        reads.read(frame, found -> readFrom(holders, frame, found), bytes -> {
            if (bytes == null && !isOnlyHolder && System.nanoTime() - openedNs < connectNs) {
                thread.after(READ_MS, () -> read(frame, startNs, then));
            } else {
                then.accept(bytes);
            }
        });
    }

    /** Puts the less busy one of the first two live holders first. Dead ones come last: they have no load, and cost some seconds. */
    static void order(final List<Digest> holders, final Predicate<Digest> isAlive, final ToLongFunction<Digest> load) {
        final List<Digest> dead = holders.stream().filter(isAlive.negate()).toList();
        holders.removeAll(dead);
        if (holders.size() > 1 && load.applyAsLong(holders.get(0)) > load.applyAsLong(holders.get(1))) {
            Collections.swap(holders, 0, 1);
        }
        holders.addAll(dead);
    }

    private void readFrom(final List<Digest> holders, final Digest frame, final Consumer<byte[]> then) {
        if (holders.isEmpty()) {
            uploads.fetch(frame, then);
            return;
        }
        transfers.fetch(holders.getFirst(), frame, bytes -> {
            if (bytes == null) {
                readFrom(holders.subList(1, holders.size()), frame, then);
            } else {
                uploads.keep(frame, bytes);
                then.accept(bytes);
            }
        });
    }

    @Override
    public CompletableFuture<Long> check(final Digest holder, final boolean isQuick, final List<Digest> frames) {
        final CompletableFuture<Long> result = new CompletableFuture<>();
        thread.run(() -> {
            if (holder.equals(self)) {
                result.complete(disk.missing(isQuick, frames));
            } else if (owner.members().isAlive(holder)) {
                checks.ask(holder, isQuick, frames, result::complete);
            } else {
                result.complete(null);
            }
        });
        return result;
    }

    /** Receives the answer of another node that has verified its copies of frames. */
    void onChecked(final Digest from, final long id, final Long missing) {
        checks.onAnswer(from, id, missing);
    }

    @Override
    public long submit(final StoreCommand command) throws IOException {
        // with a receipt, so that a majority has confirmed the result
        return StoreLedger.result(ledger.await(ledger.submit(new UnsafeBuffer(command.toBytes()), true))
                .result());
    }

    @Override
    public CertifiedMap ledger() throws IOException {
        final LedgerState latest = ledger.latestReceipt().state();
        return new CertifiedMap(latest, ledger.states()::frame);
    }

    @Override
    public Digest network() {
        return owner.network();
    }

    @Override
    public KeyDirectory keys() {
        return keys;
    }

    /** Sets how many nodes should store each frame. Reports a problem if the ledger refuses this. */
    public void setCopies(final int count) {
        thread.run(() -> node.submit(StoreCommand.copies(count), result -> {
            if (result == StoreLedger.REFUSED) {
                owner.onProblem("the network has more than " + count
                        + " copies of its frames, and cannot reduce them. Omit --copies");
            }
        }));
    }

    /** Lets others replace a node that never returns, also if a majority of the holders of a shard is lost. */
    public void lose(final Digest lost) {
        thread.run(() -> node.submit(StoreCommand.lose(lost), result -> {}));
    }

    /** Receives a message of another node. */
    void onMessage(final Digest from, final Message message) {
        node.onMessage(from, message);
    }

    /** Returns the receiver of messages from nodes and users. */
    public FrameMessages messages() {
        return messages;
    }

    @Override
    public void close() {
        thread.call(() -> {
                    CloseHelper.quietClose(disk);
                    thread.end();
                    return true;
                })
                .exceptionally(closed -> true)
                .join(); // the actions use the host and the memory
        CloseHelper.quietCloseAll(host, thread);
    }
}
