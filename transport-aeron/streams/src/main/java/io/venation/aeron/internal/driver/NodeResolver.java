package io.venation.aeron.internal.driver;

import io.aeron.driver.DefaultNameResolver;
import io.venation.aeron.internal.encryption.ChannelNodes;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the addresses of nodes in channels. Each address keeps the name of its node, so the endpoints can find its keys. */
final class NodeResolver extends DefaultNameResolver {
    private static final Pattern NODE_PORT = Pattern.compile("(.+):([1-9][0-9]?)");
    /** Receives the datagrams for a node with an unknown address, on this machine. See RFC 863. */
    private static final int DISCARD_PORT = 9;

    private final ChannelNodes nodes;

    NodeResolver(final ChannelNodes nodes) {
        this.nodes = nodes;
    }

    @Override
    public String lookup(final String endpoint, final String parameter, final boolean isRepeated) {
        final Matcher port = NODE_PORT.matcher(endpoint);
        final InetSocketAddress first = port.matches() ? nodes.address(port.group(1)) : null;
        if (first == null) {
            return endpoint;
        }
        final boolean isKnown = host(first, parameter, isRepeated) != null;
        return port.group(1) + ":" + (isKnown ? first.getPort() + Integer.parseInt(port.group(2)) - 1 : DISCARD_PORT);
    }

    @Override
    public InetAddress resolve(final String name, final String parameter, final boolean isRepeated) {
        final InetSocketAddress node = nodes.address(name);
        if (node == null) {
            return super.resolve(name, parameter, isRepeated);
        }
        final InetAddress host = host(node, parameter, isRepeated);
        try {
            return InetAddress.getByAddress(name, (host == null ? ownAddress() : host).getAddress());
        } catch (final UnknownHostException e) {
            throw new IllegalStateException(e); // the length of an address is valid
        }
    }

    /** Returns null if the address is unknown, or if DNS does not know its host. */
    private InetAddress host(final InetSocketAddress node, final String parameter, final boolean isRepeated) {
        return node.equals(ChannelNodes.UNKNOWN) ? null : super.resolve(node.getHostString(), parameter, isRepeated);
    }

    /** Returns an address of this machine, in the family of the node's sockets. */
    private InetAddress ownAddress() {
        final InetAddress source = nodes.source();
        return source.isAnyLocalAddress()
                ? InetAddress.ofLiteral(source instanceof Inet6Address ? "::1" : "127.0.0.1")
                : source;
    }
}
