package io.venation.object.internal;

import static io.venation.object.internal.ObjectLayout.BODY_OFFSET;
import static io.venation.object.internal.ObjectLayout.DIGEST_LENGTH;
import static io.venation.object.internal.ObjectLayout.DIRECTORY_MAGIC;
import static io.venation.object.internal.ObjectLayout.ENTRY_KIND_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_LENGTH_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_MODE_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_NAME_LENGTH_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_NAME_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_NANOS_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_SECONDS_OFFSET;
import static io.venation.object.internal.ObjectLayout.KIND_DIRECTORY;
import static io.venation.object.internal.ObjectLayout.KIND_FILE;
import static io.venation.object.internal.ObjectLayout.KIND_LINK;
import static io.venation.object.internal.ObjectLayout.KIND_TREE;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.receipt.Digest;
import io.venation.store.FrameSink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Writes directories of any size to a store, entry by entry in the order of their names.
 *
 * <p>A node ends when the next entry does not fit. If it is more than half full, it also ends after a name whose hash
 * says so. An added or removed entry therefore leaves most neighbouring nodes unchanged.
 *
 * <p>If the store throws an exception, the directory is lost: call {@link #reset()}. One thread: the one that uses the
 * store.
 */
public final class DirectoryWriter {
    private static final int LEAST_END = LatticeFrame.LENGTH / 2;

    private final FrameSink store;
    private final NodeStack nodes;
    private final MemorySegment memory = Arena.ofAuto().allocate(LatticeFrame.LENGTH + DIGEST_LENGTH, 64);
    private final long node = memory.address();
    private final long nodeDigest = node + LatticeFrame.LENGTH;
    private int used = BODY_OFFSET;
    private int count;
    private int version = ObjectLayout.VERSION;
    private boolean hasEnded;
    private ByteName lastName;

    /**
     * Creates a writer with an empty directory.
     *
     * @param store receives the frames.
     */
    public DirectoryWriter(final FrameSink store) {
        this.store = Objects.requireNonNull(store, "store");
        nodes = new NodeStack(store, DIRECTORY_MAGIC);
    }

    /**
     * Appends an entry.
     *
     * @param entry the entry. Its name must be greater than the previous one, compared by unsigned bytes.
     * @throws IllegalArgumentException if its name is not greater.
     */
    public void add(final DirectoryEntry entry) {
        add(entry, 0);
    }

    /**
     * Appends an entry that can be an incomplete directory.
     *
     * @param entry        as for {@link #add(DirectoryEntry)}.
     * @param missingCount entries of the source that are missing below it. Above 0, the node gets {@link ObjectLayout#EXTENDED_VERSION}.
     * @throws IllegalArgumentException if its name is not greater, or the count is not valid for it.
     */
    public void add(final DirectoryEntry entry, final long missingCount) {
        if (missingCount < 0 || (missingCount > 0 && !(entry instanceof DirectoryEntry.Directory))) {
            throw new IllegalArgumentException(
                    "missingCount=" + missingCount + ": must be 0, or positive for a directory");
        }
        if (lastName != null && lastName.compareTo(entry.name()) >= 0) {
            throw new IllegalArgumentException(
                    "name=" + entry.name() + ": must be greater than the previous name, " + lastName);
        }
        final byte[] name = entry.name().bytes();
        final int length = ENTRY_NAME_OFFSET
                + name.length
                + (entry instanceof final DirectoryEntry.Link link ? link.text().length() : DIGEST_LENGTH)
                + (missingCount > 0 ? EntryAttributes.MISSING_COUNT_LENGTH : 0);
        if (length > LatticeFrame.LENGTH - used) {
            end();
        }
        put(entry, name);
        if (missingCount > 0) {
            EntryAttributes.putMissingCount(node + used, missingCount);
        }
        version = Math.max(version, ObjectLayout.entryVersion(node + used));
        lastName = entry.name();
        used += length;
        count++;
        if (used > LEAST_END && ContentChunker.endsNode(node + used - length + ENTRY_NAME_OFFSET, name.length)) {
            end();
        }
    }

    private void put(final DirectoryEntry entry, final byte[] name) {
        final long address = node + used;
        final long tail = address + ENTRY_NAME_OFFSET + name.length;
        OffHeap.putU8(address + ENTRY_NAME_LENGTH_OFFSET, name.length);
        OffHeap.putU32(address + ENTRY_NANOS_OFFSET, entry.modified().getNano());
        OffHeap.putU64(address + ENTRY_SECONDS_OFFSET, entry.modified().getEpochSecond());
        OffHeap.put(address + ENTRY_NAME_OFFSET, name, 0, name.length);
        switch (entry) {
            case final DirectoryEntry.File file -> {
                putKind(address, KIND_FILE, file.mode(), file.length());
                file.root().write(tail);
            }
            case final DirectoryEntry.Directory directory -> {
                putKind(address, KIND_DIRECTORY, directory.mode(), directory.length());
                directory.root().write(tail);
            }
            case final DirectoryEntry.Tree tree -> {
                putKind(address, KIND_TREE, 0, tree.length());
                tree.root().write(tail);
            }
            case final DirectoryEntry.Link link -> {
                putKind(address, KIND_LINK, 0, link.text().length());
                OffHeap.put(tail, link.text().bytes(), 0, link.text().length());
            }
        }
    }

    private static void putKind(final long address, final int kind, final int mode, final long length) {
        OffHeap.putU8(address + ENTRY_KIND_OFFSET, kind);
        OffHeap.putU16(address + ENTRY_MODE_OFFSET, mode);
        OffHeap.putU64(address + ENTRY_LENGTH_OFFSET, length);
    }

    private void end() {
        ObjectLayout.putHeader(node, DIRECTORY_MAGIC, 0, count, count);
        OffHeap.putU8(node + ObjectLayout.VERSION_OFFSET, version);
        OffHeap.zero(node + used, LatticeFrame.LENGTH - used);
        store.put(node, LatticeFrame.LENGTH, 1, nodeDigest);
        nodes.add(1, nodeDigest, Math.max(1, count));
        hasEnded = true;
        version = ObjectLayout.VERSION;
        used = BODY_OFFSET;
        count = 0;
    }

    /**
     * Finishes the directory. The next entry starts a new one.
     *
     * @return the root of the directory, which is now in the store.
     */
    public Digest finish() {
        if (count > 0 || !hasEnded) {
            end();
        }
        final Digest root = nodes.finish(0);
        clear();
        Reference.reachabilityFence(this);
        return root;
    }

    /** Discards an unfinished directory. Frames that were already put remain in the store. */
    public void reset() {
        nodes.reset();
        clear();
    }

    private void clear() {
        used = BODY_OFFSET;
        count = 0;
        hasEnded = false;
        version = ObjectLayout.VERSION;
        lastName = null;
    }
}
