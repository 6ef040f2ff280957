package io.venation.file.internal.target;

import io.venation.file.internal.CopiedModes;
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
        return wanted == null || ((!wanted.hasUser() || wanted.uid() == state.uid()) && wanted.gid() == state.gid());
    }

    /** Returns the part of a mode that an entry may have with its present group. If {@code wanted} is null, that is the whole mode. */
    static int permittedMode(final EntryState state, final int mode, final Owner wanted) {
        return wanted == null || wanted.gid() == state.gid() ? mode : CopiedModes.forAnyGroup(mode);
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
