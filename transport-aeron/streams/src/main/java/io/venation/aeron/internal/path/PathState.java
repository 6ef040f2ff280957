package io.venation.aeron.internal.path;

import java.net.InetSocketAddress;

/**
 * Contains what the probes of a path have found.
 *
 * @param usesTcp     whether the streams of at least one end use TCP.
 * @param udp         for the datagrams of this end.
 * @param isAnswering over the transport of this end.
 * @param isSearching whether the MTU of a direction can still grow.
 * @param losesBatches whether the batches of probes are lost in a direction.
 * @param sendMtu     0 if unknown.
 * @param receiveMtu  0 if unknown.
 * @param local       address of the client's socket; null if unknown.
 * @param observed    the same, as the server sees it.
 * @param roundTripNs 0 if unknown.
 * @param samples     of the last {@link NetworkPath#sample}.
 */
public record PathState(
        boolean usesTcp,
        UdpState udp,
        boolean isAnswering,
        boolean isSearching,
        boolean losesBatches,
        int sendMtu,
        int receiveMtu,
        InetSocketAddress local,
        InetSocketAddress observed,
        long roundTripNs,
        Samples samples) {
    static final PathState FIRST =
            new PathState(false, UdpState.UNKNOWN, true, true, false, 0, 0, null, null, 0, new Samples(0, 0, 0));

    /**
     * Counts the probes that measure loss.
     *
     * @param sentCount     over UDP.
     * @param arrivedCount  at the peer, as it has reported over TCP.
     * @param returnedCount replies over UDP.
     */
    public record Samples(int sentCount, int arrivedCount, int returnedCount) {}

    /** Returns whether something between the ends changes the client's address. */
    public boolean hasNat() {
        return local != null
                && observed != null
                && (local.getPort() != observed.getPort()
                        || !(local.getAddress().isAnyLocalAddress()
                                || local.getAddress().equals(observed.getAddress())));
    }
}
