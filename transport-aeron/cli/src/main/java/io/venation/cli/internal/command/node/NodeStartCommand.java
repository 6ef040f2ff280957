package io.venation.cli.internal.command.node;

import io.venation.cam.ShardMap;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.http.Gateway;
import io.venation.cli.internal.http.PageOption;
import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.option.DurationText;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.NodeOption;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.LinePrinter;
import io.venation.cli.internal.process.ParentProcess;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.CommandMetrics;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.Invitation;
import io.venation.host.LowPriority;
import io.venation.host.NodeContext;
import io.venation.host.NodeContext.Broadcast;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeMetrics;
import io.venation.host.VenationNode;
import io.venation.ledger.Epoch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code venation node start}, which runs a node until it is interrupted. */
@Command(
        name = "start",
        description = "Run a node until interrupted. Print the messages that it receives.",
        footer = {
            "",
            "A new node founds a network, or joins one with a line from `venation node invite`. After a restart it finds the"
                    + " other nodes again.",
            "",
            "Examples:",
            "  venation node start --listen 10.0.0.1:40920",
            "  venation node start --listen 10.0.0.2:40920 --join join-line",
            "  venation node start --listen 10.0.0.1:40920 --store --public"
        })
public final class NodeStartCommand implements Callable<Integer> {
    /** How the members of the ledger change. */
    enum Members {
        AUTO,
        MANUAL
    }

    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    @Spec
    private CommandSpec spec;

    @Mixin
    private NodeOption node;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = NodeContext.DEFAULT_ADDRESS,
            converter = HostPort.Converter.class,
            description = "TCP address to listen at (default ${DEFAULT-VALUE}).")
    private HostPort listen;

    @Option(
            names = "--address",
            paramLabel = "HOST:PORT",
            converter = HostPort.Converter.class,
            description = "Address at which other nodes reach this one, if it differs from --listen.")
    private HostPort address;

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Name of the place that this node shares with others, for example a data centre.")
    private String zone;

    @Mixin
    private JoinOption join;

    @Mixin
    private PageOption pageOption;

    @Option(
            names = "--ledger",
            description =
                    "Use the ledger of the network, and help to keep it. The node then also needs the UDP port with the"
                            + " number of --listen, and the next four.")
    private boolean ledger;

    @Option(
            names = "--store",
            description =
                    "Store frames for the network, and use its store. Use this option at all nodes. Includes --ledger. The page then shows"
                            + " stored files.")
    private boolean store;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            defaultValue = "10m",
            converter = DurationText.class,
            description =
                    "With --store: copy the frames of a node to others when it has been gone for this time. If it returns"
                            + " before, it receives only what it has missed. Use the same at all nodes (default ${DEFAULT-VALUE}).")
    private Duration grace;

    @Option(
            names = "--copies",
            paramLabel = "N",
            description =
                    "With --store: nodes that should store each frame, 1 to 7. One node sets this for the whole network."
                            + " The network can add copies later, but it cannot drop them (default: 3, or the last setting).")
    private Integer copies;

    @Option(
            names = "--stale-names",
            description =
                    "With --store: let the page find snapshots in this node's copy of the ledger. This is faster and needs no"
                            + " majority, but the page can show a snapshot that was replaced or removed.")
    private boolean hasStaleNames;

    @Option(
            names = "--members",
            paramLabel = "auto|manual",
            defaultValue = "auto",
            description =
                    "With auto, the nodes choose the members of the ledger: three, as soon as three nodes with --ledger"
                            + " run. Another node replaces a member that has been gone for ten minutes. With manual, only `venation"
                            + " ledger members` changes them. Use the same at all nodes with a ledger (default ${DEFAULT-VALUE}).")
    private Members members;

    @Option(
            names = "--trust",
            paramLabel = "members|nobody",
            defaultValue = "members",
            description =
                    "With nobody, the members of the ledger need not trust each other. As soon as four nodes with --ledger run,"
                            + " these four keep it, and one of them may lie. Use the same at all nodes (default"
                            + " ${DEFAULT-VALUE}).")
    private Epoch.Trust trust;

    @Option(
            names = "--public",
            description =
                    "Let strangers read the ledger and the store without an invitation. Each day, they must show a proof of work. Needs"
                            + " --ledger or --store.")
    private boolean admitsGuests;

    @Option(names = "--json", description = "Print each message as JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        if (address == null && listen.address().isAnyLocalAddress()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--listen=" + listen.text() + ": add --address HOST:PORT, because other nodes need one address");
        }
        if (trust == Epoch.Trust.NOBODY && (store || !ledger || members == Members.MANUAL)) {
            throw new ParameterException(
                    spec.commandLine(),
                    members == Members.MANUAL
                            ? "--trust=nobody: the nodes do not choose the members. Do it yourself: venation ledger members"
                                    + " NODE NODE NODE NODE --trust nobody"
                            : "--trust=nobody: only a network with --ledger and without --store can use this");
        }
        if (copies != null && (copies < 1 || copies > ShardMap.COPY_LIMIT)) {
            throw new ParameterException(
                    spec.commandLine(), "--copies=" + copies + ": must be from 1 to " + ShardMap.COPY_LIMIT);
        }
        new OptionRules(spec)
                .needs("--copies --grace --stale-names", "--store")
                .needs("--members --trust --public", "--ledger --store")
                .unused("--trust", "--members=manual")
                .unused("--stale-names --page-open", "--page=0");
        final Invitation invitation = join.invitation();
        if (invitation != null && invitation.isForGuests() && (ledger || store)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--join: this line is for guests, which use neither --ledger nor --store. To join as a member, use"
                            + " a line from `venation node invite`");
        }
        final LinePrinter printer = new LinePrinter(console);
        final CommandMetrics process = new CommandMetrics(node.path());
        final AtomicReference<VenationNode> launched = new AtomicReference<>();
        final NodeContext context = new NodeContext(node.directory())
                .listen(listen.text())
                .address((address == null ? listen : address).text())
                .zone(zone)
                .invitation(invitation)
                .statusFormat(status -> NodeStatusText.of(status, launched.get(), process))
                .onBroadcast(broadcast -> print(printer, broadcast))
                .onError(error -> printer.error(error instanceof IOException ? error.getMessage() : error.toString()));
        if (store) {
            context.store().grace(grace.toMillis());
            if (copies != null) {
                context.copies(copies);
            }
        } else if (ledger) {
            context.ledger();
        }
        if (members == Members.AUTO) {
            context.ledgerTrust(trust);
        } else {
            context.manualLedgerMembers();
        }
        if (admitsGuests) {
            context.admitGuests();
        }
        LowPriority.lowerCompiler();
        try (printer;
                VenationNode running =
                        VenationNode.launch(context); // can wait long, until an interruption ends the process
                PageServer page = pageOption.open(
                        List.of(new NodeMetrics(running), process),
                        () -> NodeStatusText.fields(new NodeMetrics(running).status(), running),
                        store ? gateway(running, node.path()) : null)) {
            launched.set(running);
            Signals.defer();
            console.error("node " + running.id() + " runs at " + running.address() + page.greeting());
            if (admitsGuests) {
                console.error("anyone can join as a guest: venation node start --join " + running.address() + "/"
                        + running.id());
            }
            while (Signals.pause(PAUSE_NS)) { // other threads do the work
                printer.requireNoFailure();
                if (running.failure() != null) {
                    throw new CommandFailure(running.failure());
                }
                if (ParentProcess.isOrphan()) {
                    throw new CommandFailure("the process that has started this node is gone");
                }
            }
        }
        return VenationMain.EXIT_OK;
    }

    /** Serves the snapshots in the store of the network as web sites. */
    private Gateway gateway(final VenationNode node, final Path directory) {
        final String key = directory.equals(NodeDirectory.defaultPath())
                ? ""
                : " --dir '" + directory.toAbsolutePath().toString().replace("'", "'\\''") + "'";
        return new Gateway(
                name -> {
                    try {
                        return hasStaleNames ? node.staleSnapshot(name) : node.snapshot(name);
                    } catch (final IOException e) {
                        throw new UncheckedIOException(e.getMessage(), e);
                    }
                },
                node::frame,
                node.address() + key);
    }

    private void print(final LinePrinter printer, final Broadcast broadcast) {
        final NodeReport.Message message = NodeReport.Message.of(null, broadcast);
        printer.line(json ? Json.of(message) : NodeStatusText.shorten(message.origin()) + "  " + message.text());
    }
}
