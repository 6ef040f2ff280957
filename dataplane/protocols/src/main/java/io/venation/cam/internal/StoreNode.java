package io.venation.cam.internal;

import io.venation.cam.DeduplicationNetwork;
import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.Compare;
import io.venation.cam.internal.StoreMessage.FramesStored;
import io.venation.cam.internal.StoreMessage.Offer;
import io.venation.cam.internal.StoreMessage.Reconcile;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreMessage.StoreFrames;
import io.venation.cam.internal.StoreMessage.WantFrames;
import io.venation.frame.LatticeFrame;
import io.venation.ledger.Ledger;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node of a store that consists of several nodes. It stores the frames of some shards, and puts frames of its own.
 *
 * <pre>
 *   DeduplicationNetwork ─┐
 *   FrameHolder: copies  ─┴► FrameOffers ─ StoreFrames ─► FrameHolder ─► FrameHost: fetch, store, force
 *                                 ▲                            │
 *                                 └────── FramesStored ────────┘ signed
 * </pre>
 *
 * <p>One thread, that of the host. Tests plant a bug in a subclass.
 */
public class StoreNode implements Protocol {
    /** Stands for an unknown length. */
    static final long UNKNOWN = -1;

    private static final long WORK_MS = 1_000;
    /** Holders compare their frames once a minute. */
    private static final int COMPARE_INTERVAL = 60;

    private final Host host;
    private final Digest network;
    private final Ledger ledger;
    private final FrameHost frames;
    private final FrameOffers offers = new FrameOffers(this);
    private final DeduplicationNetwork puts = new DeduplicationNetwork(this);
    private final ShardRepair repair;
    private final ShardSweep sweeps;
    private final ShardPlanner planner = new ShardPlanner(this);
    private FrameHolder holder;
    /** The last state that is durable, or null. */
    private State state;
    /** The last state that this node has read. */
    private State latest;

    private int workCount;

    /**
     * Creates a node.
     *
     * @param host    of the node.
     * @param network id of the network.
     * @param ledger  of the node. Its state machine is a {@link StoreLedger}.
     * @param frames  of the node.
     */
    @SuppressWarnings("this-escape") // the parts call this object only after onStart
    public StoreNode(final Host host, final Digest network, final Ledger ledger, final FrameHost frames) {
        this.host = host;
        this.network = network;
        this.ledger = ledger;
        this.frames = frames;
        repair = new ShardRepair(this, frames);
        sweeps = new ShardSweep(this, frames, repair);
    }

    @Override
    public void onStart(final Message persisted) {
        state = (State) persisted;
        latest = state;
        holder = new FrameHolder(this, frames, Math.max(lowestSweep(state), frames.recordedSweep()));
        if (state != null) {
            onState();
        }
        work();
    }

    /** Returns a number for the frames that are on the disk at the start. No offer had a higher one. The first sweep has number 1. */
    long lowestSweep(final State persisted) {
        return persisted == null ? 1 : persisted.sweep();
    }

    /**
     * Reads the ledger. Call this method after each new certified state.
     *
     * @param entries returns the value of an entry, for example {@link io.venation.ledger.CertifiedMap#get}.
     */
    public void onLedger(final UnaryOperator<byte[]> entries) {
        final State next = StoreLedger.read(entries, latest);
        final boolean isOld =
                latest != null && (next.map().version() < latest.map().version() || next.sweep() < latest.sweep());
        if (next != latest && !isOld) { // after a restart, the ledger can be behind
            frames.recordSweep(next.sweep());
            latest = next;
            host.persist(next, () -> {
                state = next;
                onState();
            });
        }
    }

    private void onState() {
        holder.onState(state);
        puts.onState(state);
    }

    private void work() {
        try {
            if (state != null) {
                if (workCount++ % COMPARE_INTERVAL == 0) {
                    holder.freeOthers();
                    repair.compare(other -> true);
                }
                sweeps.work();
            }
        } finally { // also after a failure, for example a full disk
            host.after(WORK_MS, this::work);
        }
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        if (state == null) {
            return;
        }
        switch ((StoreMessage) message) {
            case final StoreFrames request -> holder.onStoreFrames(from, request);
            case final FramesStored answer -> offers.onStored(from, answer);
            case final WantFrames request -> holder.onWantFrames(from, request);
            case final Compare request -> repair.onCompare(from, request);
            case final Reconcile request -> repair.onReconcile(from, request);
            case final State _ -> {
                // only on disk
            }
        }
    }

    /** Sends a message, also to this node. */
    void send(final Digest to, final StoreMessage message) {
        if (to.equals(host.self())) {
            host.after(0, () -> onMessage(to, message));
        } else {
            host.send(to, message);
        }
    }

    /**
     * Submits a command to the ledger. Requests a receipt, so that a majority has confirmed the result. No node repeats an answered
     * command.
     *
     * @param command to apply once.
     * @param then    receives its {@link StoreLedger#result}.
     */
    public void submit(final StoreCommand command, final LongConsumer then) {
        final byte[] bytes = command.toBytes();
        final long position = ledger.submit(
                new UnsafeBuffer(bytes),
                0,
                bytes.length,
                true,
                outcome -> then.accept(StoreLedger.result(outcome.result())));
        if (position == Ledger.BACK_PRESSURED) {
            host.after(WORK_MS, () -> submit(command, then));
        }
    }

    /**
     * Lets other nodes join shards that lack copies or are on full nodes. Replaces holders that are gone, and cancels the changes whose
     * joining nodes are gone or full. Does nothing if the shards are balanced well enough.
     *
     * <p>Call this method every few seconds, at one node. If several nodes do so, the ledger accepts only one change of a shard at a time.
     *
     * @param capacities from {@link StoreLedger#capacities}. Other nodes get no shards.
     * @param zones      returns the name of the place that a node shares with others.
     * @param isGone     returns whether a node has been gone for so long that others should replace it. Must return false while this
     *                   node does not know it, for example after a start.
     */
    public void plan(
            final Map<Digest, Long> capacities, final Function<Digest, String> zones, final Predicate<Digest> isGone) {
        if (state != null) {
            planner.plan(capacities, zones, isGone);
        }
    }

    /**
     * Tells how many frames the nodes have read for users in the last interval. The next plans relieve busy nodes, and split busy shards.
     *
     * @param reads a list for each node, with its reads of each shard. The lists of nodes that know another shard map do not count.
     */
    public void measure(final Collection<List<Long>> reads) {
        if (state != null) {
            planner.measure(reads);
        }
    }

    /** Compares the common shards with a node that was gone or cut off, so that both soon have what they have missed. */
    public void onReturn(final Digest other) {
        if (state != null) {
            repair.compare(other::equals);
        }
    }

    /** Frees all frames that no root and no open upload needs, at all nodes. */
    public void sweep() {
        sweeps.begin();
    }

    /** Returns the nodes that should have a frame. There is none if this node does not know the shard map yet. */
    public List<Digest> holders(final Digest frame) {
        return state == null ? List.of() : state.map().holders(state.map().shardOf(frame));
    }

    /** Returns whether {@link #holders} contains all changes of the last {@link #onLedger}. */
    public boolean hasPersisted() {
        return state == latest;
    }

    /** Returns whether a node stores a frame, or is copying it. */
    public boolean isHolder(final Digest frame, final Digest other) {
        return state != null
                && (holders(frame).contains(other)
                        || other.equals(state.shardOf(frame).joining()));
    }

    /** Returns the shard map, or null if this node does not know it yet. */
    public ShardMap map() {
        return state == null ? null : state.map();
    }

    /** Returns the number of the latest sweep that this node knows, or 0. A put with a higher number must wait. */
    public long sweepNumber() {
        return state == null ? 0 : state.sweep();
    }

    /** Returns the object that stores frames on several nodes. */
    public DeduplicationNetwork puts() {
        return puts;
    }

    /** Returns whether enough nodes have a frame, so that it is durable. */
    public boolean isStored(final Shard shard, final Collection<Digest> signers) {
        return shard.hasMajority(signers);
    }

    /** Returns whether this node stores the frames of a shard. */
    boolean isHolder(final Shard shard) {
        return shard.holders().contains(host.self()) || host.self().equals(shard.joining());
    }

    /** Returns whether the sender of a put knows the latest change of a shard. */
    boolean isCurrent(final Shard shard, final long version) {
        return shard.since() <= version;
    }

    /** Returns a frame with its sweep number, for another node. */
    Offer offer(final Digest frame) {
        return new Offer(frame, sweepOf(frame));
    }

    long sweepOf(final Digest frame) {
        return holder.sweepOf(frame);
    }

    void forgetBelow(final long limit) {
        holder.forgetBelow(limit);
    }

    /**
     * Returns the length of all frames in the network, without their copies. It is an estimate, because this node has only some shards;
     * {@link #UNKNOWN} if it has none.
     */
    long storedBytes() {
        final ShardMap map = state.map();
        final long slotCount = IntStream.range(0, map.shards().size())
                .filter(shard -> map.holders(shard).contains(host.self()))
                .map(map::slotCount)
                .sum();
        return slotCount == 0 ? UNKNOWN : frames.count() * LatticeFrame.LENGTH * LatticeFrame.LENGTH / slotCount;
    }

    long limitOf(final int shard) {
        return sweeps.limitOf(shard);
    }

    /** Returns whether this node has completed a sweep. */
    public boolean hasSwept(final long sweep) {
        return state != null && state.sweep() >= sweep && sweeps.isComplete();
    }

    /** Returns the frames of a shard on the disk of this node. */
    List<Digest> framesOf(final int shard) {
        final ShardMap map = state.map();
        return frames.frames(slot -> map.shardOf(slot) == shard);
    }

    /** Returns the frames of some shards that this node has stored, also the damaged ones. */
    List<Digest> storedFrames(final IntPredicate shards) {
        final ShardMap map = state.map();
        final List<Digest> stored = new ArrayList<>(frames.frames(slot -> shards.test(map.shardOf(slot))));
        frames.damaged().stream()
                .filter(frame -> shards.test(map.shardOf(frame)))
                .forEach(stored::add);
        return stored;
    }

    public Host host() {
        return host;
    }

    Digest network() {
        return network;
    }

    public FrameOffers offers() {
        return offers;
    }

    public State state() {
        return state;
    }
}
