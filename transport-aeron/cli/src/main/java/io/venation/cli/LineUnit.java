package io.venation.cli;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Contains the converters for options that describe a line. */
public final class LineUnit {
    private LineUnit() {}

    /** Converts bits per second, such as 500k, 80m or 2g, to bytes per second. */
    public static final class Rate implements ITypeConverter<Long> {
        private static final Pattern VALUE = Pattern.compile("([1-9]\\d{0,8})([kmg])");

        /** Called by picocli. */
        public Rate() {}

        @Override
        public Long convert(final String text) {
            final Matcher value = VALUE.matcher(text);
            if (!value.matches() || "k".equals(value.group(2)) && Long.parseLong(value.group(1)) < 8) {
                throw new TypeConversionException(
                        "must be a number of bits per second of at least 8k, like 500k, 80m or 2g, not '" + text + "'");
            }
            final long unit = switch (value.group(2)) {
                case "k" -> 1_000;
                case "m" -> 1_000_000;
                default -> 1_000_000_000;
            };
            return Long.parseLong(value.group(1)) * unit / Byte.SIZE;
        }
    }

    /** Converts a time of up to 1,000 s, such as 80ms or 500us, to nanoseconds. */
    public static final class Time implements ITypeConverter<Long> {
        private static final Pattern VALUE = Pattern.compile("(\\d{1,3}(?:\\.\\d{1,3})?)(us|ms|s)");

        /** Called by picocli. */
        public Time() {}

        @Override
        public Long convert(final String text) {
            final Matcher value = VALUE.matcher(text);
            if (!value.matches()) {
                throw new TypeConversionException("must be a time like 80ms, 0.5ms or 500us, not '" + text + "'");
            }
            final int digits = switch (value.group(2)) {
                case "us" -> 3;
                case "ms" -> 6;
                default -> 9;
            };
            return new BigDecimal(value.group(1)).movePointRight(digits).longValueExact();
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
