package io.venation.cli.internal.text;

import java.util.Locale;

/** Formats numbers of bytes for people. JSON output has the exact numbers. */
public final class Amount {
    private static final String[] PREFIXES = {"", "k", "M", "G"};

    private Amount() {}

    /**
     * Formats the result of a copy, for example {@code 5.00 MB in 2 files, 5 frames verified, 0.041 s, 122 MB/s}.
     *
     * @param what a further result, for example {@code "5 frames verified"}.
     */
    public static String moved(final long bytes, final long fileCount, final String what, final double seconds) {
        return String.format(
                Locale.ROOT,
                "%s in %s, %s, %.3f s, %s/s",
                of(bytes),
                count(fileCount, "file"),
                what,
                seconds,
                of(Math.round(bytes / Math.max(seconds, 1e-9))));
    }

    /** Formats a number with a noun that is singular: {@code 1 file}, {@code 1,234 files}, {@code 2 entries}. */
    public static String count(final long count, final String noun) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? noun : noun.replaceFirst("y$", "ie") + "s");
    }

    /** Formats a number of frames: {@code 1 frame}, {@code 1,234 frames}. */
    public static String frames(final long count) {
        return count(count, "frame");
    }

    /** Formats a number of messages: {@code 1 message}, {@code 1,234 messages}. */
    public static String messages(final long count) {
        return count(count, "message");
    }

    /** Formats a number of bytes with three digits: {@code 999 bytes}, {@code 1.00 kB}, {@code 12.3 MB}. */
    public static String of(final long bytes) {
        double value = bytes;
        int prefix = 0;
        while (value >= 999.5 && prefix < PREFIXES.length - 1) {
            value /= 1_000;
            prefix++;
        }
        if (prefix == 0) {
            return bytes + (bytes == 1 ? " byte" : " bytes");
        }
        final int decimals = value < 9.995 ? 2 : value < 99.95 ? 1 : 0;
        return String.format(Locale.ROOT, "%,." + decimals + "f %sB", value, PREFIXES[prefix]);
    }
}
