package io.venation.file;

import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a source before a transfer. Rejects entries that cannot be sent and counts the others.
 *
 * @param bytes sum of the files' lengths.
 * @param files regular files.
 */
public record FileTreeScan(long bytes, long files) {
    /**
     * Reads a source.
     *
     * @param source absolute path of a file or directory.
     * @return the totals.
     * @throws FileTreeException for the first FIFO, socket, device or unreadable entry.
     */
    public static FileTreeScan of(final Path source) {
        long bytes = 0;
        long files = 0;
        final FileTreeWalk walk = new FileTreeWalk(source);
        try (walk) {
            while (walk.next()) {
                if (walk.kind() == FileTreeWalk.Kind.FILE) {
                    if (!Files.isReadable(walk.place())) {
                        throw new AccessDeniedException(walk.path().toString());
                    }
                    bytes += walk.attributes().size();
                    files++;
                }
            }
        } catch (final IOException e) {
            final Path where = walk.path() == null ? source : walk.path();
            throw new FileTreeException(where, e);
        }
        return new FileTreeScan(bytes, files);
    }

    /**
     * Frames that carry the files: the last frame of each file can be partly filled.
     *
     * @return an upper bound.
     */
    public long frameLimit() {
        return bytes / LatticeFrame.LENGTH + files;
    }
}
