package io.venation.cli.internal.process;

import io.venation.receipt.Digest;
import io.venation.snapshot.Snapshots;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.nio.channels.ReadableByteChannel;
import java.util.Locale;

/** Contains the uses of a {@link Console} that only the built-in commands have: questions, short digests and exact lines. */
public final class Terminal {
    /** Standard input of the process, which stays open. Only a console that reads it can be a terminal. */
    public static final ReadableByteChannel INPUT = new FileInputStream(FileDescriptor.in).getChannel();

    private Terminal() {}

    /** Returns whether a person uses the command: standard input and output are a terminal. */
    public static boolean isTerminal(final Console console) {
        final java.io.Console terminal = INPUT.equals(console.in()) ? System.console() : null;
        return terminal != null && terminal.isTerminal();
    }

    /** Asks for a password. Returns null if no person uses the command. */
    public static char[] password(final Console console, final String question) {
        return isTerminal(console) ? System.console().readPassword("%s", question) : null;
    }

    /** Asks a question. Returns false if the answer is not yes, or if no person uses the command. */
    public static boolean confirms(final Console console, final String question) {
        final String answer = isTerminal(console) ? System.console().readLine("%s", question) : null;
        return answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
    }

    /** Formats the digest of a root: complete for scripts, its first digits on a terminal. */
    public static String digest(final Console console, final Digest root) {
        return isTerminal(console) ? Snapshots.shortened(root) : root.toString();
    }

    /** Prints text without escapes: several lines, or a line in the format of another program. */
    public static void exactLine(final Console console, final String text) {
        console.write(RawText.encode(text + '\n'));
    }
}
