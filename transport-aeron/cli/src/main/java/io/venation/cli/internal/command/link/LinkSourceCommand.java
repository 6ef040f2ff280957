package io.venation.cli.internal.command.link;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.CounterMetrics;
import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.CommandFailure;
import io.venation.cli.internal.http.PageOption;
import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.LineOption;
import io.venation.cli.internal.option.MtuOption;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.ServeRunner;
import io.venation.cli.internal.process.Signals;
import io.venation.link.LinkSource;
import io.venation.security.KeyDirectory;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link source}, which sends a stream to its sinks until it is interrupted. */
@Command(
        name = "source",
        description =
                "Send a stream to up to 64 processes of `venation link sink`. Another process may write to it meanwhile.",
        footer = {"", "Example:", "  venation link source /srv/orders --listen 10.0.0.1:40914 --keep 7d"})
public final class LinkSourceCommand extends StorageCommand {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "Directory of the journal. A new or empty one becomes a journal.")
    private Path directory;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:40914",
            converter = HostPort.Converter.class,
            description = "UDP address to listen at (default ${DEFAULT-VALUE}).")
    private HostPort listen;

    @Mixin
    private LineOption line;

    @Mixin
    private KeepOption keep;

    @Mixin
    private ConfigFile config;

    @Mixin
    private MtuOption mtu;

    @Mixin
    private NetworkOption network;

    @Mixin
    private PageOption pageOption;

    @Override
    protected int run() throws IOException {
        final KeyDirectory keys = network.keys(listen, "read all of it");
        final SessionEndpoint endpoint = listen.toListen();
        Signals.defer();
        try (EmbeddedDriver driver = EmbeddedDriver.launch(line.options(), EmbeddedDriver.LOCAL_SILENCE_NS);
                NodeConnections nodes = NetworkOption.connections(driver, keys);
                PageServer page = pageOption.openLink(directory, new CounterMetrics(driver.aeron()))) {
            return ServeRunner.run(
                    new LinkSource(
                            SessionContext.of(driver.aeron(), kernels(), nodes).counted(),
                            endpoint,
                            new LinkSource.Options(
                                    directory, keep.retention(), mtu.bytes(), driver::lineStatus, console()::error)),
                    driver.newIdleStrategy(),
                    console(),
                    "sending " + directory + " from " + listen.text() + NetworkOption.trusted("to", keys)
                            + " until interrupted" + page.greeting());
        } catch (final AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }
}
