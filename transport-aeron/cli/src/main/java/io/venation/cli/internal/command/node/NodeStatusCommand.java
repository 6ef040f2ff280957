package io.venation.cli.internal.command.node;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.NodeClient;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code venation node status}. */
@Command(
        name = "status",
        description = "Print the nodes of the network and the state of its store, as one of them knows them.",
        footer = {"", "Example:", "  venation node status --at 10.0.0.1:40920"})
public final class NodeStatusCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RunningNodeOption node;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final String status;
        try (NodeClient client = node.connect()) {
            status = client.status();
        }
        final Console console = Console.of(spec);
        if (json) {
            console.line(status);
            return VenationMain.EXIT_OK;
        }
        final NodeReport report = Json.parse(NodeReport.class, status);
        console.line("%-16s  %-22s  %-12s  %-9s  %s".formatted("node", "address", "zone", "state", "round trip"));
        for (final NodeReport.Node member : report.nodes()) {
            console.line("%-16s  %-22s  %-12s  %-9s  %s"
                    .formatted(
                            NodeStatusText.shorten(member.node()),
                            member.address(),
                            member.zone(),
                            member.stateText(),
                            member.node().equals(report.node()) ? "this node" : connection(member)));
        }
        for (final NodeReport.Node member : report.nodes()) {
            final String conduct = member.conduct();
            if (conduct != null) {
                console.line("node " + NodeStatusText.shorten(member.node()) + " " + conduct);
            }
        }
        report.blockedUdp().forEach(blocked -> console.line("ledger: " + blocked.message()));
        if (report.access() != null) {
            console.line("public network: " + report.access());
        }
        if (report.store() instanceof final NodeReport.Store store) {
            console.line("store: " + store.summary());
            store.warnings().forEach(warning -> console.line("store: " + warning));
        }
        return VenationMain.EXIT_OK;
    }

    private static String connection(final NodeReport.Node member) {
        return member.roundTripSeconds() != null
                ? Math.round(member.roundTripSeconds() * 1e5) / 1e2 + " ms"
                : Objects.toString(member.problem(), "");
    }
}
