package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Json;
import io.venation.host.NodeClient;
import io.venation.host.VenationNode;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger list}. */
@Command(
        name = "list",
        description = "Print the named ledgers, in the order of their creation.",
        footer = {
            "",
            "If the members of a ledger trust each other, they use four UDP ports for it. The list shows what to add to the port of a node.",
            "",
            "Examples:",
            "  venation ledger list",
            "  venation ledger members --ledger paris"
        })
public final class LedgerListCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RunningNodeOption node;

    @Mixin
    private StaleOption stale;

    @Option(names = "--json", description = "Print each ledger as JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final List<LedgerDefinition> all;
        try (NodeClient client = node.connect()) {
            all = LedgerDefinition.all(new CertifiedMap(stale.state(client).state(), client::frame));
        }
        final Console console = Console.of(spec);
        if (!json && all.isEmpty()) {
            console.error("the network has no named ledgers. Create one: venation ledger create NAME NODE…");
        } else if (!json) {
            console.line("%-16s  %-12s  %s".formatted("ledger", "UDP ports", "id"));
        }
        for (final LedgerDefinition each : all) {
            final List<Integer> ports = VenationNode.portOffsets(each);
            record Listed(String ledger, List<Integer> portOffsets, Digest id) {}
            console.line(
                    json
                            ? Json.of(new Listed(each.name(), ports, each.id()))
                            : "%-16s  %-12s  %s"
                                    .formatted(
                                            each.name(),
                                            "+" + ports.getFirst() + " to +" + ports.getLast(),
                                            each.id()));
        }
        return VenationMain.EXIT_OK;
    }
}
