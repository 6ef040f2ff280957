package io.venation.file.internal.target;

import static io.venation.file.internal.target.EntryStates.hasOwner;
import static io.venation.file.internal.target.EntryStates.hasTime;
import static io.venation.file.internal.target.EntryStates.isDirectory;
import static io.venation.file.internal.target.EntryStates.isFile;
import static io.venation.file.internal.target.EntryStates.isLink;

import io.venation.file.FileTreeException;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Failures;
import io.venation.file.internal.Fingerprint;
import io.venation.file.internal.OpenDirectory;
import io.venation.file.internal.Owner;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.SourceMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.agrona.CloseHelper;
import org.agrona.collections.LongHashSet;

/**
 * Writes the files of one transfer or restore below a directory. Each write is relative to an {@link OpenDirectory}, so
 * nothing is written outside the directory or through a symbolic link, even if another process replaces directories.
 * Symbolic links and the metadata of directories are kept in the record of the {@link TemporaryFiles} and applied when
 * all files are in place. Until then, a new directory is private, and an existing one permits no more than its source.
 *
 * <p>One thread: that of the receiving agent or of the restore.
 */
public final class TargetFileTree implements AutoCloseable {
    /** The relative path of the source itself. */
    private static final byte[] SOURCE = {};
    /** A longer file gets its own fsync. */
    private static final long BATCHED_LENGTH_LIMIT = 1 << 20;

    private final DirectoryHandle root;
    private final byte[] top;
    private final boolean isFile;
    private final SourceMark origin;
    private final TemporaryRecord temporaries;
    private final CopiedEntries entries;
    private final DirectoryCursor cursor;
    /** For questions, which can run ahead of the writes. */
    private final DirectoryCursor lookups;

    private final Volumes volumes = new Volumes();
    private final TargetFinisher finisher;
    private final Set<ByteBuffer> failedDirectories = new HashSet<>();
    private final LongHashSet readOnlyDirectories = new LongHashSet();
    private SurplusEntries surplus;
    private BackgroundSync lastSync;
    /** Permissions of the root before it was made writable, or {@link DirectoryModes#WRITABLE}. */
    private int rootMode;

    private boolean isScanComplete;
    private boolean isRootDeferred;
    private boolean isFinished;
    private boolean isClosed;

    /**
     * Opens a root.
     *
     * @param root   absolute path of a directory, which is created if it does not exist.
     * @param top    path of the source's copy below the root; empty if the contents of the source go into the root
     *     itself.
     * @param isFile whether the source is a single file.
     * @param origin of the source, or null if the root does not belong to several sources.
     * @throws IOException   if the root cannot be created or written.
     * @throws FileTreeException if the source cannot have the name {@code top}.
     */
    public TargetFileTree(
            final Path root,
            final byte[] top,
            final boolean isFile,
            final SourceMark origin,
            final TargetOptions options)
            throws IOException {
        this.top = top;
        this.isFile = isFile;
        this.origin = origin;
        if (isFile || top.length > 0) {
            NewDirectories.create(root);
        } else {
            NewDirectories.create(root, DirectoryModes.PRIVATE_DIRECTORY);
        }
        this.root = DirectoryHandle.at(root);
        try {
            if (origin != null) {
                final Path name = inboxName(top);
                origin.require(this.root.place(name), this.root.path(name));
            }
            entries = new CopiedEntries(root, top, isFile, options.settings);
            entries.guard();
            rootMode = isFile || top.length > 0 ? DirectoryModes.WRITABLE : DirectoryModes.allowWriting(this.root);
            // Fail now if the root is unreadable. The force at the end must open it.
            FileChannel.open(this.root.place(), StandardOpenOption.READ).close();
            temporaries = new TemporaryRecord(this.root, isFile ? null : top);
        } catch (final IOException e) {
            this.root.close();
            throw new FileSystemException(root.toString(), null, Failures.reason(e));
        } catch (final RuntimeException e) {
            this.root.close();
            throw e;
        }
        cursor = new DirectoryCursor(this.root);
        lookups = new DirectoryCursor(this.root);
        finisher = new TargetFinisher(this.root, temporaries, entries, volumes);
        try {
            if (!temporaries.acceptsAttributes()) {
                entries.losses().expect();
            }
            if (!isFile) {
                entries.fold(probeNames());
            }
        } catch (final IOException e) {
            CloseHelper.quietClose(this);
            throw new FileSystemException(root.toString(), null, Failures.reason(e));
        }
    }

    /** Tests the root, unless the copy is on another file system below it. */
    private NameFolding probeNames() throws IOException {
        final EntryState copy = top.length == 0 ? null : cursor.tryState(top);
        final boolean isMounted = copy != null
                && isDirectory(copy)
                && copy.device() != new TargetEntry(root, null).existingState().device();
        try (DirectoryHandle directory = root.below(isMounted ? RawPath.relative(top) : null)) {
            return NameFolding.of(directory, temporaries);
        }
    }

    static Path inboxName(final byte[] name) {
        final String defect = RawPath.defect(name);
        final Path path = defect == null ? RawPath.relative(name) : null;
        if (path == null || path.getNameCount() > 1) {
            throw new FileTreeException("the name " + RawPath.printable(name) + " of the source "
                    + (defect == null ? "is a path" : defect) + ": send with --as NAME");
        }
        return path;
    }

    /**
     * Creates the directory for the source, unless that is the root. An existing directory loses the rights that the
     * source's mode denies to other users.
     */
    public void begin(final int sourceMode) throws IOException {
        begin(sourceMode, null);
    }

    /** Does the same for a mode that applies only to the group of an owner, unless that is null. */
    public void begin(final int sourceMode, final Owner owner) throws IOException {
        try {
            if (top.length == 0) {
                final int permitted = new TargetEntry(root, null).permittedMode(sourceMode, owner);
                entries.losses().attempt(() -> DirectoryModes.narrow(root, permitted));
                rootMode = rootMode == DirectoryModes.WRITABLE
                        ? DirectoryModes.WRITABLE
                        : CopiedModes.narrowed(rootMode, permitted);
            } else {
                make(SOURCE, top, sourceMode, owner);
                if (origin != null) {
                    origin.mark(root.place(RawPath.relative(top)));
                }
            }
        } catch (final IOException e) {
            throw entries.failure(SOURCE, e);
        }
    }

    /**
     * Does the same as {@link #begin(int)} for the root, unless it must keep its mode.
     *
     * @return false if the root is common to several users, as {@code /tmp} is, or if its mode cannot be changed.
     */
    boolean tryBegin(final int sourceMode) throws IOException {
        if (CopiedModes.isCommon(root.mode()) || !DirectoryModes.hasOwnerRights(root)) {
            return false;
        }
        begin(sourceMode);
        return CopiedModes.narrowed(root.mode(), sourceMode & CopiedModes.FILE_BITS) == root.mode();
    }

    /** Creates a directory. An existing one loses the rights that the source's mode denies to other users. */
    public void makeDirectory(final byte[] relative, final int sourceMode) throws IOException {
        makeDirectory(relative, sourceMode, null);
    }

    /** Does the same for a mode that applies only to the group of an owner, unless that is null. */
    public void makeDirectory(final byte[] relative, final int sourceMode, final Owner owner) throws IOException {
        final byte[] path = entries.locate(relative);
        if (isDropped(relative)) {
            return;
        }
        try {
            make(relative, path, sourceMode, owner);
        } catch (final IOException e) {
            failedDirectories.add(ByteBuffer.wrap(relative.clone()));
            entries.keep(relative, null);
            entries.fail(relative, e);
        }
    }

    private void make(final byte[] relative, final byte[] path, final int sourceMode, final Owner owner)
            throws IOException {
        entries.requireClaim(relative);
        final TargetEntry entry = cursor.require(path);
        final EntryState there = entry.state();
        entries.keep(relative, there);
        entries.list(relative);
        if (there == null || !isDirectory(there)) {
            prepareParent(relative, entry);
            if (there != null) {
                if (!entries.options().replacesKinds) {
                    throw new KindConflict("is not a directory, but the source has one there: move it away first");
                }
                Files.delete(entry.place());
            }
            Files.createDirectory(entry.place(), DirectoryModes.PRIVATE_DIRECTORY);
            return;
        }
        final int permitted = EntryStates.permittedMode(there, sourceMode, owner);
        if (!DirectoryModes.isReady(there.mode(), permitted)
                || (entries.options().indexDirectory == null && !DirectoryModes.isWritable(there.mode()))) {
            try (DirectoryHandle directory = entry.directory().directory(entry.name())) {
                entries.losses().attempt(() -> DirectoryModes.narrow(directory, permitted));
                allowWriting(relative, directory);
            }
        } else if (!DirectoryModes.isWritable(there.mode())) {
            readOnlyDirectories.add(Fingerprint.of(0, relative));
        }
    }

    private void allowWriting(final byte[] relative, final DirectoryHandle directory) throws IOException {
        final int mode = DirectoryModes.allowWriting(directory);
        if (mode != DirectoryModes.WRITABLE) {
            finisher.defer(
                    new DeferredEntry(DeferredEntry.Kind.READ_ONLY, relative, DeferredEntry.NO_TEXT, mode, null, null));
        }
    }

    /** Makes a read-only directory writable for the first entry that arrives in it. With an index, often none arrives. */
    private void prepareParent(final byte[] relative, final TargetEntry entry) throws IOException {
        if (!readOnlyDirectories.isEmpty()) {
            final byte[] parent =
                    Arrays.copyOf(relative, Math.max(0, relative.length - RawPath.name(entry.name()).length - 1));
            if (readOnlyDirectories.remove(Fingerprint.of(0, parent))) {
                allowWriting(parent, entry.directory());
            }
        }
    }

    /** Returns whether an entry is a directory that has failed, or is below one. */
    private boolean isDropped(final byte[] relative) {
        for (int end = relative.length; end > 0 && !failedDirectories.isEmpty(); end--) {
            if ((end == relative.length || relative[end] == '/')
                    && failedDirectories.contains(ByteBuffer.wrap(relative, 0, end))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of finished directories on which the system has not set sticky or setgid. */
    public long refusedModeCount() {
        return finisher.refusedModeCount();
    }

    /** Returns the number of committed files that the target could not take. */
    public long droppedCount() {
        return entries.droppedCount();
    }

    /** Returns the total length of the files in {@link #droppedCount}. */
    public long droppedBytes() {
        return entries.droppedBytes();
    }

    /** Gives the root its mode after {@link #finish}, and leaves its time as it is. */
    void endRoot(final int mode) throws IOException {
        finisher.endDirectory(SOURCE, mode, null, null);
        entries.losses().report(entries.options());
        volumes.sync();
        rootMode = DirectoryModes.WRITABLE;
    }

    /**
     * Returns whether a file is in place. If so, it counts as part of the copy.
     *
     * @param relative path of the file in the source.
     * @param length   bytes.
     * @param mode     permission bits.
     * @param modified modification time.
     * @param since    the file must have been put there at this time or later.
     * @param owner    of the file, or null for any.
     * @return false also if the file cannot be examined.
     */
    public boolean isInPlace(
            final byte[] relative,
            final long length,
            final int mode,
            final FileTime modified,
            final FileTime since,
            final Owner owner) {
        final EntryState there = lookups.tryState(entries.locateFile(relative));
        if (!entries.claim(relative)
                || there == null
                || !isFile(there)
                || there.size() != length
                || there.mode() != mode
                || !hasTime(there, modified)
                || !hasOwner(there, owner)
                || there.changed().isBefore(since.toInstant())) {
            return false;
        }
        entries.onFile(relative, null, there);
        return true;
    }

    /**
     * Returns whether an earlier run has verified a file from the same state of its source, and the copy has not changed since. If so, it
     * counts as part of this copy. The call may precede {@link #makeDirectory} of its directory.
     *
     * @param stamp as for {@link FileSink#stamp}: any bytes that change when the source changes.
     * @param owner that the file must have, or null.
     */
    public boolean keepIfUnchanged(final byte[] relative, final byte[] stamp, final Owner owner) {
        return entries.keepIfUnchanged(relative, stamp, owner, lookups.tryState(entries.locateFile(relative)));
    }

    /** Protects an entry and its contents from deletion, because the source has it but does not send it. */
    public void keep(final byte[] relative) {
        if (entries.deletes()) {
            entries.keep(relative, lookups.tryState(entries.locateDirectory(relative)));
        }
    }

    /** Announces an entry that will follow {@link #deleteSurplus}. The contents of a directory need calls of their own. */
    public void expect(final byte[] relative) {
        keep(relative);
        entries.list(relative);
    }

    /** Returns the length of the existing copy of a file, or −1 if there is none. */
    public long oldLength(final byte[] relative) {
        final EntryState there = lookups.tryState(entries.locateFile(relative));
        return there != null && isFile(there) ? there.size() : -1;
    }

    /** Makes {@code chunks} search the existing copy of a file. If there is no readable one, it finds nothing. */
    public void openOldChunks(final byte[] relative, final OldChunks chunks) {
        chunks.close();
        final long length = oldLength(relative);
        final FileChannel channel =
                length > 0 ? lookups.require(entries.locateFile(relative)).tryRead() : null;
        if (channel != null) {
            chunks.open(channel, length);
        }
    }

    /** Begins a file. If it has failed and the copy continues, the sink drops its bytes; use it like any other. */
    public FileSink beginFile(final byte[] relative, final long length) throws IOException {
        final byte[] path = entries.locateFile(relative);
        final FileSink sink = new FileSink(entries, relative.clone(), length);
        if (isDropped(relative)) {
            return sink;
        }
        try {
            TargetEntry entry = cursor.require(path);
            final EntryState there = requireReplaceable(relative, entry);
            if (there != null && isDirectory(there)) {
                entry = entry.sibling(temporaries.next());
                finisher.defer(new DeferredEntry(
                        DeferredEntry.Kind.FILE, relative, RawPath.name(entry.name()), 0, null, null));
            }
            sink.open(
                    entry,
                    there,
                    temporaries.next(),
                    isFile ? origin : null,
                    length <= BATCHED_LENGTH_LIMIT ? volumes.next(entry.directory()) : null);
        } catch (final IOException e) {
            entries.fail(relative, e);
        }
        return sink;
    }

    /** Returns the state of the entry that a file or link replaces, or null if there is none. */
    private EntryState requireReplaceable(final byte[] relative, final TargetEntry entry) throws IOException {
        entries.requireClaim(relative);
        entries.keep(relative, null);
        prepareParent(relative, entry);
        final EntryState there = entry.state();
        entries.keep(relative, there);
        if (there == null || isFile(there) || isLink(there)) {
            return there;
        }
        if (!entries.options().replacesKinds
                || (isFile && !isDirectory(there))) { // a user can name /dev/null as the target
            throw new KindConflict(
                    isDirectory(there)
                            ? TargetFinisher.IS_DIRECTORY
                            : "is a FIFO, socket or device: move it away first");
        }
        if (isDirectory(there) && !entries.deletes() && !DirectoryHandle.isEmpty(entry.place())) {
            throw new KindConflict(isFile ? TargetFinisher.IS_DIRECTORY : TargetFinisher.HAS_CONTENTS);
        }
        return there;
    }

    /** Returns the attributes of an entry of the directory tree, or null if there is none or if its write will fail. */
    BasicFileAttributes attributes(final byte[] relative) {
        try {
            return isDropped(relative) || !entries.claim(relative)
                    ? null
                    : DirectoryHandle.attributes(
                            cursor.require(entries.locate(relative)).place());
        } catch (final IOException _) {
            return null;
        }
    }

    public void deferLink(final byte[] relative, final byte[] text, final FileTime modified) throws IOException {
        deferLink(relative, text, modified, null);
    }

    /** Creates a symbolic link after all files are in place. {@code owner} can be null. */
    public void deferLink(final byte[] relative, final byte[] text, final FileTime modified, final Owner owner)
            throws IOException {
        defer(new DeferredEntry(DeferredEntry.Kind.LINK, relative, text, 0, modified, owner));
    }

    /** Gives a file another name after all files are in place. The entry fails unless {@code original} is a verified file of this copy. */
    public void deferHardLink(final byte[] relative, final byte[] original) throws IOException {
        entries.locate(original);
        defer(new DeferredEntry(DeferredEntry.Kind.HARD_LINK, relative, original, 0, null, null));
    }

    private void defer(final DeferredEntry link) throws IOException {
        final byte[] path = entries.locate(link.relative);
        if (isDropped(link.relative)) {
            return;
        }
        try {
            final EntryState there = requireReplaceable(link.relative, cursor.require(path));
            if (there != null && isDirectory(there)) {
                entries.list(link.relative);
            }
        } catch (final IOException e) {
            entries.fail(link.relative, e);
            return;
        }
        finisher.defer(link);
    }

    /**
     * Sets the permissions and time of a directory after all files are in place. An empty path means the source itself.
     */
    public void deferDirectory(final byte[] relative, final int mode, final FileTime modified) throws IOException {
        deferDirectory(relative, mode, modified, null);
    }

    /** Also sets the owner, unless it is null. */
    public void deferDirectory(final byte[] relative, final int mode, final FileTime modified, final Owner owner)
            throws IOException {
        final byte[] path = entries.locateDirectory(relative);
        if (!isDropped(relative)) {
            cursor.require(path);
            isRootDeferred |= path.length == 0;
            finisher.defer(new DeferredEntry(
                    DeferredEntry.Kind.DIRECTORY, relative, DeferredEntry.NO_TEXT, mode, modified, owner));
        }
    }

    /** Confirms that this tree knows all entries of the source. Only then does {@link #finish} delete others. */
    public void confirmCompleteScan() {
        isScanComplete = true;
    }

    /**
     * Does a part of the deletion, which {@link #finish} otherwise does. After a failed write it deletes nothing, because a surplus entry can
     * be the only copy of the one that failed.
     *
     * @return whether it is done. Otherwise call this method again, and no other one except {@link #close}.
     */
    public boolean deleteSurplus() throws IOException {
        if (surplus == null && isScanComplete && entries.deletes()) {
            if (entries.hasFailedWrite()) {
                isScanComplete = false;
                entries.options()
                        .onWarning
                        .accept(SOURCE, "--delete removes nothing, because an entry could not be written");
            } else {
                lookups.close();
                surplus = new SurplusEntries(root, entries, false, _ -> {});
            }
        }
        return surplus == null || surplus.step();
    }

    /**
     * Deletes surplus entries, creates the links, sets the metadata of the directories and makes all durable. Call it when {@link
     * FileCommitter#isDone} has returned true. Each call does a part of this work, so that the caller can serve others in between.
     *
     * @return whether all is done. Otherwise call this method again, and no other one except {@link #close}.
     * @throws IOException if a system call fails.
     */
    public boolean finish() throws IOException {
        if (lastSync == null && deleteSurplus() && finisher.step()) {
            entries.losses().report(entries.options());
            lastSync = new BackgroundSync(this::sync);
        }
        isFinished = lastSync != null && lastSync.isDone();
        return isFinished;
    }

    private void sync() throws IOException {
        volumes.sync();
        try (FileChannel channel = FileChannel.open(root.place(), StandardOpenOption.READ)) {
            channel.force(true);
        }
        entries.saveIndex(true);
    }

    /** Records the verified files of a copy that ends early. Nothing else shows that an equal file was compared. */
    private void saveProgress() throws IOException {
        if (lastSync == null && entries.isIndexChanged()) {
            volumes.sync();
            entries.saveIndex(false);
        }
    }

    /** Closes the directories. Read-only directories without new permissions get their original ones back. */
    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            CloseHelper.closeAll(lastSync, surplus);
            CloseHelper.quietClose(this::saveProgress);
            finisher.close();
            if (rootMode != DirectoryModes.WRITABLE && !(isFinished && isRootDeferred)) {
                root.setMode(rootMode);
            }
        } finally {
            CloseHelper.closeAll(cursor, lookups, volumes, temporaries, root);
        }
    }
}
