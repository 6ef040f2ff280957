package io.venation.sim.internal.ledger;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.Answer;
import io.venation.ledger.internal.Clusters;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.LogCommand;
import io.venation.ledger.internal.LogFrame;
import io.venation.ledger.internal.OtherStateException;
import io.venation.node.internal.Host;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.sim.internal.World;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import io.venation.store.LogHandler;
import io.venation.store.LogLimit;
import io.venation.store.MemoryFrameStore;
import io.venation.store.StoreLog;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Replaces Aeron Cluster in a simulation: it orders the commands of simulated nodes. It delays and loses them, and changes the
 * leader. An attacker sends copies of old commands, and forged ones, to any cluster and in the name of any node. Everything
 * else is the code that real nodes run.
 *
 * <pre>
 *   LedgerNode.submit ─► LedgerClient ─► log: entries in one order ─► LedgerNode.apply at each member
 * </pre>
 *
 * <p>A log loses a committed entry only in {@link DisksScenario}. It commits only while a majority of its members runs, and {@link World#divide} has not
 * separated them. One thread, that of the
 * world. Tests plant a bug in a subclass.
 */
public class ModelLedger implements AutoCloseable {
    private static final double HIGHEST_LOSS_RATE = 0.2;
    private static final double HIGHEST_ATTACK_RATE = 0.2;
    private static final int LONGEST_DELAY_MS = 50;
    private static final int LONGEST_FORCE_MS = 500;
    private static final int LONGEST_TERM_MS = 20_000;
    private static final long CLIENT_MS = 100;
    private static final long PREPARE_MS = 100;
    /** A timer of a cluster is never longer, because the clock of a new leader can be behind. */
    private static final long TIMER_MS = 1_000;

    /** Creates the ledger of a node. */
    @FunctionalInterface
    public interface NodeFactory {
        /**
         * Creates the ledger of a node. The arguments are for its constructor.
         *
         * @param host     of the node.
         * @param store    of the node. It has everything that was durable before a crash.
         * @param kernels  of the thread.
         * @param others   provides the frames of other nodes.
         * @param clusters order the commands.
         * @return the ledger.
         */
        LedgerNode create(Host host, LocalStore store, FrameKernels kernels, FrameSource others, Clusters clusters);
    }

    /**
     * An entry that a majority has.
     *
     * @param timeMs clock of the leader.
     * @param frame  content; null for a timer.
     * @param sender that gets the answers; null for a timer.
     */
    private record Entry(long timeMs, byte[] frame, Site sender) {}

    /** The log of one attempt to begin an epoch. */
    private static final class Log {
        private final Epoch epoch;
        private final List<Entry> entries = new ArrayList<>();
        /** Null before the first election. */
        private Digest leader;
        /** Counts the leaders. */
        private int term;

        private boolean isDamaged;

        Log(final Epoch epoch) {
            this.epoch = epoch;
        }
    }

    /** Passes a log to a node. */
    private final class Member {
        private final Site site;
        private final Log log;
        private int next;
        private boolean isTimerPlanned;

        Member(final Site site, final Log log) {
            this.site = site;
            this.log = log;
        }

        private boolean isLeader() {
            return site.id.equals(log.leader);
        }

        void apply() {
            if (log.leader != null && !world.isConnected(site.id, log.leader)) {
                return;
            }
            while (site.runs(log.epoch) && site.members.get(log.epoch) == this && next < log.entries.size()) {
                final Entry entry = log.entries.get(next);
                if (entry.frame == null) {
                    site.node.tick(log.epoch, entry.timeMs);
                } else {
                    final List<Answer> answers = site.node.apply(
                            log.epoch,
                            entry.timeMs,
                            new UnsafeBuffer(entry.frame),
                            0,
                            entry.frame.length,
                            entry.sender.id);
                    if (answers == null) { // the node tries again when it calls start
                        return;
                    }
                    if (isLeader() && world.isConnected(site.id, entry.sender.id)) {
                        answers.forEach(answer -> entry.sender.answer(log.epoch, answer));
                    }
                }
                next++;
            }
            planTimer();
        }

        private void planTimer() {
            final long timerMs = site.node.tickMs(log.epoch);
            if (isLeader() && timerMs < Long.MAX_VALUE && !isTimerPlanned) {
                isTimerPlanned = true;
                site.host.after(Math.clamp(timerMs - site.host.clockMs(), 1, TIMER_MS), () -> {
                    isTimerPlanned = false;
                    if (isLeader()) {
                        commit(log, null, null);
                    }
                });
            }
        }
    }

    /** Runs the clusters of a node, from one start of the node to the next. */
    private final class Site implements Clusters {
        private final Host host;
        private final Digest id;
        private MemoryFrameStore disk;
        private final Map<Epoch, Member> members = new HashMap<>();
        private LedgerNode node;

        Site(final Host host, final MemoryFrameStore disk) {
            this.host = host;
            id = host.self();
            this.disk = disk;
        }

        boolean isRunning() {
            return sites.get(id) == this && world.protocol(id, Protocol.class) != null;
        }

        /** Returns whether the node takes part in the cluster of an epoch. */
        boolean runs(final Epoch epoch) {
            return isRunning() && members.containsKey(epoch) && node.epochs().contains(epoch);
        }

        void work() {
            node.sendCommands();
            host.after(CLIENT_MS, this::work);
        }

        /** Returns a frame of another node. */
        long frame(final long digest) {
            for (final Site other : sites.values()) {
                if (other != this
                        && other.isRunning()
                        && world.isConnected(id, other.id)
                        && random.nextDouble() >= lossRate) {
                    final long frame = other.disk.get(digest);
                    if (frame != FrameSource.NOT_FOUND) {
                        return frame;
                    }
                }
            }
            return FrameSource.NOT_FOUND;
        }

        /** Runs an action at this node, unless its message is lost. */
        private void deliver(final Runnable action) {
            if (isRunning() && random.nextDouble() >= lossRate) {
                host.after(delayMs(), action);
            }
        }

        void answer(final Epoch epoch, final Answer answer) {
            final Answer received = Answer.decode(encoded, 0, answer.encode(encoded, 0));
            deliver(() -> {
                node.onAnswer(epoch, received);
                node.sendCommands();
            });
        }

        void restart(final Epoch epoch) {
            members.remove(epoch);
            node.restart(epoch);
        }

        @Override
        public void start(final Epoch epoch) {
            members.keySet().retainAll(node.epochs());
            if (files(id).join(epoch)) {
                host.after(delayMs(), members.computeIfAbsent(epoch, key -> new Member(this, log(key)))::apply);
            }
        }

        @Override
        public void prepare(final Epoch next, final Runnable onReady) {
            if (node.history().latest().number() < next.number()
                    && node.epochs().getLast().equals(next)) {
                host.after(PREPARE_MS, () -> prepare(next, onReady));
                for (final Digest member : next.members()) {
                    final Site other = sites.get(member);
                    if (other != null && other != this && world.isConnected(id, member)) {
                        other.deliver(() -> other.node.prepare(id, next));
                    }
                }
                if (hasLeader(log(next))) {
                    onReady.run();
                }
            }
        }

        @Override
        public void fail(final Epoch epoch, final Throwable cause) {
            if (!log(epoch).isDamaged || !(cause instanceof OtherStateException)) {
                throw new IllegalStateException(cause);
            }
            members.remove(epoch);
        }

        @Override
        public void onSplit(final Digest node) {
            splitNodes.add(id);
        }

        @Override
        public boolean offer(final Epoch epoch, final DirectBuffer entry, final int length) {
            final Log log = log(epoch);
            if (!hasLeader(log)) {
                return false;
            }
            final byte[] frame = new byte[length];
            entry.getBytes(0, frame);
            offered.add(frame);
            post(log, frame, this);
            if (random.nextDouble() < attackRate) {
                final byte[] copy = random.nextBoolean() ? frame : any(offered);
                post(any(logs.values()), random.nextBoolean() ? copy : forged(copy), any(sites.values()));
            }
            return true;
        }

        @Override
        public boolean isLeader(final Epoch epoch) {
            return id.equals(log(epoch).leader);
        }

        @Override
        public Digest receiptSender(final Epoch epoch) {
            return log(epoch).leader;
        }

        @Override
        public void send(final Digest to, final CommitReceipt receipt) {
            final Site other = sites.get(to);
            if (world.isConnected(id, to)) {
                other.deliver(() -> other.node.onReceipt(receipt));
            }
        }

        @Override
        public LedgerState lastSigned(final Epoch epoch) {
            return files(id).lastSigned(epoch);
        }

        @Override
        public void recordSigned(final Epoch epoch, final LedgerState state, final Runnable onDurable) {
            files(id).sign(epoch, state);
            force(() -> {
                files(id).force();
                onDurable.run();
            });
        }

        @Override
        public void force(final Runnable onDurable) {
            ModelLedger.this.force(host, disk, onDurable);
        }
    }

    private final FrameKernels kernels = Kernels.select();
    private final LogFrame forger = new LogFrame(kernels);
    private final UnsafeBuffer encoded = new UnsafeBuffer(new byte[Answer.LENGTH_LIMIT]);
    private final World world;
    private final NodeFactory factory;
    private final RandomGenerator random;
    private final double lossRate;
    private final double attackRate;
    private final Map<Epoch, Log> logs = new LinkedHashMap<>();
    /** By node. */
    private final Map<Digest, Site> sites = new HashMap<>();
    /** By node. */
    private final Map<Digest, ModelFiles> files = new HashMap<>();
    /** The nodes that have reported that the ledger is split. */
    private final Set<Digest> splitNodes = new HashSet<>();
    /** All frames that the nodes have sent. */
    private final List<byte[]> offered = new ArrayList<>();

    private boolean restartsMembers = true;

    /**
     * Creates a ledger.
     *
     * @param world   contains the nodes.
     * @param factory creates the ledger of a node at each start.
     */
    public ModelLedger(final World world, final NodeFactory factory) {
        this.world = world;
        this.factory = factory;
        random = world.random();
        lossRate = random.nextDouble(HIGHEST_LOSS_RATE);
        attackRate = random.nextDouble(HIGHEST_ATTACK_RATE);
        world.after(random.nextLong(LONGEST_TERM_MS), this::disturb);
    }

    /** Lets members apply their logs again only after a crash of their node. With long logs, this saves most of the time of a run. */
    public void restartOnlyAfterCrashes() {
        restartsMembers = false;
    }

    /**
     * Starts the ledger of a node. Pass this method to {@link World#add}.
     *
     * @param host of the node.
     * @return the ledger.
     */
    public LedgerNode start(final Host host) {
        final Site before = sites.get(host.self());
        final Site site = new Site(host, before == null ? newDisk() : afterCrash(before.disk));
        sites.put(host.self(), site);
        files(host.self()).onStart();
        site.node = factory.create(host, site.disk, kernels, site::frame, site);
        host.after(0, site::work);
        return site.node;
    }

    ModelFiles files(final Digest node) {
        return files.computeIfAbsent(node, _ -> new ModelFiles());
    }

    /** Deletes the states of a node that is down. */
    void loseStore(final Digest node) {
        sites.get(node).disk.close();
        sites.get(node).disk = newDisk();
    }

    /** Changes an entry of each log, or ends the log there. Members that have passed it keep their state until they start again. */
    void damageLogs(final UnaryOperator<byte[]> damage) {
        for (final Log log : logs.values()) {
            final int size = log.entries.size();
            if (size == 0) {
                continue;
            }
            log.isDamaged = true;
            final int index = size - 1 - random.nextInt(random.nextInt(size) + 1); // mostly near the end
            final Entry entry = log.entries.get(index);
            if (entry.frame != null && random.nextBoolean()) {
                log.entries.set(index, new Entry(entry.timeMs, damage.apply(entry.frame), entry.sender));
            } else {
                log.entries.subList(index, size).clear();
            }
        }
    }

    private MemoryFrameStore newDisk() {
        return new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3);
    }

    /** Returns a disk with everything that was durable. */
    private MemoryFrameStore afterCrash(final MemoryFrameStore before) {
        if (before.durablePosition() == before.position()) {
            return before;
        }
        final MemoryFrameStore disk = newDisk();
        copyDurable(before, disk);
        before.close();
        return disk;
    }

    private static void copyDurable(final MemoryFrameStore from, final MemoryFrameStore to) {
        try (StoreLog log = from.log(from.logPosition(0), LogLimit.DURABLE)) {
            log.poll(
                    new LogHandler() {
                        @Override
                        public void onPut(final long sequence, final long digest, final long receipt) {
                            if (from.contains(digest)) { // otherwise it was freed later
                                to.putVerified(from.get(digest), LatticeFrame.LENGTH, 1, 1, digest, 0);
                            }
                        }

                        @Override
                        public void onPin(final long sequence, final long digest) {
                            to.pin(digest);
                        }

                        @Override
                        public void onUnpin(final long sequence, final long digest) {
                            to.unpin(digest);
                        }
                    },
                    Integer.MAX_VALUE);
        }
        to.force();
    }

    /** Makes a disk durable, and then runs an action. */
    public void force(final Host host, final MemoryFrameStore disk, final Runnable onDurable) {
        host.after(random.nextLong(LONGEST_FORCE_MS), () -> {
            disk.force();
            onDurable.run();
        });
    }

    /** Returns the ledgers of the running nodes. */
    public List<LedgerNode> running() {
        return world.nodes().stream()
                .map(sites::get)
                .filter(site -> site != null && site.isRunning())
                .map(site -> site.node)
                .toList();
    }

    /** Returns whether all nodes have reported that the ledger is split. */
    boolean isSplitReported() {
        return splitNodes.containsAll(world.nodes());
    }

    /** Returns whether the disk of a node has a frame, also after a crash. */
    boolean isDurable(final Digest node, final Digest frame) {
        final MemoryFrameStore disk = sites.get(node).disk;
        final boolean[] isFound = {false};
        try (StoreLog log = disk.log(disk.logPosition(0), LogLimit.DURABLE)) {
            log.poll(
                    new LogHandler() {
                        @Override
                        public void onPut(final long sequence, final long digest, final long receipt) {
                            isFound[0] |= Digest.read(digest).equals(frame);
                        }
                    },
                    Integer.MAX_VALUE);
        }
        return isFound[0];
    }

    /** Returns whether the disk of a node has a state. */
    boolean isPinned(final Digest node, final Digest root) {
        return sites.get(node).disk.roots().containsKey(root);
    }

    /** Returns a frame from the disk of any node, or null. */
    public byte[] frame(final Digest digest) {
        return sites.keySet().stream()
                .map(node -> frame(node, digest))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Opens the map of a certified state on the disk of a node. Use it only until the next event. */
    public CertifiedMap entries(final Digest node, final LedgerState state) {
        return new CertifiedMap(state, sites.get(node).disk);
    }

    /** Returns a frame of the ledger from the disk of a node, or null. */
    byte[] frame(final Digest node, final Digest digest) {
        try (Arena arena = Arena.ofConfined()) {
            final long address =
                    arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
            digest.write(address);
            final long found = sites.get(node).disk.get(address);
            if (found == FrameSource.NOT_FOUND) {
                return null;
            }
            final byte[] frame = new byte[LatticeFrame.LENGTH];
            OffHeap.get(found, frame, 0, frame.length);
            return frame;
        }
    }

    /** Replaces the commands of a client, without its token. Returns other frames as they are. */
    private byte[] forged(final byte... frame) {
        if (!(forger.read(new UnsafeBuffer(frame), 0, frame.length) instanceof final LogCommand.Batch batch)) {
            return frame;
        }
        final byte[] entry = new byte
                [forger.seal(new LogCommand.Batch(
                        batch.client(),
                        new Digest(0, 0, 0, 0),
                        batch.first(),
                        batch.answered(),
                        List.of(new LogCommand.Command(new byte[0], false))))];
        forger.entry().getBytes(0, entry);
        return entry;
    }

    private <T> T any(final Collection<T> all) {
        return List.copyOf(all).get(random.nextInt(all.size()));
    }

    private long delayMs() {
        return random.nextLong(LONGEST_DELAY_MS);
    }

    private Log log(final Epoch epoch) {
        return logs.computeIfAbsent(epoch, Log::new);
    }

    /** Returns the running members. If the network is divided, returns those of the largest group. */
    private List<Site> running(final Log log) {
        final List<Site> running = log.epoch.members().stream()
                .map(sites::get)
                .filter(site -> site != null && site.runs(log.epoch))
                .toList();
        return running.stream()
                .map(site -> running.stream()
                        .filter(other -> world.isConnected(site.id, other.id))
                        .toList())
                .max(Comparator.comparingInt(List::size))
                .orElse(running);
    }

    /** Returns whether a cluster has a leader. If not, and a majority of its members runs, it has one soon. */
    private boolean hasLeader(final Log log) {
        final List<Site> running = running(log);
        if (2 * running.size() <= log.epoch.members().size()) {
            return false;
        }
        if (running.stream().noneMatch(site -> site.isLeader(log.epoch))) {
            changeLeader(log);
            return false;
        }
        return true;
    }

    /** Sends a frame to the leader. It can be lost. */
    private void post(final Log log, final byte[] frame, final Site sender) {
        world.after(delayMs(), () -> {
            final int term = log.term;
            world.after(delayMs(), () -> {
                if (log.term == term && random.nextDouble() >= lossRate) { // a new leader does not know the frame
                    commit(log, frame, sender);
                }
            });
        });
    }

    private void commit(final Log log, final byte[] frame, final Site sender) {
        if (hasLeader(log) && (sender == null || world.isConnected(sender.id, log.leader))) {
            log.entries.add(new Entry(sites.get(log.leader).host.clockMs(), frame, sender));
            wake(log);
        }
    }

    /** Changes the leaders, and restarts a member of a cluster, as Aeron does after some errors. */
    private void disturb() {
        world.after(random.nextLong(LONGEST_TERM_MS), this::disturb);
        for (final Log log : logs.values()) {
            final List<Site> running = running(log);
            if (!running.isEmpty()) {
                changeLeader(log);
                if (restartsMembers) {
                    running.get(random.nextInt(running.size())).restart(log.epoch);
                }
            }
        }
    }

    private void changeLeader(final Log log) {
        final List<Site> running = running(log);
        log.term++;
        log.leader = running.get(random.nextInt(running.size())).id;
        wake(log);
        sites.values().forEach(site -> site.deliver(site.node::reconnect));
    }

    /** Tells the members that the log has changed. Each of them reacts at another time. */
    private void wake(final Log log) {
        running(log).forEach(site -> site.host.after(delayMs(), site.members.get(log.epoch)::apply));
    }

    @Override
    public void close() {
        sites.values().forEach(site -> site.disk.close());
    }
}
