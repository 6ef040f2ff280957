package io.venation.link.internal.request;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Gives a socket a path that fits into its address. The name of a stream alone can be longer, so a long path leads through a symbolic link
 * in a private temporary directory.
 *
 * @param temporary the files to delete after the use, in this order.
 */
record ShortPath(Path path, List<Path> temporary) implements AutoCloseable {
    /** Bytes. Linux allows 107, and macOS 103. */
    private static final int LIMIT = 100;

    /** A site needs this directory anyway, so it is writable even in a container with a read-only root. */
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    static ShortPath to(final Path socket) throws IOException {
        if (socket.toString().getBytes(StandardCharsets.UTF_8).length <= LIMIT) {
            return new ShortPath(socket, List.of());
        }
        final Path directory = Files.createTempDirectory(
                Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY : Path.of("/tmp"), "socket-of-venation-");
        final Path link = directory.resolve("run");
        try {
            Files.createSymbolicLink(link, socket.toAbsolutePath().getParent());
        } catch (final IOException e) {
            Files.delete(directory);
            throw e;
        }
        return new ShortPath(link.resolve(socket.getFileName()), List.of(link, directory));
    }

    @Override
    public void close() throws IOException {
        for (final Path file : temporary) {
            Files.delete(file);
        }
    }
}
