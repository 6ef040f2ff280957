package io.venation.cli.internal.command.link;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.CounterMetrics;
import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.CommandFailure;
import io.venation.cli.internal.http.PageOption;
import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.MtuOption;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.ReceivePortOption;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.ServeRunner;
import io.venation.cli.internal.process.Signals;
import io.venation.journal.PeerStatus;
import io.venation.link.LinkSink;
import io.venation.link.LinkSource;
import io.venation.security.KeyDirectory;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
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
public final class LinkSinkCommand extends StorageCommand {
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
                    "Name of this site in the status of the source (default: the host name). With keys, the source"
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
            description = "If the source no longer has the next frames, continue with the first that it has.")
    private boolean restarts;

    @Option(
            names = "--deduplicate",
            description =
                    "Receive repeated content only once, for slow lines. A line shorter than a frame saves nothing.")
    private boolean deduplicates;

    @Mixin
    private KeepOption keep;

    @Mixin
    private ConfigFile config;

    @Mixin
    private MtuOption mtu;

    @Mixin
    private ReceivePortOption receivePort;

    @Mixin
    private NetworkOption network;

    @Mixin
    private PageOption pageOption;

    /** Returns the name of the stream for each directory. It is empty if the source chooses. */
    private List<String> streamNames() {
        if (streams.isEmpty()) {
            return directories.size() == 1
                    ? List.of("")
                    : directories.stream().map(LinkSource::streamName).toList();
        }
        if (streams.size() != directories.size() || streams.contains("")) {
            throw new ParameterException(
                    spec().commandLine(), "--stream: give one name for each directory, in the same order");
        }
        return streams;
    }

    private List<LinkSink.Copy> copies(final List<String> names) {
        final List<LinkSink.Copy> copies = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            copies.add(new LinkSink.Copy(
                    names.get(i),
                    rewinds,
                    new LinkSink.Options(
                            directories.get(i), name, restarts, deduplicates, keep.retention(), console()::error)));
        }
        return copies;
    }

    static String hostName() throws IOException {
        final Path file = Path.of("/proc/sys/kernel/hostname"); // needs no name service
        return Files.isReadable(file)
                ? Files.readAllLines(file).getFirst()
                : InetAddress.getLocalHost().getHostName();
    }

    @Override
    protected int run() throws IOException {
        final List<String> names = streamNames();
        if (name == null) {
            name(hostName());
        }
        final HostPort address = network.peer(source);
        final KeyDirectory keys = network.keys(address, "read and change the stream");
        receivePort.requireFree();
        Signals.defer();
        try (EmbeddedDriver driver = EmbeddedDriver.launch();
                NodeConnections nodes = network.connections(driver, keys);
                PageServer page = pageOption.openLink(directories, names, new CounterMetrics(driver.aeron()))) {
            return ServeRunner.run(
                    page.watch(new LinkSink(
                            SessionContext.of(driver.aeron(), kernels(), nodes).counted(),
                            () -> SessionEndpoint.to(
                                            address.host(),
                                            address.port(),
                                            mtu.bytes(),
                                            Long.MAX_VALUE,
                                            receivePort.port())
                                    .of(address.node()),
                            copies(names))),
                    driver.newIdleStrategy(),
                    console(),
                    "copying " + address.text() + " to "
                            + (directories.size() == 1 ? directories.getFirst() : directories.size() + " directories")
                            + " until interrupted" + page.greeting());
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec().commandLine(), e.getMessage(), e);
        } catch (final AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }
}
