package io.venation.cli.internal.command.store;

import io.venation.object.DirectoryLimits;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Defines the limits of commands that visit every path of a stored directory. */
final class LimitOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--max-entries",
            paramLabel = "N",
            description = "Maximum number of files and directories in a stored directory (default ${DEFAULT-VALUE})."
                    + " A few frames can describe billions.")
    private long entries = DirectoryLimits.DEFAULT.entries();

    @Option(
            names = "--max-depth",
            paramLabel = "N",
            description = "Maximum depth of nested directories (default ${DEFAULT-VALUE}).")
    private int depth = DirectoryLimits.DEFAULT.depth();

    DirectoryLimits limits() {
        if (entries <= 0 || depth <= 0) {
            throw new ParameterException(
                    spec.commandLine(), "--max-entries=" + entries + " and --max-depth=" + depth + " must be above 0");
        }
        return new DirectoryLimits(entries, depth);
    }
}
