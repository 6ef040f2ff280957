package io.venation.cli.internal.process;

import io.venation.cli.VenationMain;
import io.venation.frame.internal.PrintableText;
import io.venation.store.internal.SystemError;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Gives a command its standard input, output and error. Text is written as {@link RawText} bytes, one line at a time
 * and without a buffer. If an output cannot be written, the command ends.
 *
 * <p>Any thread may print. Lines of different threads do not mix. If nothing reads one output, the other one still works.
 */
public final class Console {
    private final ReadableByteChannel in;
    private final OutputStream out;
    private final OutputStream err;

    public Console(final ReadableByteChannel in, final OutputStream out, final OutputStream err) {
        this.in = in;
        this.out = out;
        this.err = err;
    }

    @SuppressWarnings("resource") // the process's own descriptors stay open
    public static Console ofProcess() {
        return new Console(
                Terminal.INPUT, new FileOutputStream(FileDescriptor.out), new FileOutputStream(FileDescriptor.err));
    }

    /**
     * Returns the console of a running command.
     *
     * @param spec the specification of the command, which picocli injects with {@code @Spec}.
     * @return the console of the command.
     */
    public static Console of(final CommandSpec spec) {
        return ((VenationMain) spec.root().userObject()).console();
    }

    /**
     * Returns standard input.
     *
     * @return the channel; the caller need not close it.
     */
    public ReadableByteChannel in() {
        return in;
    }

    /**
     * Prints a line on standard output. {@link PrintableText} escapes control characters, because file names may
     * contain them.
     *
     * @param text the line without a line end, or JSON.
     */
    public void line(final String text) {
        write(RawText.encode(PrintableText.of(text) + '\n'));
    }

    /**
     * Writes bytes to standard output.
     *
     * @param bytes the bytes to write, to the last one.
     */
    public void write(final byte[] bytes) {
        write(bytes, bytes.length);
    }

    /**
     * Writes the start of an array to standard output.
     *
     * @param bytes  contains the bytes to write.
     * @param length their number.
     */
    public void write(final byte[] bytes, final int length) {
        try {
            synchronized (out) {
                out.write(bytes, 0, length);
            }
        } catch (final IOException e) {
            if (SystemError.BROKEN_PIPE.isCauseOf(e)) {
                throw new BrokenPipe(e);
            }
            throw new CommandFailure("standard output: " + e.getMessage(), e);
        }
    }

    /** Returns whether standard output is that of the process. */
    boolean isOfProcess() {
        return out instanceof FileOutputStream;
    }

    /** Makes standard output durable if it is a regular file. */
    public void force() {
        try {
            if (out instanceof final FileOutputStream file && Files.isRegularFile(Path.of("/dev/stdout"))) {
                file.getFD().sync();
            }
        } catch (final IOException e) {
            throw new CommandFailure("standard output: " + e.getMessage(), e);
        }
    }

    /**
     * Prints a line on standard error, after {@code venation: } and with the escapes of {@link PrintableText}.
     *
     * @param text the line without a line end.
     */
    public void error(final String text) {
        exactError(PrintableText.of(text));
    }

    /** Prints the stack trace of an error on standard error. */
    public void trace(final Throwable error) {
        exactError(PrintableText.stackTrace(error));
    }

    private void exactError(final String text) {
        try {
            synchronized (err) {
                err.write(RawText.encode("venation: " + text + '\n'));
            }
        } catch (final IOException e) {
            throw new BrokenPipe(e);
        }
    }

    /**
     * Reports that the reader of an output has closed it. The command then ends with exit code 1 and prints nothing.
     */
    public static final class BrokenPipe extends RuntimeException {
        private static final long serialVersionUID = 1L;

        BrokenPipe(final IOException cause) {
            super(cause);
        }
    }
}
