package io.venation.file.internal.target;

import static io.venation.file.internal.target.EntryStates.isDirectory;

import io.venation.file.internal.EntryState;
import io.venation.file.internal.Failures;
import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Deletes the entries of a copy that its source lacks, in steps. It keeps protected entries, temporary files, mounts, and the
 * directories that contain them, and reports the last two. It follows no symbolic link and holds no list of names. One thread.
 */
public final class SurplusEntries implements AutoCloseable {
    private static final int STEP_COUNT = 256;

    private static final class Level {
        byte[] path;
        DirectoryHandle directory;
        long device;
        long mountId;
        DirectoryStream<Path> stream;
        Iterator<Path> names;
        int mode = DirectoryModes.WRITABLE;
        boolean isWritable;
        boolean keepsEntries;
        /** The directory in its parent, or null if it stays. */
        TargetEntry surplus;
    }

    private final CopiedEntries entries;
    private final boolean isDryRun;
    private final Consumer<byte[]> onEmptied;
    private final Deque<Level> levels = new ArrayDeque<>();
    private long deletedCount;
    /** Surplus entries beyond the limit. */
    private long sparedCount;

    /** {@code onEmptied} receives each directory in which no entry stays. */
    public SurplusEntries(
            final DirectoryHandle root,
            final CopiedEntries entries,
            final boolean isDryRun,
            final Consumer<byte[]> onEmptied)
            throws IOException {
        this.onEmptied = onEmptied;
        this.entries = entries;
        this.isDryRun = isDryRun;
        final byte[] top = {};
        if (!entries.isKept(top) || entries.isListed(top)) {
            enter(top, root.below(RawPath.relative(entries.locateDirectory(top))), null);
        }
    }

    /** Does a part of the work, and returns whether all is done. */
    public boolean step() {
        for (int i = 0; i < STEP_COUNT && !levels.isEmpty(); i++) {
            final Level level = levels.element();
            byte[] path = level.path;
            try {
                if (hasNext(level)) {
                    final Path name = level.names.next().getFileName();
                    path = PathBytes.below(level.path, RawPath.name(name));
                    visit(level, path, new TargetEntry(level.directory, name));
                } else {
                    leave();
                    if (!level.keepsEntries) {
                        onEmptied.accept(path);
                    }
                    if (level.surplus != null) {
                        delete(path, level.surplus);
                    }
                }
            } catch (final NoSuchFileException _) {
                // another process has removed it
            } catch (final IOException e) {
                keepParents();
                entries.report(path, new IOException(Failures.REFUSED + Failures.reason(e) + ")", e));
            }
        }
        if (levels.isEmpty() && sparedCount > 0) {
            final String text =
                    Failures.LIMITED + sparedCount + (sparedCount == 1 ? " surplus entry" : " surplus entries")
                            + ": raise the limit. A dry run without the limit lists all";
            sparedCount = 0;
            entries.report(new byte[0], new IOException(text));
        }
        return levels.isEmpty();
    }

    private static boolean hasNext(final Level level) throws IOException {
        try {
            return level.names.hasNext();
        } catch (final DirectoryIteratorException e) {
            level.names = List.<Path>of().iterator();
            throw e.getCause();
        }
    }

    private void visit(final Level level, final byte[] path, final TargetEntry entry) throws IOException {
        final boolean isKept = entries.isKept(path);
        if ((isKept && !entries.isListed(path)) || entry.name().toString().startsWith(PathBytes.PREFIX)) {
            spare(level);
            return;
        }
        final EntryState state = entry.existingState();
        if ((isKept ? !isDirectory(state) : entries.isKept(state))
                || entries.options().protection.test(path, isDirectory(state))) {
            spare(level);
        } else if ((isDirectory(state) && state.device() != level.device) || entry.mountId() != level.mountId) {
            keepParents();
            entries.options()
                    .onWarning
                    .accept(path, "is a mount point or subvolume at the target, so --delete removes nothing there");
        } else if (isKept) {
            keepParents();
            enter(path, level.directory.directory(entry.name()), null);
        } else if (isDirectory(state)) {
            enter(path, level.directory.directory(entry.name()), entry);
        } else {
            delete(path, entry);
        }
    }

    /** Keeps a directory because of an entry in it. */
    private void spare(final Level level) {
        if (level.surplus != null) {
            entries.options()
                    .onWarning
                    .accept(level.path, "is not deleted, because it contains an excluded or temporary entry");
        }
        keepParents();
    }

    private void keepParents() {
        for (final Level level : levels) {
            level.surplus = null;
            level.keepsEntries = true;
        }
    }

    private void delete(final byte[] path, final TargetEntry entry) throws IOException {
        if (deletedCount == entries.options().deleteLimit) {
            sparedCount++;
            levels.element().keepsEntries = true;
            return;
        }
        if (!isDryRun) {
            allowWriting(levels.element());
            Files.delete(entry.place());
        }
        deletedCount++;
        entries.options().onDeleted.accept(path);
    }

    private static void allowWriting(final Level level) throws IOException {
        if (!level.isWritable) {
            level.mode = DirectoryModes.allowWriting(level.directory);
            level.isWritable = true;
        }
    }

    @SuppressWarnings("StreamResourceLeak") // leave() closes it
    private void enter(final byte[] path, final DirectoryHandle directory, final TargetEntry surplus)
            throws IOException {
        final Level level = new Level();
        level.path = path;
        level.directory = directory;
        level.surplus = surplus;
        levels.push(level);
        try {
            final TargetEntry self = new TargetEntry(directory, null);
            level.device = self.existingState().device();
            level.mountId = self.mountId();
            if (surplus != null && !isDryRun) {
                allowWriting(level);
            }
            level.stream = Files.newDirectoryStream(directory.place());
            level.names = level.stream.iterator();
        } catch (final IOException e) {
            leave();
            throw e;
        }
    }

    private void leave() throws IOException {
        final Level level = levels.pop();
        try (DirectoryHandle directory = level.directory) {
            CloseHelper.quietClose(level.stream);
            if (level.mode != DirectoryModes.WRITABLE) {
                directory.setMode(level.mode);
            }
        }
    }

    @Override
    public void close() {
        while (!levels.isEmpty()) {
            CloseHelper.quietClose(this::leave);
        }
    }
}
