package io.venation.session;

import io.venation.aeron.internal.path.NetworkPath;
import io.venation.aeron.internal.path.PathState;
import java.util.Locale;

/**
 * Describes the network path of a session at one moment.
 *
 * @param usesTcp     whether the datagrams of at least one direction travel over the TLS connection.
 * @param udp         result of the probes over UDP.
 * @param isAnswering whether the peer has answered a probe in the last seconds, over the transport in use.
 * @param sendMtu     longest IP packet that has reached the peer over UDP; 0 if unknown.
 * @param receiveMtu  the same for the other direction.
 * @param hasNat      whether the server sees another address or port than the client has.
 * @param roundTripNs of the last answered probe; 0 if there is none.
 * @param port        of the server.
 */
public record PathStatus(
        boolean usesTcp,
        Udp udp,
        boolean isAnswering,
        int sendMtu,
        int receiveMtu,
        boolean hasNat,
        long roundTripNs,
        int port) {
    /** The result of the probes over UDP. */
    public enum Udp {
        /** No probe was answered yet, or the session sends none. */
        UNKNOWN,
        /** Probes and their answers arrive. */
        WORKS,
        /** The peer answers over TCP, but not over UDP. */
        BLOCKED
    }

    static PathStatus of(final NetworkPath path) {
        final PathState state = path.state();
        return new PathStatus(
                path.usesTcp() || state.usesTcp(),
                switch (state.udp()) {
                    case UNKNOWN -> Udp.UNKNOWN;
                    case WORKS -> Udp.WORKS;
                    case BLOCKED -> Udp.BLOCKED;
                },
                state.isAnswering(),
                state.sendMtu(),
                state.receiveMtu(),
                state.hasNat(),
                state.roundTripNs(),
                path.serverPort());
    }

    /**
     * Returns the MTU that both directions carry.
     *
     * @return bytes of an IP packet; 0 if unknown.
     */
    public int mtu() {
        return sendMtu == 0 || receiveMtu == 0 ? Math.max(sendMtu, receiveMtu) : Math.min(sendMtu, receiveMtu);
    }

    /**
     * Describes the path for users.
     *
     * @return for example {@code UDP through NAT, MTU 1,400}.
     */
    public String text() {
        if (usesTcp) {
            return udp == Udp.BLOCKED ? "TCP, because UDP is blocked" : "TCP";
        }
        return "UDP" + (hasNat ? " through NAT" : "")
                + (mtu() == 0 ? "" : String.format(Locale.ROOT, ", MTU %,d", mtu()));
    }

    /**
     * Returns the likely reason why the path carries nothing.
     *
     * @return one line with the remedy; null if the peer answers.
     */
    public String problem() {
        if (isAnswering) {
            return null;
        }
        return udp == Udp.BLOCKED && !usesTcp
                ? "UDP is blocked, and one end forbids TCP. Allow UDP port " + port
                        + " of the server and its answers, or remove --tcp never"
                : "the other end does not answer. Check that it runs, and that port " + port
                        + " of the server is reachable";
    }
}
