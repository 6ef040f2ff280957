package io.venation.bench;

import io.venation.cli.VenationCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a benchmark: {@code venation bench}. */
@Command(
        name = "bench",
        description = "Run a benchmark on this machine.",
        subcommands = {
            BenchAllCommand.class,
            BenchCompareCommand.class,
            BenchKernelsCommand.class,
            BenchPlotCommand.class,
            BenchScalingCommand.class,
            BenchReplicateCommand.class,
            BenchIpcCommand.class,
            BenchUdpCommand.class,
            BenchRingCommand.class,
            BenchLatencyCommand.class,
            BenchMonitoringCommand.class,
            BenchHandshakeCommand.class,
            BenchWorkCommand.class,
            BenchNodesCommand.class,
            BenchLedgerCommand.class,
            BenchCutCommand.class,
            BenchTransactionsCommand.class,
            BenchNetworkCommand.class,
            BenchTreeCommand.class,
            BenchStoreCommand.class,
            BenchSyncCommand.class,
            BenchLinkCommand.class,
            BenchGuardCommand.class
        })
public final class BenchCommand implements VenationCommand {
    @Spec
    private CommandSpec spec;

    /** Called by picocli. */
    public BenchCommand() {}

    @Override
    public Integer call() {
        throw new ParameterException(
                spec.commandLine(),
                "Missing benchmark. Give one of: "
                        + String.join(", ", spec.subcommands().keySet()));
    }
}
