package io.venation.sim.internal.overlay;

import io.venation.frame.internal.LatticeCoordinates;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.overlay.internal.AuthenticatedMessage;
import io.venation.overlay.internal.BroadcastListener;
import io.venation.overlay.internal.LatticeRouter;
import io.venation.overlay.internal.Limits;
import io.venation.overlay.internal.Overlay;
import io.venation.overlay.internal.OverlayCodec;
import io.venation.overlay.internal.OverlayMessage.Body;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.overlay.internal.OverlayParts;
import io.venation.receipt.Digest;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Lets 3 to 18 nodes join a network one after the other, and broadcasts messages. A liar can also invent nodes, send
 * many messages at once, and pass on those that were meant for other nodes. In the end, all nodes know exactly the others, find the
 * closest ones to a digest, and receive a last message.
 */
public class NodesScenario implements Scenario {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final int FEWEST = 3;
    private static final int MOST = 18;
    private static final long LONGEST_JOIN_MS = 20_000;

    private static final int BROADCAST_COUNT = 10;
    private static final long FAULTY_MS = 60_000;
    private static final long DEADLINE_MS = 5_000;

    /** A liar delays one message in this many. */
    private static final int DELAY_INTERVAL = 8;

    private static final long LONGEST_DELAY_MS = 10_000;

    private static final int FLOOD_COUNT = 20;
    private static final int INVENTED_COUNT = News.LIMIT;
    /** An attack exceeds these limits. */
    private static final Limits LIMITS =
            new Limits(40, TimeUnit.SECONDS.toNanos(15), 1_024, 16_384, 12, TimeUnit.SECONDS.toNanos(5));

    /** By receipt id: the node that has broadcast the message. */
    private final Map<Digest, Digest> origins = new HashMap<>();
    /** By node, since its last start: the messages that it has received. */
    private final Map<Digest, Set<Digest>> deliveries = new HashMap<>();

    /** By node, since its last start. */
    private final Map<Digest, Host> hosts = new HashMap<>();
    /** By node, since its last start. */
    private final Map<Digest, String> addresses = new HashMap<>();

    /** By node and origin: the messages since the last check. */
    private final Map<List<Digest>, Integer> counts = new HashMap<>();

    /** For each body that a node has sent: id of the message, sender and receiver. */
    private final Set<List<Digest>> hops = new HashSet<>();

    private String violation;
    /** The message after all faults, or null. */
    private Payload last;

    private int startCount;

    /** Creates the scenario for one run. */
    public NodesScenario() {}

    /** Creates the protocol of a node. Tests plant bugs here. */
    public Overlay overlay(
            final Host host, final String address, final BroadcastListener listener, final Limits limits) {
        return new Overlay(host, NETWORK, address, "zone", listener, parts(limits));
    }

    /** Creates the parts of that protocol. Tests plant bugs here too. */
    protected OverlayParts parts(final Limits limits) {
        return new OverlayParts(limits);
    }

    /** Checks the chain of each body that a node sends. Liars obtain copies of some bodies, and delay some of their messages. */
    private final class WatchedHost extends HostDecorator {
        private final World world;

        WatchedHost(final World world, final Host host) {
            super(host);
            this.world = world;
        }

        @Override
        public void send(final Digest to, final Message message) {
            if (message instanceof final Body body) {
                check(body.message(), to);
                final Digest spy = randomNode(world);
                if (world.isLiar(spy) && !spy.equals(to)) {
                    world.after(0, () -> leak(body, spy));
                }
            }
            final boolean isLying = world.isLiar(self()) && world.nanoTime() < TimeUnit.MILLISECONDS.toNanos(FAULTY_MS);
            if (isLying && world.random().nextInt(DELAY_INTERVAL) == 0) {
                after(world.random().nextLong(LONGEST_DELAY_MS), () -> super.send(to, message));
            } else {
                super.send(to, message);
            }
        }

        private void check(final AuthenticatedMessage message, final Digest to) {
            hops.add(List.of(message.id(), self(), to));
            final List<AuthenticatedMessage.Hop> chain = message.chain();
            for (int i = 1; i < chain.size(); i++) {
                if (!hops.contains(List.of(
                        message.id(), chain.get(i - 1).node(), chain.get(i).node()))) {
                    violation = "a node has accepted a message from a node that has not sent it there";
                }
            }
        }

        private void leak(final Body body, final Digest spy) {
            final Overlay overlay = world.protocol(spy, Overlay.class);
            if (overlay != null) {
                overlay.onMessage(self(), body);
            }
        }
    }

    private Overlay start(final World world, final Host host) {
        final Set<Digest> delivered = new HashSet<>();
        deliveries.put(host.self(), delivered);
        hosts.put(host.self(), host);
        counts.keySet().removeIf(pair -> pair.getFirst().equals(host.self())); // a start restores all quotas
        final String address = "127.0.0.1:" + ++startCount;
        addresses.put(host.self(), address);
        final BroadcastListener listener = (origin, id, payload) -> {
            if (!delivered.add(payload.receiptId())) {
                violation = "a node has received a message twice";
            }
            if (!origin.equals(origins.get(payload.receiptId()))) {
                violation = "a node has received a message that its origin has not sent";
            }
            if (!origin.equals(host.self())
                    && !world.isLiar(host.self())
                    && counts.merge(List.of(host.self(), origin), 1, Integer::sum) > LIMITS.originBurst() + 1) {
                violation = "a node has received too many messages of another one";
            }
        };
        return overlay(
                new WatchedHost(world, host),
                address,
                listener,
                world.isLiar(host.self()) ? LIMITS.withoutOrigins() : LIMITS);
    }

    /** Sends many messages and invented nodes, if the node is a liar. */
    private void attack(final World world, final Digest node) {
        if (!world.isLiar(node) || world.protocol(node, Overlay.class) == null) {
            return;
        }
        for (int i = 0; i < FLOOD_COUNT; i++) {
            broadcast(world, node);
        }
        final List<Member> invented = new ArrayList<>();
        for (int i = 0; i < INVENTED_COUNT; i++) {
            final Digest id = world.newId();
            final Statement statement = Member.statement(NETWORK, id, "host:1", "zone", 1);
            invented.add(new Member(id, "host:1", "zone", 1, world.sign(id, statement), Member.State.ALIVE));
        }
        world.nodes().forEach(other -> hosts.get(node).send(other, new News(invented)));
    }

    private Payload broadcast(final World world, final Digest node) {
        final Overlay overlay = world.protocol(node, Overlay.class);
        final byte[] data = new byte[Long.BYTES];
        world.random().nextBytes(data);
        final Payload text = Payload.of(data);
        if (overlay != null) {
            origins.put(text.receiptId(), node);
            overlay.broadcast(text, DEADLINE_MS, certificate -> {
                for (final Certificate.Vote vote : certificate.signatures()) {
                    if (!wasDelivered(world, vote.node(), text)) {
                        violation = "a proof names a node that does not have the message";
                    }
                }
            });
        }
        return text;
    }

    /** A node that has crashed since then has forgotten its messages. */
    private boolean wasDelivered(final World world, final Digest node, final Payload text) {
        return world.nodes().contains(node)
                && (world.isLiar(node)
                        || world.startCount(node) > 1
                        || deliveries.get(node).contains(text.receiptId()));
    }

    @Override
    public MessageCodec codec() {
        return new OverlayCodec();
    }

    @Override
    public void start(final World world) {
        final int count = world.random().nextInt(FEWEST, MOST + 1);
        final Function<Host, Overlay> factory = host -> start(world, host);
        final List<Digest> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(world.newId());
        }
        world.add(ids.getFirst(), null, factory);
        for (final Digest id : ids.subList(1, count)) {
            world.after(world.random().nextLong(LONGEST_JOIN_MS), () -> join(world, id, ids, factory));
        }
        for (int i = 0; i < BROADCAST_COUNT; i++) {
            world.after(world.random().nextLong(FAULTY_MS), () -> broadcast(world, randomNode(world)));
        }
        world.after(world.random().nextLong(FAULTY_MS), () -> attack(world, randomNode(world)));
    }

    private static Digest randomNode(final World world) {
        return world.nodes().get(world.random().nextInt(world.nodes().size()));
    }

    /** Adds a node to the network. At first, it knows only the signed description of one other node. */
    private static void join(
            final World world, final Digest id, final List<Digest> ids, final Function<Host, Overlay> factory) {
        final List<Member> known = ids.stream()
                .filter(other -> world.nodes().contains(other))
                .map(other -> world.protocol(other, Overlay.class))
                .filter(Objects::nonNull)
                .flatMap(overlay -> overlay.members().stream())
                .filter(member -> world.nodes().contains(member.node()))
                .toList();
        if (known.isEmpty()) {
            world.after(1_000, () -> join(world, id, ids, factory));
            return;
        }
        world.add(id, Overlay.stateOf(List.of(known.get(world.random().nextInt(known.size())))), factory);
    }

    /** Checks a node that knows all others. */
    private void checkClosest(final World world, final Digest node) {
        final Digest digest =
                new Digest(world.random().nextLong(), world.random().nextLong(), 0, 0);
        final List<Digest> closest = world.nodes().stream()
                .sorted(Comparator.<Digest>comparingInt(
                                other -> LatticeCoordinates.distance(digest.placementSlot(), other.placementSlot()))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(LatticeRouter.COUNT)
                .toList();
        if (!closest.equals(world.protocol(node, Overlay.class).closest(digest).stream()
                .map(Member::node)
                .toList())) {
            violation = "a node has not found the closest nodes to a digest";
        }
    }

    @Override
    public String violation(final World world) {
        counts.clear();
        return violation;
    }

    @Override
    public String missing(final World world) {
        for (final Digest node : world.nodes()) {
            final Overlay overlay = world.protocol(node, Overlay.class);
            final long aliveCount = overlay.members().stream()
                    .filter(member -> member.state() == Member.State.ALIVE
                            && member.address().equals(addresses.get(member.node())))
                    .count();
            if (aliveCount != world.nodes().size()) {
                return "a node knows the address of " + aliveCount + " live nodes of "
                        + world.nodes().size();
            }
            if (overlay.members().size() > aliveCount) {
                return "a node knows " + (overlay.members().size() - aliveCount) + " nodes that do not exist";
            }
        }
        if (last == null) {
            world.nodes().forEach(node -> checkClosest(world, node));
            last = broadcast(world, world.nodes().getFirst());
        }
        final long count = deliveries.values().stream()
                .filter(delivered -> delivered.contains(last.receiptId()))
                .count();
        return count == world.nodes().size()
                ? null
                : "a message has reached " + count + " of " + world.nodes().size() + " nodes";
    }
}
