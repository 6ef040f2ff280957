package io.venation.file.internal.target;

import static io.venation.file.internal.target.EntryStates.hasOwner;
import static io.venation.file.internal.target.EntryStates.isDirectory;
import static io.venation.file.internal.target.EntryStates.isFile;
import static io.venation.file.internal.target.EntryStates.isSameFile;

import io.venation.file.FileTreeException;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Failures;
import io.venation.file.internal.Fingerprint;
import io.venation.file.internal.Owner;
import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import io.venation.store.internal.LibC;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.stream.IntStream;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Records what has become of the entries of one copy, as far as deletion, hard links and the index need it, and reports failures. Paths are
 * relative to the source. One thread.
 */
public final class CopiedEntries {
    /** EIO, ENOMEM, ENFILE, EMFILE, ENOSPC, EROFS and EDQUOT would also hit the next entries. */
    private static final int[] FATAL_ERRORS = {5, 12, 23, 24, 28, 30, 122};

    /** EFBIG, and EINVAL from a seek over a hole, show that one file is longer than the target permits. */
    private static final int[] LENGTH_ERRORS = {22, 27};

    private static final byte[] NO_STAMP = {};
    /** Heap for an entry of {@link #spellings}, including the growth of the table. */
    private static final int SPELLING_BYTES = 56;

    private final Path root;
    private final byte[] top;
    private final boolean isFile;
    private final TargetSettings options;
    private final TargetIndex index;
    private final long seed = new SecureRandom().nextLong();
    /** Paths and inodes that the source has. A file system that ignores case can list an entry under another name. */
    private final LongHashSet kept = new LongHashSet();
    /** Directories whose contents at the source are known. */
    private final LongHashSet listed = new LongHashSet();
    /** The inodes of the verified files, by path. */
    private final Long2LongHashMap verified = new Long2LongHashMap(0);

    /** The first path of the source for each folded path. Empty if the target folds no names. */
    private final Long2LongHashMap spellings = new Long2LongHashMap(0);

    private final AttributeLosses losses = new AttributeLosses();
    private NameFolding folding = NameFolding.NONE;
    private boolean hasFailedWrite;
    private long droppedCount;
    private long droppedBytes;

    public CopiedEntries(final Path root, final byte[] top, final boolean isFile, final TargetSettings options) {
        this.root = root;
        this.top = top;
        this.isFile = isFile;
        this.options = options;
        final Path copy = PathBytes.resolve(root, top);
        index = options.indexDirectory == null || options.indexDirectory.startsWith(copy)
                ? null
                : new TargetIndex(options, copy);
    }

    /** See {@link DeletionGuard#check}. */
    public void guard() throws IOException {
        if (!isFile) {
            DeletionGuard.check(options, PathBytes.resolve(root, top), index);
        }
    }

    public TargetSettings options() {
        return options;
    }

    public AttributeLosses losses() {
        return losses;
    }

    public boolean deletes() {
        return options.protection != null && !isFile;
    }

    /** Returns the path of an entry below the root. Refuses a path that leaves the copy. */
    public byte[] locate(final byte[] relative) {
        final String defect = RawPath.defect(relative);
        if (defect != null) {
            throw new FileTreeException(
                    "path " + RawPath.printable(relative) + " in the manifest " + defect + ": refused");
        }
        return PathBytes.below(top, relative);
    }

    public byte[] locateFile(final byte[] relative) {
        return isFile ? top : locate(relative);
    }

    public byte[] locateDirectory(final byte[] relative) {
        return relative.length == 0 ? top : locate(relative);
    }

    /** Callers name a single file by its name at the source, or by an empty path. */
    private byte[] indexPath(final byte[] relative) {
        return isFile ? top : relative;
    }

    private long key(final byte[] relative) {
        return Fingerprint.of(seed, folding.fold(relative));
    }

    /** Sets the rules of the target, before the first entry. */
    public void fold(final NameFolding folding) {
        this.folding = folding;
    }

    /** Reserves a path, and returns false if the target cannot tell it from an earlier path of the source. */
    public boolean claim(final byte[] relative) {
        if (folding.isExact()) {
            return true;
        }
        final long spelling = Fingerprint.of(seed, relative);
        final long first = spellings.putIfAbsent(key(relative), spelling);
        if (first == 0 && !options.indexHeap.test(SPELLING_BYTES)) {
            throw new FileTreeException(
                    "the receiver has too little memory for the names of this copy: copy it in parts");
        }
        return first == 0 || first == spelling;
    }

    public void requireClaim(final byte[] relative) throws KindConflict {
        if (!claim(relative)) {
            throw new KindConflict(
                    "has a name that this file system cannot tell from another one of the source: rename it");
        }
    }

    private long key(final EntryState state) {
        return Fingerprint.add(Fingerprint.add(~seed, state.device()), state.inode()) | 1;
    }

    /** Protects an entry and its contents from deletion. {@code state} can be null. */
    public void keep(final byte[] relative, final EntryState state) {
        if (deletes()) {
            kept.add(key(relative));
            listed.remove(key(relative));
            if (state != null && (isDirectory(state) || state.linkCount() == 1)) {
                kept.add(key(state));
            }
        }
    }

    /** Permits deletion in a directory that is kept. */
    public void list(final byte[] relative) {
        if (deletes()) {
            listed.add(key(relative));
        }
    }

    boolean isKept(final byte[] relative) {
        return kept.contains(key(relative));
    }

    boolean isKept(final EntryState state) {
        return kept.contains(key(state));
    }

    boolean isListed(final byte[] relative) {
        return listed.contains(key(relative));
    }

    public boolean keepIfUnchanged(
            final byte[] relative, final byte[] stamp, final Owner owner, final EntryState state) {
        if (!claim(relative)
                || index == null
                || state == null
                || !isFile(state)
                || !hasOwner(state, owner)
                || !index.confirm(indexPath(relative), stamp, state)) {
            return false;
        }
        onFile(relative, null, state);
        return true;
    }

    /** Records a verified file. {@code stamp} and {@code state} can be null. */
    public void onFile(final byte[] relative, final byte[] stamp, final EntryState state) {
        keep(relative, state);
        if (state != null && options.hasHardLinks) {
            verified.put(key(relative), key(state));
        }
        if (state != null && stamp != null && index != null) {
            index.put(indexPath(relative), stamp, state);
        }
    }

    /** Counts a committed file that did not get its name. */
    public void onDropped(final long length) {
        droppedCount++;
        droppedBytes += length;
    }

    public long droppedCount() {
        return droppedCount;
    }

    public long droppedBytes() {
        return droppedBytes;
    }

    boolean isVerified(final byte[] relative, final EntryState state) {
        return state != null && isFile(state) && verified.get(key(relative)) == key(state);
    }

    /** Records the change time that a file got from a new hard link. */
    void onLinked(final byte[] relative, final EntryState before, final EntryState after) {
        if (index != null && isSameFile(before, after)) {
            index.update(indexPath(relative), before, after);
        }
    }

    /** Returns whether an earlier run has made a directory durable in this state. */
    boolean isDurable(final byte[] relative, final EntryState state) {
        return index != null && index.confirm(relative, NO_STAMP, state);
    }

    void onDirectory(final byte[] relative, final TargetEntry directory) throws IOException {
        if (index != null && relative.length > 0) { // each run changes the root, by its record
            index.put(relative, NO_STAMP, directory.existingState());
        }
    }

    public boolean isIndexChanged() {
        return index != null && index.isChanged();
    }

    public void saveIndex(final boolean isFinished) {
        if (index != null) {
            index.save(isFinished);
        }
    }

    /** Reports an entry that was not written, or throws the failure if the copy cannot continue. */
    public void fail(final byte[] relative, final IOException cause) {
        hasFailedWrite = true;
        report(relative, cause);
    }

    public boolean hasFailedWrite() {
        return hasFailedWrite;
    }

    /** Does the same as {@link #fail} for a failure that leaves no entry of the source missing. */
    public void report(final byte[] relative, final IOException cause) {
        if (isAny(cause, FATAL_ERRORS)) {
            throw failure(relative, cause);
        }
        options.onFailure.accept(relative, failure(relative, cause));
    }

    public FileTreeException failure(final byte[] relative, final IOException cause) {
        return cause instanceof KindConflict
                ? new FileTreeException(RawPath.printable(path(relative)) + " " + cause.getMessage(), cause)
                : Failures.at(path(relative), cause);
    }

    /** Returns the absolute path of an entry, for messages. */
    public Path path(final byte[] relative) {
        return PathBytes.resolve(root, isFile || relative.length == 0 ? top : PathBytes.below(top, relative));
    }

    /** Returns whether a failed write leaves other files that can be written. Any thread. */
    public boolean concernsOneFile(final IOException cause) {
        return !isFile && isAny(cause, LENGTH_ERRORS);
    }

    /** Compares texts, because the exceptions of the JDK have no error number. */
    private static boolean isAny(final IOException cause, final int[] errors) {
        final String reason = Failures.reason(cause);
        return IntStream.of(errors).anyMatch(errno -> reason.contains(LibC.text(errno)));
    }
}
