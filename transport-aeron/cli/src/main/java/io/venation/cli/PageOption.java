package io.venation.cli;

import io.venation.link.LinkMetrics;
import io.venation.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Defines the options of the {@link StatusPage} for the commands that run until they are interrupted. */
final class PageOption {
    private static final int PORT_LIMIT = 65_535;

    @Spec(Target.MIXEE)
    private CommandSpec spec;

    private int port = StatusPage.DEFAULT_PORT;

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            converter = HostPort.Converter.class,
            description =
                    "Also offer /metrics at this address, for Prometheus on another machine. Anyone who reaches the"
                            + " address can read them.")
    private HostPort metrics;

    @Option(
            names = "--page",
            paramLabel = "PORT",
            description = "Port of the status page, which all users of this machine can read. 0 for none (default: "
                    + StatusPage.DEFAULT_PORT + ", or any port if that is in use).")
    private void port(final int value) {
        if (value < 0 || value > PORT_LIMIT) {
            throw new ParameterException(spec.commandLine(), "--page=" + value + ": must be 0.." + PORT_LIMIT);
        }
        port = value;
    }

    /**
     * Opens the page of a command that has only metrics.
     *
     * @param directory that the command writes or serves.
     */
    StatusPage open(final Path directory, final Metrics.Source... sources) throws IOException {
        return StatusPage.open(port, metrics, StatusPage.Content.of(spec.qualifiedName(), directory, sources));
    }

    /** Opens the page of a site of a link. */
    StatusPage openLink(final Path directory, final Metrics.Source streams) throws IOException {
        return open(
                List.of(streams, new LinkMetrics(directory), new CommandMetrics(directory)),
                () -> LinkStatusCommand.details(directory),
                null);
    }

    /** Opens a page, see {@link StatusPage.Content}. */
    StatusPage open(
            final List<Metrics.Source> sources, final Supplier<Map<String, Object>> details, final Gateway gateway)
            throws IOException {
        return StatusPage.open(port, metrics, new StatusPage.Content(spec.qualifiedName(), sources, details, gateway));
    }
}
