package io.venation.file.internal.target;

import static io.venation.file.internal.target.EntryStates.hasOwner;
import static io.venation.file.internal.target.EntryStates.hasTime;
import static io.venation.file.internal.target.EntryStates.isDirectory;
import static io.venation.file.internal.target.EntryStates.isFile;
import static io.venation.file.internal.target.EntryStates.isLink;
import static io.venation.file.internal.target.EntryStates.isSameFile;

import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Owner;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.SourceMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.agrona.CloseHelper;

/** Finds what a {@link TargetFileTree} would change, for a dry run. It creates and changes nothing, and reads no contents. One thread. */
public final class TargetPreview implements AutoCloseable {
    private final CopiedEntries entries;
    /** Null if the root does not exist. */
    private final DirectoryHandle root;

    private final DirectoryCursor cursor;
    /** The directories with contents that are in the way of a file or link, with the actions of {@link #whenReplaceable}. */
    private final SequencedMap<ByteBuffer, Runnable> obstacles = new LinkedHashMap<>();

    private SurplusEntries surplus;

    /** Takes the arguments of a {@link TargetFileTree}, and refuses the same names. */
    public TargetPreview(
            final Path root,
            final byte[] top,
            final boolean isFile,
            final SourceMark origin,
            final TargetOptions options)
            throws IOException {
        if (origin != null) {
            final Path copy = root.resolve(TargetFileTree.inboxName(top));
            origin.require(copy, copy);
        }
        entries = new CopiedEntries(root, top, isFile, options.settings);
        entries.guard();
        this.root = Files.notExists(root) ? null : DirectoryHandle.at(root);
        cursor = new DirectoryCursor(this.root);
    }

    private EntryState state(final byte[] path) {
        return root == null ? null : cursor.tryState(path);
    }

    private EntryState visit(final byte[] relative, final byte[] path, final boolean isDirectory) {
        final EntryState there = state(path);
        entries.keep(relative, there);
        if (there != null && isDirectory(there)) {
            entries.list(relative);
            if (!isDirectory && hasContents(path)) {
                obstacles.put(ByteBuffer.wrap(relative.clone()), () -> {});
            }
        }
        return there;
    }

    private boolean hasContents(final byte[] path) {
        try {
            return !DirectoryHandle.isEmpty(cursor.find(path).place());
        } catch (final IOException _) {
            return true;
        }
    }

    /**
     * Runs an action if a noted entry can be copied. If a directory with contents is in its way, {@link #finish} runs the action when the
     * deletion would empty that directory, or else reports a failure.
     */
    public void whenReplaceable(final byte[] relative, final Runnable action) {
        if (obstacles.replace(ByteBuffer.wrap(relative), action) == null) {
            action.run();
        }
    }

    private void onEmptied(final byte[] relative) {
        final Runnable action = obstacles.remove(ByteBuffer.wrap(relative));
        if (action != null) {
            action.run();
        }
    }

    /** Notes a directory of the source, and returns whether it exists. */
    public boolean hasDirectory(final byte[] relative) {
        final EntryState there = visit(relative, entries.locateDirectory(relative), true);
        return there != null && isDirectory(there);
    }

    /** Notes a file of the source, and returns whether one with these attributes exists. */
    public boolean hasFile(final byte[] relative, final long length, final int mode, final FileTime modified) {
        final EntryState there = visit(relative, entries.locateFile(relative), false);
        return there != null
                && isFile(there)
                && there.size() == length
                && there.mode() == (mode & CopiedModes.FILE_BITS)
                && hasTime(there, modified);
    }

    /** Notes a symbolic link of the source, and returns whether it exists. */
    public boolean hasLink(final byte[] relative, final byte[] text) throws IOException {
        final byte[] path = entries.locate(relative);
        final EntryState there = visit(relative, path, false);
        return there != null
                && isLink(there)
                && Arrays.equals(RawPath.linkText(cursor.find(path).place()), text);
    }

    /** Returns whether the copy of a file or link exists with another time or owner. Null stands for any. */
    public boolean hasOtherAttributes(final byte[] relative, final FileTime modified, final Owner owner) {
        final EntryState there = state(entries.locateFile(relative));
        return there != null && !(hasTime(there, modified) && hasOwner(there, owner));
    }

    /** Returns whether a directory exists with another mode, time or owner. Null stands for any. */
    public boolean hasOtherDirectory(
            final byte[] relative, final int mode, final FileTime modified, final Owner owner) {
        final EntryState there = state(entries.locateDirectory(relative));
        return there != null
                && isDirectory(there)
                && !(there.mode() == (mode & CopiedModes.DIRECTORY_BITS)
                        && hasTime(there, modified)
                        && hasOwner(there, owner));
    }

    /** Notes a hard link of the source, and returns whether it exists. */
    public boolean hasHardLink(final byte[] relative, final byte[] original) {
        final EntryState there = visit(relative, entries.locate(relative), false);
        return there != null && isSameFile(there, state(entries.locate(original)));
    }

    /** See {@link TargetFileTree#keepIfUnchanged}. */
    public boolean keepIfUnchanged(final byte[] relative, final byte[] stamp, final Owner owner) {
        return entries.keepIfUnchanged(relative, stamp, owner, state(entries.locateFile(relative)));
    }

    /** See {@link TargetFileTree#keep}. */
    public void keep(final byte[] relative) {
        entries.keep(relative, state(entries.locateDirectory(relative)));
    }

    /** See {@link TargetFileTree#confirmCompleteScan}. */
    public void confirmCompleteScan() throws IOException {
        final EntryState top = state(entries.locateDirectory(new byte[0]));
        if (entries.deletes() && surplus == null && top != null && isDirectory(top)) {
            surplus = new SurplusEntries(root, entries, true, this::onEmptied);
        }
    }

    /** Reports some of the entries that would be deleted or would fail, and returns whether all are reported. */
    public boolean finish() {
        if (surplus != null && !surplus.step()) {
            return false;
        }
        if (!obstacles.isEmpty()) {
            entries.fail(
                    obstacles.pollFirstEntry().getKey().array(),
                    new KindConflict(entries.deletes() ? TargetFinisher.KEEPS_CONTENTS : TargetFinisher.HAS_CONTENTS));
        }
        return obstacles.isEmpty();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(surplus, cursor, root);
    }
}
