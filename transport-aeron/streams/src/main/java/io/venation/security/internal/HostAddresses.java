package io.venation.security.internal;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses, prints and resolves {@code HOST:PORT}, for commands, the library and the channels of Aeron. */
public final class HostAddresses {
    private static final Pattern HOST_PORT =
            Pattern.compile("(?:\\[([\\w:.%-]+)]|([\\w.-]+|\\w*:\\w*:[\\w:.%-]*)):(\\d{1,5})");
    private static final int PORT_LIMIT = 65_535;
    private static final int DISCARD_PORT = 9;

    private HostAddresses() {}

    /** Returns the unresolved address, whose host has no brackets and whose port can be 0. Returns null if the text is no address. */
    public static InetSocketAddress find(final String text) {
        final Matcher parts = HOST_PORT.matcher(text);
        if (!parts.matches() || Integer.parseInt(parts.group(3)) > PORT_LIMIT) {
            return null;
        }
        return InetSocketAddress.createUnresolved(
                parts.group(parts.group(1) == null ? 2 : 1), Integer.parseInt(parts.group(3)));
    }

    /** Does the same as {@link #find}, but throws an {@link IllegalArgumentException} instead of returning null. */
    public static InetSocketAddress parse(final String text) {
        final InetSocketAddress address = find(text);
        if (address == null) {
            throw new IllegalArgumentException(text + ": must be HOST:PORT");
        }
        return address;
    }

    /** Returns the host of an address, or an empty string if the text is none. */
    public static String host(final String text) {
        final InetSocketAddress address = find(text);
        return address == null ? "" : address.getHostString();
    }

    /** Returns {@code HOST:PORT}, with brackets around an IPv6 address. */
    public static String text(final String host, final int port) {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Resolves a host for the streams of Aeron, which lose the zone of a link-local IPv6 address. */
    public static InetAddress resolve(final String host) throws IOException {
        final InetAddress address = InetAddress.getByName(host);
        if (address instanceof Inet6Address && address.isLinkLocalAddress()) {
            throw new IOException(
                    host + ": link-local IPv6 addresses are not supported. Use another address of that machine,"
                            + " or add one at each end: ip address add fd00::1/64 dev DEVICE");
        }
        return address;
    }

    /** Returns the address from which this machine reaches another one. */
    public static InetAddress local(final InetAddress remote) throws IOException {
        try (DatagramSocket probe = new DatagramSocket()) {
            probe.connect(new InetSocketAddress(remote, DISCARD_PORT));
            return probe.getLocalAddress();
        }
    }

    /** Returns where a client with keys receives from a server. Beyond loopback that is any address, because this machine can get a new one. */
    public static String anyPort(final InetAddress server) {
        if (server.isLoopbackAddress()) {
            return text(server.getHostAddress(), 0);
        }
        return server instanceof Inet4Address ? "0.0.0.0:0" : "[::]:0";
    }
}
