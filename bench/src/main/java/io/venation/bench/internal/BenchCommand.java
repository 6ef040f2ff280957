package io.venation.bench.internal;

import io.venation.bench.internal.commit.BenchCommitCommand;
import io.venation.bench.internal.hosts.BenchHostsCommand;
import io.venation.bench.internal.kernel.BenchKernelsCommand;
import io.venation.bench.internal.lan.BenchLanCommand;
import io.venation.bench.internal.ledger.BenchLedgerCommand;
import io.venation.bench.internal.message.BenchMessagesCommand;
import io.venation.bench.internal.publish.BenchPublishCommand;
import io.venation.bench.internal.store.BenchReplicateCommand;
import io.venation.bench.internal.store.BenchStoreCommand;
import io.venation.bench.internal.store.BenchSyncCommand;
import io.venation.bench.internal.store.BenchTreeCommand;
import io.venation.bench.internal.stream.BenchIpcCommand;
import io.venation.bench.internal.stream.BenchLatencyCommand;
import io.venation.bench.internal.stream.BenchRingCommand;
import io.venation.bench.internal.stream.BenchUdpCommand;
import io.venation.bench.internal.survey.BenchAllCommand;
import io.venation.bench.internal.survey.BenchCompareCommand;
import io.venation.bench.internal.survey.BenchGuardCommand;
import io.venation.bench.internal.wan.BenchLinkCommand;
import io.venation.cli.internal.process.VenationCommand;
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
            BenchPublishCommand.class,
            BenchKernelsCommand.class,
            BenchReplicateCommand.class,
            BenchMessagesCommand.class,
            BenchHostsCommand.class,
            BenchIpcCommand.class,
            BenchUdpCommand.class,
            BenchRingCommand.class,
            BenchLatencyCommand.class,
            BenchLedgerCommand.class,
            BenchTreeCommand.class,
            BenchStoreCommand.class,
            BenchSyncCommand.class,
            BenchLinkCommand.class,
            BenchLanCommand.class,
            BenchCommitCommand.class,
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
