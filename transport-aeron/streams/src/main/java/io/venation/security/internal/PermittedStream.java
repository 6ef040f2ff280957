package io.venation.security.internal;

import java.util.regex.Pattern;

/** Checks the stream in a permission such as {@code read:orders}, because a mistyped form would match no stream. */
public final class PermittedStream {
    /** Stands for all streams. */
    public static final String ALL = "*";

    private static final Pattern WILDCARD = Pattern.compile("[*?\\[{]");
    private static final Pattern QUOTE = Pattern.compile("[\"'`\\p{Pi}\\p{Pf}]");
    private static final Pattern SEPARATOR = Pattern.compile("[,;|\\s\\h]|(read|promote|write|manage):");
    private static final Pattern PATH = Pattern.compile("/|^\\.\\.?$");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}]");

    private PermittedStream() {}

    /**
     * Returns why a text is neither the name of a stream nor {@link #ALL}.
     *
     * @param name the text after the colon.
     * @return cause and remedy, or null if the text is valid. They do not repeat the text, which can be a misplaced password.
     */
    public static String defect(final String name) {
        if (name.isEmpty()) {
            return "has no stream. Write its name after the colon, or * for all streams";
        }
        if (SEPARATOR.matcher(name).find()) {
            return "must name one stream. Separate permissions with commas, as in read:orders,read:prices";
        }
        if (QUOTE.matcher(name).find()) {
            return "has quotes, which would be part of the stream's name. Remove them";
        }
        if (PATH.matcher(name).find()) {
            return "has a path. Write only the name of the stream, which is the last part of its directory";
        }
        if (!name.equals(ALL) && WILDCARD.matcher(name).find()) {
            return "has a pattern, which is not supported. Name each stream, or write only * for all streams";
        }
        return INVISIBLE.matcher(name).find() ? "has an invisible character. Type it again" : null;
    }
}
