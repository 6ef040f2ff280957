package io.venation.overlay.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Payload;
import io.venation.node.internal.Protocol;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.Body;
import io.venation.overlay.internal.OverlayMessage.Delivered;
import io.venation.overlay.internal.OverlayMessage.Got;
import io.venation.overlay.internal.OverlayMessage.Recent;
import io.venation.overlay.internal.OverlayMessage.Want;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broadcasts among many nodes that know each other. */
final class LatticeProtocolTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final Payload PAYLOAD = Payload.of((byte) 9);

    private final Members members = new Members();
    private final List<Long> deliveryNs = new ArrayList<>();
    private int bodyCount;
    private int longestChain;

    /** Broadcasts, and nothing else. */
    private final class Node implements Protocol {
        private final LatticeProtocol broadcast;
        private final List<Digest> neighbours = new ArrayList<>();

        private Node(final Host host, final World world) {
            broadcast = new LatticeProtocol(
                    host,
                    NETWORK,
                    members,
                    () -> neighbours,
                    message -> deliveryNs.add(world.nanoTime()),
                    new OverlayParts(Limits.DEFAULT));
            members.around(host.self(), 2, member -> true, member -> neighbours.add(member.node()));
            for (int i = 0; i < 6; i++) {
                neighbours.add(members.random(host.random(), member -> true).node());
            }
        }

        @Override
        public void onStart(final Message persisted) {
            broadcast.start();
            broadcast.onDurable(1);
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            switch ((OverlayMessage) message) {
                case final Body body -> {
                    bodyCount++;
                    longestChain = Math.max(longestChain, body.message().chain().size());
                    broadcast.onBody(from, body);
                }
                case final Got got -> broadcast.onGot(from, got.id());
                case final Delivered delivered -> broadcast.onDelivered(delivered);
                case final Recent recent -> broadcast.onRecent(from, recent);
                case final Want want -> broadcast.onWant(from, want.id());
                default -> throw new AssertionError(message);
            }
        }
    }

    private World world(final int count, final double lossRate) {
        final World world = new World(count, Set.of(), null);
        final List<Digest> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            final Digest id = world.newId();
            ids.add(id);
            members.put(Member.at(id, "host:" + i));
        }
        for (final Digest id : ids) {
            world.add(
                    id,
                    null,
                    host -> new Node(
                            new HostDecorator(host) {
                                @Override
                                public void send(final Digest to, final Message message) {
                                    if (random().nextDouble() >= lossRate) {
                                        super.send(to, message);
                                    }
                                }
                            },
                            world));
        }
        world.run(1);
        return world;
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1", "480, 6", "4800, 7"})
    void shouldSendOneBodyToEachNode(final int count, final int hopLimit) {
        final World world = world(count, 0);
        final List<Integer> proven = new ArrayList<>();
        world.protocol(world.nodes().getFirst(), Node.class)
                .broadcast
                .broadcast(
                        PAYLOAD,
                        5_000,
                        certificate -> proven.add(certificate.signatures().size()));
        world.run(5_000);
        System.out.println(count + " nodes: bodies=" + bodyCount + " hops=" + longestChain);
        assertEquals(count - 1, bodyCount);
        assertTrue(longestChain <= hopLimit, "longestChain=" + longestChain);
        assertEquals(List.of(count), proven);
    }

    @ParameterizedTest
    @CsvSource({"480", "4800"})
    @Tag("nightly")
    void shouldReachAllLiveNodesOnABadNetwork(final int count) {
        final World world = world(count, 0.2);
        final int deadCount = count * 3 / 10;
        world.nodes().subList(count - deadCount, count).forEach(world::crash);
        world.protocol(world.nodes().getFirst(), Node.class).broadcast.broadcast(PAYLOAD, 10_000, certificate -> {});
        world.run(10_000);
        assertEquals(count - deadCount, deliveryNs.size());
        final long slowMs = deliveryNs.get(Math.ceilDiv(deliveryNs.size() * 999, 1_000) - 1) / 1_000_000;
        System.out.println(
                count + " nodes, 20 % loss, 30 % dead: 99.9 % of the others have it after " + slowMs + " ms");
        assertTrue(slowMs <= 5_000, "slowMs=" + slowMs);
    }
}
