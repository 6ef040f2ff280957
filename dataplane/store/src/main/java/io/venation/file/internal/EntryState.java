package io.venation.file.internal;

import java.time.Instant;
import java.time.temporal.ChronoField;

/**
 * Contains the attributes of an entry of a source at one moment, from one system call.
 *
 * @param type      of the entry itself, not of the target of a link.
 * @param size      bytes.
 * @param mode      permission bits with sticky, setgid and setuid.
 * @param modified  time of the last change of the content.
 * @param changed   time of the last change of content or attributes.
 * @param device    identifies the file system: the major number in the high half, the minor number in the low half.
 * @param inode     identifies the entry in its file system.
 * @param linkCount number of its names.
 * @param uid       owner, unsigned.
 * @param gid       group, unsigned.
 */
public record EntryState(
        Type type,
        long size,
        int mode,
        Instant modified,
        Instant changed,
        long device,
        long inode,
        int linkCount,
        int uid,
        int gid) {
    /** The longest time in which a file system gives two writes the same timestamp. */
    public static final long CLOCK_TICK_MS = 20;

    /** Types of entries. */
    public enum Type {
        /** A regular file. */
        FILE,
        /** A directory. */
        DIRECTORY,
        /** A symbolic link. */
        LINK,
        /** A FIFO, socket or device. */
        SPECIAL
    }

    /** Returns whether the entry was written so recently that another write could leave its times unchanged. */
    public boolean mayChangeUnseen() {
        // A time without a fraction is from a file system that counts in steps of one or two seconds.
        return hasChangedWithin(CLOCK_TICK_MS + (changed.get(ChronoField.NANO_OF_SECOND) == 0 ? 2_000 : 0));
    }

    public boolean hasChangedWithin(final long durationMs) {
        final Instant now = Instant.now();
        return !changed.isAfter(now) && changed.isAfter(now.minusMillis(durationMs));
    }
}
