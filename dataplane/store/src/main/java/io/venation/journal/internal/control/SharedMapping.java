package io.venation.journal.internal.control;

import io.venation.journal.internal.WeakTable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/** Maps a file once for all its users in a process, because the JVM interrupts each thread to end a mapping. Any thread. */
final class SharedMapping {
    private static final WeakTable<SharedMapping> ALL = new WeakTable<>(SharedMapping::new);

    /** Keeps the entry of this object in the table. */
    @SuppressWarnings("UnusedVariable")
    private final Object key;

    private Arena arena;
    private MemorySegment memory;
    private int userCount;

    private SharedMapping(final Object key) {
        this.key = key;
    }

    static SharedMapping of(final Path path, final Object fileKey, final boolean isWritable) {
        return ALL.of(List.of(path.getFileSystem(), fileKey, isWritable));
    }

    /** Returns the memory, which is valid until the matching {@link #release}. */
    @SuppressWarnings("MustBeClosedChecker") // the last release closes the arena
    synchronized MemorySegment acquire(final FileChannel channel, final FileChannel.MapMode mode, final long length)
            throws IOException {
        if (userCount == 0) {
            arena = Arena.ofShared();
            memory = channel.map(mode, 0, length, arena);
        }
        userCount++;
        return memory;
    }

    synchronized void release() {
        if (--userCount == 0) {
            arena.close();
        }
    }
}
