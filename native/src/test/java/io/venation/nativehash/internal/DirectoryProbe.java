package io.venation.nativehash.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Main class of a child process. Creates directories in one place, one after the other, and deletes all but the last.
 * It keeps the last one until the test kills the process.
 */
final class DirectoryProbe {
    private DirectoryProbe() {}

    public static void main(final String[] args) throws IOException {
        final Path place = Path.of(args[0]);
        for (int i = Integer.parseInt(args[1]); i > 1; i--) {
            try (ProcessDirectory directory = ProcessDirectory.create(place)) {
                fill(directory);
            }
        }
        final ProcessDirectory last = ProcessDirectory.create(place);
        fill(last);
        System.out.println(last.path());
        System.in.read();
    }

    private static void fill(final ProcessDirectory directory) throws IOException {
        final Path folder = Files.createDirectory(directory.path().resolve("folder"));
        Files.createFile(folder.resolve("file"));
    }
}
