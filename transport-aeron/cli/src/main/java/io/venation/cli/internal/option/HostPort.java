package io.venation.cli.internal.option;

import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.host.LowPriority;
import io.venation.security.internal.HostAddresses;
import io.venation.session.NodeConnections;
import io.venation.session.SessionEndpoint;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Represents {@code HOST:PORT} on the command line. IPv6 addresses are in brackets.
 *
 * @param host name or address, without brackets.
 * @param port 1..65535.
 * @param node name of the trusted node that must be there, or null for any.
 */
public record HostPort(String host, int port, String node) {
    private static final long NAME_WAIT_NS = TimeUnit.MINUTES.toNanos(2);

    /** Resolves the host of a service. Its name can appear after its start, as that of a pod does, so this waits for two minutes. */
    public InetAddress awaitAddress(final Consumer<String> log) {
        final long startNs = System.nanoTime();
        for (boolean isFirst = true; System.nanoTime() - startNs < NAME_WAIT_NS; isFirst = false) {
            try {
                return InetAddress.getByName(host);
            } catch (final UnknownHostException _) {
                if (isFirst) {
                    log.accept(host + ": unknown host. Trying again for two minutes");
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        }
        return address();
    }

    public InetAddress address() {
        try {
            return InetAddress.getByName(host);
        } catch (final UnknownHostException e) {
            throw new CommandFailure(host + ": unknown host", e);
        }
    }

    /** Returns {@code HOST:PORT}, with brackets around an IPv6 address. */
    public String text() {
        return HostAddresses.text(host, port);
    }

    /** Starts a driver for streams to or from this address. */
    public EmbeddedDriver launchDriver(final LineOptions options) throws IOException {
        return launchDriver(options, null);
    }

    /** Starts the driver of connections. They are null if the streams are open. */
    public EmbeddedDriver launchDriver(final LineOptions options, final NodeConnections nodes) throws IOException {
        if (!address().isLoopbackAddress()) {
            LowPriority.lowerCompiler();
        }
        return nodes == null ? EmbeddedDriver.launch(options, silenceNs()) : nodes.launchDriver(options, silenceNs());
    }

    private long silenceNs() {
        return address().isLoopbackAddress() ? EmbeddedDriver.LOCAL_SILENCE_NS : EmbeddedDriver.LINE_SILENCE_NS;
    }

    /**
     * Returns the endpoint of {@code --listen}. The method first opens a socket there, because Aeron would report an
     * error twice and with the names of its classes.
     *
     * @throws CommandFailure if the port is in use or the address does not belong to this machine.
     */
    public SessionEndpoint toListen() throws IOException {
        final InetAddress address = address();
        final SessionEndpoint endpoint = SessionEndpoint.at(host, port);
        final ProtocolFamily family =
                address instanceof Inet4Address ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6;
        try (DatagramChannel probe = DatagramChannel.open(family)) {
            probe.bind(new InetSocketAddress(address, port));
        } catch (final SocketException e) {
            throw new CommandFailure(
                    "cannot listen at " + endpoint.name() + ": " + e.getMessage()
                            + "; choose another address with --listen, or find the process that uses the port:"
                            + " ss -lunp 'sport = :" + port + "'",
                    e);
        }
        return endpoint;
    }

    /** Parses a text. Returns null if it is not a valid {@code HOST:PORT}. */
    public static HostPort orNull(final String text) {
        try {
            return new Converter().convert(text);
        } catch (final TypeConversionException e) {
            return null;
        }
    }

    /** Parses {@code HOST:PORT} for picocli. */
    public static final class Converter implements ITypeConverter<HostPort> {
        @Override
        public HostPort convert(final String text) {
            final InetSocketAddress address = HostAddresses.find(text);
            if (address == null || address.getPort() == 0) {
                throw new TypeConversionException("must be HOST:PORT with a port from 1 to 65535, not '" + text + "'");
            }
            return new HostPort(address.getHostString(), address.getPort(), null);
        }
    }
}
