package io.venation.cli.internal.command.hash;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Writes and checks lines of sums in the format of one program. One thread. */
public sealed interface SumFormat permits B3sumFormat, Sha3sumFormat {
    /** A name can contain a CR. So a CR alone ends a line only before the next sum. */
    Pattern LINE_BREAK = Pattern.compile("\r(?=\\\\?(?:\\p{XDigit}{64} [ *]|BLAKE3 \\())");

    /** Computes the sum of a file. */
    @FunctionalInterface
    interface Sums {
        byte[] of(String name) throws IOException;
    }

    /** Returns the text after the sum of a file. */
    String after(String name);

    /** Checks every line of a file of sums and prints the results. Returns true if all sums match. */
    boolean check(String name, TypedText lines, boolean quiet, Sums sums, Console console) throws IOException;

    /** Describes an error of an input in the words of the program. */
    String reason(IOException e);

    /** Prints the line of an input: the sum in hexadecimal and the name, or only the sum if the name is null. */
    default void print(final InputDigest digest, final long length, final String name, final Console console) {
        final StringBuilder line = new StringBuilder(name == null ? "" : escapeMark(name));
        digest.output(length, piece -> {
            line.append(HexFormat.of().formatHex(piece));
            if (line.length() > 1 << 16) {
                console.write(line.toString().getBytes(StandardCharsets.UTF_8));
                line.setLength(0);
            }
        });
        Terminal.exactLine(console, line.append(name == null ? "" : after(name)).toString());
    }

    /** Escapes backslashes and newlines in a name. */
    static String escaped(final String name) {
        return name.replace("\\", "\\\\").replace("\n", "\\n");
    }

    /** Returns the backslash that marks a line with an escaped name, or an empty string. */
    private String escapeMark(final String name) {
        return after(name).contains("\\") ? "\\" : "";
    }

    /** Starts to read a file of sums. */
    static TypedText lines(final HashInput input, final String name) throws IOException {
        return new TypedText(Channels.newInputStream(input.channel()), name, LINE_BREAK);
    }

    /** Removes the CRs at the end of a line. */
    static String withoutReturns(final String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\r') {
            end--;
        }
        return line.substring(0, end);
    }

    /** Returns the CRs at the end of a line if they belong to the name, as in the file "Icon\r" of macOS. */
    static String returnsOfName(final String name, final TypedText.Line line) {
        final String returns =
                line.exact().substring(withoutReturns(line.exact()).length());
        return !returns.isEmpty() && !exists(name) && exists(name + returns) ? returns : "";
    }

    /** Reports spaces after the name of a missing file. A check must not pass with the contents of another file. */
    static void reportSpaces(final String name, final TypedText.Line line, final Console console) {
        if (!exists(name) && exists(TypedText.strip(name))) {
            console.error(
                    line.problem("the name starts or ends with a space. Remove it, unless it belongs to the name"));
        }
    }

    private static boolean exists(final String name) {
        return !name.isEmpty() && Files.exists(Path.of(name));
    }
}
