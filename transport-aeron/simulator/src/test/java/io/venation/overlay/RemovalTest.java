package io.venation.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.node.internal.Payload;
import io.venation.overlay.internal.BroadcastListener;
import io.venation.overlay.internal.Overlay;
import io.venation.overlay.internal.OverlayMessage;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node is removed from a network of eight. */
final class RemovalTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final int COUNT = 8;

    private final World world = new World(COUNT, Set.of(), null);
    private final Set<Digest> receivers = new HashSet<>();
    private final List<Digest> removers = new ArrayList<>();
    private List<Digest> nodes;
    /** The nodes ignore the removal of this one. */
    private Digest kept;

    @BeforeEach
    void start() {
        final List<Member> all = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            all.add(Member.at(world.newId(), "host:" + i));
        }
        for (final Member member : all) {
            world.add(
                    member.node(),
                    Overlay.stateOf(all),
                    host -> new Overlay(host, NETWORK, member.address(), "", new BroadcastListener() {
                        @Override
                        public void onBroadcast(final Digest origin, final Digest id, final Payload payload) {
                            receivers.add(host.self());
                        }

                        @Override
                        public boolean mayRemove(final Digest node) {
                            return !node.equals(kept);
                        }

                        @Override
                        public void onRemoval(final Digest remover) {
                            removers.add(remover);
                        }
                    }));
        }
        nodes = world.nodes();
        world.run(5_000);
    }

    private Overlay overlay(final int index) {
        return world.protocol(nodes.get(index), Overlay.class);
    }

    private void assertRemoved(final int removed) {
        for (int i = 0; i < COUNT; i++) {
            final Overlay overlay = overlay(i);
            assertTrue(
                    overlay.members().stream()
                            .anyMatch(member -> member.node().equals(nodes.get(removed)) && member.isRemoved()),
                    "node " + i);
        }
    }

    @Test
    void shouldExcludeANodeForEver() {
        world.crash(nodes.get(7));
        overlay(1).remove(nodes.get(0), () -> {});
        world.run(1_000);
        world.start(nodes.get(7)); // learns it later
        world.run(4_000);
        assertRemoved(0);
        assertEquals(List.of(nodes.get(1)), removers);

        overlay(0).broadcast(Payload.of((byte) 1), 5_000, certificate -> {});
        world.run(5_000);
        assertEquals(Set.of(nodes.get(0)), receivers);
        receivers.clear();
        overlay(2).broadcast(Payload.of((byte) 2), 5_000, certificate -> {});
        world.run(5_000);
        assertEquals(new HashSet<>(nodes.subList(1, COUNT)), receivers);
    }

    /** Otherwise the removed node could reach this one first after the restart, and remove the others. */
    @Test
    void shouldRememberARemovalAfterASecond() {
        overlay(1).remove(nodes.get(0), () -> {});
        world.run(1_000);
        nodes.forEach(world::crash);
        world.start(nodes.get(2));
        world.run(1);
        assertEquals(1, overlay(2).members().stream().filter(Member::isRemoved).count());
    }

    @Test
    void shouldRememberItsPeersBesideManyRemovedNodes() {
        for (int i = 0; i < OverlayMessage.State.PEER_LIMIT; i++) {
            overlay(1).remove(world.newId(), () -> {});
        }
        world.run(20_000);
        nodes.forEach(world::crash);
        world.start(nodes.get(1));
        world.run(1);
        assertEquals(
                OverlayMessage.State.PEER_LIMIT + COUNT, overlay(1).members().size());
    }

    @Test
    void shouldIgnoreARemovalThatTheListenerRefuses() {
        kept = nodes.get(0);
        overlay(1).remove(kept, () -> {});
        world.run(5_000);
        assertEquals(List.of(), removers);
        overlay(0).broadcast(Payload.of((byte) 1), 5_000, certificate -> {});
        world.run(5_000);
        assertTrue(receivers.size() >= COUNT - 1, "only the hostile node has removed it");
    }

    @Test
    void shouldRememberRemovedNodes() {
        overlay(1).remove(nodes.get(0), () -> {});
        world.run(60_000);
        nodes.forEach(world::crash);
        nodes.forEach(world::start);
        world.run(1_000);
        assertRemoved(0);
    }

    @Test
    void shouldHaveARemovalOnDiskWhenItReportsIt() {
        overlay(1).remove(nodes.get(0), () -> nodes.forEach(world::crash));
        world.run(100);
        assertNull(overlay(1), "the removal was not reported");
        nodes.forEach(world::start);
        world.run(5_000);
        assertRemoved(0);
    }

    @Test
    void shouldRemoveANodeThatIsGone() {
        world.crash(nodes.get(0));
        world.run(20_000);
        overlay(1).remove(nodes.get(0), () -> {});
        world.run(1_000);
        world.start(nodes.get(0));
        world.run(10_000);
        assertRemoved(0);
        assertEquals(List.of(nodes.get(1)), removers);
    }
}
