package io.venation.overlay.internal;

import io.venation.node.Certificate;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Payload;
import io.venation.node.internal.Protocol;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.Answers;
import io.venation.overlay.internal.OverlayMessage.Body;
import io.venation.overlay.internal.OverlayMessage.Compare;
import io.venation.overlay.internal.OverlayMessage.Delivered;
import io.venation.overlay.internal.OverlayMessage.Got;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.overlay.internal.OverlayMessage.Ping;
import io.venation.overlay.internal.OverlayMessage.PingFor;
import io.venation.overlay.internal.OverlayMessage.Pong;
import io.venation.overlay.internal.OverlayMessage.Recent;
import io.venation.overlay.internal.OverlayMessage.State;
import io.venation.overlay.internal.OverlayMessage.Want;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Knows all nodes of a network and their states, and broadcasts messages to them. Nodes send news to their neighbours at
 * once. With each ping, neighbours compare their members, so lost news arrives later.
 *
 * <p>A node that does not answer is first suspected. It can contradict with a higher incarnation, which it has on disk
 * before others see it. So a node that starts again replaces all older news about it.
 */
public final class Overlay implements Protocol {
    private static final long NEWS_MS = 20;
    /** Time to contradict a suspicion. */
    private static final long SUSPICION_MS = 2_000;

    /** Shortest time between two contradictions. Otherwise a hostile node could keep all others busy. */
    private static final long RAISE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long GONE_PING_MS = 5_000;
    /** Time until a node forgets a gone one from which it has heard before. */
    private static final long GONE_NS = TimeUnit.DAYS.toNanos(7);

    private static final long PERSIST_MS = 10_000;
    /** Longest time until the node writes a new peer or a removal. After a restart, it needs both to accept the right nodes. */
    private static final long PERSIST_SOON_MS = 500;
    /** Shortest time between two comparisons. News is often on its way, and makes them unnecessary. */
    private static final long COMPARE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Most members in an answer to a comparison. The next one brings others. */
    private static final int DIFFERENT_LIMIT = 1_000;

    /** Unknown removed nodes take at most one of so many places in the list of members. */
    private static final int REMOVED_PART = 8;

    private static final int PEER_BURST = 10_000;
    private static final long PEER_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Host host;
    private final Digest network;
    private final String address;
    private final String zone;
    private final BroadcastListener listener;
    private final Limits limits;
    /**
     * Nodes from which this one has heard something, or which its durable state contains. Limits the {@link
     * OverlayMessage#weight weight} of their messages.
     */
    private final Quota peers = new Quota(PEER_BURST, PEER_INTERVAL_NS);

    private final Members members = new Members();
    /** By gone member, the oldest first: when this node has learned it. */
    private final Map<Digest, Long> goneNs = new LinkedHashMap<>();

    private final LatticeRouter router;
    private final AdaptiveTopology topology;
    private final LatticeProtocol broadcast;
    /** News that the neighbours do not have yet. */
    private final Map<Digest, Member> news = new LinkedHashMap<>();

    private long incarnation;
    /** Whether a new incarnation is on its way to the disk. */
    private boolean isRaising;

    private long raisedNs;

    /** Whether this node has seen a description of itself that it has not made. */
    private boolean hasForeign;

    private long comparedNs;
    private long persistedHash;
    private boolean persistsSoon;

    /**
     * Creates the protocol of one node.
     *
     * @param host    of the node.
     * @param network id of the network.
     * @param address {@code HOST:PORT} at which the node listens.
     * @param zone    name of the place that it shares with others.
     * @param listener receives the messages of all nodes.
     */
    public Overlay(
            final Host host,
            final Digest network,
            final String address,
            final String zone,
            final BroadcastListener listener) {
        this(host, network, address, zone, listener, new OverlayParts(Limits.DEFAULT));
    }

    public Overlay(
            final Host host,
            final Digest network,
            final String address,
            final String zone,
            final BroadcastListener listener,
            final OverlayParts parts) {
        this.host = host;
        this.network = network;
        this.address = address;
        this.zone = zone;
        this.listener = listener;
        limits = parts.limits();
        router = parts.router(members);
        topology = new AdaptiveTopology(host, members, this::suspect);
        broadcast = new LatticeProtocol(
                host,
                network,
                members,
                topology::neighbours,
                message -> listener.onBroadcast(message.origin(), message.id(), message.payload()),
                parts);
    }

    /**
     * Returns the state with which a new node starts.
     *
     * @param known at least one node of the network, as {@link Member#at} describes it; empty to found one.
     * @return for {@link #onStart}.
     */
    public static Message stateOf(final List<Member> known) {
        return new State(0, known);
    }

    /**
     * Lets a node that is not running contact a member at its next start.
     *
     * @param state  durable state of the node.
     * @param member as {@link Member#at} describes it. It replaces an older description, but not a removal.
     * @return for {@link #onStart}.
     */
    public static Message stateWith(final Message state, final Member member) {
        final State old = (State) state;
        final List<Member> known = new ArrayList<>(old.members());
        known.removeIf(other -> other.node().equals(member.node()) && !other.isRemoved());
        if (known.stream().noneMatch(other -> other.node().equals(member.node()))) {
            known.addFirst(member);
        }
        return new State(old.incarnation(), known.stream().limit(State.LIMIT).toList());
    }

    /**
     * Checks the id of a network against the signatures in a durable state.
     *
     * @param state   of a node that is not running.
     * @param network id.
     * @return false if the known nodes have signed their addresses for another network.
     */
    public static boolean canBelongTo(final Message state, final Digest network) {
        final List<Certificate> signed = ((State) state)
                .members().stream()
                        .filter(member -> member.incarnation() > 0 && !member.isRemoved())
                        .map(member -> new Certificate(
                                member.statement(network),
                                List.of(new Certificate.Vote(member.node(), member.signature()))))
                        .toList();
        return signed.isEmpty() || signed.stream().anyMatch(Certificate::isValid);
    }

    /** Returns all known nodes, in the order of their sites. The result is the same object until one of them changes. */
    public List<Member> members() {
        return members.all();
    }

    /** Returns the neighbours that have answered, with the shortest round trip to each of them in ns. */
    public Map<Digest, Long> neighbours() {
        return topology.latencies();
    }

    /**
     * Returns the nodes that this one suspects, because they do not answer, or are much slower than the others. This proves nothing, and ends
     * when they are faster.
     *
     * @return by node: the reason.
     */
    public Map<Digest, String> suspected() {
        final Map<Digest, String> suspected = new HashMap<>();
        topology.slow().forEach(node -> suspected.put(node, "it is much slower than the others"));
        for (final Member member : members.all()) {
            if (member.state() == Member.State.SUSPECTED) {
                suspected.put(member.node(), "it does not answer");
            }
        }
        return suspected;
    }

    /**
     * Finds the live nodes that are closest to a digest on the torus of the lattice model. All nodes find the same ones, if
     * they know the same members.
     *
     * @param digest of a frame or another object.
     * @return three nodes, the closest one first; fewer if there are no more.
     */
    public List<Member> closest(final Digest digest) {
        return router.closest(digest);
    }

    /**
     * Sends a message to all nodes. After 1,000 messages at once, it sends 20 per second, and the others wait. After a start,
     * all messages wait until the node has written its incarnation to disk.
     *
     * @param payload    of the message.
     * @param deadlineMs longest wait for confirmations, from the moment the message leaves; at most 30 s.
     * @param onResult   receives the nodes that have the message, each with its signature.
     */
    public void broadcast(final Payload payload, final long deadlineMs, final Consumer<Certificate> onResult) {
        broadcast.broadcast(payload, deadlineMs, onResult);
    }

    /**
     * Excludes a node from the network for ever. Its key can never take part again.
     *
     * @param node      id, also of a node that is gone.
     * @param onDurable runs when this node has the removal on its disk. The others learn it soon.
     */
    public void remove(final Digest node, final Runnable onDurable) {
        host.signer().sign(Member.removal(network, node), signature -> {
            learn(Member.removed(node, host.self(), signature));
            host.persist(new State(incarnation, remembered()), onDurable);
        });
    }

    @Override
    public void onStart(final Message persisted) {
        if (persisted instanceof final State state) {
            incarnation = state.incarnation();
            state.members().forEach(member -> {
                // A suspicion needs its timer, and this node cannot tell how old it is. The pings will renew it.
                put(member.state() == Member.State.SUSPECTED ? member.with(Member.State.ALIVE) : member);
                peers.use(member.node(), 0, host.nanoTime());
            });
        }
        comparedNs = host.nanoTime() - COMPARE_NS;
        raisedNs = host.nanoTime() - RAISE_NS;
        raiseIncarnation(incarnation + 1);
        topology.start();
        broadcast.start();
        host.after(GONE_PING_MS, this::pingGone);
        host.after(PERSIST_MS, this::persistMembers);
    }

    /** Uses a new incarnation as soon as it is durable. After a crash, the node must not use it for something else. */
    private void raiseIncarnation(final long next) {
        if (isRaising) {
            return;
        }
        isRaising = true;
        incarnation = next;
        final long waitNs = raisedNs + RAISE_NS - host.nanoTime();
        if (waitNs > 0) {
            host.after(TimeUnit.NANOSECONDS.toMillis(waitNs) + 1, this::describe);
        } else {
            describe();
        }
    }

    private void describe() {
        raisedNs = host.nanoTime();
        host.persist(
                new State(incarnation, remembered()),
                () -> host.signer()
                        .sign(Member.statement(network, host.self(), address, zone, incarnation), signature -> {
                            isRaising = false;
                            broadcast.onDurable(incarnation);
                            learn(new Member(host.self(), address, zone, incarnation, signature, Member.State.ALIVE));
                        }));
    }

    /**
     * Returns the nodes that this one knows after a restart. These are all removed ones, and its peers. If it has too many peers, it
     * prefers live ones, and chooses at random.
     */
    private List<Member> remembered() {
        final List<Member> known = new ArrayList<>(members.all());
        known.removeIf(member -> !peers.contains(member.node()) || member.isRemoved());
        if (known.size() > State.PEER_LIMIT) {
            Collections.shuffle(known, host.random());
            known.sort(Comparator.comparing(Member::isLive).reversed());
        }
        return Stream.concat(
                        known.stream().limit(State.PEER_LIMIT),
                        members.all().stream().filter(Member::isRemoved))
                .limit(State.LIMIT)
                .toList();
    }

    private void persistSoon() {
        if (!persistsSoon) {
            persistsSoon = true;
            host.after(PERSIST_SOON_MS, () -> {
                persistsSoon = false;
                host.persist(new State(incarnation, remembered()), () -> {});
            });
        }
    }

    private void persistMembers() {
        if (members.hash() != persistedHash && !isRaising) {
            persistedHash = members.hash();
            host.persist(new State(incarnation, remembered()), () -> {});
        }
        host.after(PERSIST_MS, this::persistMembers);
    }

    /** Pings a node that is gone. Otherwise the two sides of a long cut would never find each other again. */
    private void pingGone() {
        forget();
        final Member gone = members.random(
                host.random(), member -> member.state() == Member.State.GONE && peers.contains(member.node()));
        if (gone != null) {
            host.send(gone.node(), new Ping(0, members.hash()));
        }
        host.after(GONE_PING_MS, this::pingGone);
    }

    /** Forgets nodes that have been gone for a long time, and soon those that may never have existed. */
    private void forget() {
        final long nowNs = host.nanoTime();
        goneNs.entrySet().removeIf(gone -> {
            final boolean isOld =
                    nowNs - gone.getValue() > (peers.contains(gone.getKey()) ? GONE_NS : limits.unreachedNs());
            if (isOld) {
                members.remove(gone.getKey());
            }
            return isOld;
        });
        if (peers.count() > members.count()) {
            peers.removeIf(node -> members.find(node) == null);
        }
    }

    /**
     * Returns whether another member can be added. If necessary, forgets a gone one that may never have existed. A real one
     * stays, because it may know nobody else when it starts again.
     */
    private boolean hasRoom() {
        if (members.count() < limits.memberCount()) {
            return true;
        }
        final Optional<Digest> invented =
                goneNs.keySet().stream().filter(node -> !peers.contains(node)).findFirst();
        invented.ifPresent(node -> {
            goneNs.remove(node);
            members.remove(node);
        });
        return invented.isPresent();
    }

    private void suspect(final Digest node) {
        final Member member = members.find(node);
        if (member != null && member.state() == Member.State.ALIVE) {
            learn(member.with(Member.State.SUSPECTED));
        }
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        final OverlayMessage received = (OverlayMessage) message;
        if (!peers.contains(from) && peers.count() < State.PEER_LIMIT) {
            persistSoon();
        }
        if (!peers.use(from, received.weight(), host.nanoTime())) {
            return;
        }
        final Member sender = members.find(from);
        if (sender != null && sender.isRemoved()) {
            host.send(from, new News(List.of(sender)));
            return;
        }
        switch (received) {
            case final Ping ping -> {
                host.send(from, new Pong(ping.number(), members.hash()));
                compare(from, ping.hash());
            }
            case final Pong pong -> {
                topology.onPong(from, pong.number());
                compare(from, pong.hash());
            }
            case final PingFor request -> topology.onPingFor(from, request.silent());
            case final Answers answer -> topology.onAnswers(from, answer.silent());
            case final News latest -> latest.members().forEach(member -> onNews(from, member));
            case final Compare comparison -> {
                final List<Member> different = members.different(comparison.hashes());
                Collections.rotate(different, host.random().nextInt(different.size() + 1));
                send(from, different.subList(0, Math.min(different.size(), DIFFERENT_LIMIT)));
            }
            case final Body body -> broadcast.onBody(from, body);
            case final Got got -> broadcast.onGot(from, got.id());
            case final Delivered delivered -> broadcast.onDelivered(delivered);
            case final Recent recent -> broadcast.onRecent(from, recent);
            case final Want request -> broadcast.onWant(from, request.id());
            case final State _ -> {} // never sent
        }
    }

    /** Requests the members that differ. A new node is one of them, and must not wait while this node compares with others. */
    private void compare(final Digest from, final long hash) {
        final long nowNs = host.nanoTime();
        if (hash != members.hash() && (nowNs - comparedNs >= COMPARE_NS || members.find(from) == null)) {
            comparedNs = nowNs;
            host.send(from, new Compare(members.hashes()));
        }
    }

    private void send(final Digest to, final List<Member> descriptions) {
        for (int from = 0; from < descriptions.size(); from += News.LIMIT) {
            host.send(to, new News(descriptions.subList(from, Math.min(from + News.LIMIT, descriptions.size()))));
        }
    }

    /** Handles a description of a node. Checks its signature only if its incarnation is new. */
    private void onNews(final Digest from, final Member member) {
        final Member known = members.find(member.node());
        if (member.isRemoved()) {
            if ((known == null || !known.isRemoved()) && listener.mayRemove(member.node())) {
                onRemoval(member);
            }
            return;
        }
        if (known == null && !member.isLive()) {
            return; // this node may have forgotten it
        }
        if (!member.replaces(known)) {
            if (member.node().equals(host.self())
                    && member.incarnation() == known.incarnation()
                    && !member.address().equals(known.address())) {
                contradict(member); // a copy of this node has the same incarnation
            } else if (known.replaces(member)) {
                send(from, List.of(known));
            }
        } else if (member.node().equals(host.self())) {
            contradict(member);
        } else if (known != null && known.incarnation() == member.incarnation()) {
            hear(known.with(member.state()));
        } else {
            host.signer().verify(member.node(), member.statement(network), member.signature(), isValid -> {
                if (isValid) {
                    hear(member);
                }
            });
        }
    }

    /** Limits removed nodes that this one has never known. They stay for ever, and an attacker could invent them. */
    private boolean hasRoomForRemoved() {
        final long count = members.all().stream().filter(Member::isRemoved).count();
        return count < limits.memberCount() / REMOVED_PART && hasRoom();
    }

    private void onRemoval(final Member removed) {
        final Digest remover = removed.remover();
        host.signer().verify(remover, Member.removal(network, removed.node()), removed.signature(), isValid -> {
            final Member known = members.find(removed.node());
            if (isValid && (known == null ? hasRoomForRemoved() : !known.isRemoved())) {
                learn(Member.removed(removed.node(), remover, removed.signature()));
                if (removed.node().equals(host.self())) {
                    listener.onRemoval(remover);
                }
            }
        });
    }

    /** Learns from another node, which may lie. If it reports a live or returned member as gone, this node only suspects the member. */
    private void hear(final Member member) {
        final Member known = members.find(member.node());
        final boolean isLive =
                known != null && (known.state() != Member.State.GONE || member.incarnation() > known.incarnation());
        final Member heard =
                isLive && member.state() == Member.State.GONE ? member.with(Member.State.SUSPECTED) : member;
        if (heard.replaces(known) && (known != null || hasRoom())) {
            learn(heard);
        }
    }

    /** Contradicts news that this node is suspected or gone. */
    private void contradict(final Member claimed) {
        host.signer().verify(host.self(), claimed.statement(network), claimed.signature(), isValid -> {
            if (isValid && claimed.incarnation() >= incarnation) {
                if (!claimed.address().equals(address)) {
                    onForeign(claimed.address());
                }
                raiseIncarnation(claimed.incarnation() + 1);
            }
        });
    }

    /**
     * Handles a description with an incarnation that this node has never used. The first one can come from the time before the
     * directory was restored from an old copy. The next one comes from a running process.
     */
    private void onForeign(final String otherAddress) {
        if (hasForeign) {
            listener.onCopy(otherAddress);
        }
        hasForeign = true;
    }

    private void put(final Member member) {
        members.put(member);
        goneNs.remove(member.node());
        if (member.state() == Member.State.GONE) {
            goneNs.put(member.node(), host.nanoTime());
        }
    }

    private void learn(final Member member) {
        if (member.isRemoved() || members.find(member.node()) == null && peers.contains(member.node())) {
            persistSoon();
        }
        put(member);
        if (news.isEmpty()) {
            host.after(NEWS_MS, this::sendNews);
        }
        news.put(member.node(), member);
        if (member.state() == Member.State.SUSPECTED) {
            host.send(member.node(), new News(List.of(member))); // so that it can contradict
            host.after(SUSPICION_MS * topology.patience(), () -> {
                if (member.equals(members.find(member.node()))) {
                    learn(member.with(Member.State.GONE));
                }
            });
        }
    }

    private void sendNews() {
        final List<Member> latest = new ArrayList<>(news.values());
        news.clear();
        topology.choose(); // so that a new neighbour receives this news too
        for (final Digest neighbour : topology.neighbours()) {
            send(neighbour, latest);
        }
    }
}
