package io.venation.cli.internal.http;

import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.CommandMetrics;
import io.venation.cli.internal.text.LinkStatusText;
import io.venation.link.LinkMetrics;
import io.venation.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Defines the options of the {@link PageServer} for the commands that run until they are interrupted. */
public final class PageOption {
    private static final int PORT_LIMIT = 65_535;

    /** Lists the streams of a link anew for each request. Any thread. */
    @FunctionalInterface
    public interface Streams {
        /** Returns the directories by the names of their streams. */
        Map<String, Path> byName() throws IOException;
    }

    @Spec(Target.MIXEE)
    private CommandSpec spec;

    private int port = PageServer.DEFAULT_PORT;

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            converter = HostPort.Converter.class,
            description =
                    "Also offer /metrics at this address, for Prometheus on another machine, and for a link /original, /live and /ready, for a load balancer. Anyone who reaches the address can read them.")
    private HostPort metrics;

    @Option(
            names = "--page",
            paramLabel = "PORT",
            description = "Port of the status page, which only this user and root can read. 0 for none (default: "
                    + PageServer.DEFAULT_PORT + ", or any port if that is in use).")
    private void port(final int value) {
        if (value < 0 || value > PORT_LIMIT) {
            throw new ParameterException(spec.commandLine(), "--page=" + value + ": must be 0.." + PORT_LIMIT);
        }
        port = value;
    }

    @Option(
            names = "--page-open",
            description = "Let all users of this machine read the status page, and the stored files of a node.")
    private boolean isOpen;

    private LocalUsers users() {
        new OptionRules(spec).unused("--page-open", "--page=0");
        return new LocalUsers(
                isOpen || NetworkOption.isOpen(spec),
                "To show the page to all users, start the server with --page-open. For Prometheus, use --metrics",
                text -> Console.of(spec).error("page: " + text));
    }

    /**
     * Opens the page of a command that has only metrics.
     *
     * @param directory that the command writes or serves.
     */
    public PageServer open(final Path directory, final Metrics.Source... sources) throws IOException {
        return PageServer.open(port, metrics, users(), PageServer.Content.of(spec.qualifiedName(), directory, sources));
    }

    /** Opens the page of a site of a link. Each directory has the stream with the name at its index. */
    public PageServer openLink(final List<Path> directories, final List<String> names, final Metrics.Source counters)
            throws IOException {
        final Map<String, Path> streams = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            streams.put(names.get(i), directories.get(i));
        }
        final Path directory = directories.getFirst();
        if (directories.size() > 1) {
            return openLinks(() -> streams, directory, counters);
        }
        return PageServer.open(
                port,
                metrics,
                users(),
                new PageServer.Content(
                        spec.qualifiedName(),
                        List.of(counters, new LinkMetrics(directory), new CommandMetrics(directory)),
                        () -> LinkStatusText.details(directory),
                        null,
                        new OriginalCheck(() -> streams)));
    }

    /** Opens the page of a site with any number of streams. It shows the disk of one directory. */
    public PageServer openLinks(final Streams streams, final Path directory, final Metrics.Source counters)
            throws IOException {
        final LinkStreamsStatus status = new LinkStreamsStatus(streams);
        return PageServer.open(
                port,
                metrics,
                users(),
                new PageServer.Content(
                        spec.qualifiedName(),
                        List.of(counters, status, new CommandMetrics(directory)),
                        status::details,
                        null,
                        new OriginalCheck(streams)));
    }

    /** Opens a page, see {@link PageServer.Content}. */
    public PageServer open(final List<Metrics.Source> sources, final Supplier<?> details, final Gateway gateway)
            throws IOException {
        return PageServer.open(
                port, metrics, users(), new PageServer.Content(spec.qualifiedName(), sources, details, gateway));
    }
}
