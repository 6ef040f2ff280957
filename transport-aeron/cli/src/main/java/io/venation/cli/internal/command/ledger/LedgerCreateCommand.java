package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger create}. */
@Command(
        name = "create",
        description = "Create a named ledger, which has a map and members of its own.",
        footer = {
            "",
            "Run the command at a member of the main ledger. If these members do not trust each other, more than two thirds of them must run"
                    + " the same command.",
            "",
            "A network can have 15 named ledgers. You cannot delete or rename them. If the members trust each other, they need four more UDP"
                    + " ports: see venation ledger list",
            "",
            "The other commands select the ledger with --ledger NAME. Applications can change several named ledgers in one transaction.",
            "",
            "Example:",
            "  venation ledger create paris 10.0.0.1:40920 10.0.0.2:40920 10.0.0.3:40920"
        })
public final class LedgerCreateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RunningNodeOption node;

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            converter = LedgerOption.Name.class,
            description = "Up to 32 small letters, digits or hyphens.")
    private String name;

    @Parameters(
            index = "1..*",
            paramLabel = "NODE",
            arity = "1..*",
            description =
                    "The first members: their addresses, or ids from `venation node status --json`. They must run with --ledger.")
    private List<String> members;

    @Option(
            names = "--trust",
            paramLabel = "members|nobody",
            defaultValue = "members",
            description = "Whether the members trust each other (default ${DEFAULT-VALUE}).")
    private Epoch.Trust trust;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final int missingCount;
        try (NodeClient client = node.connect()) {
            final List<NodeId> ids = LedgerMembersCommand.find(members, trust, NodeReport.of(client));
            missingCount = client.createLedger(name, ids, trust);
        }
        final Console console = Console.of(spec);
        if (json) {
            record Created(boolean isOk, String ledger, int missingSigners) {}
            console.line(Json.of(new Created(missingCount == 0, name, missingCount)));
        } else if (missingCount == 0) {
            console.line("ledger " + name + " works. Select it with --ledger " + name);
        }
        if (missingCount > 0) {
            console.error("the ledger does not exist yet. " + Amount.count(missingCount, "more member")
                    + " of the main ledger must run the same command");
        }
        return VenationMain.EXIT_OK;
    }
}
