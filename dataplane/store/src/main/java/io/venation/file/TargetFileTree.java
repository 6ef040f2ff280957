package io.venation.file;

import io.venation.file.internal.CopiedModes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Objects;
import org.agrona.CloseHelper;

/**
 * Writes the files of one transfer or restore below a directory. Each write is relative to an {@link OpenDirectory}, so
 * nothing is written outside the directory or through a symbolic link, even if another process replaces directories.
 * Symbolic links and the metadata of directories are kept in the record of the {@link TemporaryFiles} and applied when
 * all files are in place. Until then, a new directory is private, and an existing one permits no more than its source.
 *
 * <p>One thread: that of the receiving agent or of the restore.
 */
public final class TargetFileTree implements AutoCloseable {
    private static final byte LINK = 1;
    private static final byte DIRECTORY = 2;
    /** Original permissions of a directory that was made writable. */
    private static final byte READ_ONLY = 3;

    /** Records that one call of {@link #finish} reads. */
    private static final int FINISH_LIMIT = 16;

    private static final int OWNER_ALL = 0700;
    private static final int WRITABLE = -1;
    /** Stands for the unknown mode of a source. It takes no rights from an existing directory. */
    private static final int UNLIMITED = 0777;
    /** A directory gets the source's permissions last. Until then, only its owner can read it. */
    private static final FileAttribute<?> UNTIL_FINISHED =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final OpenDirectory root;
    private final byte[] top;
    private final boolean isFile;
    private final SourceMark origin;
    private final TemporaryFiles temporaries;
    private final DataOutputStream spool;
    private OpenDirectory parent;
    private Path parentPath;
    /** Permissions of the root before it was made writable, or {@link #WRITABLE}. */
    private int rootMode;

    private long refusedModeCount;

    /** Reads the record for {@link #finish}, once for the links and once for the directories. */
    private DataInputStream replayed;

    private byte replayedKind = LINK;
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
    public TargetFileTree(final Path root, final byte[] top, final boolean isFile, final SourceMark origin)
            throws IOException {
        this.top = top;
        this.isFile = isFile;
        this.origin = origin;
        if (isFile || top.length > 0) {
            NewDirectories.create(root);
        } else {
            NewDirectories.create(root, UNTIL_FINISHED);
        }
        this.root = OpenDirectory.at(root);
        try {
            if (origin != null) {
                final Path name = inboxName(top);
                origin.require(this.root.place(name), this.root.path(name));
            }
            rootMode = isFile || top.length > 0 ? WRITABLE : allowWriting(this.root);
            // Fail now if the root is unreadable. The force at the end must open it.
            FileChannel.open(this.root.place(), StandardOpenOption.READ).close();
            temporaries = new TemporaryFiles(this.root, isFile ? null : top);
        } catch (final IOException e) {
            this.root.close();
            throw new FileSystemException(root.toString(), null, FileCommitter.reason(e));
        } catch (final RuntimeException e) {
            this.root.close();
            throw e;
        }
        spool = temporaries.out();
    }

    private static Path inboxName(final byte[] name) {
        final String defect = RawPath.defect(name);
        final Path path = defect == null ? RawPath.relative(name) : null;
        if (path == null || path.getNameCount() > 1) {
            throw new FileTreeException("the name " + RawPath.printable(name) + " of the source "
                    + (defect == null ? "is a path" : defect) + ": send with --as NAME");
        }
        return path;
    }

    /** Creates the directory for the source, unless that is the root. */
    public void begin() throws IOException {
        begin(UNLIMITED);
    }

    /** Does the same as {@link #begin()}. An existing directory loses the rights that the source's mode denies to other users. */
    public void begin(final int sourceMode) throws IOException {
        if (top.length == 0) {
            narrow(root, sourceMode);
            rootMode = rootMode == WRITABLE ? WRITABLE : CopiedModes.narrowed(rootMode, sourceMode);
        } else {
            make(top, sourceMode);
            if (origin != null) {
                origin.mark(root.place(RawPath.relative(top)));
            }
        }
    }

    /**
     * Does the same as {@link #begin(int)} for the root, unless it must keep its mode.
     *
     * @return false if the root is common to several users, as {@code /tmp} is, or if its mode cannot be changed.
     */
    boolean tryBegin(final int sourceMode) throws IOException {
        if (CopiedModes.isCommon(root.mode()) || !hasOwnerRights(root)) {
            return false;
        }
        begin(sourceMode);
        return CopiedModes.narrowed(root.mode(), sourceMode & CopiedModes.FILE_BITS) == root.mode();
    }

    public void makeDirectory(final byte[] relative) throws IOException {
        makeDirectory(relative, UNLIMITED);
    }

    /** Creates a directory. An existing one loses the rights that the source's mode denies to other users. */
    public void makeDirectory(final byte[] relative, final int sourceMode) throws IOException {
        make(below(checked(relative)), sourceMode);
    }

    private void make(final byte[] target, final int sourceMode) throws IOException {
        final Path path = RawPath.relative(target);
        final OpenDirectory above = parent(path);
        final Path place = above.place(path.getFileName());
        try {
            final BasicFileAttributes there = OpenDirectory.attributes(place);
            if (there == null) {
                Files.createDirectory(place, UNTIL_FINISHED);
            } else if (there.isDirectory()) {
                try (OpenDirectory directory = above.directory(path.getFileName())) {
                    narrow(directory, sourceMode);
                    final int mode = allowWriting(directory);
                    if (mode != WRITABLE) {
                        spool.writeByte(READ_ONLY);
                        writeBytes(target);
                        spool.writeInt(mode);
                    }
                }
            } else {
                throw conflict(path, "is not a directory, but the source has one there");
            }
        } catch (final IOException e) {
            throw failed(path, e);
        }
    }

    /** The rights do not return after a failure, because the files that were written stay. */
    private static void narrow(final OpenDirectory directory, final int sourceMode) {
        try {
            applyMode(directory, CopiedModes.narrowed(directory.mode(), sourceMode));
        } catch (final IOException e) {
            throw new FileTreeException(
                    RawPath.printable(directory.path())
                            + ": is open to more users than the copy may be, and its mode cannot be changed ("
                            + FileCommitter.reason(e) + "): choose a new directory",
                    e);
        }
    }

    /** Sets a mode. Returns false if the system has refused sticky or setgid, which it can do without an error. */
    private static boolean applyMode(final OpenDirectory directory, final int mode) throws IOException {
        if (directory.mode() == mode) {
            return true;
        }
        if (!trySetMode(directory, mode) && !trySetMode(directory, mode & ~CopiedModes.SETGID)) {
            directory.setMode(CopiedModes.plain(mode));
        }
        final int refused = mode & ~CopiedModes.FILE_BITS & ~directory.mode();
        if ((refused & CopiedModes.STICKY) != 0) {
            directory.setMode(CopiedModes.plain(mode));
        }
        return refused == 0;
    }

    /** Sets the time as a test. That needs the same rights as chmod, which would clear setgid for a user outside the group. */
    private static boolean hasOwnerRights(final OpenDirectory directory) {
        try {
            Files.setLastModifiedTime(directory.place(), Files.getLastModifiedTime(directory.place()));
            return true;
        } catch (final IOException _) {
            return false;
        }
    }

    private static boolean trySetMode(final OpenDirectory directory, final int mode) {
        try {
            directory.setMode(mode);
            return true;
        } catch (final IOException _) {
            return false;
        }
    }

    /** Returns the number of finished directories on which the system has not set sticky or setgid. */
    public long refusedModeCount() {
        return refusedModeCount;
    }

    /** Gives the root its mode after {@link #finish}, and leaves its time as it is. */
    void endRoot(final int mode) throws IOException {
        endDirectory(null, mode, null);
        rootMode = WRITABLE;
    }

    /**
     * Makes a read-only directory writable for its owner, as {@code rsync -a} does, until it gets the source's
     * permissions.
     *
     * @return its previous permissions, or {@link #WRITABLE} if they have not changed.
     */
    private static int allowWriting(final OpenDirectory directory) throws IOException {
        final int mode = directory.mode();
        if ((mode & OWNER_ALL) == OWNER_ALL) {
            return WRITABLE;
        }
        try {
            directory.setMode(mode | OWNER_ALL);
            return mode;
        } catch (final IOException e) {
            return WRITABLE; // it has another owner; if it is not writable, the first file reports the error
        }
    }

    /**
     * Returns whether a file is in place.
     *
     * @param relative path of the file in the source.
     * @param length   bytes.
     * @param mode     permission bits.
     * @param modified modification time.
     * @param since    the file must have been put there at this time or later.
     * @return false also if the file cannot be examined.
     */
    public boolean isInPlace(
            final byte[] relative, final long length, final int mode, final FileTime modified, final FileTime since) {
        final Path path = RawPath.relative(isFile ? top : below(checked(relative)));
        try (OpenDirectory directory = root.below(path.getParent())) {
            final Path place = directory.place(path.getFileName());
            final BasicFileAttributes there = OpenDirectory.attributes(place);
            if (there == null || !there.isRegularFile()) {
                return false;
            }
            final FileState state = FileState.of(place, LinkOption.NOFOLLOW_LINKS);
            return state.size() == length
                    && state.mode() == mode
                    && state.modified().equals(modified.toInstant())
                    && state.changed().compareTo(since) >= 0;
        } catch (final IOException e) {
            return false;
        }
    }

    public FileSink beginFile(final byte[] relative, final long length) throws IOException {
        final Path path = RawPath.relative(isFile ? top : below(checked(relative)));
        final OpenDirectory directory = parent(path);
        try {
            requireReplaceable(path);
            return new FileSink(
                    directory.below(null), path.getFileName(), temporaries.next(), length, isFile ? origin : null);
        } catch (final IOException e) {
            throw failed(path, e);
        }
    }

    /** Returns the attributes of an entry of the directory tree, or null if there is none. */
    BasicFileAttributes attributes(final byte[] relative) throws IOException {
        final Path path = RawPath.relative(below(checked(relative)));
        return OpenDirectory.attributes(parent(path).place(path.getFileName()));
    }

    public void deferLink(final byte[] relative, final byte[] text, final FileTime modified) throws IOException {
        final byte[] target = below(checked(relative));
        requireReplaceable(RawPath.relative(target));
        spool.writeByte(LINK);
        writeBytes(target);
        writeBytes(text);
        writeTime(modified);
    }

    /**
     * Sets the permissions and time of a directory after all files are in place. An empty path means the source itself.
     */
    public void deferDirectory(final byte[] relative, final int mode, final FileTime modified) throws IOException {
        final byte[] target = relative.length == 0 ? top : below(checked(relative));
        if (target.length > 0) {
            parent(RawPath.relative(target));
        } else {
            isRootDeferred = true;
        }
        spool.writeByte(DIRECTORY);
        writeBytes(target);
        spool.writeInt(mode);
        writeTime(modified);
    }

    /**
     * Creates the links, then sets the metadata of the directories and calls fsync, children before parents. Each call does a part of
     * this work, so that the caller can serve others in between.
     *
     * @return whether all is done. Otherwise call this method again, and no other one except {@link #close}.
     * @throws IOException if a system call fails.
     */
    public boolean finish() throws IOException {
        for (int i = 0; i < FINISH_LIMIT && !isFinished; i++) {
            if (replayed == null) {
                replayed = temporaries.in();
            }
            if (replay(replayed, replayedKind)) {
                continue;
            }
            replayed = null;
            if (replayedKind == LINK) {
                temporaries.removeRecord(); // a later removal would change the root's time
                replayedKind = DIRECTORY;
            } else {
                force(root);
                isFinished = true;
            }
        }
        return isFinished;
    }

    /** Reads the next record, and applies it if its kind is {@code wanted}. Returns false at the end. */
    private boolean replay(final DataInputStream in, final byte wanted) throws IOException {
        final byte kind;
        try {
            kind = in.readByte();
        } catch (final EOFException e) {
            return false;
        }
        final Path path = RawPath.relative(readBytes(in));
        final byte[] text = kind == LINK ? readBytes(in) : null;
        final int mode = kind == LINK ? 0 : in.readInt();
        final FileTime modified = kind == READ_ONLY ? null : readTime(in);
        if (kind == wanted) {
            try {
                switch (kind) {
                    case LINK -> makeLink(path, text, modified);
                    case DIRECTORY -> endDirectory(path, mode, modified);
                    default -> setMode(path, mode);
                }
            } catch (final IOException e) {
                throw failed(path, e);
            }
        }
        return true;
    }

    private void makeLink(final Path path, final byte[] text, final FileTime modified) throws IOException {
        requireReplaceable(path);
        final OpenDirectory directory = parent(path);
        final Path temporary = directory.place(temporaries.next());
        SymbolicLink.create(temporary, text);
        try {
            Files.getFileAttributeView(temporary, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setTimes(modified, null, null);
            Files.move(temporary, directory.place(path.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        } catch (final IOException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
    }

    private void endDirectory(final Path path, final int mode, final FileTime modified) throws IOException {
        if (path != null && !Files.isDirectory(parent(path).place(path.getFileName()), LinkOption.NOFOLLOW_LINKS)) {
            throw conflict(path, "is not a directory any more");
        }
        // Open the channel first, because the new mode can forbid reading.
        try (OpenDirectory directory = root.below(path);
                FileChannel channel = FileChannel.open(directory.place(), StandardOpenOption.READ)) {
            Files.getFileAttributeView(directory.place(), BasicFileAttributeView.class)
                    .setTimes(modified, null, null);
            if (!applyMode(directory, mode & CopiedModes.DIRECTORY_BITS)) {
                refusedModeCount++;
            }
            channel.force(true);
        }
    }

    private void setMode(final Path path, final int mode) throws IOException {
        try (OpenDirectory directory = root.below(path)) {
            directory.setMode(mode);
        }
    }

    private static void force(final OpenDirectory directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory.place(), StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Returns a path of the manifest if it stays inside the target. */
    private static byte[] checked(final byte[] relative) {
        final String defect = RawPath.defect(relative);
        if (defect != null) {
            throw new FileTreeException(
                    "path " + RawPath.printable(relative) + " in the manifest " + defect + ": refused");
        }
        return relative;
    }

    private byte[] below(final byte[] relative) {
        return RawPath.below(top, relative);
    }

    /** Returns the parent directory of a path. It stays open until the next call with another parent. */
    private OpenDirectory parent(final Path path) {
        final Path wanted = path.getParent();
        if (parent == null || !Objects.equals(wanted, parentPath)) {
            CloseHelper.close(parent);
            parent = null;
            try {
                parent = root.below(wanted);
            } catch (final IOException e) {
                final String folder = e instanceof final FileSystemException failure ? failure.getFile() : "";
                throw new FileTreeException(
                        "path " + RawPath.printable(path) + ": its folder " + folder + " " + FileCommitter.reason(e)
                                + "; nothing is written through it",
                        e);
            }
            parentPath = wanted;
        }
        return parent;
    }

    private void requireReplaceable(final Path path) throws IOException {
        final BasicFileAttributes there = OpenDirectory.attributes(parent(path).place(path.getFileName()));
        if (there != null && there.isDirectory()) {
            throw conflict(path, "is a directory, but the source has none there");
        }
        if (there != null && there.isOther()) {
            throw conflict(path, "is a FIFO, socket or device");
        }
    }

    private FileTreeException conflict(final Path path, final String what) {
        return new FileTreeException(RawPath.printable(root.path(path)) + " " + what + ": move it away first");
    }

    /**
     * Replaces the path in an exception of the JDK: the paths of {@link OpenDirectory#place} mean nothing to a user.
     */
    private FileTreeException failed(final Path path, final IOException e) {
        return new FileTreeException(path == null ? root.path() : root.path(path), e);
    }

    private void writeTime(final FileTime modified) throws IOException {
        spool.writeLong(modified.toInstant().getEpochSecond());
        spool.writeInt(modified.toInstant().getNano());
    }

    private static FileTime readTime(final DataInputStream in) throws IOException {
        return FileTime.from(Instant.ofEpochSecond(in.readLong(), in.readInt()));
    }

    private void writeBytes(final byte[] bytes) throws IOException {
        spool.writeInt(bytes.length);
        spool.write(bytes);
    }

    private static byte[] readBytes(final DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }

    /** Closes the directories. Read-only directories without new permissions get their original ones back. */
    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            if (!isFinished) {
                final DataInputStream in = temporaries.in();
                while (replay(in, READ_ONLY)) {
                    // until the end
                }
            }
            if (rootMode != WRITABLE && !(isFinished && isRootDeferred)) {
                root.setMode(rootMode);
            }
        } finally {
            CloseHelper.closeAll(parent, temporaries, root);
        }
    }
}
