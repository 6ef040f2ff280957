package io.venation.file.internal;

import io.venation.file.internal.source.FileTreeWalk;
import io.venation.file.internal.source.LiveFile;
import java.nio.file.Path;
import java.util.StringJoiner;
import java.util.function.Consumer;

/** Chooses the mode of a copy, and reports the bits that it drops. A copy never permits more than its source. */
public final class CopiedModes {
    /** The bits that the copy of a file keeps. Setuid and setgid would grant the rights of the copy's owner. */
    public static final int FILE_BITS = 0777;
    /** The bits that the copy of a directory keeps. */
    public static final int DIRECTORY_BITS = 03777;
    /** In a directory with this bit, users can delete only their own entries. */
    public static final int STICKY = 01000;
    /** In a directory with this bit, new entries get the directory's group. */
    public static final int SETGID = 02000;

    private static final int SETUID = 04000;
    private static final int GROUP = 0070;
    private static final int OTHERS = 0007;
    private static final int ENTER = 0111;
    private static final int NOT_OWNER = 0077;
    private static final int NOT_OWNER_WRITE = 0022;
    private static final String NO_PRIVILEGE = "a copy never grants the rights of its owner or group";

    private final Consumer<String> onWarning;
    private long narrowedCount;

    /**
     * Creates the rules for one target.
     *
     * @param onWarning receives one line for each entry that loses a bit.
     */
    public CopiedModes(final Consumer<String> onWarning) {
        this.onWarning = onWarning;
    }

    /** Logs a warning for a caller that has no consumer of its own. */
    public static void log(final String warning) {
        System.getLogger("io.venation.file").log(System.Logger.Level.WARNING, warning);
    }

    /** Returns the mode for the copy of the file that a walk has just read. */
    public int ofFile(final FileTreeWalk walk, final LiveFile file) {
        final int mode = file.state().mode();
        return mode == (file.modeWithoutAcl() & FILE_BITS)
                ? mode
                : ofFile(walk.path(), ofSource(walk.path(), mode, file.modeWithoutAcl()));
    }

    /** Returns the mode for the copy of the current directory of a walk. */
    public int ofDirectory(final FileTreeWalk walk) {
        final int mode = walk.state().mode();
        return mode == (walk.directoryMode() & FILE_BITS)
                ? mode
                : ofDirectory(walk.path(), ofSource(walk.path(), mode, walk.directoryMode()));
    }

    private int ofSource(final Path path, final int mode, final int kept) {
        if (kept != mode) {
            onWarning.accept("%s: mode %03o becomes %03o, because a copy does not keep the access control list"
                    .formatted(RawPath.printable(path), mode, kept));
        }
        return kept;
    }

    /** Returns the mode for the copy of a file. */
    public int ofFile(final Path path, final int mode) {
        final String reason = (mode & (SETUID | SETGID)) == 0 ? "only directories keep this bit" : NO_PRIVILEGE;
        return report(path, mode, mode & FILE_BITS, reason);
    }

    /** Returns the mode for the copy of a directory. */
    public int ofDirectory(final Path path, final int mode) {
        return report(path, mode, mode & DIRECTORY_BITS, NO_PRIVILEGE);
    }

    /** Returns whether group and others have different rights, so that a change of the group can give a user more. */
    public static boolean dependsOnGroup(final int mode) {
        return forAnyGroup(mode) != mode;
    }

    /**
     * Returns the mode for a copy whose group can differ from that of its source. A user can then move from the group to the others, or
     * back, so both keep only the rights that both have: 640 and 604 become 600.
     */
    public static int forAnyGroup(final int mode) {
        final int common = mode & (mode >> 3) & OTHERS;
        return (mode & ~NOT_OWNER) | (common << 3) | common;
    }

    /** Counts an entry for {@link #reportNarrowed} if it loses rights with its group, and returns the mode that it keeps. */
    public int countNarrowed(final int mode, final int kept) {
        narrowedCount += kept == mode ? 0 : 1;
        return kept;
    }

    /** Passes one warning for all entries that were counted since the last call. */
    public void reportNarrowed() {
        if (narrowedCount > 0) {
            onWarning.accept("mode of " + narrowedCount + (narrowedCount == 1 ? " entry" : " entries")
                    + " narrowed (as from 640 to 600), because the copy can have another group than its source."
                    + " If that group may have the same rights, add --keep-modes");
        }
        narrowedCount = 0;
    }

    /** Returns the mask for the entries of a target that keeps its mode. It excludes the users who cannot enter the source. */
    public int maskInside(final Path target, final int targetMode, final int sourceMode) {
        if (targetMode != sourceMode) {
            onWarning.accept(("%s: keeps mode %03o instead of %03o, because it is shared or its mode cannot be changed."
                            + " For an exact copy, choose a new directory")
                    .formatted(RawPath.printable(target), targetMode, sourceMode));
        }
        final int denied = ENTER & ~sourceMode;
        return ~(((denied & GROUP) == 0 ? 0 : GROUP) | ((denied & OTHERS) == 0 ? 0 : OTHERS));
    }

    /** Returns whether a directory is made for the files of several users, as {@code /tmp} is. */
    public static boolean isCommon(final int mode) {
        return (mode & STICKY) != 0 && (mode & NOT_OWNER_WRITE) != 0;
    }

    /** Returns only the permission bits of a directory. Without sticky, other users who can write could delete any file, so they cannot. */
    public static int plain(final int mode) {
        return mode & FILE_BITS & ~((mode & STICKY) == 0 ? 0 : NOT_OWNER_WRITE);
    }

    /** Returns the mode of an existing directory without the rights that a source denies to other users. */
    public static int narrowed(final int existing, final int source) {
        return (existing & (source | ~NOT_OWNER)) | (source & STICKY);
    }

    /** Returns the warning for directories on which a file system has not set sticky or setgid. */
    public static String refusedBits(final long directoryCount) {
        return "sticky or setgid dropped from " + directoryCount + (directoryCount == 1 ? " directory" : " directories")
                + ": the target's system does not allow these bits, or the user is not in the directory's group";
    }

    private int report(final Path path, final int mode, final int kept, final String reason) {
        if (kept != mode) {
            onWarning.accept("%s: %s dropped (mode %03o becomes %03o), because %s"
                    .formatted(RawPath.printable(path), names(mode & ~kept), mode, kept, reason));
        }
        return kept;
    }

    private static String names(final int bits) {
        final StringJoiner names = new StringJoiner(" and ");
        if ((bits & SETUID) != 0) {
            names.add("setuid");
        }
        if ((bits & SETGID) != 0) {
            names.add("setgid");
        }
        if ((bits & STICKY) != 0) {
            names.add("sticky");
        }
        return names.toString();
    }
}
