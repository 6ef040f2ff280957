package io.venation.transfer;

import io.venation.file.internal.OpenDirectory;
import io.venation.file.internal.target.TemporaryFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.agrona.CloseHelper;

/**
 * Writes the receipts of a transfer to a file, 128 bytes each, in sequence order. The file gets its name only after the
 * transfer is complete.
 */
final class ReceiptFile implements AutoCloseable {
    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    private static final int BUFFER_LENGTH = 64 * 1024;

    private final OpenDirectory directory;
    private final TemporaryFiles temporaries;
    private final Path path;
    private final Path temporary;
    private final FileChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
    private final MemorySegment bufferSegment = MemorySegment.ofBuffer(buffer);

    ReceiptFile(final Path path) throws IOException {
        final Path parent = path.toAbsolutePath().getParent();
        TemporaryFiles.removeAbandoned(parent);
        directory = OpenDirectory.at(parent);
        this.path = directory.place(path.getFileName());
        try {
            temporaries = new TemporaryFiles(directory, null);
        } catch (final IOException e) {
            directory.close();
            throw e;
        }
        temporary = directory.place(temporaries.next());
        try {
            channel = TemporaryFiles.create(temporary);
        } catch (final IOException e) {
            CloseHelper.quietCloseAll(temporaries, directory);
            throw e;
        }
    }

    /**
     * Appends contiguous receipts.
     *
     * @param address absolute address of the first.
     * @param length  bytes, at most 64 KiB.
     */
    void append(final long address, final int length) throws IOException {
        if (length > buffer.remaining()) {
            flush();
        }
        MemorySegment.copy(MEMORY, address, bufferSegment, buffer.position(), length);
        buffer.position(buffer.position() + length);
    }

    private void flush() throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
        buffer.clear();
    }

    void commit() throws IOException {
        flush();
        channel.force(true);
        channel.close();
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
        if (Files.isReadable(directory.place())) {
            try (FileChannel parent = FileChannel.open(directory.place())) {
                parent.force(true);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (directory;
                temporaries;
                channel) {
            Files.deleteIfExists(temporary);
        }
    }
}
