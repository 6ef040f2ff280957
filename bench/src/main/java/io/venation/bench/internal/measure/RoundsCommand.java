package io.venation.bench.internal.measure;

import io.venation.cli.internal.process.VenationCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base class of the commands that measure in {@link Rounds}, and print rows. */
public abstract class RoundsCommand implements VenationCommand {
    @Spec
    protected CommandSpec spec;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds (default ${DEFAULT-VALUE}).")
    protected int rounds;

    @Option(names = "--json", description = "Print a JSON array instead of text.")
    private boolean json;

    protected BenchOutput output;

    protected RoundsCommand(final int defaultRounds) {
        rounds = defaultRounds;
    }

    @Override
    public final Integer call() throws Exception {
        output = new BenchOutput(spec, json);
        run();
        output.finish();
        return 0;
    }

    /** Checks the options, including {@link #rounds}. Then measures, and gives the results to {@link #output}. */
    protected abstract void run() throws Exception;

    protected final void requireRange(final String option, final int value, final int minimum, final int maximum) {
        require(value >= minimum && value <= maximum, option + "=" + value + ": must be " + minimum + ".." + maximum);
    }

    /** Refuses the options unless a condition holds. */
    protected final void require(final boolean holds, final String message) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }
}
