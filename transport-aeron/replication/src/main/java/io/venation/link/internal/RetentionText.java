package io.venation.link.internal;

import io.venation.journal.Retention;
import io.venation.tuning.internal.Units;
import java.time.Duration;
import java.util.regex.Pattern;

/** Parses the age or the size of a retention. */
public final class RetentionText {
    /** A number with only an m. It means megabytes here, but minutes in other options. */
    public static final Pattern AMBIGUOUS = Pattern.compile("(\\P{L}+)[mM]");

    /** Describes the valid texts. */
    public static final String RULE = "must be an age like 30min, 12h or 7d, or a size like 500MB or 1.5TB";

    private RetentionText() {}

    /** Returns null if the text is invalid. */
    public static Retention parse(final String text) {
        final long bytes = Units.bytes(text, Units.DECIMAL).orElse(0);
        if (bytes > 0 && text.chars().anyMatch(Character::isLetter)) { // a number alone can also mean days
            return new Retention(bytes, Long.MAX_VALUE);
        }
        final long ageMs = Units.duration(text).map(Duration::toMillis).orElse(0L);
        return ageMs == 0 || AMBIGUOUS.matcher(text).matches() ? null : new Retention(Long.MAX_VALUE, ageMs);
    }
}
