package io.venation.aeron.internal.path;

import java.net.InetSocketAddress;
import java.util.function.LongSupplier;

/**
 * Follows the address of a peer. A client's peer has one fixed address. At a server, a fresh probe from another address makes that one a
 * candidate. It replaces the current address when it returns its token (RFC 9000, section 9).
 *
 * <p>One thread: the driver's receiver. Any thread can read {@link #current}.
 */
final class PeerRoutes {
    private final LongSupplier tokens;
    private final boolean isFixed;
    private volatile Route current;
    private Route candidate;
    private int highestRound;

    /** Creates the routes to a server, or to a client if the address is null. */
    PeerRoutes(final InetSocketAddress server, final LongSupplier tokens) {
        this.tokens = tokens;
        isFixed = server != null;
        current = isFixed ? new Route(server, tokens.getAsLong(), true) : null;
    }

    /** Returns null before the first probe of a client. */
    Route current() {
        return current;
    }

    /** Returns the address that must still answer before the datagrams go there, or null. */
    Route candidate() {
        return candidate;
    }

    /** Records a genuine probe that has arrived over UDP. Returns the route for its reply. */
    Route onProbe(final InetSocketAddress source, final int round, final int length) {
        if (isFixed) {
            return current;
        }
        final boolean isFresh = current == null || round - highestRound >= 0;
        final boolean isCurrent = current != null && current.address().equals(source);
        if (isFresh) {
            if (isCurrent) {
                candidate = round == highestRound ? candidate : null;
            } else if (current == null || !current.isValidated()) {
                current = create(source);
            } else if (candidate == null || !candidate.address().equals(source)) {
                candidate = create(source);
            }
            highestRound = round;
        }
        final Route route = candidate != null && candidate.address().equals(source) ? candidate : current;
        if (route.address().equals(source)) {
            route.onReceived(length);
        }
        return route;
    }

    private Route create(final InetSocketAddress source) {
        return new Route(new InetSocketAddress(source.getAddress(), source.getPort()), tokens.getAsLong(), false);
    }

    /** Records a reply. Returns whether it answers a probe to the address that is now the current one. */
    boolean onReply(final long token) {
        if (candidate != null && candidate.token() == token) {
            candidate.validate();
            current = candidate;
            candidate = null;
        }
        if (current == null || current.token() != token) {
            return false;
        }
        current.validate();
        return true;
    }
}
