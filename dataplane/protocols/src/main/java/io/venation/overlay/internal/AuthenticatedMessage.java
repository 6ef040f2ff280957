package io.venation.overlay.internal;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Payload;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;

/**
 * A message with the signatures of its origin and of all nodes that have passed it on. Each of these nodes signs the
 * previous signature and the id of the next node. So nobody can remove a node from the chain or add one.
 *
 * @param id        see {@link #id}.
 * @param origin    node that has sent it first.
 * @param payload   of the message.
 * @param signature of the origin. It covers the id and the payload.
 * @param chain     nodes that have passed it on, from the origin; at most 16. Empty at the origin.
 */
public record AuthenticatedMessage(Digest id, Digest origin, Payload payload, Signature signature, List<Hop> chain) {
    static final int CHAIN_LIMIT = 16;

    /** A node that has passed on the message, with its signature. */
    public record Hop(Digest node, Signature signature) {}

    /** Copies the chain. */
    public AuthenticatedMessage {
        chain = OverlayMessage.copy(chain, CHAIN_LIMIT);
    }

    /**
     * Returns the id of a new message. Its first word depends on the origin, so that another node cannot use the id.
     *
     * @param random random number.
     * @param start  incarnation of the origin.
     * @param number of the message since the origin has started.
     */
    static Digest id(final Digest origin, final long random, final long start, final long number) {
        return new Digest((random ^ origin.word0()) * 0x9E3779B97F4A7C15L, random, start, number);
    }

    /** Returns whether the chain leads from the owner of the id to a node. The signatures are not checked. */
    boolean isFrom(final Digest node) {
        return id.equals(id(origin, id.word1(), id.word2(), id.word3()))
                && !chain.isEmpty()
                && chain.getFirst().node().equals(origin)
                && chain.getLast().node().equals(node);
    }

    Statement statement(final Digest network) {
        return new Statement(network, 0, Statement.Kind.BROADCAST, id, payload.receiptId());
    }

    Statement delivery(final Digest network) {
        return new Statement(network, 0, Statement.Kind.DELIVERY, id, payload.receiptId());
    }

    /** Returns the statement that the node at an index of the chain signs to pass on the message to the next node. */
    Statement hop(final Digest network, final int index, final Digest next) {
        final Signature previous = index == 0 ? signature : chain.get(index - 1).signature();
        return new Statement(network, 0, Statement.Kind.HOP, previous.first(), next);
    }

    AuthenticatedMessage passedOn(final Digest node, final Signature hop) {
        final List<Hop> longer = new ArrayList<>(chain);
        longer.add(new Hop(node, hop));
        return new AuthenticatedMessage(id, origin, payload, signature, longer);
    }
}
