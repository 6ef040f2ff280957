package io.venation.tuning.internal;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One entry of a configuration file or a profile. The syntax is that of {@link Properties}. In addition, a value can be in
 * quotes, and a comment can follow it.
 *
 * @param line  on which the entry starts.
 * @param key   without escapes.
 * @param typed the rest of the entry, from the first space before the value.
 */
public record Setting(TypedText.Line line, String key, String typed) {
    private static final Pattern ENTRY = Pattern.compile("(?s)([^=:\\h\\f]*+)(?:[\\h\\f]*+[=:])?(.*)");
    /** Some editors replace straight quotes with typographic ones. */
    private static final String OPENING_QUOTES = "\"'“„‘";

    private static final Pattern QUOTED =
            Pattern.compile("(?s)(\"[^\"]*\"|'[^']*'|[“„][^“”]*[“”]|‘[^’]*’)\\h*+([#;].*)?");
    private static final Pattern COMMENT = Pattern.compile("\\h[#;]");
    /** A name such as "Track #1" contains no comment. */
    private static final Pattern COMMENT_AFTER_TEXT = Pattern.compile("\\h(?:(?<clear>#++(?:\\h|$))|#(?!\\d)|;)");

    /**
     * Splits a file into its entries.
     *
     * @param lines of the file.
     * @return the entries, in the order of the file.
     */
    public static List<Setting> parse(final List<TypedText.Line> lines) {
        final List<Setting> settings = new ArrayList<>();
        final Iterator<TypedText.Line> rest = lines.iterator();
        while (rest.hasNext()) {
            final TypedText.Line first = rest.next();
            if (!first.isComment() && !first.text().startsWith("!")) {
                final TypedText.Line line = joined(first, rest);
                final MatchResult entry =
                        ENTRY.matcher(line.exact()).results().findFirst().orElseThrow();
                final String key = unescaped(entry.group(1)).orElse(entry.group(1));
                settings.add(new Setting(line, key, entry.group(2)));
            }
        }
        return settings;
    }

    private static TypedText.Line joined(final TypedText.Line first, final Iterator<TypedText.Line> rest) {
        final StringBuilder text = new StringBuilder();
        TypedText.Line line = first;
        while (isContinued(line) && rest.hasNext()) {
            text.append(line.text());
            text.setLength(text.length() - 1);
            line = rest.next();
        }
        return new TypedText.Line(first.file(), first.number(), text + line.text());
    }

    /** An odd number of backslashes at its end continues a line, but not a comment. */
    private static boolean isContinued(final TypedText.Line line) {
        final String text = line.exact().replace("\r", "").replace("\\\\", "");
        return text.endsWith("\\")
                && COMMENT_AFTER_TEXT.matcher(text).results().noneMatch(mark -> mark.group("clear") != null);
    }

    /**
     * Returns the value without quotes, escapes and comment.
     *
     * @param isFreeText whether a valid value can contain spaces and the marks of comments, as a path can.
     * @return the value.
     * @throws IllegalArgumentException if the entry is ambiguous. The message is a cause for {@link TypedText.Line#problem}.
     */
    public String value(final boolean isFreeText) {
        final String text = TypedText.strip(typed);
        if (isQuoted()) {
            final Matcher quoted = QUOTED.matcher(text);
            if (!quoted.matches()) {
                throw refusal("the quotes must enclose the whole value");
            }
            return text.substring(1, quoted.end(1) - 1);
        }
        final Matcher comment = (isFreeText ? COMMENT_AFTER_TEXT : COMMENT).matcher(typed);
        final boolean hasComment = comment.find();
        if (hasComment && isFreeText && comment.group("clear") == null) {
            throw refusal("the end can be a comment or part of the value. Put the value in quotes");
        }
        return unescaped(hasComment ? TypedText.strip(typed.substring(0, comment.start())) : text)
                .orElseThrow(() -> refusal("has an invalid escape. To keep a backslash, put the value in quotes"));
    }

    /** Returns whether {@link #value} takes a backslash in a free text as an escape. */
    public boolean hasEscape() {
        return !isQuoted() && COMMENT_AFTER_TEXT.split(typed, 2)[0].contains("\\");
    }

    private boolean isQuoted() {
        final String text = TypedText.strip(typed);
        return !text.isEmpty() && OPENING_QUOTES.indexOf(text.charAt(0)) >= 0;
    }

    private IllegalArgumentException refusal(final String cause) {
        return new IllegalArgumentException(key + "=" + TypedText.strip(typed) + ": " + cause);
    }

    private static Optional<String> unescaped(final String text) {
        final Properties entry = new Properties();
        try {
            entry.load(new StringReader("text=" + text));
            return Optional.of(entry.getProperty("text").strip());
        } catch (final IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
