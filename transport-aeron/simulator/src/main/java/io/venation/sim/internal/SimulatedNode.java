package io.venation.sim.internal;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.node.internal.Signer;
import io.venation.node.internal.StateChange;
import io.venation.receipt.Digest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** A node of a {@link World}. Its durable state survives a crash, and everything else is lost. */
final class SimulatedNode implements Host, Signer {
    private static final long NS_PER_MS = 1_000_000;
    /** Chance that a write survives a crash before it is durable. */
    private static final double SURVIVAL = 0.1;

    /** A state on its way to the disk. */
    private record Write(Message state, Runnable onDurable) {}

    final Digest id;
    final int index;

    private final World world;
    private final Function<Host, ? extends Protocol> factory;
    private final SplittableRandom random;
    private final Deque<Write> writes = new ArrayDeque<>();
    private Message durable;
    private Protocol protocol;

    /** Counts the starts. The callbacks of an earlier life never run. */
    private int life;

    /** Local ns per ns of the world. */
    private double clockRate = 1;

    private long clockOffsetMs;
    long pausedUntilNs;
    /** Whether other nodes get wrong messages from this one. */
    boolean isLiar;

    SimulatedNode(
            final World world,
            final Digest id,
            final int index,
            final Message persisted,
            final Function<Host, ? extends Protocol> factory) {
        this.world = world;
        this.id = id;
        this.index = index;
        this.factory = factory;
        durable = persisted;
        random = new SplittableRandom(world.seed() ^ id.word0());
    }

    void start() {
        if (protocol == null) {
            life++;
            protocol = factory.apply(this);
            protocol.onStart(durable);
        }
    }

    /** Stops the node. The disk has none of the writes on their way, or the first ones. */
    void crash() {
        protocol = null;
        while (!writes.isEmpty() && world.random().nextDouble() < SURVIVAL) {
            durable = StateChange.after(durable, writes.remove().state);
        }
        writes.clear();
    }

    void setClockRate(final double rate) {
        clockRate = rate;
    }

    void moveClock(final long byMs) {
        clockOffsetMs += byMs;
    }

    int life() {
        return life;
    }

    Protocol protocol() {
        return protocol;
    }

    void deliver(final SimulatedNode from, final Message message) {
        if (protocol != null) {
            protocol.onMessage(from.id, message);
        }
    }

    @Override
    public Digest self() {
        return id;
    }

    @Override
    public long nanoTime() {
        return (long) (world.nanoTime() * clockRate);
    }

    @Override
    public long clockMs() {
        return nanoTime() / NS_PER_MS + clockOffsetMs;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void after(final long delayMs, final Runnable action) {
        schedule((long) (delayMs * NS_PER_MS / clockRate), action);
    }

    /** Runs an action of this node, unless it stops before. */
    private void schedule(final long delayNs, final Runnable action) {
        final int plannedIn = life;
        world.schedule(this, delayNs, () -> {
            if (protocol != null && life == plannedIn) {
                action.run();
            }
        });
    }

    @Override
    public void send(final Digest to, final Message message) {
        world.send(this, to, message);
    }

    @Override
    public void persist(final Message state, final Runnable onDurable) {
        writes.add(new Write(world.transported(state), onDurable));
        schedule(world.writeNs(), () -> {
            final Write write = writes.remove(); // the oldest one, so the callbacks run in order
            durable = StateChange.after(durable, write.state);
            write.onDurable.run();
        });
    }

    @Override
    public Signer signer() {
        return this;
    }

    @Override
    public void sign(final Statement statement, final Consumer<Signature> onSigned) {
        world.checkSigned(this, statement);
        final Signature signature = world.sign(id, statement);
        schedule(world.signatureNs(), () -> onSigned.accept(signature));
    }

    @Override
    public void verify(
            final Digest node,
            final Statement statement,
            final Signature signature,
            final Consumer<Boolean> onVerified) {
        final boolean isValid = world.isSigned(node, statement, signature);
        schedule(world.signatureNs(), () -> onVerified.accept(isValid));
    }

    @Override
    public String toString() {
        return "node " + (index + 1);
    }
}
