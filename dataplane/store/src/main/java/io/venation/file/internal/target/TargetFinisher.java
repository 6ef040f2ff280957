package io.venation.file.internal.target;

import static io.venation.file.internal.target.EntryStates.hasOwner;
import static io.venation.file.internal.target.EntryStates.hasTime;
import static io.venation.file.internal.target.EntryStates.isDirectory;
import static io.venation.file.internal.target.EntryStates.isLink;
import static io.venation.file.internal.target.EntryStates.isSameFile;

import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Failures;
import io.venation.file.internal.Owner;
import io.venation.file.internal.RawPath;
import io.venation.store.internal.LibC;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Applies the {@link DeferredEntry deferred entries} of a copy when its files are in place: files that replace directories, links, and last
 * the attributes of directories. One thread.
 */
public final class TargetFinisher implements AutoCloseable {
    public static final String IS_DIRECTORY = "is a directory, but the source has none there: move it away first";
    public static final String HAS_CONTENTS =
            "is a directory with contents, but the source has none there: move it away first, or use --delete";
    public static final String KEEPS_CONTENTS =
            "is a directory whose contents were not deleted, but the source has none there: move it away first";
    /** Entries that one call of {@link #step} reads. */
    private static final int STEP_COUNT = 16;

    private static final int EIO = 5;

    private final DirectoryHandle root;
    private final DirectoryCursor cursor;
    private final DirectoryCursor originals;
    private final TemporaryRecord temporaries;
    private final CopiedEntries entries;
    private final Volumes volumes;
    private final Set<DeferredEntry.Kind> present = new HashSet<>();
    private final Deque<DeferredEntry.Kind> passes = new ArrayDeque<>(List.of(
            DeferredEntry.Kind.FILE,
            DeferredEntry.Kind.LINK,
            DeferredEntry.Kind.HARD_LINK,
            DeferredEntry.Kind.DIRECTORY));
    private DataInputStream replayed;
    private long refusedModeCount;

    public TargetFinisher(
            final DirectoryHandle root,
            final TemporaryRecord temporaries,
            final CopiedEntries entries,
            final Volumes volumes) {
        this.root = root;
        this.temporaries = temporaries;
        this.entries = entries;
        this.volumes = volumes;
        cursor = new DirectoryCursor(root);
        originals = new DirectoryCursor(root);
    }

    public void defer(final DeferredEntry entry) throws IOException {
        present.add(entry.kind);
        entry.write(temporaries.out());
    }

    public long refusedModeCount() {
        return refusedModeCount;
    }

    /** Does a part of the work, and returns whether all is done. */
    public boolean step() throws IOException {
        for (int i = 0; i < STEP_COUNT && !passes.isEmpty(); i++) {
            final DeferredEntry.Kind kind = passes.element();
            if (replayed == null) {
                replayed = temporaries.in();
                if (kind == DeferredEntry.Kind.DIRECTORY) {
                    temporaries.removeRecord(); // a later removal would change the root's time
                }
            }
            final DeferredEntry entry = present.contains(kind) ? DeferredEntry.read(replayed) : null;
            if (entry == null) {
                replayed = null;
                passes.remove();
            } else if (entry.kind == kind) {
                apply(entry);
            }
        }
        return passes.isEmpty();
    }

    private void apply(final DeferredEntry entry) {
        try {
            switch (entry.kind) {
                case FILE -> placeFile(entry);
                case LINK -> makeLink(entry);
                case HARD_LINK -> makeHardLink(entry);
                case DIRECTORY -> endDirectory(entry.relative, entry.mode, entry.modified, entry.owner);
                case READ_ONLY -> throw new AssertionError("it has no pass");
            }
        } catch (final IOException e) {
            entries.fail(entry.relative, e);
        }
    }

    private void placeFile(final DeferredEntry entry) throws IOException {
        final TargetEntry file = cursor.require(entries.locateFile(entry.relative));
        final TargetEntry temporary = file.sibling(RawPath.relative(entry.text));
        final EntryState before = temporary.state();
        if (before != null) { // otherwise the file was abandoned
            try {
                replace(temporary, file);
                entries.onLinked(entry.relative, before, file.state());
            } catch (final IOException e) {
                entries.onDropped(before.size());
                throw e;
            } finally {
                Files.deleteIfExists(temporary.place());
            }
        }
    }

    private void makeLink(final DeferredEntry entry) throws IOException {
        final TargetEntry link = cursor.require(entries.locate(entry.relative));
        final EntryState there = link.state();
        if (there != null
                && isLink(there)
                && hasOwner(there, entry.owner)
                && Arrays.equals(RawPath.linkText(link.place()), entry.text)
                && (hasTime(there, entry.modified) || (there.linkCount() == 1 && trySetTime(link, entry.modified)))) {
            return;
        }
        final TargetEntry temporary = link.sibling(temporaries.next());
        try {
            DirectoryHandle.createLink(temporary.place(), entry.text);
        } catch (final IOException e) { // rclone has no links and returns EIO, which would end the copy
            throw Failures.reason(e).contains(LibC.text(EIO)) && !Volumes.isLocal(link.directory())
                    ? new KindConflict("is a symbolic link, which this file system cannot create")
                    : e;
        }
        try {
            entries.losses().countUnless(entries.losses().attempt(() -> temporary.setTime(entry.modified)));
            final IOException refusal = temporary.trySetOwner(entry.owner);
            replace(temporary, link);
            if (refusal != null) {
                throw refusal;
            }
        } catch (final IOException e) {
            Files.deleteIfExists(temporary.place());
            throw e;
        }
    }

    private static boolean trySetTime(final TargetEntry link, final FileTime modified) {
        try {
            link.setTime(modified);
            return true;
        } catch (final IOException _) {
            return false;
        }
    }

    private void makeHardLink(final DeferredEntry entry) throws IOException {
        final EntryState before = originals.tryState(entries.locate(entry.text));
        requireVerified(entry.text, before);
        final TargetEntry link = cursor.require(entries.locate(entry.relative));
        if (isSameFile(before, link.state())) {
            return;
        }
        final TargetEntry temporary = link.sibling(temporaries.next());
        Files.createLink(
                temporary.place(), originals.find(entries.locate(entry.text)).place());
        try {
            requireVerified(entry.text, temporary.state());
            replace(temporary, link);
        } finally {
            Files.deleteIfExists(temporary.place());
        }
        entries.onLinked(entry.text, before, link.state());
    }

    private void requireVerified(final byte[] relative, final EntryState state) throws IOException {
        if (!entries.isVerified(relative, state)) {
            throw new IOException("is a hard link to " + RawPath.printable(relative) + ", which was not copied");
        }
    }

    private void replace(final TargetEntry temporary, final TargetEntry entry) throws IOException {
        final EntryState there = entry.state();
        if (there != null && isDirectory(there)) {
            if (!entries.options().replacesKinds) {
                throw new KindConflict(IS_DIRECTORY);
            }
            try {
                Files.delete(entry.place());
            } catch (final DirectoryNotEmptyException _) {
                throw new KindConflict(entries.deletes() ? KEEPS_CONTENTS : HAS_CONTENTS);
            }
        }
        temporary.renameTo(entry.name());
    }

    /** Sets the attributes that differ. The directory is durable after {@link Volumes#sync}. */
    public void endDirectory(final byte[] relative, final int mode, final FileTime modified, final Owner owner)
            throws IOException {
        final TargetEntry entry = cursor.require(entries.locateDirectory(relative));
        final EntryState there = entry.state();
        if (there == null || !isDirectory(there)) {
            throw entries.failure(relative, new KindConflict("is not a directory any more: move it away first"));
        }
        final int keptMode = mode & CopiedModes.DIRECTORY_BITS;
        if (there.mode() == keptMode
                && hasTime(there, modified)
                && hasOwner(there, owner)
                && entries.isDurable(relative, there)) {
            return;
        }
        // Open the channel first, because the new mode can forbid reading.
        try (DirectoryHandle directory = entry.directory().below(entry.name());
                FileChannel channel = volumes.next(directory) == null ? FileChannel.open(directory.place()) : null) {
            final TargetEntry self = new TargetEntry(directory, null);
            try {
                final boolean hasTime =
                        hasTime(there, modified) || entries.losses().attempt(() -> self.setTime(modified));
                final IOException refusal = hasOwner(there, owner) ? null : self.trySetOwner(owner);
                final int permitted = self.permittedMode(keptMode, owner);
                final long refusedBefore = refusedModeCount;
                entries.losses()
                        .attempt(() -> refusedModeCount += DirectoryModes.applyMode(directory, permitted) ? 0 : 1);
                final boolean isModeLost = refusedModeCount == refusedBefore
                        && ((directory.mode() ^ keptMode) & CopiedModes.FILE_BITS) != 0;
                entries.losses().countUnless(hasTime && !isModeLost);
                if (refusal != null) {
                    throw refusal;
                }
            } finally {
                if (channel != null) {
                    channel.force(true);
                }
            }
            entries.onDirectory(relative, self);
        }
    }

    /** If the work is not done, removes the waiting files and gives read-only directories their modes back. */
    @Override
    public void close() throws IOException {
        try (cursor;
                originals) {
            if (!passes.isEmpty()) {
                undo(DeferredEntry.Kind.FILE);
                undo(DeferredEntry.Kind.READ_ONLY);
            }
        }
    }

    private void undo(final DeferredEntry.Kind kind) throws IOException {
        final DataInputStream in = temporaries.in();
        for (DeferredEntry entry = DeferredEntry.read(in);
                entry != null && present.contains(kind);
                entry = DeferredEntry.read(in)) {
            if (entry.kind == kind && kind == DeferredEntry.Kind.FILE) {
                Files.deleteIfExists(cursor.find(entries.locateFile(entry.relative))
                        .sibling(RawPath.relative(entry.text))
                        .place());
            } else if (entry.kind == kind) {
                try (DirectoryHandle directory =
                        root.below(RawPath.relative(entries.locateDirectory(entry.relative)))) {
                    directory.setMode(entry.mode);
                }
            }
        }
    }
}
