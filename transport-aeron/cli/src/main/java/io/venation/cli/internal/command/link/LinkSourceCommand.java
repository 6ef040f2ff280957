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
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link source}, which sends streams to their sinks until it is interrupted. */
@Command(
        name = "source",
        description =
                "Send streams to up to 64 processes of `venation link sink`. Other processes may write meanwhile.",
        footer = {"", "Example:", "  venation link source /srv/orders /srv/prices --listen 10.0.0.1:40914 --keep 7d"})
public final class LinkSourceCommand extends StorageCommand {
    @Parameters(
            index = "0..*",
            arity = "1..*",
            paramLabel = "DIR",
            description =
                    "Directory of a journal. Its last part is the name of the stream. A new or empty one becomes a journal.")
    private List<Path> directories;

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
                NodeConnections nodes = network.connections(driver, keys);
                PageServer page = pageOption.openLink(
                        directories,
                        directories.stream().map(LinkSource::streamName).toList(),
                        new CounterMetrics(driver.aeron()))) {
            return ServeRunner.run(
                    page.watch(new LinkSource(
                            SessionContext.of(driver.aeron(), kernels(), nodes).counted(),
                            endpoint,
                            directories.stream()
                                    .map(directory -> new LinkSource.Options(
                                            directory,
                                            keep.retention(),
                                            mtu.bytes(),
                                            driver::lineStatus,
                                            console()::error))
                                    .toList())),
                    driver.newIdleStrategy(),
                    console(),
                    "sending " + (directories.size() == 1 ? directories.getFirst() : directories.size() + " streams")
                            + " from " + listen.text() + NetworkOption.trusted("to", keys) + " until interrupted"
                            + page.greeting());
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec().commandLine(), e.getMessage(), e);
        } catch (final AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }
}
