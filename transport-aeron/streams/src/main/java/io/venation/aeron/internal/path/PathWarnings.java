package io.venation.aeron.internal.path;

import java.util.EnumSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each fault of one path once. One thread: the driver's receiver. */
final class PathWarnings {
    private static final Logger LOGGER = LoggerFactory.getLogger(NetworkPath.class);

    /** Each text takes the peer, and can take the port of the server. */
    enum Fault {
        BLOCKED("UDP to %s is blocked, so the connection continues over TCP, which is slower on long paths."
                + " Allow UDP port %d of the server, and its answers"),
        LOST_BATCHES("Datagrams to %s are lost although single probes arrive, so they no longer leave in batches,"
                + " which is slower. Check the network device. To test it: ethtool -K DEVICE tx-udp-segmentation off"),
        LOST_DATA("Data to %s is lost over UDP although probes arrive, so the connection continues over TCP, which is"
                + " slower on long paths. Check the devices on the way that filter UDP port %d"),
        LOST_DATA_WITHOUT_TCP("Data to %s is lost over UDP although probes arrive, and TCP is not allowed. Check the"
                + " devices on the way that filter UDP port %d, or use keys without --tcp never");

        private final String text;

        Fault(final String text) {
            this.text = text;
        }
    }

    private final NetworkPath path;
    private final Set<Fault> logged = EnumSet.noneOf(Fault.class);

    PathWarnings(final NetworkPath path) {
        this.path = path;
    }

    void warn(final Fault fault) {
        if (logged.add(fault)) {
            LOGGER.warn(fault.text.formatted(path.peerName(), path.serverPort()));
        }
    }
}
