package io.venation.overlay;

import io.venation.frame.internal.PrintableText;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.nio.charset.StandardCharsets;

/**
 * Describes a node as another one knows it. The node has signed everything except its state.
 *
 * @param node        id.
 * @param address     {@code HOST:PORT} at which it listens. For a removed node: the id of the one that has removed it.
 * @param zone        name of the place that it shares with others, for example a data centre.
 * @param incarnation increases at each start, and if the node contradicts others.
 * @param signature   of the node, or of the one that has removed it.
 * @param state       as another node sees it.
 */
public record Member(Digest node, String address, String zone, long incarnation, Signature signature, State state) {
    /** Longest address, in characters. */
    public static final int ADDRESS_LIMIT = 254;
    /** Longest zone, in characters. */
    public static final int ZONE_LIMIT = 64;

    /** State of a node. If two nodes disagree about the same incarnation, the later constant wins. */
    public enum State {
        /** It answers. */
        ALIVE,
        /** It does not answer, and has some seconds to contradict. */
        SUSPECTED,
        /** It has not contradicted. */
        GONE,
        /** Another node has excluded it for ever. */
        REMOVED
    }

    /**
     * Checks the texts.
     *
     * @throws IllegalArgumentException if the address or the zone is too long, or contains other characters than those of
     *     ASCII that are printable, or if the address of a removed node is no id.
     */
    public Member {
        requireText("address", address, ADDRESS_LIMIT);
        requireText("zone", zone, ZONE_LIMIT);
        if (state == State.REMOVED) {
            Digest.parse(address);
        }
    }

    private static void requireText(final String name, final String text, final int limit) {
        if (text.length() > limit || !isPrintable(text)) {
            throw new IllegalArgumentException(name + "=" + PrintableText.of(text) + ": must have at most " + limit
                    + " printable ASCII characters");
        }
    }

    private static boolean isPrintable(final String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns a node of which only the address is known. It is replaced as soon as the node describes itself.
     *
     * @param node    id.
     * @param address {@code HOST:PORT} at which it listens.
     * @return for {@code Overlay.stateOf}.
     */
    public static Member at(final Digest node, final String address) {
        return new Member(node, address, "", 0, Signature.NONE, State.ALIVE);
    }

    /** Returns a removed node. No incarnation is higher than that of its description. */
    public static Member removed(final Digest node, final Digest remover, final Signature signature) {
        return new Member(node, remover.toString(), "", Long.MAX_VALUE, signature, State.REMOVED);
    }

    /** Returns the node that has removed this one. Only for {@link State#REMOVED}. */
    public Digest remover() {
        return Digest.parse(address);
    }

    public boolean isRemoved() {
        return state == State.REMOVED;
    }

    public Member with(final State other) {
        return new Member(node, address, zone, incarnation, signature, other);
    }

    public boolean isLive() {
        return state.compareTo(State.GONE) < 0;
    }

    /** Returns whether this description replaces another one of the same node. */
    public boolean replaces(final Member other) {
        return other == null
                || incarnation > other.incarnation
                || incarnation == other.incarnation && state.compareTo(other.state) > 0;
    }

    public Statement statement(final Digest network) {
        return statement(network, node, address, zone, incarnation);
    }

    public static Statement statement(
            final Digest network, final Digest node, final String address, final String zone, final long incarnation) {
        return new Statement(
                network,
                incarnation,
                Statement.Kind.MEMBER,
                node,
                Digest.of((address.length() + " " + address + zone).getBytes(StandardCharsets.US_ASCII)));
    }

    /** Returns the statement of a node that removes another one. */
    public static Statement removal(final Digest network, final Digest node) {
        return new Statement(network, 0, Statement.Kind.REMOVAL, node, node);
    }

    /**
     * Returns a hash of everything that can change. It is 0 for a gone node, because others may have forgotten it. Two nodes
     * can have removed the same one, so the remover does not count.
     */
    public long hash() {
        if (state == State.GONE) {
            return 0;
        }
        long hash = node.word0() + incarnation * 3 + state.ordinal() + (isRemoved() ? 0 : address.hashCode());
        hash = (hash ^ hash >>> 29) * 0x9E3779B97F4A7C15L;
        return hash ^ hash >>> 32;
    }
}
