package io.venation.file.internal.target;

import io.venation.file.FileTreeException;
import io.venation.file.FileTreeImporter;
import io.venation.file.OmittedEntries;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.Failures;
import io.venation.file.internal.FileState;
import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.SourceMark;
import io.venation.file.internal.source.SourcePaths;
import io.venation.frame.LatticeFrame;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryLimits;
import io.venation.object.DirectoryReader;
import io.venation.object.ObjectReader;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Writes objects of a store as files and file trees, with the attributes that a {@link FileTreeImporter} has stored. Each
 * file appears complete under its name or not at all. Nothing is written outside the target or through a symbolic link.
 *
 * <p>One thread: that of the readers.
 */
public final class FileTreeRestorer {
    private static final int BATCH_COUNT = 16;
    private static final long ROOM_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int PRIVATE_FILE = 0600;
    private static final int OWNER_ALL = 0700;
    /** FAT rounds the time of a file to so many seconds. */
    private static final int TIME_STEP_SECONDS = 2;

    private final ObjectReader files;
    private final DirectoryReader directories;
    private final DirectoryLimits limits;
    private final LongConsumer progress;
    private final Consumer<String> onWarning;
    private final CopiedModes modes;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(BATCH_COUNT * LatticeFrame.LENGTH);
    private final ByteBuffer[] payloads = new ByteBuffer[BATCH_COUNT];
    private final Deque<Level> levels = new ArrayDeque<>();
    /** Null if the first failure ends a restore. */
    private OmittedEntries omitted;

    private boolean keepsModes;
    private boolean isComplete;
    private long byteCount;
    private long fileCount;
    /** Whether the target contains the files of an earlier restore. */
    private boolean isResumed;
    /** The bits that the entries of the top directory can keep. They protect the copy if the target cannot. */
    private int topEntryMask;

    /** An open directory with its remaining entries, and the attributes that it gets at the end. */
    private record Level(byte[] path, DirectoryEntry.Directory directory, Iterator<DirectoryEntry> entries) {}

    /**
     * Contains the totals of a restore.
     *
     * @param bytes of all files.
     * @param files number of files.
     */
    public record Restored(long bytes, long files) {}

    /**
     * Creates a restorer.
     *
     * @param files       reads files.
     * @param directories reads directories of the same source.
     * @param limits      of the file trees.
     * @param progress    called about every hundred kilobytes with the number of bytes so far.
     * @param onWarning   receives a line if entries lose bits of their modes.
     */
    public FileTreeRestorer(
            final ObjectReader files,
            final DirectoryReader directories,
            final DirectoryLimits limits,
            final LongConsumer progress,
            final Consumer<String> onWarning) {
        this.onWarning = onWarning;
        modes = new CopiedModes(onWarning);
        this.files = files;
        this.directories = directories;
        this.limits = limits;
        this.progress = progress;
        for (int i = 0; i < BATCH_COUNT; i++) {
            payloads[i] = bytes.slice(i * LatticeFrame.LENGTH, LatticeFrame.LENGTH);
        }
    }

    /**
     * Lets {@link #restoreDirectory} continue after an entry that the target cannot take. Such a restore can be repeated.
     *
     * @param omitted receives these entries.
     */
    public void continueAfterFailures(final OmittedEntries omitted) {
        this.omitted = omitted;
    }

    /** Restores the rights of the group, although a store does not record which group had them. */
    public void keepModes() {
        keepsModes = true;
    }

    private int permitted(final int mode) {
        return keepsModes ? mode : CopiedModes.forAnyGroup(mode);
    }

    private int finalMode(final int mode) {
        return modes.countNarrowed(mode, permitted(mode));
    }

    /**
     * Writes a file.
     *
     * @param root   of a file.
     * @param mode   permission bits from the entry of its directory or snapshot. Without them, only the owner can access the file.
     * @param target result of {@link SourcePaths#fileTarget}.
     * @return the totals.
     * @throws FileTreeException if a write fails.
     * @throws io.venation.object.ObjectDamageException if a frame is missing or damaged; the target is then unchanged.
     */
    public Restored restoreFile(final Digest root, final OptionalInt mode, final Path target) {
        TemporaryRecord.removeAbandoned(target.getParent());
        return restore(target.getParent(), RawPath.name(target), true, (tree, committer) -> {
            files.open(root);
            writeFile(
                    tree,
                    committer,
                    RawPath.name(target),
                    files.length(),
                    mode.isPresent() ? mode.getAsInt() : privateMode(target),
                    FileTime.from(Instant.now()));
            finish(tree, committer);
        });
    }

    private static int privateMode(final Path target) throws IOException {
        return Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)
                ? FileState.of(target, LinkOption.NOFOLLOW_LINKS).mode() & OWNER_ALL
                : PRIVATE_FILE;
    }

    /**
     * Writes a file tree.
     *
     * @param root   of a directory.
     * @param mode   from the entry of its directory or snapshot. Without it, only the owner can access the target. Other users gain no
     *     rights to a target that the caller has created. If the target must keep its mode, its entries are restricted instead.
     * @param target result of {@link SourcePaths#target}: a new or empty directory, so that the result equals the
     *     stored file tree, or the target of an earlier restore of the same root that ended early.
     * @return the totals.
     * @throws FileTreeException if the target has entries, or if the file tree contains an ordered map, which cannot be
     *     restored as a file; nothing was written then. Also if a write fails, or if a file of an earlier restore has changed.
     * @throws io.venation.object.ObjectDamageException if a frame is missing or damaged; earlier files stay.
     */
    public Restored restoreDirectory(final Digest root, final OptionalInt mode, final Path target) {
        new FileTreeCheck(directories, limits).require(root);
        final SourceMark origin = new SourceMark(root.toBytes(), false);
        isResumed = prepareTarget(target, origin);
        final boolean isProvided = Files.exists(target) && !origin.isMarked(target);
        final int sourceMode = finalMode(modes.ofDirectory(target, mode.orElse(OWNER_ALL)));
        return restore(target, new byte[0], false, (tree, committer) -> {
            final boolean setsTopMode = tree.tryBegin(sourceMode);
            topEntryMask = setsTopMode
                    ? ~0
                    : modes.maskInside(target, FileState.of(target).mode(), sourceMode);
            origin.mark(target);
            levels.clear();
            levels.push(new Level(new byte[0], null, entries(root)));
            while (!levels.isEmpty()) {
                final Level level = levels.element();
                if (level.entries.hasNext()) {
                    step(tree, committer, level, level.entries.next());
                } else {
                    levels.pop();
                    if (level.directory != null) {
                        tree.deferDirectory(
                                level.path,
                                finalMode(modes.ofDirectory(
                                        RawPath.relative(level.path), limited(level.directory.mode()))),
                                FileTime.from(level.directory.modified()));
                    }
                }
            }
            finish(tree, committer);
            if (isComplete) {
                origin.unmark(target); // needs the right to write, which the mode can deny
            }
            if (setsTopMode) {
                final int present = FileState.of(target).mode();
                tree.endRoot(
                        isProvided
                                ? CopiedModes.narrowed(sourceMode, present) | (present & CopiedModes.SETGID)
                                : sourceMode);
            }
        });
    }

    /** Returns the mode for an entry of the innermost open directory. */
    private int limited(final int mode) {
        return levels.size() == 1 ? mode & topEntryMask : mode;
    }

    /** Removes temporary files, and returns whether the target has entries. They must be from a restore of the same root. */
    private static boolean prepareTarget(final Path target, final SourceMark origin) {
        TemporaryRecord.removeAbandoned(target);
        try {
            final boolean hasEntries = !DirectoryHandle.isEmpty(target);
            if (hasEntries && !origin.isMarked(target)) {
                throw new FileTreeException(RawPath.printable(target)
                        + ": is not empty, and its files would mix with the restored ones: choose a new directory");
            }
            return hasEntries;
        } catch (final NoSuchFileException e) {
            return false; // the restore creates it
        } catch (final IOException e) {
            throw Failures.at(target, e);
        }
    }

    private interface Work {
        void run(TargetFileTree tree, FileCommitter committer) throws IOException;
    }

    private Restored restore(final Path folder, final byte[] top, final boolean isFile, final Work work) {
        byteCount = 0;
        fileCount = 0;
        isComplete = true;
        final TargetOptions options =
                isFile || omitted == null ? TargetOptions.refusing() : TargetOptions.keepingKinds(this::onFailure);
        options.onWarning((_, text) -> onWarning.accept(text));
        try (TargetFileTree tree = new TargetFileTree(folder, top, isFile, null, options);
                FileCommitter committer = new FileCommitter()) {
            work.run(tree, committer);
            modes.reportNarrowed();
            if (tree.refusedModeCount() > 0) {
                onWarning.accept(CopiedModes.refusedBits(tree.refusedModeCount()));
            }
            return new Restored(byteCount - tree.droppedBytes(), fileCount - tree.droppedCount());
        } catch (final IOException e) {
            throw Failures.at(folder, e);
        }
    }

    private void onFailure(final byte[] relative, final FileTreeException failure) {
        isComplete = false;
        omitted.fail(relative, Failures.reason(failure.getCause()));
    }

    private void finish(final TargetFileTree tree, final FileCommitter committer) throws IOException {
        while (!committer.isDone()) {
            LockSupport.parkNanos(ROOM_WAIT_NS);
        }
        committer.close();
        while (!tree.finish()) {
            progress.accept(byteCount);
        }
    }

    private Iterator<DirectoryEntry> entries(final Digest root) {
        final List<DirectoryEntry> entries = new ArrayList<>();
        directories.open(root);
        directories.forEach(entries::add);
        return entries.iterator();
    }

    private void step(
            final TargetFileTree tree, final FileCommitter committer, final Level level, final DirectoryEntry entry)
            throws IOException {
        final byte[] path = PathBytes.below(level.path, entry.name().bytes());
        if (isResumed) {
            requireUnchanged(tree, path, entry);
        }
        switch (entry) {
            case final DirectoryEntry.File file -> {
                files.open(file.root());
                if (files.length() != file.length()) {
                    throw new FileTreeException(RawPath.printable(path) + ": its root has " + files.length()
                            + " bytes, but its directory entry has " + file.length());
                }
                writeFile(tree, committer, path, file.length(), limited(file.mode()), FileTime.from(file.modified()));
            }
            case final DirectoryEntry.Directory directory -> {
                tree.makeDirectory(path, permitted(limited(directory.mode())));
                levels.push(new Level(path, directory, entries(directory.root())));
            }
            case DirectoryEntry.Tree _ -> throw new AssertionError("there was none before");
            case final DirectoryEntry.Link link ->
                tree.deferLink(path, link.text().bytes(), FileTime.from(link.modified()));
        }
    }

    /** Refuses to replace a file whose kind, length or time differs from the entry. A user can have changed it. */
    private static void requireUnchanged(final TargetFileTree tree, final byte[] path, final DirectoryEntry entry) {
        final BasicFileAttributes there = tree.attributes(path);
        final boolean isUnchanged = there == null
                || switch (entry) {
                    case final DirectoryEntry.File file ->
                        there.size() == file.length()
                                && Duration.between(there.lastModifiedTime().toInstant(), file.modified())
                                                .abs()
                                                .toSeconds()
                                        <= TIME_STEP_SECONDS;
                    case DirectoryEntry.Link _ -> there.isSymbolicLink();
                    default -> there.isDirectory();
                };
        if (!isUnchanged) {
            throw new FileTreeException(
                    RawPath.printable(path) + ": has changed since an earlier restore: move it away first");
        }
    }

    private void writeFile(
            final TargetFileTree tree,
            final FileCommitter committer,
            final byte[] path,
            final long length,
            final int mode,
            final FileTime modified)
            throws IOException {
        while (!committer.hasRoom()) {
            LockSupport.parkNanos(ROOM_WAIT_NS);
        }
        committer.check();
        final int keptMode = finalMode(modes.ofFile(RawPath.relative(path), mode));
        final FileSink sink = tree.beginFile(path, length);
        try {
            for (long offset = 0; offset < length; ) {
                final int count = files.read(offset, bytes.clear());
                final int frames = Math.ceilDiv(count, LatticeFrame.LENGTH);
                for (int i = 0; i < frames; i++) {
                    payloads[i].clear();
                }
                sink.write(payloads, frames);
                offset += count;
                byteCount += count;
                progress.accept(byteCount);
                if (sink.isForceDue()) {
                    committer.force(sink);
                }
            }
        } catch (final IOException | RuntimeException e) {
            sink.discard();
            throw e;
        }
        committer.commit(sink, keptMode, modified);
        fileCount++;
    }
}
