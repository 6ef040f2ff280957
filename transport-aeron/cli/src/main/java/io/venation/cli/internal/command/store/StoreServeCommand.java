package io.venation.cli.internal.command.store;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.internal.CounterMetrics;
import io.venation.cli.internal.http.PageOption;
import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.LineOption;
import io.venation.cli.internal.option.MtuOption;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.ServeRunner;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.CommandMetrics;
import io.venation.cli.internal.text.Json;
import io.venation.frame.LatticeFrame;
import io.venation.peer.PeerSummary;
import io.venation.peer.ServeAgent;
import io.venation.peer.ServeOptions;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import java.io.IOException;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Implements {@code venation store serve}, which serves a store until it is interrupted. */
@Command(
        name = "serve",
        description =
                "Give `venation snapshot sync` on other hosts read access to a store. Another process may write to the"
                        + " store at the same time.",
        footer = {
            "",
            "Serves peers until interrupted, and prints one summary per peer.",
            "",
            "Example:",
            "  venation store serve --store /srv/store --listen 0.0.0.0:40913"
        })
public final class StoreServeCommand extends SingleStoreCommand {
    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:40913",
            converter = HostPort.Converter.class,
            description = "UDP address to listen at (default ${DEFAULT-VALUE}).")
    private HostPort listen;

    private int peerLimit;

    @Option(
            names = "--peers",
            paramLabel = "COUNT",
            defaultValue = "16",
            description =
                    "Maximum number of peers at the same time (default ${DEFAULT-VALUE}). Each needs up to 48 MiB of shared"
                            + " memory.")
    void peerLimit(final int value) {
        if (value < 1) {
            throw new ParameterException(spec().commandLine(), "--peers=" + value + ": must be at least 1");
        }
        peerLimit = value;
    }

    @Mixin
    private LineOption line;

    @Mixin
    private MtuOption mtu;

    @Mixin
    private ConfigFile config;

    @Mixin
    private NetworkOption network;

    @Mixin
    private PageOption pageOption;

    private final CommandMetrics.Sessions sessions = new CommandMetrics.Sessions();

    @Override
    protected int run() throws IOException {
        final Suite suite = suite();
        // report an unusable store now, not to the first peer
        stores().recoveredReader(directory()).close();
        final KeyDirectory keys = network.keys(listen, "read all of it");
        network.refuseUnused();
        final ServeOptions options = new ServeOptions(
                directory(),
                suite,
                mtu.bytes(),
                peerLimit,
                address -> console().error("frame " + address + ": damaged in " + directory()),
                this::report);
        final SessionEndpoint endpoint = listen.toListen();
        Signals.defer();
        try (EmbeddedDriver driver = listen.launchDriver(line.options());
                NodeConnections nodes = network.connections(driver, keys);
                PageServer page = pageOption.open(directory(), new CounterMetrics(driver.aeron()), sessions)) {
            return ServeRunner.run(
                    new ServeAgent(
                            SessionContext.of(driver.aeron(), kernels(), nodes).counted(), endpoint, options),
                    driver.newIdleStrategy(),
                    console(),
                    "serving " + directory() + " at " + listen.text() + NetworkOption.trusted("to", keys)
                            + " until interrupted" + page.greeting());
        } catch (final AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private void report(final PeerSummary summary) {
        final String error = summary.failure();
        final double seconds = summary.durationNs() / 1e9;
        sessions.ended(error == null);
        if (json()) {
            record Session(String peer, long questions, long frames, double seconds, boolean isOk, String error) {}
            console()
                    .line(Json.of(new Session(
                            summary.peer(), summary.questions(), summary.frameCount(), seconds, error == null, error)));
        } else {
            console()
                    .line(String.format(
                            Locale.ROOT,
                            "%s: %,d requests, %s (%s), %.3f s%s",
                            summary.peer(),
                            summary.questions(),
                            Amount.frames(summary.frameCount()),
                            Amount.of(summary.frameCount() * LatticeFrame.LENGTH),
                            seconds,
                            error == null ? "" : "; failed: " + error));
        }
    }
}
