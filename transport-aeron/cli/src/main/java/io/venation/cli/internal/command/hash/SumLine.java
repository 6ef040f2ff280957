package io.venation.cli.internal.command.hash;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a list of sums, as b3sum and sha3sum write it: {@code HEX␠␠NAME}, {@code HEX␠*NAME} or
 * {@code BLAKE3 (NAME) = HEX}. A backslash before the line marks a name with the escapes {@code \n}, {@code \r} and
 * {@code \\}.
 *
 * @param sum  64 hexadecimal digits in lower case.
 * @param name of the file, without escapes.
 */
record SumLine(String sum, String name) {
    /** A name can contain a CR. So a CR alone ends a line only before the next sum. */
    static final Pattern LINE_BREAK = Pattern.compile("\r(?=\\\\?(?:\\p{XDigit}{64} [ *]|BLAKE3 \\())");

    private static final Pattern PLAIN =
            Pattern.compile("(?s)\\\\?(?<sum>\\p{XDigit}{64}) [ *](?<name>.*[^\r])(?<returns>\r*)");
    private static final Pattern TAGGED =
            Pattern.compile("(?s)\\\\?BLAKE3 \\((?<name>.+)\\) = (?<sum>\\p{XDigit}{64})(?<returns>)[\\h\r]*");
    private static final Pattern ESCAPED_NAME = Pattern.compile("(?:[^\\\\]|\\\\[nr\\\\])*+");

    static SumLine of(final byte[] sum, final String name) {
        return new SumLine(HexFormat.of().formatHex(sum), name);
    }

    /** Parses a line, which can end with CRs. Returns nothing if it has none of the forms. */
    static Optional<SumLine> parse(final String text) {
        final Matcher parts = PLAIN.matcher(text);
        if (!parts.matches() && !parts.usePattern(TAGGED).matches()) {
            return Optional.empty();
        }
        final boolean isEscaped = text.startsWith("\\");
        final String listed = parts.group("name");
        if (isEscaped && !ESCAPED_NAME.matcher(listed).matches()) {
            return Optional.empty();
        }
        final String name = isEscaped ? listed.translateEscapes() : listed;
        // The CRs end the line, unless they belong to the name, as in the file "Icon\r" of macOS.
        final String whole = name + parts.group("returns");
        final boolean isWhole = !Files.exists(Path.of(name)) && Files.exists(Path.of(whole));
        return Optional.of(of(HexFormat.of().parseHex(parts.group("sum")), isWhole ? whole : name));
    }

    /** Returns the line for a list. */
    String text() {
        return marked(sum + "  " + escapedName());
    }

    /** Returns the line that reports the result of a check. */
    String result(final String result) {
        return marked(escapedName()) + ": " + result;
    }

    private String escapedName() {
        final String escaped = name.replace("\\", "\\\\").replace("\n", "\\n");
        // sha3sum and b3sum 1.2.0 do not know the escape of a CR, so only names that need it get it.
        return name.endsWith("\r") || LINE_BREAK.matcher(name).find() ? escaped.replace("\r", "\\r") : escaped;
    }

    private static String marked(final String text) {
        return text.contains("\\") ? "\\" + text : text;
    }
}
