package io.venation.aeron.internal.driver;

import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.media.WildcardPortManager;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Manages the UDP ports of a node. It sends datagrams from the address at which it listens, as it opens its TCP connections. One
 * thread, that of the driver.
 */
final class NodePorts extends WildcardPortManager {
    private final InetAddress source;

    /**
     * Creates a manager for the sender or the receiver of the driver.
     *
     * @param isSender whether the sender opens the ports.
     * @param source   of all datagrams.
     */
    NodePorts(final boolean isSender, final InetAddress source) {
        super(EMPTY_PORT_RANGE, isSender);
        this.source = source;
    }

    @Override
    public InetSocketAddress getManagedPort(final UdpChannel channel, final InetSocketAddress bindAddress)
            throws BindException {
        final InetSocketAddress address = super.getManagedPort(channel, bindAddress);
        final InetAddress any = address.getAddress();
        return any.isAnyLocalAddress() && any.getClass() == source.getClass() // both IPv4, or both IPv6
                ? new InetSocketAddress(source, address.getPort())
                : address;
    }
}
