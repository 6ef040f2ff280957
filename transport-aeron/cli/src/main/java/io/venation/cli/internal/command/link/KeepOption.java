package io.venation.cli.internal.command.link;

import io.venation.journal.Retention;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Defines {@code --keep} for the commands that write to a journal. */
final class KeepOption {
    @Option(
            names = "--keep",
            paramLabel = "AGE|SIZE",
            converter = Converter.class,
            description = "Delete segments of the journal that are older than AGE (12h, 7d) or exceed SIZE (500m, 200g)"
                    + " (default: keep all). Segments that wait for --acknowledge replicated=K stay.")
    private Retention retention = Retention.ALL;

    Retention retention() {
        return retention;
    }

    /** Parses an age or a size. */
    static final class Converter implements ITypeConverter<Retention> {
        private static final Pattern VALUE = Pattern.compile("([1-9]\\d{0,8})([hdmgt])");

        @Override
        public Retention convert(final String text) {
            final Matcher value = VALUE.matcher(text);
            if (!value.matches()) {
                throw new TypeConversionException(
                        "must be an age like 12h or 7d, or a size like 500m or 200g, not '" + text + "'");
            }
            final long number = Long.parseLong(value.group(1));
            return switch (value.group(2)) {
                case "h" -> new Retention(Long.MAX_VALUE, TimeUnit.HOURS.toMillis(number));
                case "d" -> new Retention(Long.MAX_VALUE, TimeUnit.DAYS.toMillis(number));
                case "m" -> new Retention(number * 1_000_000, Long.MAX_VALUE);
                case "g" -> new Retention(number * 1_000_000_000, Long.MAX_VALUE);
                default -> new Retention(number * 1_000_000_000_000L, Long.MAX_VALUE);
            };
        }
    }
}
