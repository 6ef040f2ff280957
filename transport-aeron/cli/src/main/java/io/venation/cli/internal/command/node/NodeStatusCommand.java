package io.venation.cli.internal.command.node;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.cli.Console;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.NodeClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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
        final Map<String, Object> fields = JSON.std.mapFrom(status);
        console.line("%-16s  %-22s  %-12s  %-9s  %s".formatted("node", "address", "zone", "state", "round trip"));
        for (final Map<?, ?> member : NodeStatusText.nodes(fields)) {
            console.line("%-16s  %-22s  %-12s  %-9s  %s"
                    .formatted(
                            NodeStatusText.shorten(member.get("node").toString()),
                            member.get("address"),
                            member.get("zone"),
                            member.get("state"),
                            member.get("node").equals(fields.get("node")) ? "this node" : connection(member)));
        }
        for (final Map<?, ?> member : NodeStatusText.nodes(fields)) {
            final String conduct = NodeStatusText.conduct(member);
            if (conduct != null) {
                console.line("node " + NodeStatusText.shorten(member.get("node").toString()) + " " + conduct);
            }
        }
        NodeStatusText.blockedUdp(fields).forEach(blocked -> console.line("ledger: " + blocked.get("message")));
        if (fields.get("access") != null) {
            console.line("public network: " + fields.get("access"));
        }
        if (fields.get("store") instanceof final Map<?, ?> store) {
            console.line("store: " + store.get("summary"));
            ((List<?>) store.get("warnings")).forEach(warning -> console.line("store: " + warning));
        }
        return VenationMain.EXIT_OK;
    }

    private static String connection(final Map<?, ?> member) {
        return member.get("round_trip_seconds") instanceof final Number seconds
                ? Math.round(seconds.doubleValue() * 1e5) / 1e2 + " ms"
                : Objects.toString(member.get("problem"), "");
    }
}
