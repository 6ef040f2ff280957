package io.venation.cli.internal.command.link;

import io.venation.journal.Retention;
import io.venation.link.internal.RetentionText;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Defines {@code --keep} for the commands that write to a journal. */
final class KeepOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    private Retention retention = Retention.ALL;

    /** Gets all values so far. */
    @Option(
            names = "--keep",
            paramLabel = "AGE|SIZE",
            description =
                    "Delete the data that is older than AGE (30min, 7d) or exceeds SIZE (500MB, 200GB). Repeat it to give both"
                            + " (default: keep all). Data that waits for another site's acknowledgement stays. See also `link retain`.")
    void keep(final List<String> texts) {
        retention = Retention.ALL;
        try {
            texts.forEach(text -> retention = RetentionText.add(retention, text));
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--keep: " + e.getMessage());
        }
    }

    Retention retention() {
        return retention;
    }
}
