package io.venation.cli.internal.command.link;

import io.venation.tuning.internal.Units;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Names a place in a stream on the command line. */
sealed interface StreamPlace {
    /** The forms, for the help of an option. */
    String FORMS =
            "the number of a message (of a frame in a byte stream), first, end, a time like 2026-03-01T12:00Z, or an age like 10m";

    /** The number of a message, or the sequence of a frame in a byte stream. */
    record Numbered(long number) implements StreamPlace {}

    /** The first message that is not older than a time, in ms since 1970. */
    record Timed(long timeMs) implements StreamPlace {}

    /** The first kept data. */
    record First() implements StreamPlace {}

    /** The data that will be written next. */
    record End() implements StreamPlace {}

    /** Parses a place. A time without an offset is local. */
    final class Converter implements ITypeConverter<StreamPlace> {
        @Override
        public StreamPlace convert(final String text) {
            try {
                if (text.matches("[+-]?\\d+")) {
                    final long number = Long.parseLong(text);
                    if (number < 0) {
                        throw new TypeConversionException(text + ": must be at least 0");
                    }
                    return new Numbered(number);
                }
                return switch (text) {
                    case "first" -> new First();
                    case "end" -> new End();
                    default -> new Timed(time(text).toEpochMilli());
                };
            } catch (final DateTimeException | ArithmeticException | NumberFormatException e) {
                throw new TypeConversionException("must be " + FORMS + ", not '" + text + "'");
            }
        }

        private static Instant time(final String text) {
            final Optional<Duration> age = Units.duration(text);
            if (age.isPresent() && !text.startsWith("+")) {
                return Instant.now().minus(age.get());
            }
            final String iso = text.contains(":") ? text.replace(' ', 'T') : text + "T00:00";
            return DateTimeFormatter.ISO_DATE_TIME
                    .withZone(ZoneId.systemDefault())
                    .parse(iso, Instant::from);
        }
    }
}
