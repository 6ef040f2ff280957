package io.venation.cli.internal.command.hash;

import io.venation.cli.Console;
import io.venation.cli.RawText;
import io.venation.cli.internal.process.Terminal;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.util.HexFormat;

/** Writes and checks lines of sums in the format of one program. One thread. */
public sealed interface SumFormat permits B3sumFormat, Sha3sumFormat {
    /** Computes the sum of a file. */
    @FunctionalInterface
    interface Sums {
        byte[] of(String name) throws IOException;
    }

    /** Returns the text after the sum of a file. */
    String after(String name);

    /** Checks every line of a file of sums and prints the results. Returns true if all sums match. */
    boolean check(String name, Lines lines, boolean quiet, Sums sums, Console console) throws IOException;

    /** Describes an error of an input in the words of the program. */
    String reason(IOException e);

    /** Prints the line of an input: the sum in hexadecimal and the name, or only the sum if the name is null. */
    default void print(final InputDigest digest, final long length, final String name, final Console console) {
        final StringBuilder line = new StringBuilder(name == null ? "" : escapeMark(name));
        digest.output(length, piece -> {
            line.append(HexFormat.of().formatHex(piece));
            if (line.length() > 1 << 16) {
                console.write(RawText.encode(line.toString()));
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
    private static String escapeMark(final String name) {
        return name.indexOf('\\') >= 0 || name.indexOf('\n') >= 0 ? "\\" : "";
    }

    /** Reads the lines of a file of sums, without their line ends. */
    final class Lines {
        private final InputStream in;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        public Lines(final HashInput input) {
            in = new BufferedInputStream(Channels.newInputStream(input.channel()));
        }

        /** Returns the next line, or null after the last. */
        byte[] next() throws IOException {
            line.reset();
            int read = in.read();
            if (read < 0) {
                return null;
            }
            for (; read >= 0 && read != '\n'; read = in.read()) {
                line.write(read);
            }
            return line.toByteArray();
        }
    }
}
