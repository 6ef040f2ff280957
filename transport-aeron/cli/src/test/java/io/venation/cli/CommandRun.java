package io.venation.cli;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.security.Secrets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;

/**
 * Contains the exit code and the output of a command. The methods run commands inside this JVM, which is
 * faster than a process. {@link Forked} runs them as processes, for tests of signals, locales and privileges.
 */
public record CommandRun(int exitCode, byte[] outBytes, String err) {
    public static CommandRun of(final String... args) {
        return withInput(new byte[0], args);
    }

    public static CommandRun withInput(final byte[] input, final String... args) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final int exitCode =
                VenationMain.run(args, new Console(Channels.newChannel(new ByteArrayInputStream(input)), out, err));
        Secrets.search(out.toByteArray());
        Secrets.search(err.toByteArray());
        return new CommandRun(exitCode, out.toByteArray(), RawText.decode(err.toByteArray()));
    }

    /** Creates a console that is not a terminal. */
    public static Console console(final ReadableByteChannel in, final OutputStream out, final OutputStream err) {
        return new Console(in, out, err);
    }

    /** Runs a command whose streams the test controls, and returns its exit code. */
    public static int run(final String[] args, final Console console) {
        return VenationMain.run(args, console);
    }

    public String out() {
        return RawText.decode(outBytes);
    }

    @Override
    public String toString() {
        return "exit " + exitCode + "\n" + out() + "\n" + err;
    }
}
