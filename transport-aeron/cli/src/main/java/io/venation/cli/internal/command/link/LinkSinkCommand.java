package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.ReceivePortOption;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.aeron.SitePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link sink}, which copies streams from their source until it is interrupted. */
@Command(
        name = "sink",
        description = "Copy streams from `venation link source`. The command connects again after each failure, and"
                + " continues after its last frame.",
        footer = {
            "",
            "Example:",
            "  venation link sink 10.0.0.1:40914 /srv/orders --stream orders",
            "  venation link sink 10.0.0.1:40914 /srv/orders /srv/prices"
        })
public final class LinkSinkCommand extends SiteCommand {
    @Parameters(
            index = "0",
            paramLabel = "HOST:PORT",
            description = "Address of the source, or the name of a trusted node that has an address.")
    private String source;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "DIR",
            description = "Directory of a journal, one for each stream. A new or empty one becomes a journal.")
    private List<Path> directories;

    @Option(
            names = "--stream",
            paramLabel = "NAME",
            description =
                    "Name of the stream at the source, once for each DIR. Default for one DIR: the stream that it"
                            + " has already, or the only one that this site may read. Default for several: the last part of each DIR.")
    private List<String> streams = new ArrayList<>();

    @Option(
            names = "--rewind",
            description = "If the source has taken the stream over and lacks frames of DIR, move them to the journal"
                    + " DIR/tail-N, and continue from the last common frame. Acts once.")
    private boolean rewinds;

    private String name;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Without keys: name of this site at the source (default: the host name). With keys, the source"
                            + " uses the name under which it trusts this site.")
    void name(final String value) {
        if (!PeerStatus.isName(value)) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--name=" + value + ": must have 1.." + PeerStatus.NAME_LIMIT + " bytes of printable text");
        }
        name = value;
    }

    @Option(
            names = "--restart",
            description =
                    "If the source no longer has the next frames, move the present ones to the journal DIR/before-N, and begin at the first that it has.")
    private boolean restarts;

    @Option(
            names = "--deduplicate",
            description =
                    "Receive repeated content only once, for slow lines. A line shorter than a frame saves nothing.")
    private boolean deduplicates;

    @Mixin
    private ReceivePortOption receivePort;

    private HostPort address;

    @Override
    void plan(final SitePlan plan) throws IOException {
        if (!streams.isEmpty() && (streams.size() != directories.size() || streams.contains(""))) {
            throw new ParameterException(
                    spec().commandLine(), "--stream: give one name for each directory, in the same order");
        }
        plan.part = SitePlan.Part.SINK;
        plan.directories = () -> directories;
        plan.sourceNames = streams.isEmpty() && directories.size() == 1 ? List.of("") : streams;
        plan.name = name;
        plan.rewinds = rewinds;
        plan.restarts = restarts;
        plan.deduplicates = deduplicates;
        address = addPeer(plan, source, receivePort.port());
        plan.keys = network.keys(address, "read and change the stream");
        receivePort.requireFree();
    }

    @Override
    String activity(final SitePlan plan) {
        return "copying " + address.text() + " to "
                + (directories.size() == 1 ? directories.getFirst() : directories.size() + " directories");
    }
}
