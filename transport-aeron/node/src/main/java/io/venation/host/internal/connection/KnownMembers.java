package io.venation.host.internal.connection;

import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.internal.DatagramKeys;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The nodes that the overlay of a node knows, for all threads. */
public final class KnownMembers {
    private final NodeId self;
    private final DatagramKeys datagramKeys;
    private final Map<Digest, Member> members = new ConcurrentHashMap<>();
    /** The same nodes, as {@link KeyDirectory} needs them. */
    private final Map<Digest, TrustedNode> trusted = new ConcurrentHashMap<>();

    private List<Member> published;

    public KnownMembers(final NodeId self, final DatagramKeys datagramKeys) {
        this.self = self;
        this.datagramKeys = datagramKeys;
        trusted.put(self.digest(), TrustedNode.unnamed(self, List.of(), "")); // commands use the same key
    }

    /** Returns the nodes that may connect to this one. */
    public List<TrustedNode> trusted() {
        return List.copyOf(trusted.values());
    }

    /** Replaces the known nodes. */
    public synchronized void publish(final List<Member> all) {
        if (all == published) {
            return; // the node calls this method after each message
        }
        published = all;
        for (final Member member : all) {
            final Member old = members.put(member.node(), member);
            if (member.state() == Member.State.REMOVED && (old == null || old.state() != Member.State.REMOVED)) {
                datagramKeys.remove(NodeId.of(member.node()).name());
            }
            if (old == null) {
                trusted.computeIfAbsent(
                        member.node(), node -> TrustedNode.unnamed(NodeId.of(node), List.of(Permission.MEMBER), ""));
            }
        }
        if (members.size() > all.size()) { // the overlay has forgotten some
            members.keySet().retainAll(all.stream().map(Member::node).collect(Collectors.toSet()));
            trusted.keySet().removeIf(node -> !members.containsKey(node) && !node.equals(self.digest()));
        }
    }

    /** Returns whether a node is a member of the network, as far as this node knows. */
    public boolean isMember(final TrustedNode node) {
        final Member member = members.get(node.id().digest());
        return member == null ? isInvited(node) : member.state() != Member.State.REMOVED;
    }

    /** Returns whether a node is, or was, a member of the network. */
    public boolean isKnown(final TrustedNode node) {
        return members.containsKey(node.id().digest()) || isInvited(node);
    }

    private static boolean isInvited(final TrustedNode node) {
        return node.allows(Permission.Kind.MEMBER, "");
    }

    /** Returns whether a node has been removed from the network. */
    public boolean isRemoved(final Digest node) {
        final Member member = members.get(node);
        return member != null && member.state() == Member.State.REMOVED;
    }

    /** Returns the address of a node, or null if it is unknown or removed. */
    public String addressOf(final Digest node) {
        final Member member = members.get(node);
        return member == null || member.state() == Member.State.REMOVED ? null : member.address();
    }

    /** Returns whether another node runs, as far as this one knows. */
    public boolean isAlive(final Digest node) {
        final Member member = members.get(node);
        return member != null && member.state().compareTo(Member.State.GONE) < 0;
    }

    /** Returns the zone of a node, or nothing. */
    public String zoneOf(final Digest node) {
        final Member member = members.get(node);
        return member == null ? "" : member.zone();
    }
}
