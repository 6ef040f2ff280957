package io.venation.file.internal.target;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;

/** Creates the target directory of a copy so that it survives a loss of power. */
public final class NewDirectories {
    private NewDirectories() {}

    /** Creates a directory and its ancestors if they are missing, and calls fsync for the parent of each. Ancestors get no attributes. */
    public static void create(final Path directory, final FileAttribute<?>... attributes) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        final Path parent = directory.toAbsolutePath().getParent();
        if (Files.notExists(parent)) {
            create(parent);
        }
        Files.createDirectories(directory, attributes); // another process can create it at the same time
        try (FileChannel channel = FileChannel.open(parent)) {
            channel.force(true);
        } catch (final AccessDeniedException e) {
            // A drop box can be written but not opened. Only the fsync of the new directory itself is possible there.
        }
    }
}
