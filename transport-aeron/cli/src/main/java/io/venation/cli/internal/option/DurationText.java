package io.venation.cli.internal.option;

import io.venation.tuning.internal.Units;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations like {@code 30s}, {@code 10m} and {@code 2h} for picocli. */
public final class DurationText implements ITypeConverter<Duration> {
    /** Callers add the duration to a clock in nanoseconds. */
    private static final Duration LIMIT = Duration.ofHours(1_000_000);

    @Override
    public Duration convert(final String text) {
        return Units.duration(text)
                .filter(time -> time.compareTo(LIMIT) < 0)
                .orElseThrow(() -> new TypeConversionException(
                        "must be a duration like 30s, 10min, 1.5h or 7d, not '" + text + "'"));
    }
}
