package io.venation.cli.internal.command.hash;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Represents an input to hash: a file or standard input. Closing it closes the file, but never standard input.
 *
 * @param channel reads the bytes in order.
 * @param file    the same channel if it is a file and can be read by position, otherwise null.
 */
public record HashInput(ReadableByteChannel channel, FileChannel file) implements Closeable {
    public static HashInput of(final ReadableByteChannel standardInput) {
        return new HashInput(standardInput, null);
    }

    @SuppressWarnings("resource")
    public // the record closes it
    static HashInput open(final String name) throws IOException {
        if (name.isEmpty()) {
            throw new NoSuchFileException(name);
        }
        final String exact = name.endsWith("/") ? name + "." : name; // Path would drop the slash, and FILE/ must fail
        final FileChannel file = FileChannel.open(Path.of(exact), StandardOpenOption.READ);
        return new HashInput(file, file);
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
