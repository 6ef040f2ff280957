package io.venation.cli.internal.command.ledger;

import io.venation.cli.internal.process.CommandGroup;
import picocli.CommandLine.Command;

/** Implements {@code venation ledger}, which contains the commands for the map that the nodes of a network keep. */
@Command(
        name = "ledger",
        description = "Read and change the small map that the nodes of a network keep together.",
        subcommands = {
            LedgerPutCommand.class,
            LedgerDeleteCommand.class,
            LedgerGetCommand.class,
            LedgerScanCommand.class,
            LedgerWatchCommand.class,
            LedgerConflictsCommand.class,
            LedgerMembersCommand.class,
            LedgerRecoverCommand.class,
            LedgerCompareCommand.class,
            LedgerCreateCommand.class,
            LedgerListCommand.class
        },
        footer = {
            "",
            "The nodes must run with --ledger: venation node start --ledger",
            "",
            "Examples:",
            "  venation ledger put colour green",
            "  venation ledger get colour --proof colour.proof --disclose",
            "  venation ledger members",
            "  venation ledger create paris 10.0.0.1:40920 10.0.0.2:40920 10.0.0.3:40920",
            "  venation ledger put account/7 100 --ledger paris"
        })
public final class LedgerCommand extends CommandGroup {
    /** Creates the command for {@code ServiceLoader}. */
    public LedgerCommand() {}
}
