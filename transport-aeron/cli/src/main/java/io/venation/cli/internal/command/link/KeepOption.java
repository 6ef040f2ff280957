package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.Console;
import io.venation.journal.Retention;
import io.venation.link.internal.RetentionText;
import java.util.regex.Matcher;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Defines {@code --keep} for the commands that write to a journal. */
final class KeepOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    private boolean hasWarned;

    @Option(
            names = "--keep",
            paramLabel = "AGE|SIZE",
            converter = Converter.class,
            description =
                    "Delete segments of the journal that are older than AGE (30min, 7d) or exceed SIZE (500MB, 200GB)"
                            + " (default: keep all). Segments that wait for --acknowledge replicated=K stay. See also `link retain`.")
    private Retention retention = Retention.ALL;

    Retention retention() {
        for (final String text : spec.findOption("--keep").originalStringValues()) {
            final Matcher value = RetentionText.AMBIGUOUS.matcher(text);
            if (value.matches() && !hasWarned) {
                hasWarned = true;
                final String number = value.group(1).strip();
                Console.of(spec)
                        .error("warning: --keep " + text + " keeps " + number
                                + " megabytes, not minutes, and deletes older data. Write " + number + "MB or " + number
                                + "min");
            }
        }
        return retention;
    }

    /** Parses an age or a size. */
    static final class Converter implements ITypeConverter<Retention> {
        @Override
        public Retention convert(final String text) {
            final Retention retention = RetentionText.parse(text);
            if (retention == null) {
                throw new TypeConversionException(RetentionText.RULE + ", not '" + text + "'");
            }
            return retention;
        }
    }
}
