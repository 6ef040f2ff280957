package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.Check;
import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** A file tree of small files with different random contents. One thread. */
final class SmallFiles {
    static final int FILE_LENGTH = 500;

    private static final int FILES_PER_DIRECTORY = 1_000;

    private final Path directory;
    private final int count;

    SmallFiles(final Path directory, final int count) {
        this.directory = directory;
        this.count = count;
    }

    int count() {
        return count;
    }

    /** Returns the top directory. The first call writes the files. */
    Path directory() throws IOException {
        if (!Files.exists(directory)) {
            final SplittableRandom random = new SplittableRandom(FILE_LENGTH);
            final byte[] content = new byte[FILE_LENGTH];
            for (int i = 0; i < count; i++) {
                Interruption.require();
                final Path file = directory.resolve(name(i));
                if (i % FILES_PER_DIRECTORY == 0) {
                    Files.createDirectories(file.getParent());
                }
                random.nextBytes(content);
                Files.write(file, content);
            }
        }
        return directory;
    }

    /** Ends the benchmark if a file is missing or different in a copy of the top directory. */
    void check(final Path copy) throws IOException {
        for (int i = 0; i < count; i++) {
            Interruption.require();
            checkFile(directory.resolve(name(i)), copy.resolve(name(i)));
        }
    }

    static void checkFile(final Path file, final Path copy) throws IOException {
        Check.that(Files.mismatch(file, copy) < 0, copy + " differs from its source");
    }

    private static String name(final int index) {
        return "d" + index / FILES_PER_DIRECTORY + "/f" + index;
    }
}
