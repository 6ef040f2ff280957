package io.venation.link.internal;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.Retention;
import io.venation.tuning.internal.Units;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the age and the size of a retention. Each method throws an {@link IllegalArgumentException} whose message is for users. */
public final class RetentionText {
    /** A number with only an m, which means minutes in some options and megabytes in others. */
    private static final Pattern AMBIGUOUS = Pattern.compile("([+.\\d]+)\\h*[mM]");

    private RetentionText() {}

    /** Adds an age or a size to a retention. It can have one of each. */
    public static Retention add(final Retention former, final String text) {
        final long bytes = bytesOrZero(text);
        if (bytes > 0) {
            return new Retention(single(former.bytes(), bytes, text, "size"), former.ageMs());
        }
        final long ageMs = Units.duration(text).map(Duration::toMillis).orElse(0L);
        if (ageMs == 0) {
            throw invalid("an age like 30min, 12h or 7d, or a size like 500MB or 1.5TB", text);
        }
        return new Retention(former.bytes(), single(former.ageMs(), ageMs, text, "age"));
    }

    /** Parses a size with its unit. */
    public static long size(final String text) {
        final long bytes = bytesOrZero(text);
        if (bytes == 0) {
            throw invalid("a size like 500MB or 1.5TB", text);
        }
        return bytes;
    }

    /** A number alone is no size, because it can also mean days. */
    private static long bytesOrZero(final String text) {
        final Matcher ambiguous = AMBIGUOUS.matcher(text);
        if (ambiguous.matches()) {
            throw new IllegalArgumentException("'" + text + "' is ambiguous. Write " + ambiguous.group(1)
                    + "MB for a size, or " + ambiguous.group(1) + "min for an age");
        }
        return text.chars().anyMatch(Character::isLetter)
                ? Units.bytes(text, Units.DECIMAL).orElse(0)
                : 0;
    }

    private static long single(final long former, final long limit, final String text, final String kind) {
        if (former != Long.MAX_VALUE && former != limit) {
            throw new IllegalArgumentException(
                    "'" + text + "' is a second " + kind + ". Give at most one age and one size");
        }
        return limit;
    }

    private static IllegalArgumentException invalid(final String rule, final String text) {
        return new IllegalArgumentException("must be " + rule + ", not '" + PrintableText.of(text) + "'");
    }
}
