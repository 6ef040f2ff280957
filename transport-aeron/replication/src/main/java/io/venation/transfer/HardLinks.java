package io.venation.transfer;

import io.venation.file.internal.EntryState;
import java.util.HashMap;
import java.util.Map;

/** Remembers the first name of each file with several names, until the walk has met all of them. One thread: the sending agent. */
final class HardLinks {
    /** Includes the stamp, because a new file can get the inode of one that was removed during the walk. */
    private record Identity(long device, long inode, long stamp) {
        Identity(final EntryState state) {
            this(state.device(), state.inode(), FileStamp.of(state));
        }
    }

    private static final class Original {
        final byte[] path;
        int unseenCount;

        Original(final byte[] path, final int unseenCount) {
            this.path = path;
            this.unseenCount = unseenCount;
        }
    }

    private final Map<Identity, Original> originals = new HashMap<>();

    void add(final byte[] path, final EntryState state) {
        if (state.linkCount() > 1) {
            originals.put(new Identity(state), new Original(path, state.linkCount() - 1));
        }
    }

    /** Counts a further name of a file, and returns its first one. Returns null if the file was not added. */
    byte[] takeOriginal(final EntryState state) {
        final Original original = state.linkCount() > 1 ? originals.get(new Identity(state)) : null;
        if (original == null) {
            return null;
        }
        if (--original.unseenCount == 0) {
            originals.remove(new Identity(state));
        }
        return original.path;
    }
}
