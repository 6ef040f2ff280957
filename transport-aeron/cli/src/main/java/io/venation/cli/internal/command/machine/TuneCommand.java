package io.venation.cli.internal.command.machine;

import io.venation.cli.internal.process.CommandGroup;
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
