package io.venation.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.overlay.internal.Overlay;
import io.venation.overlay.internal.OverlayMessage;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Counts how fast many nodes notice that one is gone, and how often they are wrong. */
final class FailureDetectionTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final int COUNT = Integer.getInteger("venation.sim.nodes", 200);
    private static final int HOURS = Integer.getInteger("venation.sim.hours", 0);

    /** Counts the news that a node is gone. A node tells its neighbours if it declares one gone. */
    private long goneCount;

    private final class WatchedHost extends HostDecorator {
        WatchedHost(final Host host) {
            super(host);
        }

        @Override
        public void send(final Digest to, final Message message) {
            if (message instanceof final OverlayMessage.News news) {
                goneCount += news.members().stream()
                        .filter(member -> !member.isLive())
                        .count();
            }
            super.send(to, message);
        }
    }

    private World world() {
        final World world = new World(COUNT, Set.of(), null);
        final List<Member> all = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            final Digest id = world.newId();
            all.add(Member.at(id, "host:" + i));
        }
        for (final Member member : all) {
            world.add(
                    member.node(),
                    Overlay.stateOf(all),
                    host -> new Overlay(
                            new WatchedHost(host), NETWORK, member.address(), "zone", (origin, id, payload) -> {}));
        }
        world.run(20_000);
        return world;
    }

    private static long count(final World world, final Member.State state) {
        return world.nodes().stream()
                .map(node -> world.protocol(node, Overlay.class))
                .filter(overlay -> overlay != null)
                .flatMap(overlay -> overlay.members().stream())
                .filter(member -> member.state() == state)
                .count();
    }

    @Test
    void shouldKnowAllDeadNodesInTime() {
        final World world = world();
        assertEquals((long) COUNT * COUNT, count(world, Member.State.ALIVE));
        int longestMs = 0;
        for (int round = 1; round <= 10; round++) {
            world.crash(world.nodes().get(round));
            int ms = 0;
            while (count(world, Member.State.GONE) < (long) round * (COUNT - round)) {
                world.run(100);
                ms += 100;
            }
            assertTrue(ms <= 8_000, "ms=" + ms);
            longestMs = Math.max(longestMs, ms);
            world.run(world.random().nextInt(1_000));
        }
        assertTrue(goneCount > 0);
        System.out.println(COUNT + " nodes: all know that one is gone after " + longestMs + " ms");
    }

    @Test
    void shouldNotDeclareAPausedNodeGone() {
        final World world = world();
        for (int second = 0; second < 60 + HOURS * 3_600; second++) {
            for (int i = 0; i < Math.max(1, COUNT / 100); i++) {
                world.pause(world.nodes().get(world.random().nextInt(COUNT)), 1_000);
            }
            world.run(1_000);
            assertEquals(0, goneCount);
        }
        assertEquals(0, count(world, Member.State.GONE));
        System.out.println(COUNT + " nodes, 1 % paused: none gone in " + (60 + HOURS * 3_600) + " s");
    }
}
