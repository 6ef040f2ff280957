package io.venation.overlay.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.overlay.internal.OverlayMessage.Pong;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Watches how the first node of a network chooses its neighbours, and when it suspects them. */
final class AdaptiveTopologyTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final int SLOW_MS = 200;

    private final World world = new World(1, Set.of(), null);
    /** These nodes answer pings late, and twice. */
    private final Set<Digest> slow = new HashSet<>();

    private List<Digest> nodes;

    private void start(final int count) {
        final List<Member> all = Stream.generate(() -> Member.at(world.newId(), "host:1"))
                .limit(count)
                .toList();
        all.forEach(member -> add(member.node(), all));
        nodes = world.nodes();
        world.run(10_000);
    }

    private void add(final Digest id, final List<Member> known) {
        world.add(
                id,
                Overlay.stateOf(known),
                host -> new Overlay(
                        new HostDecorator(host) {
                            @Override
                            public void send(final Digest to, final Message message) {
                                final boolean isLate = message instanceof Pong && slow.contains(id);
                                after(isLate ? SLOW_MS : 0, () -> super.send(to, message));
                                if (isLate) { // the copy must not count as the answer to the next ping
                                    after(SLOW_MS + 1, () -> super.send(to, message));
                                }
                            }
                        },
                        NETWORK,
                        "host:1",
                        "",
                        (origin, message, payload) -> {}));
    }

    private Overlay first() {
        return world.protocol(world.nodes().getFirst(), Overlay.class);
    }

    private Member known(final Digest node) {
        return first().members().stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the virtual time until the first node sees a node in a state. */
    private int msUntil(final Digest node, final Member.State state) {
        int ms = 0;
        while (known(node).state() != state) {
            assertTrue(ms < 60_000, () -> "still " + known(node).state());
            world.run(100);
            ms += 100;
        }
        return ms;
    }

    @Test
    void shouldHaveTenNeighboursAndFourOfThemOnTheRing() {
        start(40);
        final List<Digest> ring = first().members().stream().map(Member::node).toList();
        final int index = ring.indexOf(nodes.getFirst());
        assertEquals(10, first().neighbours().size());
        for (final int step : new int[] {-2, -1, 1, 2}) {
            assertTrue(first().neighbours().containsKey(ring.get(Math.floorMod(index + step, ring.size()))));
        }
    }

    @Test
    void shouldReplaceOneNeighbourInAMinuteAndOnlyByAFasterOne() {
        start(40);
        final Set<Digest> initial = first().neighbours().keySet();
        slow.addAll(initial.stream().skip(8).toList()); // two near ones
        final List<Integer> seconds = new ArrayList<>();
        for (int second = 0; second < 600; second++) {
            final Map<Digest, Long> before = first().neighbours();
            world.run(1_000);
            final Map<Digest, Long> after = first().neighbours();
            for (final Digest gone : before.keySet()) {
                if (!after.containsKey(gone)) {
                    assertTrue(seconds.isEmpty() || second - seconds.getLast() >= 60, seconds + " " + second);
                    seconds.add(second);
                    final long addedNs = after.entrySet().stream()
                            .filter(entry -> !before.containsKey(entry.getKey()))
                            .findFirst()
                            .orElseThrow()
                            .getValue();
                    assertTrue(slow.remove(gone) || addedNs <= 0.7 * before.get(gone));
                }
            }
        }
        assertEquals(Set.of(), slow);
        assertTrue(seconds.size() > 2, "no faster node has replaced a normal one");
    }

    @Test
    void shouldNotAdoptASlowNodeThatAnswersTwice() {
        start(40);
        final Set<Digest> initial = first().neighbours().keySet();
        nodes.stream().skip(1).filter(node -> !initial.contains(node)).forEach(slow::add);
        world.run(300_000);
        assertEquals(initial, first().neighbours().keySet());
    }

    @Test
    void shouldWaitLongerIfItIsSlowItself() {
        start(3);
        world.crash(nodes.get(1));
        final int usualMs = msUntil(nodes.get(1), Member.State.SUSPECTED);
        for (int i = 0; i < 10; i++) {
            world.pause(nodes.getFirst(), 1_900);
            world.run(2_000);
        }
        world.crash(nodes.get(2));
        final int slowMs = msUntil(nodes.get(2), Member.State.SUSPECTED);
        assertTrue(slowMs >= usualMs + 1_000, usualMs + " " + slowMs);
    }

    @Test
    void shouldSuspectANodeAgainThatFailsAfterItsContradiction() {
        start(2);
        final Digest other = nodes.get(1);
        world.crash(other);
        msUntil(other, Member.State.SUSPECTED);
        final long incarnation = known(other).incarnation() + 1;
        final Member contradiction = new Member(
                other,
                "host:1",
                "",
                incarnation,
                world.sign(other, Member.statement(NETWORK, other, "host:1", "", incarnation)),
                Member.State.ALIVE);
        first().onMessage(other, new News(List.of(contradiction)));
        msUntil(other, Member.State.ALIVE);
        msUntil(other, Member.State.GONE);
    }

    @Test
    void shouldEndASuspicionFromBeforeItsRestart() {
        final Member dead = Member.at(world.newId(), "host:2").with(Member.State.SUSPECTED);
        add(world.newId(), List.of(dead));
        world.run(1);
        msUntil(dead.node(), Member.State.GONE);
    }
}
