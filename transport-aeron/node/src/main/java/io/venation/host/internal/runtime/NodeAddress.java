package io.venation.host.internal.runtime;

import java.net.InetSocketAddress;

/** Parses the addresses of nodes. */
public final class NodeAddress {
    private NodeAddress() {}

    /** Parses {@code HOST:PORT}, and does not look up the host. An IPv6 address is in brackets. */
    public static InetSocketAddress parse(final String hostPort) {
        final int colon = hostPort.lastIndexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException(hostPort + ": must be HOST:PORT");
        }
        return InetSocketAddress.createUnresolved(
                hostPort.substring(0, colon).replaceAll("^\\[|]$", ""),
                Integer.parseInt(hostPort.substring(colon + 1)));
    }
}
