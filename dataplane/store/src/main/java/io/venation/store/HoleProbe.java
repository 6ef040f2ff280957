package io.venation.store;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * Tests whether a mapping can read a hole when the file system is full. On tmpfs it cannot: the page cache is the
 * storage, so the read allocates a page or causes a SIGBUS.
 *
 * <p>The type of the file system is not enough, because an overlay can hide a tmpfs. The probe therefore reads a hole
 * with {@code read}, which needs no space anywhere. If the page is then in the cache, a mapping needs no space either.
 * Any thread.
 */
final class HoleProbe {
    private static final Set<String> DISK_TYPES = Set.of("ext4", "xfs", "btrfs", "f2fs");

    private HoleProbe() {}

    /** Returns whether mapped files in the locked directory of a store may have holes. Returns false if in doubt. */
    static boolean allowsHoles(final Path directory) {
        try (FileChannel channel = StoreFiles.open(
                        StoreFiles.temporary(FileKind.SEGMENT.path(directory, 0)), // recovery deletes this name
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
                Arena arena = Arena.ofConfined()) {
            final MemorySegment hole =
                    channel.map(FileChannel.MapMode.READ_WRITE, 0, StoreFileLayout.PAGE_LENGTH, arena);
            if (hole.isLoaded()) { // some sandboxes report this for every page
                return hasDiskType(directory);
            }
            StoreFiles.read(channel, ByteBuffer.allocate(1), 0);
            return hole.isLoaded();
        } catch (final IOException _) { // a full disk can refuse even an empty file
            return hasDiskType(directory);
        }
    }

    private static boolean hasDiskType(final Path directory) {
        try {
            return DISK_TYPES.contains(Files.getFileStore(directory).type());
        } catch (final IOException _) {
            return false;
        }
    }
}
