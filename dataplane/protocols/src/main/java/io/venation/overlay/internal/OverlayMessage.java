package io.venation.overlay.internal;

import io.venation.node.Certificate;
import io.venation.node.internal.Message;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import java.util.List;

/** The messages of the {@link Overlay}. */
public sealed interface OverlayMessage extends Message {
    /** Copies a list. */
    static <T> List<T> copy(final List<T> list, final int limit) {
        if (list.size() > limit) {
            throw new IllegalArgumentException("size=" + list.size() + ": must be at most " + limit);
        }
        return List.copyOf(list);
    }

    /** Returns how much work the message can cause: about the number of signatures to make or to check. */
    default int weight() {
        return 1;
    }

    /** Asks whether the node answers. The hash is that of all members that are not gone. */
    record Ping(long number, long hash) implements OverlayMessage {}

    /** Answers a {@link Ping}. */
    record Pong(long number, long hash) implements OverlayMessage {}

    /** Asks another node to ping one that does not answer. */
    record PingFor(Digest silent) implements OverlayMessage {}

    /** Tells that a node answers, after a {@link PingFor}. */
    record Answers(Digest silent) implements OverlayMessage {}

    /** Contains new or corrected descriptions of nodes. */
    record News(List<Member> members) implements OverlayMessage {
        public static final int LIMIT = 30;

        public News {
            members = copy(members, LIMIT);
        }

        @Override
        public int weight() {
            return 1 + members.size();
        }
    }

    /** Contains one hash for each range of the members. The other node sends the ranges that differ. */
    record Compare(List<Long> hashes) implements OverlayMessage {
        public Compare {
            hashes = copy(hashes, Members.RANGE_COUNT);
            if (hashes.size() < Members.RANGE_COUNT) {
                throw new IllegalArgumentException("size=" + hashes.size() + ": must be " + Members.RANGE_COUNT);
            }
        }

        @Override
        public int weight() {
            return hashes.size();
        }
    }

    /** Contains a message, and describes the nodes to which the receiver passes it on. */
    record Body(AuthenticatedMessage message, Part part) implements OverlayMessage {
        /** Signatures that the receiver makes: one for itself, and one for each node to which it passes on the message. */
        private static final int SIGNED_COUNT = 5;

        @Override
        public int weight() {
            return SIGNED_COUNT + message.chain().size();
        }
    }

    /** Tells that a {@link Body} has arrived. */
    record Got(Digest id) implements OverlayMessage {}

    /** Returns the signatures of nodes that have a message, to the node from which it came. */
    record Delivered(Digest id, List<Certificate.Vote> votes) implements OverlayMessage {
        static final int LIMIT = 100;

        public Delivered {
            votes = copy(votes, LIMIT);
        }

        @Override
        public int weight() {
            return 1 + votes.size();
        }
    }

    /** Lists the latest messages of a node. */
    record Recent(List<Digest> ids) implements OverlayMessage {
        static final int LIMIT = 64;

        public Recent {
            ids = copy(ids, LIMIT);
        }

        @Override
        public int weight() {
            return 1 + ids.size();
        }
    }

    /** Requests a message that the other node has listed. */
    record Want(Digest id) implements OverlayMessage {}

    /** The durable state: the last used incarnation, and the nodes to connect to. */
    record State(long incarnation, List<Member> members) implements OverlayMessage {
        /** Most members that a node makes durable, without the removed ones. */
        public static final int PEER_LIMIT = 1_000;
        /** Most members with the removed ones. */
        static final int LIMIT = PEER_LIMIT + Limits.DEFAULT.memberCount();

        public State {
            members = List.copyOf(members);
        }
    }
}
