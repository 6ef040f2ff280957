package io.venation.cli.internal.option;

import io.venation.file.Excludes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Refuses an exclude pattern that would not match what the user means, so that the command would copy or delete those entries. */
final class TypedPattern {
    private static final Pattern SIGN = Pattern.compile("^[+-] ");

    private record Mistake(Pattern form, String cause) {
        Mistake(final String form, final String cause) {
            this(Pattern.compile(form), cause);
        }
    }

    private static final List<Mistake> MISTAKES = List.of(
            new Mistake("^~/", "~ is not expanded. Write the path below the source, with a slash at its start"),
            new Mistake("^([\"']).*\\1$", "the quotes would be part of the name. Remove them, or write [\"] or [']"),
            new Mistake("\\h#+\\h", "a comment needs its own line. To match #, write [#]"),
            new Mistake(
                    "(?<![\\[\\\\])\\{[^}]*,[^}]*}",
                    "braces are not expanded. Give one pattern for each name, or write [{] to match a brace"));

    private TypedPattern() {}

    /**
     * Returns the bytes of a pattern.
     *
     * @param source absolute path of the directory to which it applies.
     * @throws IllegalArgumentException if it is malformed or mistaken. The message is for the user.
     */
    static byte[] check(final String text, final Path source) {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (Excludes.of(List.of(bytes)).differsFromRsync()) {
            throw new IllegalArgumentException(
                    "matches nothing in rsync, because it has a slash in brackets. Omit that slash, or write ? for [^/]");
        }
        final String pattern = SIGN.matcher(text).replaceFirst("");
        for (final Mistake mistake : MISTAKES) {
            if (mistake.form.matcher(pattern).find()) {
                throw new IllegalArgumentException(mistake.cause);
            }
        }
        if (pattern.startsWith(source + "/")
                && !Files.exists(source.resolve(source.getRoot().relativize(source)), LinkOption.NOFOLLOW_LINKS)) {
            throw new IllegalArgumentException("a slash at the start stands for the source. Write "
                    + pattern.substring(source.toString().length()));
        }
        return bytes;
    }
}
