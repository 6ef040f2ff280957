package io.venation.consensus;

import io.venation.consensus.internal.ConsensusClusters;
import io.venation.consensus.internal.ConsensusMessage;
import io.venation.consensus.internal.Evidence;
import io.venation.ledger.internal.Clusters;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.node.internal.StateChange;
import io.venation.receipt.Digest;
import io.venation.sim.internal.consensus.LyingHost;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A simulated node with a ledger, and the consensus that orders its commands. Both have a part of the durable state. */
public final class StrangerNode implements Protocol {
    /** The durable state of both. */
    private record Parts(Message ledger, Message consensus) implements Message {}

    private static final int TURN_LENGTH = 10;

    private final Host host;
    private Parts parts = new Parts(null, null);
    private final Host consensusHost;
    private ConsensusClusters clusters;
    private LedgerNode ledger;
    public final List<Evidence> evidence = new ArrayList<>();
    /** Errors after which a member of this node has ended. */
    public final List<Throwable> failures = new ArrayList<>();
    /** By node: the problem of its last invalid frame. */
    public final Map<Digest, String> invalid = new HashMap<>();

    /** How long the disk of the ledger needs in addition. */
    public long forceMs;
    /** Selects messages that do not arrive. */
    public Predicate<Message> isLost = message -> false;

    /** Creates an honest node. */
    StrangerNode(final Host host) {
        this(host, honest -> honest);
    }

    /**
     * Creates a node.
     *
     * @param host of the node.
     * @param lies returns the host of its consensus, for example a {@link LyingHost}.
     */
    public StrangerNode(final Host host, final UnaryOperator<Host> lies) {
        this.host = host;
        consensusHost = lies.apply(new HostDecorator(host) {
            @Override
            public void persist(final Message state, final Runnable onDurable) {
                write(new Parts(parts.ledger, StateChange.after(parts.consensus, state)), onDurable);
            }
        });
    }

    private void write(final Parts next, final Runnable onDurable) {
        parts = next;
        host.persist(next, onDurable);
    }

    /** Returns the host of the ledger. */
    public Host ledgerHost() {
        return new HostDecorator(host) {
            @Override
            public void persist(final Message state, final Runnable onDurable) {
                write(new Parts(state, parts.consensus), onDurable);
            }
        };
    }

    /** Returns clusters for the ledger. Others order the commands of members that trust each other. */
    public Clusters clusters(final Clusters others) {
        final Clusters slow = (Clusters) Proxy.newProxyInstance(
                Clusters.class.getClassLoader(), new Class<?>[] {Clusters.class}, (proxy, method, arguments) -> {
                    if ("force".equals(method.getName()) && forceMs > 0) {
                        host.after(forceMs, (Runnable) arguments[0]);
                        return null;
                    }
                    if ("fail".equals(method.getName())) {
                        failures.add((Throwable) arguments[1]);
                    }
                    if ("onInvalid".equals(method.getName())) {
                        invalid.put((Digest) arguments[0], (String) arguments[1]);
                    }
                    return method.invoke(others, arguments);
                });
        clusters = new ConsensusClusters(
                consensusHost, slow, () -> ledger, TURN_LENGTH, evidence::add, (epoch, certificate) -> {});
        return clusters;
    }

    /** Sets the ledger of the node. */
    public StrangerNode with(final LedgerNode started) {
        ledger = started;
        return this;
    }

    /** Returns the ledger of the node. */
    public LedgerNode ledger() {
        return ledger;
    }

    /** Returns the clusters of the node. */
    public ConsensusClusters clusters() {
        return clusters;
    }

    /** Returns the last state of the consensus in an epoch that the node has written, or null. */
    public ConsensusMessage.Durable written(final long epoch) {
        return ((ConsensusMessage.Epochs) parts.consensus)
                .states().stream()
                        .filter(each -> each.epoch().number() == epoch)
                        .map(ConsensusMessage.EpochState::state)
                        .findFirst()
                        .orElse(null);
    }

    @Override
    public void onStart(final Message persisted) {
        if (persisted instanceof final Parts durable) {
            parts = durable;
        }
        clusters.onStart(parts.consensus);
        ledger.onStart(parts.ledger);
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        if (isLost.test(message)) {
            return;
        }
        if (message instanceof ConsensusMessage) {
            clusters.onMessage(from, message);
        } else {
            ledger.onMessage(from, message);
        }
    }
}
