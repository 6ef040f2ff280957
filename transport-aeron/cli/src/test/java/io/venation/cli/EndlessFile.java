package io.venation.cli;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/** Creates a sparse file whose copy does not end within a test. */
public final class EndlessFile {
    private EndlessFile() {}

    /** Returns when the file counts as quiet. A sender would first take the checksum of a whole file that has changed within a second. */
    public static void create(final Path path) throws Exception {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(1L << 40);
        }
        final Instant changed = ((FileTime) Files.getAttribute(path, "unix:ctime")).toInstant();
        Polling.until(() -> changed.plusSeconds(1).isBefore(Instant.now()));
    }
}
