package io.venation.file.internal.target;

import io.venation.store.internal.LibC;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Decides which entries share one syncfs(2) instead of an fsync each. The first entries of a copy do not, because syncfs also waits for
 * the data of other programs. One thread.
 */
public final class Volumes implements AutoCloseable {
    static final int STATFS_WORD_COUNT = 32;
    private static final int EBADF = 9;
    private static final int SINGLE_COUNT = 64;
    /** ext4, XFS, Btrfs, F2FS, tmpfs and overlayfs. On others, such as FUSE, syncfs can promise less than fsync. */
    private static final Set<Long> TYPES =
            Set.of(0xef53L, 0x58465342L, 0x9123683eL, 0xf2f52010L, 0x01021994L, 0x794c7630L);
    /** Before Linux 5.8, syncfs does not report failed writes. */
    private static final boolean IS_USABLE = !System.getProperty("os.version").matches("([234]|5\\.[0-7])\\..*");

    /** A file system. Its descriptor reports each write that has failed since it was opened. Any thread. */
    public static final class Volume {
        private final int descriptor;
        private int result;

        private Volume(final int descriptor) {
            this.descriptor = descriptor;
        }

        /** A failure is permanent, because the kernel reports it once, and it can concern a file of a later batch. */
        public synchronized void sync() throws IOException {
            if (result == 0) {
                result = LibC.call("syncfs", descriptor);
            }
            LibC.require(result, null);
        }

        private synchronized void close() {
            result = -EBADF;
            LibC.call("close", descriptor);
        }
    }

    private final Map<Long, Volume> byDevice = new HashMap<>();
    private DirectoryHandle lastDirectory;
    private Volume last;
    private long count;

    /** Returns the volume for an entry that will be written, or null if the entry needs its own fsync. */
    public Volume next(final DirectoryHandle directory) throws IOException {
        if (++count <= SINGLE_COUNT || !IS_USABLE) {
            return null;
        }
        if (!directory.equals(lastDirectory)) {
            last = byDevice.computeIfAbsent(
                    new TargetEntry(directory, null).existingState().device(), _ -> open(directory));
            lastDirectory = directory;
        }
        return last;
    }

    /** Returns whether a directory is on one of the usual file systems of Linux. */
    static boolean isLocal(final DirectoryHandle directory) {
        final long[] statfs = new long[STATFS_WORD_COUNT];
        return LibC.call("fstatfs", directory.descriptor(), MemorySegment.ofArray(statfs)) >= 0
                && TYPES.contains(statfs[0]);
    }

    private static Volume open(final DirectoryHandle directory) {
        if (!isLocal(directory)) {
            return null;
        }
        final int descriptor = LibC.call("openat", directory.descriptor(), new byte[] {'.'}, LibC.O_CLOEXEC);
        return descriptor < 0 ? null : new Volume(descriptor);
    }

    /** Makes all entries durable that got a volume. */
    public void sync() throws IOException {
        for (final Volume volume : byDevice.values()) {
            volume.sync();
        }
    }

    @Override
    public void close() {
        byDevice.values().forEach(Volume::close);
        byDevice.clear();
    }
}
