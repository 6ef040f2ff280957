package io.venation.cli.internal.command.hash;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.OsError;
import io.venation.hashing.Blake3;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Writes and checks the lines of b3sum: {@code HEX␠␠NAME}. It also checks {@code BLAKE3 (NAME) = HEX}. A backslash before the
 * line marks an escaped name.
 */
public final class B3sumFormat implements SumFormat {
    private static final int HEX_LENGTH = 2 * Blake3.HASH_LENGTH;
    private static final String GAP = "  ";
    private static final int PREFIX_LENGTH = HEX_LENGTH + GAP.length();
    private static final Pattern TAGGED = Pattern.compile("(?s)^BLAKE3 \\((.*)\\) = (\\w{64})\\h*\\z");

    @Override
    public String after(final String name) {
        final String escaped = SumFormat.escaped(name);
        // b3sum 1.2.0 rejects the escape of a CR, so only names that need it get it.
        final boolean breaksLine =
                name.endsWith("\r") || LINE_BREAK.matcher(name).find();
        return GAP + (breaksLine ? escaped.replace("\r", "\\r") : escaped);
    }

    @Override
    public String reason(final IOException e) {
        return OsError.numbered(e);
    }

    @Override
    public boolean check(
            final String name, final TypedText lines, final boolean quiet, final Sums sums, final Console console)
            throws IOException {
        boolean ok = true;
        boolean hasEntry = false;
        for (TypedText.Line line = lines.next(); line != null; line = lines.next()) {
            if (line.text().isEmpty()) {
                continue;
            }
            hasEntry = true;
            try {
                ok &= check(line, quiet, sums, console);
            } catch (final Malformed e) {
                console.error(line.problem(e.getMessage()));
                ok = false;
            }
        }
        if (!hasEntry) {
            throw new IOException("contains no sums, so nothing was checked. Check the command that has written it");
        }
        return ok;
    }

    private boolean check(final TypedText.Line line, final boolean quiet, final Sums sums, final Console console)
            throws Malformed {
        final String text = SumFormat.withoutReturns(line.exact());
        final boolean isEscaped = text.startsWith("\\");
        final String rest = TAGGED.matcher(isEscaped ? text.substring(1) : text).replaceFirst("$2" + GAP + "$1");
        require(rest.getBytes(StandardCharsets.UTF_8).length > PREFIX_LENGTH, "Short line");
        require(rest.codePoints().limit(PREFIX_LENGTH).allMatch(c -> c < 0x80), "Non-ASCII prefix");
        require(rest.startsWith(GAP, HEX_LENGTH), "Invalid space");
        final String hex = rest.substring(0, HEX_LENGTH);
        require(hex.chars().allMatch(c -> c >= '0' && c <= '9' || c >= 'a' && c <= 'f'), "Invalid hex");
        final String shown = rest.substring(PREFIX_LENGTH);
        final String name = isEscaped ? unescaped(shown) : shown;
        require(name.indexOf('\uFFFD') < 0, "Unicode replacement character in path");

        final String returns = SumFormat.returnsOfName(name, line);
        final String label = (isEscaped ? "\\" : "") + shown + returns + ": ";
        final byte[] sum;
        try {
            sum = sums.of(name + returns);
        } catch (final IOException e) {
            Terminal.exactLine(console, label + "FAILED (" + reason(e) + ")");
            SumFormat.reportSpaces(name, line, console);
            return false;
        }
        final boolean isEqual = MessageDigest.isEqual(sum, HexFormat.of().parseHex(hex));
        if (!isEqual) {
            Terminal.exactLine(console, label + "FAILED");
        } else if (!quiet) {
            Terminal.exactLine(console, label + "OK");
        }
        return isEqual;
    }

    private static String unescaped(final String text) throws Malformed {
        final StringBuilder name = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++;
                final int escape = i < text.length() ? "nr\\".indexOf(text.charAt(i)) : -1;
                require(escape >= 0, "Invalid backslash escape");
                c = "\n\r\\".charAt(escape);
            }
            name.append(c);
        }
        return name.toString();
    }

    private static void require(final boolean condition, final String message) throws Malformed {
        if (!condition) {
            throw new Malformed(message);
        }
    }

    /** Reports a line that contains no valid sum. */
    private static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        Malformed(final String message) {
            super(message);
        }
    }
}
