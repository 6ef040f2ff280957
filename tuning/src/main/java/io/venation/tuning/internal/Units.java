package io.venation.tuning.internal;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses sizes, rates and durations: a number, which may have a decimal point, an optional space and a unit. Case matters
 * only if it separates two meanings. Results are rounded down. They are empty if the text is invalid, ambiguous or too
 * large, so the message of the caller must show the valid forms. Any thread.
 */
public final class Units {
    /** Factor between k, m, g and t for disks and networks. */
    public static final int DECIMAL = 1000;
    /** Factor between k, m, g and t for memory, and always between KiB, MiB, GiB and TiB. */
    public static final int BINARY = 1024;

    private static final String NUMBER = "\\+?(?<number>\\d{1,30}(?:\\.\\d{1,30})?|\\.\\d{1,30})\\h*";
    /** In 1.500g, the point can also separate thousands. */
    private static final String AMOUNT =
            "(?![1-9]\\d{0,2}\\.\\d{3}(?!\\d))" + NUMBER + "(?i:(?<prefix>[kmgt])(?<binary>i)?)?";

    /** Mb can mean megabits. */
    private static final Pattern SIZE = Pattern.compile(AMOUNT + "(?i:b|bytes?)?(?<![KMGT]b)");
    /** People and programs use mb/s, mbps and MBPS for both bits and bytes. */
    private static final Pattern BIT_RATE =
            Pattern.compile(AMOUNT + "(?:(?<=[kmgtKMGT])|(?i:bits?(?:/s)?)|(?<![mgt])b[/p]s)");

    private static final Pattern BYTE_RATE = Pattern.compile(AMOUNT + "(?:B[/p]s|(?i:bytes?/s))");
    private static final Pattern DURATION_PART = Pattern.compile("\\G" + NUMBER + "(?<unit>\\p{L}+)\\h*");
    private static final int NANOSECOND_DIGITS = 9;

    private Units() {}

    /**
     * Parses a size, such as 4096, 4M, 2.5g, 200GB or 64 MiB.
     *
     * @param text   as typed.
     * @param factor {@link #DECIMAL} or {@link #BINARY}.
     * @return bytes.
     */
    public static OptionalLong bytes(final String text, final int factor) {
        return amount(SIZE.matcher(text), factor, 1);
    }

    /**
     * Parses a rate in bits (80m, 80Mbit, 80 Mbit/s, 80Mbps) or in bytes (10MB/s).
     *
     * @param text as typed.
     * @return bytes per second.
     */
    public static OptionalLong bytesPerSecond(final String text) {
        final OptionalLong fromBits = amount(BIT_RATE.matcher(text), DECIMAL, Byte.SIZE);
        return fromBits.isPresent() ? fromBits : amount(BYTE_RATE.matcher(text), DECIMAL, 1);
    }

    private static OptionalLong amount(final Matcher text, final int factor, final int divisor) {
        if (!text.matches()) {
            return OptionalLong.empty();
        }
        final String prefix = text.group("prefix");
        if (prefix == null && text.group("number").contains(".")) {
            return OptionalLong.empty();
        }
        final int power = prefix == null ? 0 : "kmgt".indexOf(prefix.toLowerCase(Locale.ROOT)) + 1;
        final BigInteger amount = BigDecimal.valueOf(text.group("binary") == null ? factor : BINARY)
                .pow(power)
                .multiply(new BigDecimal(text.group("number")))
                .divide(BigDecimal.valueOf(divisor), 0, RoundingMode.DOWN)
                .toBigInteger();
        return amount.bitLength() < Long.SIZE ? OptionalLong.of(amount.longValue()) : OptionalLong.empty();
    }

    /**
     * Parses a duration, such as 0.5ms, 30m, 30 min, 7D or 1h30m.
     *
     * @param text as typed.
     * @return the duration. Its milliseconds fit in a long.
     */
    public static Optional<Duration> duration(final String text) {
        final Matcher part = DURATION_PART.matcher(text);
        BigDecimal seconds = BigDecimal.ZERO;
        int end = 0;
        while (part.find()) {
            final ChronoUnit unit = timeUnit(part.group("unit"));
            if (unit == null) {
                return Optional.empty();
            }
            seconds = seconds.add(new BigDecimal(part.group("number"))
                    .multiply(BigDecimal.valueOf(unit.getDuration().toNanos(), NANOSECOND_DIGITS)));
            end = part.end();
        }
        if (end == 0 || end < text.length() || seconds.compareTo(BigDecimal.valueOf(Long.MAX_VALUE / 1000)) > 0) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofSeconds(
                seconds.longValue(),
                seconds.remainder(BigDecimal.ONE)
                        .movePointRight(NANOSECOND_DIGITS)
                        .longValue()));
    }

    private static ChronoUnit timeUnit(final String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "ns" -> ChronoUnit.NANOS;
            case "us", "\u00B5s", "\u03BCs", "usec" -> ChronoUnit.MICROS;
            case "ms", "msec" -> ChronoUnit.MILLIS;
            case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
            case "m" -> name.equals("m") ? ChronoUnit.MINUTES : null; // M can mean months
            case "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
            case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
            case "d", "day", "days" -> ChronoUnit.DAYS;
            case "w", "week", "weeks" -> ChronoUnit.WEEKS;
            default -> null;
        };
    }
}
