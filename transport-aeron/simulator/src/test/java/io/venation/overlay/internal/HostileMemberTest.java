package io.venation.overlay.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Payload;
import io.venation.node.internal.Signer;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.Answers;
import io.venation.overlay.internal.OverlayMessage.Body;
import io.venation.overlay.internal.OverlayMessage.Delivered;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.overlay.internal.OverlayMessage.PingFor;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One of six members was taken over. It sends the messages of these tests to the others. */
final class HostileMemberTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final Payload PAYLOAD = Payload.of((byte) 9);
    private static final Signature FORGED = new Signature(NETWORK, NETWORK, NETWORK);
    private static final int COUNT = 6;
    private static final Limits LIMITS =
            new Limits(20, TimeUnit.MINUTES.toNanos(10), 64, 64, 100, TimeUnit.MILLISECONDS.toNanos(100));

    private final World world = new World(1, Set.of(), null);
    private final Map<Digest, List<Message>> sent = new HashMap<>();
    private final List<Digest> deliveries = new ArrayList<>();
    /** Runs if a node receives a broadcast. */
    private Runnable onDelivery = () -> {};

    private boolean losesReports;
    private int verifiedCount;

    private Digest hostile;
    private Digest honest;
    private Digest victim;

    @BeforeEach
    void start() {
        final List<Member> all = new ArrayList<>();
        for (long i = 0; i < COUNT; i++) {
            all.add(Member.at(new Digest(i << 60, i, i, i), "host:" + i));
        }
        for (final Member member : all) {
            world.add(
                    member.node(),
                    Overlay.stateOf(all),
                    host -> new Overlay(
                            new HostDecorator(host) {
                                @Override
                                public void send(final Digest to, final Message message) {
                                    sent.computeIfAbsent(to, node -> new ArrayList<>())
                                            .add(message);
                                    if (!losesReports || !(message instanceof Delivered)) {
                                        super.send(to, message);
                                    }
                                }

                                @Override
                                public Signer signer() {
                                    verifiedCount++; // or signed
                                    return super.signer();
                                }
                            },
                            NETWORK,
                            member.address(),
                            "zone",
                            (origin, id, payload) -> {
                                deliveries.add(host.self());
                                onDelivery.run();
                            },
                            new OverlayParts(LIMITS)));
        }
        world.run(20_000);
        hostile = all.get(0).node();
        honest = all.get(1).node();
        victim = all.get(2).node();
        sent.clear();
    }

    private Overlay overlay(final Digest node) {
        return world.protocol(node, Overlay.class);
    }

    private Body bodyFor(final Digest node) {
        return sent.get(node).stream()
                .filter(Body.class::isInstance)
                .map(Body.class::cast)
                .findFirst()
                .orElseThrow();
    }

    private long bodyCount() {
        return sent.values().stream()
                .flatMap(List::stream)
                .filter(Body.class::isInstance)
                .count();
    }

    /** Broadcasts a message that the victim does not receive. Returns what it would have received. */
    private Body broadcastWithoutVictim() {
        world.crash(victim);
        overlay(honest).broadcast(PAYLOAD, 5_000, certificate -> {});
        world.run(2_200); // neighbours compare their messages after each half second
        world.start(victim);
        return bodyFor(victim);
    }

    /** Sends a message of the hostile node, with all signatures, to the victim. */
    private void sendToVictim(final Digest id) {
        final AuthenticatedMessage unsigned = new AuthenticatedMessage(id, hostile, PAYLOAD, Signature.NONE, List.of());
        final AuthenticatedMessage message = new AuthenticatedMessage(
                id, hostile, PAYLOAD, world.sign(hostile, unsigned.statement(NETWORK)), List.of());
        final Signature hop = world.sign(hostile, message.hop(NETWORK, 0, victim));
        overlay(victim).onMessage(hostile, new Body(message.passedOn(hostile, hop), Part.none(victim)));
    }

    /** Otherwise the victim would ignore the real message with this id. */
    @Test
    void shouldIgnoreAMessageWithTheIdOfAnotherNode() {
        final Body body = broadcastWithoutVictim();
        deliveries.clear();
        sendToVictim(body.message().id());
        world.run(5);
        assertEquals(List.of(), deliveries);
        overlay(victim).onMessage(body.message().chain().getLast().node(), body);
        world.run(5);
        assertEquals(List.of(victim), deliveries);
    }

    @Test
    void shouldReceiveAMessageDespiteForgedCopies() {
        final Body body = broadcastWithoutVictim();
        deliveries.clear();
        final AuthenticatedMessage message = body.message();
        final AuthenticatedMessage forged = new AuthenticatedMessage(
                message.id(),
                message.origin(),
                message.payload(),
                message.signature(),
                List.of(new AuthenticatedMessage.Hop(honest, FORGED), new AuthenticatedMessage.Hop(hostile, FORGED)));
        overlay(victim).onMessage(hostile, new Body(forged, body.part()));
        overlay(victim).onMessage(message.chain().getLast().node(), body);
        world.run(5);
        assertEquals(List.of(victim), deliveries);
    }

    @Test
    void shouldReceiveNoMessageAgainAfterALongTime() {
        overlay(honest).broadcast(PAYLOAD, 5_000, certificate -> {});
        world.run(1_000);
        assertEquals(COUNT, deliveries.size());
        final Body body = bodyFor(victim);
        world.run(3_600_000);
        overlay(victim).onMessage(body.message().chain().getLast().node(), body);
        world.run(1_000);
        assertEquals(COUNT, deliveries.size());
    }

    /** A report is lost if two nodes connect to each other at the same time. */
    @Test
    void shouldProveDeliveriesDespiteLostReports() {
        final List<Integer> proven = new ArrayList<>();
        losesReports = true;
        overlay(honest)
                .broadcast(
                        PAYLOAD,
                        5_000,
                        certificate -> proven.add(certificate.signatures().size()));
        world.run(1_000);
        losesReports = false;
        world.run(4_000);
        assertEquals(List.of(COUNT), proven);
    }

    @Test
    void shouldProveDeliveriesDespiteForgedSignatures() {
        onDelivery = () -> {
            final Digest node = deliveries.getLast();
            if (!node.equals(honest)) {
                overlay(node)
                        .onMessage(
                                hostile,
                                new Delivered(
                                        bodyFor(node).message().id(), List.of(new Certificate.Vote(node, FORGED))));
            }
        };
        final List<Integer> proven = new ArrayList<>();
        overlay(honest)
                .broadcast(
                        PAYLOAD,
                        5_000,
                        certificate -> proven.add(certificate.signatures().size()));
        world.run(5_000);
        assertEquals(List.of(COUNT), proven);
    }

    @Test
    void shouldNotRepeatABroadcastForEachRequest() {
        overlay(honest).broadcast(PAYLOAD, 5_000, certificate -> {});
        world.run(1_000);
        final Body body = bodyFor(hostile);
        sent.clear();
        final AuthenticatedMessage message = body.message();
        final AuthenticatedMessage passed = message.passedOn(hostile, FORGED);
        for (int i = 0; i < 1_000; i++) {
            overlay(victim).onMessage(hostile, new Body(passed, new Part(0, new Digest(i, i, i, i))));
        }
        world.run(1_000);
        assertTrue(bodyCount() < 1_000, () -> bodyCount() + " messages");
    }

    @Test
    void shouldAskOnlyForMembers() {
        final Digest unknown = new Digest(7, 7, 7, 7);
        overlay(victim).onMessage(hostile, new PingFor(unknown));
        assertNull(sent.get(unknown));
    }

    @Test
    void shouldNotDeclareANodeGoneBecauseAnotherOneSaysSo() {
        final Member member = overlay(honest).members().stream()
                .filter(other -> other.node().equals(victim))
                .findFirst()
                .orElseThrow();
        for (final Digest node : world.nodes()) {
            overlay(node).onMessage(hostile, new News(List.of(member.with(Member.State.GONE))));
        }
        for (int ms = 0; ms < 10_000; ms++) {
            for (final Digest node : world.nodes()) {
                assertTrue(overlay(node).members().stream().noneMatch(other -> other.state() == Member.State.GONE));
            }
            world.run(1);
        }
    }

    /** The hostile node is the first to hear that the victim has returned. */
    @Test
    void shouldNotKeepAReturnedNodeGoneBecauseAnotherOneSaysSo() {
        final long next = incarnation(victim) + 1;
        world.crash(victim);
        world.run(20_000);
        final Signature signature = world.sign(victim, Member.statement(NETWORK, victim, "host:2", "zone", next));
        overlay(honest)
                .onMessage(
                        hostile,
                        new News(List.of(new Member(victim, "host:2", "zone", next, signature, Member.State.GONE))));
        world.run(100);
        assertTrue(overlay(honest).members().stream().allMatch(Member::isLive));
    }

    /** Its durable state has only the node that has invited it. It would refuse the others if that node is off. */
    @Test
    void shouldRememberNewPeersSoonAfterItHasJoined() {
        final Digest id = world.newId();
        world.add(
                id,
                Overlay.stateOf(List.of(Member.at(honest, "host:1"))),
                host -> new Overlay(
                        host, NETWORK, "host:new", "zone", (origin, message, payload) -> {}, new OverlayParts(LIMITS)));
        world.run(4_000);
        world.nodes().forEach(world::crash);
        world.start(id);
        world.run(1);
        assertTrue(memberCount(id) >= COUNT, () -> memberCount(id) + " members");
    }

    @Test
    void shouldSignAddressAndZoneSeparately() {
        assertNotEquals(
                Member.statement(NETWORK, victim, "host:1", "hall 1", 1),
                Member.statement(NETWORK, victim, "host:1 hall", "1", 1));
    }

    /** Returns descriptions of nodes that do not exist. Their signatures are valid. */
    private List<Member> invent(final int count) {
        final List<Member> invented = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            final Digest id = world.newId();
            final Statement statement = Member.statement(NETWORK, id, "host:1", "zone", 1);
            invented.add(new Member(id, "host:1", "zone", 1, world.sign(id, statement), Member.State.ALIVE));
        }
        return invented;
    }

    private int memberCount(final Digest node) {
        return overlay(node).members().size();
    }

    @Test
    void shouldForgetInventedNodesAndRememberRealOnes() {
        final List<Member> invented = invent(10);
        overlay(honest).onMessage(hostile, new News(invented));
        world.crash(victim);
        world.run(1_000);
        assertEquals(COUNT + 10, memberCount(honest));
        world.run(3_600_000);
        assertEquals(COUNT, memberCount(honest));
        overlay(honest).onMessage(hostile, new News(List.of(invented.getFirst().with(Member.State.GONE))));
        assertEquals(COUNT, memberCount(honest));
        world.start(victim);
        world.run(10_000);
        assertEquals(COUNT, memberCount(victim));
        assertTrue(overlay(honest).members().stream().allMatch(Member::isLive));
    }

    @Test
    void shouldFindRoomForRealNodes() {
        world.crash(victim);
        world.run(10_000);
        for (int i = 0; i < 10; i++) {
            overlay(honest).onMessage(hostile, new News(invent(News.LIMIT)));
        }
        world.run(1_000);
        assertEquals(LIMITS.memberCount(), memberCount(honest));
        assertTrue(overlay(honest).members().stream()
                .anyMatch(member -> member.node().equals(victim)));
        world.start(victim);
        world.run(20_000); // no invented node answers
        final Digest id = world.newId();
        world.add(
                id,
                Overlay.stateOf(overlay(honest).members().stream()
                        .filter(member -> member.node().equals(honest))
                        .toList()),
                host -> new Overlay(
                        host, NETWORK, "host:new", "zone", (origin, message, payload) -> {}, new OverlayParts(LIMITS)));
        world.run(5_000);
        for (final Digest node : world.nodes()) {
            assertTrue(overlay(node).members().stream()
                    .anyMatch(member -> member.node().equals(id) && member.isLive()));
        }
    }

    @Test
    void shouldKeepRoomDespiteInventedRemovals() {
        for (int i = 0; i < 2 * LIMITS.memberCount(); i++) {
            final Digest id = world.newId();
            final Signature signature = world.sign(hostile, Member.removal(NETWORK, id));
            overlay(honest).onMessage(hostile, new News(List.of(Member.removed(id, hostile, signature))));
        }
        world.run(1_000);
        assertTrue(memberCount(honest) < LIMITS.memberCount(), () -> memberCount(honest) + " members");
    }

    @Test
    void shouldCheckFewSignaturesForOnePeer() {
        final Member forged = new Member(hostile, "host:1", "zone", Long.MAX_VALUE, FORGED, Member.State.ALIVE);
        final News news = new News(Collections.nCopies(News.LIMIT, forged));
        verifiedCount = 0;
        for (int i = 0; i < 10_000; i++) {
            overlay(victim).onMessage(hostile, news);
        }
        assertTrue(verifiedCount <= 10_000, () -> verifiedCount + " signatures");
    }

    @Test
    void shouldCheckTheSenderBeforeSignatures() {
        final Body body = broadcastWithoutVictim();
        world.run(1_000);
        final AuthenticatedMessage message = body.message();
        final AuthenticatedMessage invented =
                new AuthenticatedMessage(NETWORK, new Digest(7, 7, 7, 7), message.payload(), FORGED, List.of());
        verifiedCount = 0;
        overlay(victim).onMessage(hostile, new Body(invented.passedOn(invented.origin(), FORGED), body.part()));
        overlay(victim).onMessage(hostile, new Body(invented.passedOn(hostile, FORGED), body.part()));
        assertEquals(0, verifiedCount);
    }

    @Test
    void shouldReceiveFewMessagesOfOneOriginButAllOfOthers() {
        for (int i = 0; i < 1_000; i++) {
            sendToVictim(AuthenticatedMessage.id(hostile, i, 1, i));
        }
        world.run(500);
        final long count = deliveries.stream().filter(victim::equals).count();
        assertTrue(count >= LIMITS.originBurst() / 2 && count <= LIMITS.originBurst() + 10, () -> count + " messages");
        overlay(honest).broadcast(PAYLOAD, 5_000, certificate -> {});
        world.run(1_000);
        assertEquals(count + 1, deliveries.stream().filter(victim::equals).count());
    }

    @Test
    void shouldReceiveNoMessageAgainAfterManyOthers() {
        overlay(honest).broadcast(PAYLOAD, 5_000, certificate -> {});
        world.run(1_000);
        final Body body = bodyFor(victim);
        final int count = 2 * (LIMITS.messageCount() + LIMITS.idCount());
        for (int i = 0; i < count; i++) {
            overlay(honest).broadcast(PAYLOAD, 5_000, certificate -> {});
        }
        world.run(120_000);
        assertEquals((count + 1) * COUNT, deliveries.size());
        overlay(victim).onMessage(body.message().chain().getLast().node(), body);
        world.run(1_000);
        assertEquals((count + 1) * COUNT, deliveries.size());
    }

    @Test
    void shouldContradictOnlySometimes() {
        final long before = incarnation(victim);
        for (int ms = 0; ms < 10_000; ms += 10) {
            for (final Member member : overlay(honest).members()) {
                overlay(victim).onMessage(hostile, new News(List.of(member.with(Member.State.SUSPECTED))));
            }
            world.run(10);
        }
        final long raisedCount = incarnation(victim) - before;
        assertTrue(raisedCount >= 5 && raisedCount <= 21, () -> raisedCount + " incarnations");
    }

    /** Two copies can raise their incarnations at the same time. */
    @Test
    void shouldContradictACopyWithTheSameIncarnation() {
        final long before = incarnation(victim);
        final Member own = overlay(honest).members().stream()
                .filter(member -> member.node().equals(victim))
                .findFirst()
                .orElseThrow();
        final Member copy = new Member(
                victim,
                "host:copy",
                "zone",
                before,
                world.sign(victim, Member.statement(NETWORK, victim, "host:copy", "zone", before)),
                Member.State.ALIVE);
        assertNotEquals(own.hash(), copy.hash());
        overlay(victim).onMessage(honest, new News(List.of(copy)));
        world.run(1_000);
        assertEquals(before + 1, incarnation(victim));
    }

    private long incarnation(final Digest node) {
        return overlay(node).members().stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow()
                .incarnation();
    }

    @Test
    void shouldNoticeADeadNodeDespiteFalseAnswers() {
        world.crash(victim);
        final List<Digest> others = world.nodes().stream()
                .filter(node -> !node.equals(victim) && !node.equals(hostile))
                .toList();
        for (int ms = 0; ms < 60_000; ms += 100) {
            others.forEach(node -> overlay(node).onMessage(hostile, new Answers(victim)));
            world.run(100);
        }
        for (final Digest node : others) {
            assertTrue(overlay(node).members().stream()
                    .anyMatch(member -> member.node().equals(victim) && !member.isLive()));
        }
    }
}
