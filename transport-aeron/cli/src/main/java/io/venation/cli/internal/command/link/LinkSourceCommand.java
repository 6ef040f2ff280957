package io.venation.cli.internal.command.link;

import io.venation.aeron.LineOptions;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.LineOption;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.link.internal.aeron.SitePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link source}, which sends streams to their sinks until it is interrupted. */
@Command(
        name = "source",
        description =
                "Send streams to up to 64 processes of `venation link sink`. Other processes may write meanwhile.",
        footer = {"", "Example:", "  venation link source /srv/orders /srv/prices --listen 10.0.0.1:40914 --keep 7d"})
public final class LinkSourceCommand extends SiteCommand {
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

    @Override
    void plan(final SitePlan plan) throws IOException {
        plan.part = SitePlan.Part.SOURCE;
        plan.directories = () -> directories;
        plan.keys = network.keys(listen, "read all of it");
        plan.endpoint = listen.toListen();
    }

    @Override
    LineOptions lineOptions() {
        return line.options();
    }

    @Override
    String activity(final SitePlan plan) throws IOException {
        return "sending " + (directories.size() == 1 ? directories.getFirst() : directories.size() + " streams")
                + " from " + listen.text() + NetworkOption.trusted("to", plan.keys);
    }
}
