package io.venation.cli;

import io.venation.security.Secrets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.channels.Channels;

/**
 * Contains the exit code and the output of a command. The methods run commands inside this JVM, which is
 * faster than a process. {@link Forked} runs them as processes, for tests of signals, locales and privileges.
 */
record CommandRun(int exitCode, byte[] outBytes, String err) {
    static CommandRun of(final String... args) {
        return withInput(new byte[0], args);
    }

    static CommandRun withInput(final byte[] input, final String... args) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final int exitCode =
                VenationMain.run(args, new Console(Channels.newChannel(new ByteArrayInputStream(input)), out, err));
        Secrets.search(out.toByteArray());
        Secrets.search(err.toByteArray());
        return new CommandRun(exitCode, out.toByteArray(), RawText.decode(err.toByteArray()));
    }

    String out() {
        return RawText.decode(outBytes);
    }

    @Override
    public String toString() {
        return "exit " + exitCode + "\n" + out() + "\n" + err;
    }
}
