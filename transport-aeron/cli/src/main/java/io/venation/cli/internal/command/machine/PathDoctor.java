package io.venation.cli.internal.command.machine;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.hashing.Kernels;
import io.venation.security.KeyDirectory;
import io.venation.session.NodeConnections;
import io.venation.session.PathCheck;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.session.TcpFallback;
import io.venation.tuning.internal.Finding;
import io.venation.tuning.internal.Finding.Severity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.SystemNanoClock;

/** Tests the network path to a running server, for {@code venation doctor --to}. */
public final class PathDoctor {
    private static final int CONNECT_MS = 4_000;

    private PathDoctor() {}

    /**
     * Runs the checks. It stops at one whose failure prevents the others.
     *
     * @param name of a trusted node, or {@code HOST:PORT}.
     */
    public static List<Finding> run(final String name, final NetworkOption network) throws IOException {
        final HostPort address = network.peer(name);
        final KeyDirectory keys = network.keys(address, null);
        final InetSocketAddress server = new InetSocketAddress(address.address(), address.port());
        if (keys == null && server.getAddress().isLoopbackAddress()) {
            throw new CommandFailure("--to=" + name
                    + ": a server on loopback answers probes only with keys. Give --keys DIR to both ends");
        }
        final PathFindings explained =
                new PathFindings(server, keys == null ? null : keys.key().id().toString());
        final List<Finding> findings = new ArrayList<>();
        if (keys != null) {
            findings.add(tcp(address, explained));
            if (findings.getLast().severity() != Severity.OK) {
                return findings;
            }
        }
        Signals.defer(); // until the driver has deleted its files
        try (EmbeddedDriver driver = EmbeddedDriver.launch();
                NodeConnections nodes = keys == null
                        ? null
                        : new NodeConnections(
                                driver,
                                keys,
                                SystemNanoClock.INSTANCE,
                                TcpFallback.NEVER)) { // so that both ends probe UDP
            final List<Finding> batches = new ArrayList<>();
            findings.addAll(explained.of(PathCheck.run(
                    SessionContext.of(driver.aeron(), Kernels.select(), nodes),
                    SessionEndpoint.to(address.host(), address.port(), 0).of(address.node()),
                    () -> batches.add(PathFindings.lostBatches()))));
            findings.addAll(batches);
        } catch (final SessionException e) {
            findings.add(new Finding("keys", Severity.ERROR, "no secure connection", e.getMessage(), null));
        } catch (final AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
        return findings;
    }

    private static Finding tcp(final HostPort address, final PathFindings explained) {
        try (Socket socket = new Socket()) {
            socket.connect(explained.server(), CONNECT_MS);
            return Finding.ok("TCP", address.text() + " accepts connections");
        } catch (final IOException e) {
            final boolean isSilent = e instanceof SocketTimeoutException;
            return new Finding(
                    "TCP",
                    Severity.ERROR,
                    address.text() + (isSilent ? " does not answer" : ": " + e.getMessage()),
                    (isSilent
                                    ? "Check that the machine runs. "
                                    : "Check that the command there runs without --open, and listens at this address. ")
                            + "Allow TCP to port " + address.port() + " in each firewall on the way.",
                    explained.inboundRule("tcp"));
        }
    }
}
