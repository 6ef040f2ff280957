package io.venation.frame.internal;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Collectors;

/**
 * Makes text from peers, file systems and libraries safe for a line of a terminal or a log. Newlines could forge lines,
 * escape sequences control the terminal, and bidirectional controls change the displayed order.
 *
 * <p>Control characters, format characters, line separators and lone surrogates become {@code \n}, {@code \r}, {@code
 * \t} or <code>&#92;u</code> with four digits. JSON strings have the same escapes, so JSON stays valid and keeps its
 * meaning. Backslashes are not escaped, so printable text does not change.
 */
public final class PrintableText {
    private PrintableText() {}

    /**
     * Escapes a text.
     *
     * @param text any text.
     * @return one line.
     */
    public static String of(final String text) {
        if (text.codePoints().noneMatch(PrintableText::isUnsafe)) {
            return text;
        }
        final StringBuilder line = new StringBuilder(text.length() + 16);
        text.codePoints().forEach(codePoint -> {
            switch (codePoint) {
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                default -> {
                    if (isUnsafe(codePoint)) {
                        Character.toString(codePoint).chars().forEach(unit -> line.append("\\u%04x".formatted(unit)));
                    } else {
                        line.appendCodePoint(codePoint);
                    }
                }
            }
        });
        return line.toString();
    }

    /**
     * Returns the stack trace of an error, with escaped lines.
     *
     * @param error any error.
     * @return several lines, without a line end after the last one.
     */
    public static String stackTrace(final Throwable error) {
        final StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        return trace.toString()
                .replace("\t", "    ")
                .lines()
                .map(PrintableText::of)
                .collect(Collectors.joining("\n"));
    }

    private static boolean isUnsafe(final int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> true;
            default -> false;
        };
    }
}
