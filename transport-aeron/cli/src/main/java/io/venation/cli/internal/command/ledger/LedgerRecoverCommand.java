package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient;
import io.venation.host.NodeClient.RecoveryPlan;
import io.venation.ledger.Epoch;
import io.venation.security.NodeId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger recover}. */
@Command(
        name = "recover",
        description = "Continue the ledger after too many of its members were lost for good.",
        footer = {
            "",
            "Run this command at a member that still works. It prints which changes can be lost, and asks for confirmation.",
            "",
            "First check on their machines that the other members are really lost. If only a line is cut, the members on its other"
                    + " side still accept changes, and a recovery discards them.",
            "",
            "If the lost members can start again, start them instead. Then no change is lost.",
            "",
            "If the members do not trust each other, the ledger stops when more than a third of them are lost. More than a third must"
                    + " remain. Run the command at each of them, with the same nodes. It exits with 1 until the last one has confirmed."
                    + " If they print different heights, repeat it at those with a lower one.",
            "",
            "Example:",
            "  venation ledger recover"
        })
public final class LedgerRecoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private LedgerOption node;

    @Parameters(
            paramLabel = "NODE",
            arity = "0..*",
            description = "The next members, with the node that runs the command: their addresses, or ids from"
                    + " `venation node status --json` (default: this node, and two others if they run)."
                    + " If the members do not trust each other, the default is the running members,"
                    + " and other nodes instead of the lost ones.")
    private List<String> next = List.of();

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        if (next.size() > Epoch.STRANGER_LIMIT) {
            throw new ParameterException(
                    spec.commandLine(),
                    next.size() + " nodes: at most " + Epoch.STRANGER_LIMIT + " can keep the ledger");
        }
        final NodeReport status;
        List<NodeId> members;
        try (NodeClient client = node.connect()) {
            status = NodeReport.of(client);
            members = LedgerMembersCommand.find(next, status);
            if (!yes) {
                final RecoveryPlan plan = client.recover(members, false);
                print(plan, status, false);
                members = plan.members();
            }
        }
        if (!yes && !Terminal.confirms(Console.of(spec), "Recover the ledger? [y/N] ")) {
            throw new CommandFailure("nothing was changed. To recover the ledger without a question: add --yes");
        }
        try (NodeClient client = node.connect()) { // the first connection can end before the answer
            print(client.recover(members, true), status, true);
        }
        return VenationMain.EXIT_OK;
    }

    private void print(final RecoveryPlan plan, final NodeReport status, final boolean isDone) {
        final Console console = Console.of(spec);
        final List<String> members = status.names(plan.members());
        final List<String> lost = status.names(plan.lost());
        final String time = Instant.ofEpochMilli(plan.timeMs()).toString();
        if (json) {
            record Plan(boolean isRecovered, long height, String time, List<String> members, List<String> off) {}
            console.line(Json.of(new Plan(isDone, plan.height(), time, members, lost)));
        } else if (isDone) {
            console.line("recovered at height " + plan.height() + ". Members: " + String.join(", ", members));
        } else {
            console.line("changes after height " + plan.height() + ", " + time + ", will be lost");
            console.line("next members: " + String.join(", ", members));
            console.line("keep these members off until the ledger is recovered: " + String.join(", ", lost));
        }
    }
}
