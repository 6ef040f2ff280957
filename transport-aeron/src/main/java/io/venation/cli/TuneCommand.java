package io.venation.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code venation tune}, which contains the commands that find settings. */
@Command(
        name = "tune",
        description = "Measure or calculate settings.",
        subcommands = {TuneStreamCommand.Ipc.class, TuneStreamCommand.Udp.class, TuneLinkCommand.class},
        footer = {"", "Example:", "  venation tune link --rtt 80ms --rate 10g"})
public final class TuneCommand implements VenationCommand {
    @Spec
    private CommandSpec spec;

    /** Creates the command for {@code ServiceLoader}. */
    public TuneCommand() {}

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "Missing command: one of ipc, udp, link");
    }
}
