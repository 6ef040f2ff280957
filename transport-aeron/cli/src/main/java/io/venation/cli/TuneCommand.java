package io.venation.cli;

import io.venation.cli.internal.command.machine.TuneLinkCommand;
import io.venation.cli.internal.command.machine.TuneStreamCommand;
import picocli.CommandLine.Command;

/** Implements {@code venation tune}, which contains the commands that find settings. */
@Command(
        name = "tune",
        description = "Measure or calculate settings.",
        subcommands = {TuneStreamCommand.Ipc.class, TuneStreamCommand.Udp.class, TuneLinkCommand.class},
        footer = {"", "Example:", "  venation tune link --rtt 80ms --rate 10g"})
public final class TuneCommand extends CommandGroup {
    /** Creates the command for {@code ServiceLoader}. */
    public TuneCommand() {}
}
