package io.venation.overlay.internal;

import io.venation.frame.internal.C768Schedule;
import io.venation.node.Certificate;
import io.venation.node.internal.Host;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.overlay.internal.AuthenticatedMessage.Hop;
import io.venation.overlay.internal.OverlayMessage.Body;
import io.venation.overlay.internal.OverlayMessage.Delivered;
import io.venation.overlay.internal.OverlayMessage.Got;
import io.venation.overlay.internal.OverlayMessage.Recent;
import io.venation.overlay.internal.OverlayMessage.Want;
import io.venation.receipt.Digest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Broadcasts messages along a tree, so that each node receives the body once.
 *
 * <pre>
 *   origin ─► one node in each of 3 pages ─► … ─► all 48 pages after 3 hops (C768Schedule.gossipTargets)
 *        └─► the rest of its own page in 4 parts ─► the first node of each part serves the rest of the part
 * </pre>
 *
 * <p>If a node does not confirm the body, the sender gives its part to the next node. Twice a second, neighbours compare their
 * latest messages and fetch missing ones. Each node signs that it has the message. The signatures travel back along the
 * tree.
 */
final class LatticeProtocol {
    private static final int FAN_OUT = 3;
    private static final int PART_COUNT = 4;
    /** Time to confirm a body or to send a requested one. */
    private static final long GOT_MS = 250;
    /** Longest time in which a node collects the signatures of others, to send them together. */
    private static final long REPORT_LIMIT_MS = 2;
    /** In a network of this size it collects them for 1 ms. In a small one it saves more time than messages to send them at once. */
    private static final int NODES_PER_REPORT_MS = 50;

    private static final long COMPARE_MS = 500;
    /** Neighbours offer messages up to this age. */
    private static final long RECENT_MS = 30_000;

    private static final long RECENT_NS = TimeUnit.MILLISECONDS.toNanos(RECENT_MS);
    /** Most messages of one origin that a node offers at once. Otherwise one origin could hide all others. */
    private static final int RECENT_OF_ORIGIN = 16;
    /**
     * A message of this node counts twice for itself, and once for others. So others never refuse it, even if those of the
     * last 30 s arrive together.
     */
    private static final int OWN_UNITS = 2;

    private static final long RETRY_MS = 100;
    /** Parts of one message that a node serves. A hostile node could request any number. */
    private static final int SERVED_LIMIT = 16;

    /** A message that this node has. */
    private static final class Received {
        private final AuthenticatedMessage message;
        private final long receivedNs;
        /** Nodes that have confirmed the body. */
        private final Set<Digest> confirmed = new HashSet<>();

        private final Set<Part> served = new HashSet<>();
        private final Map<Digest, Certificate.Vote> votes = new LinkedHashMap<>();
        private final List<Certificate.Vote> unreported = new ArrayList<>();
        /** The node to which the votes go; null at the origin. */
        private Digest parent;

        private Runnable onVote = () -> {};

        private Received(final AuthenticatedMessage message, final long receivedNs) {
            this.message = message;
            this.receivedNs = receivedNs;
        }
    }

    /** A copy of a message whose signatures are being checked. */
    private record Waiting(Digest from, Body body) {}

    private final Host host;
    private final Digest network;
    private final Members members;
    private final Supplier<Collection<Digest>> neighbours;
    private final Consumer<AuthenticatedMessage> onDelivery;
    private final Limits limits;
    /** Messages per origin. */
    private final Quota origins;
    /** Own messages that are not sent yet. The first one is being signed, or waits for the quota. */
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    /** The latest messages, for others. */
    private final SequencedMap<Digest, Received> received = new LinkedHashMap<>();
    /** The offer of these messages to the neighbours; null if they have changed. */
    private Recent recent;

    private final OldMessages old;

    private final Map<Digest, List<Waiting>> checking = new HashMap<>();
    /** By message id: until when this node does not request it from a neighbour. */
    private final Map<Digest, Long> wanted = new HashMap<>();
    /** The last durable incarnation of this node; 0 before the first one. */
    private long incarnation;

    private long messageNumber;

    LatticeProtocol(
            final Host host,
            final Digest network,
            final Members members,
            final Supplier<Collection<Digest>> neighbours,
            final Consumer<AuthenticatedMessage> onDelivery,
            final OverlayParts parts) {
        this.host = host;
        this.network = network;
        this.members = members;
        this.neighbours = neighbours;
        this.onDelivery = onDelivery;
        limits = parts.limits();
        old = parts.oldMessages(members);
        origins = new Quota(limits.originBurst(), limits.originIntervalNs());
    }

    void start() {
        host.after(COMPARE_MS, this::compare);
    }

    /** Lets this node broadcast. Ids contain a durable incarnation, so the ids after a crash are later than all earlier ones. */
    void onDurable(final long newIncarnation) {
        final boolean isFirst = incarnation == 0;
        incarnation = newIncarnation;
        if (isFirst) {
            signNext();
        }
    }

    /** Broadcasts a payload. The result tells which nodes have it, at the latest after the deadline. */
    void broadcast(final Payload payload, final long deadlineMs, final Consumer<Certificate> onResult) {
        waiting.add(() -> sign(payload, Math.min(deadlineMs, RECENT_MS), onResult)); // later, the votes are forgotten
        if (waiting.size() == 1) {
            signNext();
        }
    }

    /** Signs the first waiting message as soon as others accept it. So messages leave in the order of their numbers. */
    private void signNext() {
        if (waiting.isEmpty() || incarnation == 0) {
            return;
        }
        if (origins.use(host.self(), OWN_UNITS, host.nanoTime())) {
            waiting.element().run();
        } else {
            host.after(RETRY_MS, this::signNext);
        }
    }

    private void sign(final Payload payload, final long deadlineMs, final Consumer<Certificate> onResult) {
        final Digest id = AuthenticatedMessage.id(host.self(), host.random().nextLong(), incarnation, ++messageNumber);
        final AuthenticatedMessage unsigned = new AuthenticatedMessage(id, host.self(), payload, null, List.of());
        host.signer().sign(unsigned.statement(network), signature -> {
            send(new AuthenticatedMessage(id, host.self(), payload, signature, List.of()), deadlineMs, onResult);
            waiting.remove(); // only now, because the listener can broadcast another message
            signNext();
        });
    }

    private void send(final AuthenticatedMessage message, final long deadlineMs, final Consumer<Certificate> onResult) {
        final Received own = new Received(message, host.nanoTime());
        keep(own);
        final boolean[] isDone = {false};
        final Runnable finish = () -> {
            if (!isDone[0]) {
                isDone[0] = true;
                onResult.accept(new Certificate(message.delivery(network), List.copyOf(own.votes.values())));
            }
        };
        own.onVote = () -> {
            if (missing(own).isEmpty()) {
                finish.run();
            }
        };
        host.after(deadlineMs / 2, () -> missing(own).forEach(node -> pass(own, node, Part.none(node))));
        host.after(deadlineMs, finish);
        deliver(own);
        serve(own, new Part(0, before(host.self())));
    }

    private List<Digest> missing(final Received own) {
        return members.all().stream()
                .filter(member -> member.isLive() && !own.votes.containsKey(member.node()))
                .map(Member::node)
                .toList();
    }

    /** Returns the node before another one on the ring of its page. */
    private Digest before(final Digest node) {
        final List<Member> page = members.page(Members.pageOf(node), Member::isLive);
        return page.isEmpty() ? node : rotated(page, node).getLast().node();
    }

    /** Returns the members of a page, starting with a node. If the node is not one of them, it starts at its place. */
    private static List<Member> rotated(final List<Member> page, final Digest node) {
        int start = 0;
        while (start < page.size() && Members.compare(page.get(start).node(), node) < 0) {
            start++;
        }
        final List<Member> rotated = new ArrayList<>(page);
        Collections.rotate(rotated, -start);
        return rotated;
    }

    void onBody(final Digest from, final Body body) {
        final AuthenticatedMessage message = body.message();
        if (!message.isFrom(from) || members.find(message.origin()) == null) {
            return;
        }
        host.send(from, new Got(message.id()));
        final Received known = received.get(message.id());
        if (known != null) {
            serveFor(known, from, body.part());
            return;
        }
        if (old.contains(message.id(), message.origin())) {
            return;
        }
        final List<Waiting> waiting = checking.get(message.id());
        if (waiting != null) {
            if (waiting.stream().noneMatch(copy -> copy.from.equals(from))) {
                waiting.add(new Waiting(from, body));
            }
        } else if (checking.size() < limits.messageCount()) {
            checking.put(message.id(), new ArrayList<>(List.of(new Waiting(from, body))));
            check(message, -1);
        }
    }

    /** Checks the signature of the origin, then those of the chain one after the other. */
    private void check(final AuthenticatedMessage message, final int index) {
        if (index == message.chain().size()) {
            accept(message);
            return;
        }
        final Consumer<Boolean> next = isValid -> {
            if (isValid) {
                check(message, index + 1);
            } else {
                checkNext(message.id());
            }
        };
        if (index < 0) {
            host.signer().verify(message.origin(), message.statement(network), message.signature(), next);
        } else {
            final List<Hop> chain = message.chain();
            final Digest to = index + 1 < chain.size() ? chain.get(index + 1).node() : host.self();
            host.signer()
                    .verify(
                            chain.get(index).node(),
                            message.hop(network, index, to),
                            chain.get(index).signature(),
                            next);
        }
    }

    /** Checks the next copy, because a hostile node can send a forged one first. */
    private void checkNext(final Digest id) {
        final List<Waiting> copies = checking.get(id);
        copies.removeFirst();
        if (copies.isEmpty()) {
            checking.remove(id);
        } else {
            check(copies.getFirst().body.message(), -1);
        }
    }

    private void accept(final AuthenticatedMessage message) {
        final long nowNs = host.nanoTime();
        if (!origins.use(message.origin(), 1, nowNs)) { // an honest node never sends so many
            checking.remove(message.id());
            wanted.put(message.id(), nowNs + 2 * RECENT_NS);
            return;
        }
        final Received accepted = new Received(message, nowNs);
        keep(accepted);
        deliver(accepted);
        for (final Waiting waiting : checking.remove(message.id())) {
            serveFor(accepted, waiting.from, waiting.body.part());
        }
    }

    private void keep(final Received latest) {
        received.put(latest.message.id(), latest);
        recent = null;
        if (received.size() > limits.messageCount()) {
            removeOldest();
        }
    }

    private void deliver(final Received own) {
        onDelivery.accept(own.message);
        host.signer()
                .sign(
                        own.message.delivery(network),
                        signature -> vote(own, List.of(new Certificate.Vote(host.self(), signature))));
    }

    /** Serves a part for another node. From now on, that node gets all votes. */
    private void serveFor(final Received own, final Digest from, final Part part) {
        if (!own.message.origin().equals(host.self()) && !from.equals(own.parent)) {
            own.parent = from;
            own.unreported.clear();
            own.unreported.addAll(own.votes.values());
            planReport(own);
        } else if (from.equals(own.message.origin()) && own.votes.containsKey(host.self())) { // the report was lost
            host.send(from, new Delivered(own.message.id(), List.of(own.votes.get(host.self()))));
        }
        serve(own, part);
    }

    private void serve(final Received own, final Part part) {
        if (own.message.chain().size() == AuthenticatedMessage.CHAIN_LIMIT
                || own.served.size() == SERVED_LIMIT
                || !own.served.add(part)) {
            return;
        }
        servePages(own, Members.pageOf(host.self()), part.hop());
        final List<Member> page = members.page(Members.pageOf(host.self()), Member::isLive);
        final List<Digest> nodes = new ArrayList<>();
        for (final Member member : rotated(page, host.self())) {
            if (!member.node().equals(host.self()) && isUpTo(member.node(), part.last())) {
                nodes.add(member.node());
            }
        }
        for (int i = 0; i < PART_COUNT; i++) {
            final List<Digest> quarter =
                    nodes.subList(nodes.size() * i / PART_COUNT, nodes.size() * (i + 1) / PART_COUNT);
            if (!quarter.isEmpty()) {
                final Digest last = quarter.getLast();
                passToFirst(own, new ArrayDeque<>(quarter), node -> new Part(Part.HOP_COUNT, last), () -> {});
            }
        }
    }

    /** Returns whether a node lies between this one and the last one of a part, on the ring of the page. */
    private boolean isUpTo(final Digest node, final Digest last) {
        if (last.equals(host.self())) {
            return false;
        }
        final boolean isNodeLater = Members.compare(node, host.self()) > 0;
        final boolean isLastLater = Members.compare(last, host.self()) > 0;
        return isNodeLater == isLastLater ? Members.compare(node, last) <= 0 : isNodeLater;
    }

    /** Passes on the message to one node in each page that the schedule assigns to a page, from a hop on. */
    private void servePages(final Received own, final int page, final int firstHop) {
        final int[] targets = new int[FAN_OUT];
        for (int hop = firstHop; hop < Part.HOP_COUNT; hop++) {
            final int nextHop = hop + 1;
            final int count = C768Schedule.gossipTargets(page, FAN_OUT, hop, targets);
            for (int i = 0; i < count; i++) {
                final int target = targets[i];
                final List<Member> nodes = new ArrayList<>(members.page(target, Member::isLive));
                Collections.rotate(nodes, C768Schedule.phase(own.message.id().word0() & C768Schedule.MAX_COUNTER));
                final Deque<Digest> candidates =
                        new ArrayDeque<>(nodes.stream().map(Member::node).toList());
                passToFirst(
                        own,
                        candidates,
                        node -> new Part(nextHop, before(node)),
                        () -> servePages(own, target, nextHop));
            }
        }
    }

    /** Passes on the message to one node after the other, until one confirms it. If none does, runs {@code onNone}. */
    private void passToFirst(
            final Received own,
            final Deque<Digest> candidates,
            final Function<Digest, Part> part,
            final Runnable onNone) {
        final Digest node = candidates.poll();
        if (node == null) {
            onNone.run();
            return;
        }
        pass(own, node, part.apply(node));
        host.after(GOT_MS, () -> {
            if (!own.confirmed.contains(node)) {
                passToFirst(own, candidates, part, onNone);
            }
        });
    }

    private void pass(final Received own, final Digest to, final Part part) {
        final AuthenticatedMessage message = own.message;
        host.signer()
                .sign(
                        message.hop(network, message.chain().size(), to),
                        signature -> host.send(to, new Body(message.passedOn(host.self(), signature), part)));
    }

    void onGot(final Digest from, final Digest id) {
        final Received own = received.get(id);
        if (own != null) {
            own.confirmed.add(from);
        }
    }

    void onDelivered(final Delivered delivered) {
        final Received own = received.get(delivered.id());
        if (own == null) {
            return;
        }
        final List<Certificate.Vote> votes = delivered.votes().stream()
                .filter(vote -> !vote.node().equals(host.self()) && members.find(vote.node()) != null)
                .toList();
        if (own.message.origin().equals(host.self())) {
            votes.forEach(vote -> checkVote(own, vote));
        } else {
            vote(own, votes);
        }
    }

    private void checkVote(final Received own, final Certificate.Vote vote) {
        if (!own.votes.containsKey(vote.node())) {
            host.signer().verify(vote.node(), own.message.delivery(network), vote.signature(), isValid -> {
                if (isValid) {
                    vote(own, List.of(vote));
                }
            });
        }
    }

    private void vote(final Received own, final List<Certificate.Vote> votes) {
        for (final Certificate.Vote vote : votes) {
            if (own.votes.putIfAbsent(vote.node(), vote) == null) {
                own.unreported.add(vote);
            }
        }
        own.onVote.run();
        planReport(own);
    }

    private void planReport(final Received own) {
        if (own.parent != null && !own.unreported.isEmpty()) {
            final long collectMs = Math.min(members.count() / NODES_PER_REPORT_MS, REPORT_LIMIT_MS);
            host.after(collectMs, () -> report(own));
        }
    }

    private void report(final Received own) {
        for (int from = 0; from < own.unreported.size(); from += Delivered.LIMIT) {
            final int to = Math.min(from + Delivered.LIMIT, own.unreported.size());
            host.send(own.parent, new Delivered(own.message.id(), own.unreported.subList(from, to)));
        }
        own.unreported.clear();
    }

    /** Lists the latest messages to the neighbours, and removes old ones. */
    private void compare() {
        final long nowNs = host.nanoTime();
        removeOld(nowNs);
        if (recent == null) {
            final Map<Digest, Integer> counts = new HashMap<>();
            recent = new Recent(received.sequencedValues().reversed().stream()
                    .filter(own -> counts.merge(own.message.origin(), 1, Integer::sum) <= RECENT_OF_ORIGIN)
                    .map(own -> own.message.id())
                    .limit(Recent.LIMIT)
                    .toList());
        }
        if (!received.isEmpty()) {
            neighbours.get().forEach(node -> host.send(node, recent));
        }
        host.after(COMPARE_MS, this::compare);
    }

    private void removeOld(final long nowNs) {
        while (!received.isEmpty() && nowNs - received.firstEntry().getValue().receivedNs > RECENT_NS) {
            removeOldest();
        }
        wanted.values().removeIf(untilNs -> untilNs - nowNs < 0);
        origins.removeRestored(nowNs);
    }

    /** Removes the oldest message, and remembers its id. */
    private void removeOldest() {
        final AuthenticatedMessage message = received.pollFirstEntry().getValue().message;
        old.add(message.id(), message.origin());
        recent = null;
    }

    void onRecent(final Digest from, final Recent offer) {
        final long nowNs = host.nanoTime();
        for (final Digest id : offer.ids()) {
            if (received.containsKey(id) || old.contains(id) || checking.containsKey(id)) {
                continue;
            }
            final Long untilNs = wanted.get(id);
            if (untilNs == null || untilNs - nowNs < 0) {
                wanted.put(id, nowNs + TimeUnit.MILLISECONDS.toNanos(GOT_MS));
                host.send(from, new Want(id));
            }
        }
    }

    void onWant(final Digest from, final Digest id) {
        final Received own = received.get(id);
        if (own != null && own.message.chain().size() < AuthenticatedMessage.CHAIN_LIMIT) {
            pass(own, from, Part.none(from));
        }
    }
}
