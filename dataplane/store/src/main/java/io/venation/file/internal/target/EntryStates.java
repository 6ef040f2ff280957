package io.venation.file.internal.target;

import io.venation.file.internal.EntryState;
import io.venation.file.internal.Owner;
import java.nio.file.attribute.FileTime;

/** Compares the state of an entry at the target with the wanted one. */
public final class EntryStates {
    private EntryStates() {}

    public static boolean isFile(final EntryState state) {
        return state.type() == EntryState.Type.FILE;
    }

    public static boolean isDirectory(final EntryState state) {
        return state.type() == EntryState.Type.DIRECTORY;
    }

    public static boolean isLink(final EntryState state) {
        return state.type() == EntryState.Type.LINK;
    }

    /** Null stands for any owner. */
    public static boolean hasOwner(final EntryState state, final Owner wanted) {
        return wanted == null || (wanted.uid() == state.uid() && wanted.gid() == state.gid());
    }

    /** Null stands for any time. */
    public static boolean hasTime(final EntryState state, final FileTime wanted) {
        return wanted == null || state.modified().equals(wanted.toInstant());
    }

    /** Compares all but the change time and the links, which a rename or a new hard link changes. {@code other} can be null. */
    public static boolean isSameFile(final EntryState state, final EntryState other) {
        return other != null
                && state.inode() == other.inode()
                && state.device() == other.device()
                && state.type() == other.type()
                && state.size() == other.size()
                && state.mode() == other.mode()
                && state.uid() == other.uid()
                && state.gid() == other.gid()
                && state.modified().equals(other.modified());
    }
}
