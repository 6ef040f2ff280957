package io.venation.overlay.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.receipt.Digest;
import io.venation.sim.internal.ScenarioContract;
import io.venation.sim.internal.World;
import io.venation.sim.internal.overlay.NodesScenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OverlayTest extends ScenarioContract {
    OverlayTest() {
        super(NodesScenario::new, 200, 1);
    }

    /** They ping it at the same moments, and their first messages can be lost. */
    @Test
    void shouldLearnNewNodesTogether() {
        final World world = new World(1, Set.of(), null);
        final List<Digest> ids = Stream.generate(world::newId).limit(8).toList();
        final Member first = Member.at(ids.getFirst(), "host:0");
        for (final Digest id : ids) {
            world.add(
                    id,
                    Overlay.stateOf(id.equals(first.node()) ? List.of() : List.of(first)),
                    host -> new Overlay(
                            new Mute(host),
                            new Digest(1, 2, 3, 4),
                            "host:" + ids.indexOf(id),
                            "zone",
                            (origin, key, payload) -> {}));
        }

        world.run(1_500);

        assertEquals(
                ids.size(),
                world.protocol(first.node(), Overlay.class).members().size());
    }

    /** After a crash, the node would use the same incarnation again. Its next messages could then seem to be old ones. */
    @Test
    void shouldBroadcastNothingBeforeItsIncarnationIsDurable() {
        final World world = new World(1, Set.of(), null);
        final Digest id = world.newId();
        final List<Runnable> writes = new ArrayList<>();
        final List<Payload> received = new ArrayList<>();
        world.add(
                id,
                null,
                host -> new Overlay(
                        new HostDecorator(host) {
                            @Override
                            public void persist(final Message state, final Runnable onDurable) {
                                writes.add(onDurable);
                            }
                        },
                        new Digest(1, 2, 3, 4),
                        "host:1",
                        "zone",
                        (origin, key, payload) -> received.add(payload)));
        world.run(1);
        final List<Payload> sent = List.of(Payload.of((byte) 1), Payload.of((byte) 2));
        sent.forEach(payload -> world.protocol(id, Overlay.class).broadcast(payload, 1_000, certificate -> {}));
        world.run(1_000);
        assertEquals(List.of(), received);

        writes.getFirst().run();
        world.run(1_000);
        assertEquals(sent, received);
    }

    @Test
    void shouldLetTheListenerAnswerAnOwnMessage() {
        final World world = new World(1, Set.of(), null);
        final Digest id = world.newId();
        final List<Payload> sent = List.of(Payload.of((byte) 1), Payload.of((byte) 2));
        final List<Payload> received = new ArrayList<>();
        world.add(
                id,
                null,
                host -> new Overlay(host, new Digest(1, 2, 3, 4), "host:1", "", (origin, key, payload) -> {
                    received.add(payload);
                    if (received.size() == 1) {
                        world.protocol(id, Overlay.class).broadcast(sent.getLast(), 1_000, certificate -> {});
                    }
                }));
        world.run(1_000);
        world.protocol(id, Overlay.class).broadcast(sent.getFirst(), 1_000, certificate -> {});
        world.run(1_000);
        assertEquals(sent, received);
    }

    /** Loses what a node tells about others in its first 900 ms. */
    private static final class Mute extends HostDecorator {
        private final long startNs = nanoTime();

        Mute(final Host host) {
            super(host);
        }

        @Override
        public void send(final Digest to, final Message message) {
            if (!(message instanceof News) || nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(900)) {
                super.send(to, message);
            }
        }
    }
}
