package io.venation.store;

import io.venation.store.internal.LibC;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Makes holes in files, with fallocate(2) and {@code FALLOC_FL_PUNCH_HOLE} on Linux. On other systems, and on file
 * systems without holes, it does nothing. Any thread.
 */
final class FileHole {
    private static final int O_RDWR = 2;
    private static final int KEEP_SIZE_AND_PUNCH_HOLE = 1 | 2;

    private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

    private FileHole() {}

    /** Frees the space of a range of a file. The range then reads as zeroes. Returns false if that is not possible. */
    static boolean punch(final Path path, final long offset, final long length) {
        if (!IS_LINUX || !LibC.has("fallocate")) {
            return false;
        }
        final int file = LibC.call("open", path.toString().getBytes(StandardCharsets.UTF_8), O_RDWR);
        if (file < 0) {
            return false;
        }
        final int result = LibC.call("fallocate", file, KEEP_SIZE_AND_PUNCH_HOLE, offset, length);
        LibC.call("close", file);
        return result == 0;
    }
}
