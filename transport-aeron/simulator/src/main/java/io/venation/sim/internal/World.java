package io.venation.sim.internal;

import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Contains the simulated nodes, their network and the virtual time. The seed determines everything that happens. One
 * thread.
 */
public final class World {
    private static final long NS_PER_MS = 1_000_000;
    private static final long CHAOS_INTERVAL_NS = 100 * NS_PER_MS;
    private static final long LONGEST_CUT_MS = 30_000;
    private static final long LONGEST_PAUSE_MS = 15_000;
    private static final long LONGEST_OUTAGE_MS = 20_000;
    private static final long LONGEST_JUMP_MS = 1_000_000;
    /** A liar damages one of so many encoded messages. */
    private static final int DAMAGE_INTERVAL = 8;

    private final long seed;
    private final Set<Fault> faults;
    private final Consumer<String> trace;
    /** Encodes all messages; null for none. */
    private final MessageCodec codec;

    private final MutableDirectBuffer encoded = new ExpandableArrayBuffer();
    private final Keys keys;
    private final SplittableRandom random;
    /** Decides about faults. The other decisions of a seed stay the same without them. */
    private final SplittableRandom chaos;

    private final EventQueue events = new EventQueue();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private List<Digest> ids = List.of();
    private final Map<Digest, SimulatedNode> nodesById = new HashMap<>();
    /** Pairs of nodes that have a session. */
    private final LongHashSet sessions = new LongHashSet();
    /** By the index of the node: its side of the current cut. */
    private boolean[] isCutOff = new boolean[0];

    /** By node: its group, see {@link #divide}. */
    private Map<Digest, Integer> groups = Map.of();

    private boolean isCut;
    private boolean isCutOneWay;
    private boolean isHealed;

    private final double lossRate;
    private final double duplicateRate;
    private final long longestDelayNs;
    private final long longestWriteNs;
    /** Chances in each interval. */
    private final double cutRate;

    private final double crashRate;
    private final double pauseRate;

    /** By network, epoch, kind and slot: what each node has signed. */
    private final Map<Statement, Digest> signed = new HashMap<>();

    private String violation;

    private long nowNs;
    private long messageCount;
    private long digest;

    /**
     * Creates a world without nodes.
     *
     * @param seed   determines the run.
     * @param faults that can happen. The seed draws how often.
     * @param trace  receives a line for each event; null for none.
     */
    public World(final long seed, final Set<Fault> faults, final Consumer<String> trace) {
        this(seed, faults, trace, null);
    }

    /**
     * Creates a world without nodes.
     *
     * @param seed   determines the run.
     * @param faults that can happen. The seed draws how often.
     * @param trace  receives a line for each event; null for none.
     * @param codec  encodes and decodes all messages, and the nodes sign with Ed25519. This takes longer. Null for messages
     *               that stay as they are, and for signatures that are keyed hashes.
     */
    public World(final long seed, final Set<Fault> faults, final Consumer<String> trace, final MessageCodec codec) {
        this.seed = seed;
        this.codec = codec;
        this.faults = faults.isEmpty() ? Set.of() : EnumSet.copyOf(faults);
        this.trace = trace;
        random = new SplittableRandom(seed);
        chaos = random.split();
        keys = codec == null ? new HashedKeys(random.nextLong(), random) : new RealKeys(random);
        lossRate = draw(Fault.LOSS, 0.3);
        duplicateRate = draw(Fault.DUPLICATES, 0.5);
        longestDelayNs = (long) draw(Fault.DELAYS, 100 * NS_PER_MS);
        cutRate = draw(Fault.CUTS, 0.02);
        crashRate = draw(Fault.CRASHES, 0.02);
        pauseRate = draw(Fault.PAUSES, 0.02);
        longestWriteNs = (long) draw(Fault.SLOW_DISKS, 2_000 * NS_PER_MS);
        schedule(null, CHAOS_INTERVAL_NS, this::disturb);
    }

    /** Draws how often a fault happens: half of all seeds have none of this kind. */
    private double draw(final Fault fault, final double most) {
        final double drawn = Math.max(0, chaos.nextDouble(-most, most));
        return faults.contains(fault) ? drawn : 0;
    }

    /** Returns the seed of this run. */
    public long seed() {
        return seed;
    }

    /** Returns the source of randomness for the scenario. */
    public RandomGenerator random() {
        return random;
    }

    /**
     * Makes a key.
     *
     * @return the id of the node that owns it.
     */
    public Digest newId() {
        return keys.newId();
    }

    /**
     * Signs a statement, like an attacker that has the key of a node.
     *
     * @param id        from {@link #newId}.
     * @param statement to sign.
     * @return the signature.
     */
    public Signature sign(final Digest id, final Statement statement) {
        return keys.sign(id, statement);
    }

    boolean isSigned(final Digest node, final Statement statement, final Signature signature) {
        return keys.isSigned(node, statement, signature);
    }

    /**
     * Checks the signatures of a certificate.
     *
     * @param certificate from anywhere.
     * @return true if each of its nodes has signed the statement.
     */
    public boolean isValid(final Certificate certificate) {
        return certificate.signatures().stream()
                .allMatch(vote -> isSigned(vote.node(), certificate.statement(), vote.signature()));
    }

    /**
     * Adds a node and starts it.
     *
     * @param id        of the node, from {@link #newId} if the nodes sign statements.
     * @param persisted durable state with which it starts, or null.
     * @param factory   creates the protocol at each start.
     */
    public void add(final Digest id, final Message persisted, final Function<Host, ? extends Protocol> factory) {
        final SimulatedNode node = new SimulatedNode(this, id, nodes.size(), persisted, factory);
        nodes.add(node);
        ids = nodes.stream().map(each -> each.id).toList();
        nodesById.put(id, node);
        isCutOff = Arrays.copyOf(isCutOff, nodes.size()); // a cut continues when a node joins
        if (faults.contains(Fault.CLOCKS)) {
            node.setClockRate(chaos.nextDouble(0.99, 1.01));
            node.moveClock(chaos.nextLong(-LONGEST_JUMP_MS, LONGEST_JUMP_MS));
        }
        node.isLiar = faults.contains(Fault.LIARS) && nodes.size() > 3 && chaos.nextInt(4) == 0;
        schedule(node, 0, node::start);
    }

    /** Returns the ids of all nodes, in the order in which they were added. */
    public List<Digest> nodes() {
        return ids;
    }

    /**
     * Returns the protocol of a node, to look at its state.
     *
     * @param <P>  type of the protocol.
     * @param id   of the node.
     * @param type of the protocol.
     * @return null if the node is down.
     */
    public <P extends Protocol> P protocol(final Digest id, final Class<P> type) {
        return type.cast(find(id).protocol());
    }

    /** Returns how often a node has started. */
    public int startCount(final Digest id) {
        return find(id).life();
    }

    /** Returns whether a node sends wrong messages. */
    public boolean isLiar(final Digest id) {
        return find(id).isLiar;
    }

    SimulatedNode find(final Digest id) {
        return nodesById.get(id);
    }

    /** Returns the virtual time in ns. */
    public long nanoTime() {
        return nowNs;
    }

    /** Returns how many messages the nodes have sent. */
    public long messageCount() {
        return messageCount;
    }

    /** Returns a hash over all deliveries. Two runs of a seed have the same one. */
    public long digest() {
        return digest;
    }

    /**
     * Plans an action of the scenario.
     *
     * @param delayMs virtual time until then.
     * @param action  runs once.
     */
    public void after(final long delayMs, final Runnable action) {
        schedule(null, delayMs * NS_PER_MS, action);
    }

    void schedule(final SimulatedNode node, final long delayNs, final Runnable action) {
        events.add(nowNs + delayNs, node, action);
    }

    /**
     * Lets time pass.
     *
     * @param durationMs virtual time.
     */
    public void run(final long durationMs) {
        final long endNs = nowNs + durationMs * NS_PER_MS;
        while (events.firstNs() <= endNs) {
            nowNs = events.firstNs();
            final EventQueue.Event event = events.remove();
            if (event.node() != null && event.node().pausedUntilNs > nowNs) {
                schedule(event.node(), event.node().pausedUntilNs - nowNs, event.action());
            } else {
                event.action().run();
            }
        }
        nowNs = endNs;
    }

    /** Records exclusive statements. An honest node never signs two different values. */
    void checkSigned(final SimulatedNode node, final Statement statement) {
        if (statement.kind().isExclusive()) {
            final Statement subject =
                    new Statement(statement.network(), statement.epoch(), statement.kind(), statement.slot(), node.id);
            final Digest earlier = signed.putIfAbsent(subject, statement.value());
            if (earlier != null && !earlier.equals(statement.value())) {
                violation = node + " has signed two values for " + statement;
            }
        }
    }

    /** Returns which node has signed two values for an exclusive statement, in one line; null if none has. */
    String violation() {
        return violation;
    }

    long writeNs() {
        return random.nextLong(NS_PER_MS) + (longestWriteNs == 0 || isHealed ? 0 : random.nextLong(longestWriteNs));
    }

    long signatureNs() {
        return random.nextLong(NS_PER_MS / 2);
    }

    void send(final SimulatedNode from, final Digest to, final Message message) {
        messageCount++;
        final SimulatedNode target = nodesById.get(to);
        if (target == null) {
            return;
        }
        final Message sent = from.isLiar && !isHealed ? Lie.about(message, chaos, nodes) : message;
        final boolean isLost = random.nextDouble() < lossRate || isBlocked(from, target);
        if (sent == null || isLost && !isHealed) {
            return;
        }
        final Message received = from.isLiar && !isHealed ? damaged(sent) : transported(sent);
        if (received == null) {
            return;
        }
        final int copies = !isHealed && random.nextDouble() < duplicateRate ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            schedule(target, delayNs(from, target), () -> deliver(from, target, received));
        }
    }

    /** Returns a message or state as it is after its transport. */
    Message transported(final Message message) {
        return codec == null || message == null ? message : codec.decode(encoded, 0, codec.encode(message, encoded, 0));
    }

    /** Changes a byte of some encoded messages. Returns null if the receiver refuses the message. */
    private Message damaged(final Message message) {
        if (codec == null || chaos.nextInt(DAMAGE_INTERVAL) > 0) {
            return transported(message);
        }
        final int length = codec.encode(message, encoded, 0);
        encoded.putByte(chaos.nextInt(length), (byte) chaos.nextInt());
        try {
            return codec.decode(encoded, 0, length);
        } catch (final IllegalArgumentException e) {
            return null;
        }
    }

    private boolean isBlocked(final SimulatedNode from, final SimulatedNode to) {
        return !isConnected(from.id, to.id)
                || isCut && isCutOff[from.index] != isCutOff[to.index] && (!isCutOneWay || isCutOff[from.index]);
    }

    /** The distance of two nodes is fixed. The first message of a session waits for its two round trips. */
    private long delayNs(final SimulatedNode from, final SimulatedNode to) {
        final long distance = (from.id.word1() ^ to.id.word1()) & 15;
        final long oneWayNs = distance * NS_PER_MS / 4 + 10_000 + random.nextLong(NS_PER_MS / 4);
        final long one = from.index << 8 | from.life() & 0xFF;
        final long other = to.index << 8 | to.life() & 0xFF;
        final long setupNs = sessions.add(Math.max(one, other) << 32 | Math.min(one, other)) ? 4 * oneWayNs : 0;
        return oneWayNs + setupNs + (longestDelayNs == 0 || isHealed ? 0 : random.nextLong(longestDelayNs));
    }

    private void deliver(final SimulatedNode from, final SimulatedNode to, final Message message) {
        digest = HashedKeys.mix(digest + nowNs, (long) from.index << 32 | to.index);
        if (trace != null) {
            trace("%s to %s: %s".formatted(from, to, message));
        }
        to.deliver(from, message);
    }

    /**
     * Adds a line to the trace, if this run has one.
     *
     * @param event what has happened now.
     */
    public void trace(final String event) {
        if (trace != null) {
            trace.accept("%,.3f ms  %s".formatted(nowNs / (double) NS_PER_MS, event));
        }
    }

    /** Decides ten times a second which faults begin. */
    private void disturb() {
        if (isHealed || nodes.isEmpty()) {
            return;
        }
        schedule(null, CHAOS_INTERVAL_NS, this::disturb);
        final SimulatedNode node = nodes.get(chaos.nextInt(nodes.size()));
        if (chaos.nextDouble() < crashRate) {
            crash(node);
            schedule(null, chaos.nextLong(LONGEST_OUTAGE_MS) * NS_PER_MS, () -> start(node));
        }
        if (faults.contains(Fault.CLOCKS) && chaos.nextInt(100) == 0) {
            node.moveClock(chaos.nextLong(-LONGEST_JUMP_MS, LONGEST_JUMP_MS));
        }
        if (chaos.nextDouble() < pauseRate) {
            pause(node.id, chaos.nextLong(LONGEST_PAUSE_MS));
        }
        if (!isCut && chaos.nextDouble() < cutRate) {
            final boolean isSingle = chaos.nextBoolean();
            for (int i = 0; i < isCutOff.length; i++) {
                isCutOff[i] = isSingle ? i == node.index : chaos.nextBoolean();
            }
            isCut = true;
            isCutOneWay = chaos.nextInt(4) == 0;
            trace("cut " + (isCutOneWay ? "in one direction" : "in both directions"));
            schedule(null, chaos.nextLong(LONGEST_CUT_MS) * NS_PER_MS, this::joinCut);
        }
    }

    private void joinCut() {
        isCut = false;
        trace("the cut ends");
    }

    private void crash(final SimulatedNode node) {
        if (node.protocol() != null) {
            trace(node + " crashes");
            node.crash();
        }
    }

    private void start(final SimulatedNode node) {
        if (node.protocol() == null) {
            trace(node + " starts");
            node.start();
        }
    }

    /**
     * Crashes a node.
     *
     * @param id of the node.
     */
    public void crash(final Digest id) {
        crash(find(id));
    }

    /**
     * Starts a node that has crashed.
     *
     * @param id of the node.
     */
    public void start(final Digest id) {
        start(find(id));
    }

    /**
     * Stops a node for some time. It keeps its state, and handles all events afterwards.
     *
     * @param id         of the node.
     * @param durationMs virtual time.
     */
    public void pause(final Digest id, final long durationMs) {
        final SimulatedNode node = find(id);
        trace(node + " pauses for " + durationMs + " ms");
        node.pausedUntilNs = Math.max(node.pausedUntilNs, nowNs + durationMs * NS_PER_MS);
    }

    /**
     * Cuts the lines between groups of nodes, until the next call. This does not depend on {@link Fault#CUTS}.
     *
     * @param newGroups by node: number of its group. The other nodes have group 0.
     */
    public void divide(final Map<Digest, Integer> newGroups) {
        groups = Map.copyOf(newGroups);
        trace("groups of nodes: " + groups.values());
    }

    /** Returns whether two nodes are in the same group, see {@link #divide}. */
    public boolean isConnected(final Digest one, final Digest other) {
        return groups.isEmpty() || groups.getOrDefault(one, 0).equals(groups.getOrDefault(other, 0));
    }

    /** Ends all faults for ever: the network works, all nodes run, and nobody lies. */
    public void heal() {
        trace("all faults end");
        isHealed = true;
        isCut = false;
        groups = Map.of();
        for (final SimulatedNode node : nodes) {
            node.pausedUntilNs = 0;
            start(node);
        }
    }
}
