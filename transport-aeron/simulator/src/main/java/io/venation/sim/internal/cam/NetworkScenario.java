package io.venation.sim.internal.cam;

import io.venation.cam.DeduplicationNetwork.Result;
import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.FrameHost;
import io.venation.cam.internal.OpenUploads;
import io.venation.cam.internal.ShardLosses;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreNode;
import io.venation.frame.LatticeFrame;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.internal.Host;
import io.venation.node.internal.MessageCodec;
import io.venation.receipt.Digest;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.ModelLedger;
import io.venation.store.FrameStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Lets some nodes store objects, remove them, replace holders, and sweep. Disks are full for some time, one can be lost for good, and an
 * operator can drain a node several times. At any time, a majority of the holders has each acknowledged frame. In the end, all shards have
 * enough holders and no longer change, and all holders have exactly the frames of the remaining objects.
 */
public class NetworkScenario implements Scenario {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final long FAULTY_MS = 60_000;
    private static final int MOST_COPIES = 3;
    private static final int MOST_OTHERS = 3;
    private static final int MOST_SHARDS = 3;
    private static final int UPLOAD_COUNT = 20;
    private static final int MOST_FRAMES = 6;
    private static final int SWEEP_COUNT = 8;
    private static final int REMOVAL_COUNT = 10;
    private static final int DRAIN_COUNT = 4;
    private static final int FULL_COUNT = 2;
    private static final long LONGEST_FULL_MS = 15_000;
    private static final long CHANGING_MS = 40_000;
    private static final long LONGEST_CHANGE_MS = 4_000;
    private static final long PLAN_MS = 1_000;
    /** Half of all outages are longer. */
    private static final long GRACE_MS = 10_000;
    /** If the holders do not change for so long, they will not change any more. */
    private static final long STABLE_MS = 5_000;

    private static final int MOST_ZONES = 3;
    private static final long DISK_LENGTH = 1L << 40;
    private static final long LONGEST_PAUSE_MS = 3_000;
    private static final long UPLOAD_MS = 40_000;
    private static final int LAST_SWEEP_COUNT = 2;

    /** Uploads an object, again and again until the ledger has its root. */
    private final class Upload {
        private final ModelSite site;
        private final Digest root;
        private final List<Digest> frames;
        private Digest secret;

        Upload(final ModelSite site, final Digest root) {
            this.site = site;
            this.root = root;
            frames = objects.get(root);
            site.sources.addAll(frames);
            uploads.add(this);
            open();
        }

        private void open() {
            if (site.store() == null) { // its disk is lost
                return;
            }
            secret = new Digest(world.random().nextLong(), 0, 0, 0);
            secrets.put(OpenUploads.hash(secret), secret);
            site.store().submit(StoreCommand.open(secret), sweep -> {
                if (sweep == StoreLedger.REFUSED) { // a recovery has lost the client, so the outcome is unknown
                    open();
                } else {
                    put(sweep, 0);
                }
            });
        }

        private void put(final long sweep, final int from) {
            if (site.store() == null) {
                return;
            }
            if (from == frames.size()) {
                site.store().submit(StoreCommand.close(secret, sweep, root), result -> {
                    if (result == StoreLedger.REFUSED) { // a sweep or a recovery has ended the upload
                        open();
                    } else {
                        uploads.remove(this);
                    }
                });
                return;
            }
            final int to = world.random().nextInt(from, frames.size()) + 1;
            final List<Digest> part = frames.subList(from, to);
            site.store().puts().put(sweep, false, part, result -> {
                if (result instanceof Result.Failed) {
                    put(sweep, from);
                    return;
                }
                acknowledged
                        .computeIfAbsent(OpenUploads.hash(secret), key -> new HashSet<>())
                        .addAll(part);
                site.after(world.random().nextLong(LONGEST_PAUSE_MS), () -> put(sweep, to));
            });
        }
    }

    /** By root: the frames of each object, with the root itself. */
    private final Map<Digest, List<Digest>> objects = new HashMap<>();
    /** By digest: what a sweep has marked, for each shard. */
    private final Map<Digest, Map<Integer, Set<Digest>>> marks = new HashMap<>();
    /** By node. */
    private final Map<Digest, ModelSite.Disk> disks = new HashMap<>();
    /** By hash: the secret of each upload. */
    private final Map<Digest, Digest> secrets = new HashMap<>();
    /** By hash of an upload: the frames that a majority has signed. */
    private final Map<Digest, Set<Digest>> acknowledged = new HashMap<>();

    private final Set<Upload> uploads = new HashSet<>();
    /** By node: when it ran for the last time. */
    private final Map<Digest, Long> seenNs = new HashMap<>();

    private World world;
    private ModelLedger ledger;
    private long longestForceMs;
    private int copies;
    private int zoneCount;

    /** The latest state of the ledger that any node has read. */
    private LedgerState ledgerState;

    private State state;
    /** Since when the shard map has its version. */
    private long mapNs;

    private List<Digest> roots = List.of();
    private List<Digest> openUploads = List.of();
    private boolean isLossReported;
    /** By node. */
    private Map<Digest, Long> capacities = Map.of();

    private boolean isHealed;
    private int lastSweepCount;
    private long lastSweep;
    /** The marks of the sweep before the last one. They have been garbage for only one sweep, so a repair can have copied them since. */
    private Digest previousMarks;

    private String violation;

    /** Creates the scenario for one run. */
    public NetworkScenario() {}

    /** Creates the store of a node. Tests plant bugs here. */
    protected StoreNode node(final Host host, final Ledger nodeLedger, final FrameHost frames) {
        return new StoreNode(host, NETWORK, nodeLedger, frames);
    }

    /** Creates the state machine of a member. Tests plant bugs here. */
    protected StoreLedger machine(final FrameStore store, final ShardMap first, final long uploadMs) {
        return new StoreLedger(store, NETWORK, first, uploadMs);
    }

    @Override
    public MessageCodec codec() {
        return new ModelCodec();
    }

    @Override
    public void start(final World newWorld) {
        world = newWorld;
        longestForceMs = 1 + world.random().nextLong(500);
        copies = world.random().nextInt(2, MOST_COPIES + 1);
        final List<Digest> nodes = Stream.generate(world::newId)
                .limit(copies + 1 + world.random().nextInt(MOST_OTHERS))
                .toList();
        final ShardMap first = firstMap(nodes.subList(0, world.random().nextInt(copies) + 1));
        final EpochHistory founding = new EpochHistory(nodes.getFirst(), NETWORK, world::isValid);
        ledger = new ModelLedger(
                world,
                (host, store, kernels, others, clusters) -> new LedgerNode(
                        host,
                        founding,
                        store,
                        kernels,
                        each -> machine(each, first, UPLOAD_MS),
                        others,
                        clusters,
                        () -> nodes.stream()
                                .filter(node -> !node.equals(host.self()))
                                .toList()));
        zoneCount = world.random().nextInt(MOST_ZONES) + 1;
        final boolean isOneSpare = nodes.size() > copies + 1 && world.random().nextBoolean();
        final boolean isOneEmpty = isOneSpare && world.random().nextBoolean();
        for (final Digest node : nodes) {
            final boolean isEmpty = isOneEmpty && node.equals(nodes.getLast());
            disks.put(
                    node,
                    new ModelSite.Disk(
                            isEmpty ? 0 : DISK_LENGTH * world.random().nextInt(1, 3)));
            world.add(node, null, host -> new ModelSite(this, host, ledger.start(host), disks.get(node)));
        }
        begin(nodes.getFirst());
        plan(UPLOAD_COUNT, this::upload);
        plan(SWEEP_COUNT, () -> anySite().store().sweep());
        plan(REMOVAL_COUNT, () -> {
            if (!roots.isEmpty()) {
                remove(any(roots));
            }
        });
        plan(FULL_COUNT, () -> fill(disks.get(any(nodes))));
        if (isOneSpare && !isOneEmpty) {
            plan(DRAIN_COUNT, () -> drain(nodes.getLast()));
        }
        world.after(world.random().nextLong(LONGEST_CHANGE_MS), this::change);
        world.after(PLAN_MS, this::planHolders);
        if (world.random().nextBoolean()) {
            world.after(world.random().nextLong(FAULTY_MS), this::loseDisk);
        }
    }

    /** Lets the ledger make its first state, which needs a command. */
    private void begin(final Digest founder) {
        if (state == null) {
            if (world.protocol(founder, ModelSite.class) != null) {
                site(founder).store().sweep();
            }
            world.after(LONGEST_PAUSE_MS, () -> begin(founder));
        }
    }

    void remove(final Digest root) {
        anySite().store().submit(StoreCommand.remove(root), result -> {});
    }

    /** Returns a map with few shards, so that each of them has frames. */
    private ShardMap firstMap(final List<Digest> holders) {
        final int count = world.random().nextInt(MOST_SHARDS) + 1;
        final byte[] slots = new byte[LatticeFrame.LENGTH];
        for (int i = 0; i < slots.length; i++) {
            slots[i] = (byte) (i % count);
        }
        return ShardMap.first(copies, holders)
                .next(slots, Collections.nCopies(count, new Shard(1, holders, null, null)));
    }

    /** Runs an action several times while there are faults, if a node runs then. */
    private void plan(final int count, final Runnable action) {
        for (int i = 0; i < count; i++) {
            world.after(world.random().nextLong(FAULTY_MS), () -> {
                if (anySite() != null) {
                    action.run();
                }
            });
        }
    }

    private <T> T any(final List<T> all) {
        return all.get(world.random().nextInt(all.size()));
    }

    ModelSite site(final Digest node) {
        return world.protocol(node, ModelSite.class);
    }

    /** Returns a running node that knows the shard map, or null. */
    ModelSite anySite() {
        final List<ModelSite> running = sites();
        return running.isEmpty() ? null : any(running);
    }

    private List<ModelSite> sites() {
        return world.nodes().stream()
                .map(this::site)
                .filter(site ->
                        site != null && site.store() != null && site.store().state() != null)
                .toList();
    }

    private Digest newFrame() {
        return new Digest(
                world.random().nextLong(),
                world.random().nextLong(),
                world.random().nextLong(),
                world.random().nextLong());
    }

    /** Uploads a new object, which can share frames with others, or an object again. */
    private void upload() {
        final List<Digest> known = new ArrayList<>(new TreeSet<>(objects.keySet()));
        if (!known.isEmpty() && world.random().nextInt(4) == 0) {
            new Upload(anySite(), any(known));
            return;
        }
        final Digest root = newFrame();
        final Set<Digest> frames = new TreeSet<>(Set.of(root));
        for (int i = world.random().nextInt(MOST_FRAMES); i > 0; i--) {
            frames.add(known.isEmpty() || world.random().nextBoolean() ? newFrame() : any(objects.get(any(known))));
        }
        objects.put(root, List.copyOf(frames));
        new Upload(anySite(), root);
    }

    /** Lets a node plan the useful changes. */
    private void planHolders() {
        world.after(PLAN_MS, this::planHolders);
        world.nodes().stream().filter(node -> site(node) != null).forEach(node -> seenNs.put(node, world.nanoTime()));
        final ModelSite site = anySite();
        if (site != null) {
            site.store()
                    .plan(
                            site.capacities(),
                            node -> "zone " + world.nodes().indexOf(node) % zoneCount,
                            node -> disks.get(node).isLost
                                    || world.nanoTime() - seenNs.getOrDefault(node, 0L)
                                            > TimeUnit.MILLISECONDS.toNanos(GRACE_MS));
        }
    }

    private void fill(final ModelSite.Disk disk) {
        disk.isFull = true;
        world.after(world.random().nextLong(LONGEST_FULL_MS), () -> disk.isFull = false);
    }

    /** Drains a node, or uses it again. */
    private void drain(final Digest node) {
        final boolean isDrained = capacities.getOrDefault(node, 0L) == StoreLedger.DRAINED;
        anySite().store().submit(StoreCommand.drain(node, !isDrained), result -> {});
    }

    /** Begins or cancels any change, useful or not. Later, only the plans do. */
    private void change() {
        if (world.nanoTime() > TimeUnit.MILLISECONDS.toNanos(CHANGING_MS)) {
            return;
        }
        world.after(world.random().nextLong(LONGEST_CHANGE_MS), this::change);
        final ModelSite site = anySite();
        if (site == null) {
            return;
        }
        final int index = world.random().nextInt(state.map().shards().size());
        final Shard shard = state.map().shards().get(index);
        if (shard.isChanging()) {
            if (world.random().nextInt(8) == 0) {
                site.store().submit(StoreCommand.cancel(index, shard.since()), result -> {});
            }
            return;
        }
        final List<Digest> others = new ArrayList<>(world.nodes());
        others.removeIf(node -> disks.get(node).isLost || shard.holders().contains(node));
        if (!others.isEmpty()) {
            final Digest leaving = shard.holders().size() < copies ? null : any(shard.holders());
            site.store().submit(StoreCommand.change(index, shard.since(), any(others), leaving), result -> {});
        }
    }

    /** Loses a disk for good, unless it can be the only one with a frame. */
    void loseDisk() {
        final boolean isSafe = state != null
                && state.map().shards().stream()
                        .allMatch(shard -> shard.holders().size() > 1);
        if (isSafe) {
            final Digest lost = any(world.nodes());
            disks.get(lost).isLost = true;
            lose(lost);
        } else if (!isHealed) {
            world.after(LONGEST_CHANGE_MS, this::loseDisk);
        }
    }

    /** Tells the ledger that a disk is lost, as soon as a node runs. */
    private void lose(final Digest lost) {
        if (anySite() == null) {
            world.after(LONGEST_PAUSE_MS, () -> lose(lost));
        } else {
            anySite().store().submit(StoreCommand.lose(lost), result -> {});
        }
    }

    long forceMs() {
        return world.random().nextLong(longestForceMs);
    }

    CertifiedMap entries(final Digest node, final LedgerState local) {
        return ledger.entries(node, local);
    }

    void onState(final LedgerState local, final CertifiedMap entries) {
        if (local.isAfter(ledgerState)) {
            ledgerState = local;
            final ShardMap before = state == null ? null : state.map();
            state = StoreLedger.read(entries::get, state);
            if (state.map() != before) {
                mapNs = world.nanoTime();
            }
            roots = StoreLedger.roots(entries);
            openUploads = OpenUploads.all(entries);
            capacities = StoreLedger.capacities(entries);
            isLossReported = !ShardLosses.all(entries).isEmpty();
        }
    }

    /** Returns the wanted roots as of the latest state of the ledger. */
    List<Digest> roots() {
        return roots;
    }

    /** Returns the hashes of the open uploads as of the latest state of the ledger. */
    List<Digest> openUploads() {
        return openUploads;
    }

    /** Returns on how many disks a frame is. Lost ones count too. */
    long copyCount(final List<Digest> nodes, final Digest frame) {
        long count = 0;
        for (final Digest node : nodes) { // for each frame after each step, so it must be quick
            count += disks.get(node).frames.contains(frame) ? 1 : 0;
        }
        return count;
    }

    List<Digest> framesOf(final Digest root) {
        return objects.get(root);
    }

    Digest newMarks(final Map<Integer, Set<Digest>> wanted) {
        final Digest object = newFrame();
        marks.put(object, wanted);
        return object;
    }

    Map<Integer, Set<Digest>> marked(final Digest object) {
        return marks.get(object);
    }

    /** Returns whether a running holder has a frame. */
    boolean isReadable(final Digest frame) {
        return state.shardOf(frame).holders().stream()
                .anyMatch(node -> site(node) != null
                        && site(node).store() != null
                        && site(node).contains(frame));
    }

    @Override
    public String violation(final World sameWorld) {
        if (violation == null) {
            violation = Stream.concat(
                            openUploads.stream().map(upload -> acknowledged.getOrDefault(upload, Set.of())),
                            roots.stream().map(objects::get))
                    .flatMap(frames -> frames.stream())
                    .map(this::tooFewCopies)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
        if (violation == null && isLossReported) {
            violation = "the ledger reports lost frames, but a majority of the holders has all of them";
        }
        return violation;
    }

    /** Returns a problem, or null if a majority of the holders has an acknowledged frame. */
    private String tooFewCopies(final Digest frame) {
        final List<Digest> holders = state.shardOf(frame).holders();
        final long count = copyCount(holders, frame);
        return 2 * count > holders.size()
                ? null
                : "an acknowledged frame is on %d of %d disks: %s".formatted(count, holders.size(), frame);
    }

    @Override
    public String missing(final World sameWorld) {
        if (state == null) {
            return "the ledger has no state";
        }
        if (!isHealed) {
            isHealed = true;
            sites().forEach(site -> upload());
        }
        uploads.removeIf(upload -> site(upload.site.self()) != upload.site || upload.site.store() == null);
        if (!uploads.isEmpty()) {
            return uploads.size() + " uploads are not complete";
        }
        if (state.map().shards().stream()
                .anyMatch(shard -> shard.isChanging()
                        || shard.holders().size() < copies
                        || shard.holders().stream().anyMatch(node -> !isUsable(node)))) {
            return "a shard lacks a holder";
        }
        if (world.nanoTime() - mapNs < TimeUnit.MILLISECONDS.toNanos(STABLE_MS)) {
            return "the holders still change";
        }
        if (!openUploads.isEmpty()) { // of nodes that have crashed
            openUploads.stream()
                    .filter(secrets::containsKey)
                    .forEach(upload -> anySite().store().submit(StoreCommand.abort(secrets.get(upload)), result -> {}));
            return "an upload is open";
        }
        if (state.map().isRecovered() && sites().stream().anyMatch(this::hasFramesOfOthers)) {
            lastSweepCount = 0; // the node copies garbage too, and only a later sweep frees that
            return "a node does not return frames to their holders";
        }
        if (state.sweep() > lastSweep) { // a late command has replaced the sweep, so its user must begin again
            lastSweepCount = 0;
        }
        if (!isSwept()) {
            return "a sweep does not end";
        }
        if (state.limit() < state.sweep()) { // an upload was open, so the sweep does not count
            lastSweepCount = 0;
        }
        if (lastSweepCount < LAST_SWEEP_COUNT) {
            previousMarks = state.marks();
            lastSweepCount++;
            lastSweep = state.sweep() + 1;
            anySite().store().sweep();
            return "a sweep has just begun";
        }
        return wrongDisk();
    }

    private boolean hasFramesOfOthers(final ModelSite site) {
        return site.frames(slot -> true).stream()
                .anyMatch(frame -> !state.shardOf(frame).holders().contains(site.self()));
    }

    private boolean isUsable(final Digest node) {
        return !disks.get(node).isLost && capacities.getOrDefault(node, 0L) > 0;
    }

    /** Returns whether all nodes have completed the last sweep of this scenario. */
    private boolean isSwept() {
        return lastSweepCount == 0
                || state.sweep() >= lastSweep
                        && state.marks() != null
                        && sites().stream().allMatch(site -> site.store().hasSwept(lastSweep));
    }

    /** Returns a problem, or null if each disk has exactly the wanted frames of its shards. */
    private String wrongDisk() {
        final Set<Digest> wanted = new TreeSet<>(Set.of(state.marks()));
        roots.forEach(root -> wanted.addAll(objects.get(root)));
        for (final ModelSite site : sites()) {
            final Set<Digest> own = new TreeSet<>(wanted);
            own.removeIf(frame -> !state.shardOf(frame).holders().contains(site.self()));
            final Set<Digest> all = new TreeSet<>(site.frames(slot -> true));
            all.remove(previousMarks);
            if (!own.equals(all)) {
                return "a disk has %d frames, but should have %d".formatted(all.size(), own.size());
            }
        }
        return null;
    }

    @Override
    public void close() {
        if (ledger != null) {
            ledger.close();
        }
    }
}
