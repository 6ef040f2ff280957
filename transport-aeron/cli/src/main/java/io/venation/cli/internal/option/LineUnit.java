package io.venation.cli.internal.option;

import io.venation.tuning.internal.Units;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Contains the converters for options that describe a line. */
public final class LineUnit {
    private LineUnit() {}

    /** Converts a rate, such as 80m, 2.5Gbit or 10MB/s, to bytes per second. */
    public static final class Rate implements ITypeConverter<Long> {
        private static final long LOWEST_BYTES_PER_SECOND = 1_000;
        private static final long HIGHEST_BYTES_PER_SECOND = Long.MAX_VALUE / Byte.SIZE;

        /** Called by picocli. */
        public Rate() {}

        @Override
        public Long convert(final String text) {
            final long rate = Units.bytesPerSecond(text).orElse(0);
            if (rate < LOWEST_BYTES_PER_SECOND || rate > HIGHEST_BYTES_PER_SECOND) {
                throw new TypeConversionException(
                        "must be at least 8k, in bits per second like 500k, 80Mbit or 2.5g, or in bytes like 10MB/s, not '"
                                + text + "'");
            }
            return rate;
        }
    }

    /** Converts a time of up to 1,000 s, such as 80ms or 500us, to nanoseconds. */
    public static final class Time implements ITypeConverter<Long> {
        private static final Duration LIMIT = Duration.ofSeconds(1_000);

        /** Called by picocli. */
        public Time() {}

        @Override
        public Long convert(final String text) {
            return Units.duration(text)
                    .filter(time -> time.compareTo(LIMIT) <= 0)
                    .orElseThrow(() -> new TypeConversionException(
                            "must be a time like 80ms, 0.5ms or 500us, up to 1000s, not '" + text + "'"))
                    .toNanos();
        }
    }

    /** Converts a percentage below 100 %, such as 0.1%, to a share of 1. */
    public static final class Share implements ITypeConverter<Double> {
        private static final Pattern VALUE = Pattern.compile("(\\d{1,2}(?:\\.\\d{1,6})?)%");

        /** Called by picocli. */
        public Share() {}

        @Override
        public Double convert(final String text) {
            final Matcher value = VALUE.matcher(text);
            if (!value.matches()) {
                throw new TypeConversionException("must be a percentage below 100 like 0.1%, not '" + text + "'");
            }
            return new BigDecimal(value.group(1)).movePointLeft(2).doubleValue();
        }
    }
}
