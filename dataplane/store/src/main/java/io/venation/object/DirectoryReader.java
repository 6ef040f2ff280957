package io.venation.object;

import static io.venation.object.internal.ObjectLayout.BODY_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_KIND_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_LENGTH_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_NAME_LENGTH_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_NAME_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_NANOS_OFFSET;
import static io.venation.object.internal.ObjectLayout.ENTRY_SECONDS_OFFSET;
import static io.venation.object.internal.ObjectLayout.KIND_DIRECTORY;
import static io.venation.object.internal.ObjectLayout.KIND_FILE;
import static io.venation.object.internal.ObjectLayout.KIND_TREE;

import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.internal.EntryAttributes;
import io.venation.object.internal.FrameLoader;
import io.venation.object.internal.ObjectLayout;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import java.lang.ref.Reference;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Reads directories: all entries in the order of their names, or a single entry by its name.
 *
 * <p>One thread: the one that uses the source. The returned entries are values and remain valid.
 */
public final class DirectoryReader {
    private static final long NO_ENTRY = 0;

    private final NodeCursor cursor;

    private DirectoryReader(
            final FrameSource source, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        cursor = new NodeCursor(
                new FrameLoader(Objects.requireNonNull(source, "source"), kernels, digestAlgorithm),
                ObjectLayout.DIRECTORY_MAGIC);
    }

    /**
     * Creates a reader that compares each frame with its digest. Use it for frames from a disk or from another process.
     *
     * @param source          provides the frames.
     * @param kernels         hash kernels of the calling thread.
     * @param digestAlgorithm the hash function of the digests.
     * @return the reader.
     */
    public static DirectoryReader verifying(
            final FrameSource source, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        return new DirectoryReader(
                source,
                Objects.requireNonNull(kernels, "kernels"),
                Objects.requireNonNull(digestAlgorithm, "digestAlgorithm"));
    }

    /**
     * Creates a reader that does not hash frames. Use it only if the source verifies them, or if this process wrote
     * them to memory.
     *
     * @param source provides the frames.
     * @return the reader.
     */
    public static DirectoryReader trusting(final FrameSource source) {
        return new DirectoryReader(source, null, null);
    }

    /**
     * Opens a directory.
     *
     * @param root its root.
     * @throws ObjectDamageException if the root is missing or is not a directory.
     */
    public void open(final Digest root) {
        cursor.open(root);
    }

    /**
     * Returns the number of entries in the directory.
     *
     * @return ≥ 0.
     */
    public long size() {
        return cursor.length();
    }

    /**
     * Passes all entries to a consumer, in the order of their names. The consumer must not use this reader.
     *
     * @param consumer receives the entries.
     * @throws ObjectDamageException if a node is missing or invalid, or if names do not ascend from one node to the
     *                               next. The consumer has received the entries before it.
     */
    public void forEach(final Consumer<DirectoryEntry> consumer) {
        ByteName lastName = null;
        for (long position = 0; position < size(); position += ObjectLayout.count(cursor.node(0))) {
            cursor.seek(0, position);
            final long node = cursor.node(0);
            long entry = node + BODY_OFFSET;
            for (int i = 0; i < ObjectLayout.count(node); i++) {
                final DirectoryEntry value = entry(entry);
                if (lastName != null && lastName.compareTo(value.name()) >= 0) {
                    throw new ObjectDamageException(ObjectFault.WRONG_ORDER, cursor.digest(0));
                }
                lastName = value.name();
                consumer.accept(value);
                entry += ObjectLayout.entryLength(entry);
            }
        }
        Reference.reachabilityFence(this);
    }

    /**
     * Finds an entry by its name.
     *
     * <p>If the nodes of the directory are not in order, the search may miss the entry. {@code DirectoryWriter} never
     * writes such a directory.
     *
     * @param name name of the entry.
     * @return the entry, or null if there is none.
     * @throws ObjectDamageException if a node on the way is missing or invalid.
     */
    public DirectoryEntry find(final ByteName name) {
        try {
            final long entry = search(name);
            return entry == NO_ENTRY ? null : entry(entry);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /**
     * Returns how many entries of its source are missing below an entry, because they could not be read.
     *
     * @param name name of the entry.
     * @return 0 if the entry is complete, or if there is none.
     * @throws ObjectDamageException if a node on the way is missing or invalid.
     */
    public long missingCount(final ByteName name) {
        try {
            final long entry = search(name);
            return entry == NO_ENTRY ? 0 : EntryAttributes.missingCount(entry);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /**
     * Returns how many entries of its source are missing below the subdirectories of this directory. Only its parent or a snapshot
     * also counts those that are missing in the directory itself.
     *
     * @return 0 if all subdirectories are complete.
     * @throws ObjectDamageException if a node is missing or invalid.
     */
    public long missingCount() {
        long sum = 0;
        for (long position = 0; position < size(); position += ObjectLayout.count(cursor.node(0))) {
            cursor.seek(0, position);
            long entry = cursor.node(0) + BODY_OFFSET;
            for (int i = 0; i < ObjectLayout.count(cursor.node(0)); i++) {
                sum += Math.min(EntryAttributes.missingCount(entry), Long.MAX_VALUE - sum);
                entry += ObjectLayout.entryLength(entry);
            }
        }
        Reference.reachabilityFence(this);
        return sum;
    }

    private long search(final ByteName name) {
        long low = 0;
        long high = size();
        while (low < high) {
            cursor.seek(0, low + high >>> 1);
            final long node = cursor.node(0);
            final int count = ObjectLayout.count(node);
            long entry = node + BODY_OFFSET;
            int index = 0;
            int order = -1;
            while (index < count && (order = name(entry).compareTo(name)) < 0) {
                entry += ObjectLayout.entryLength(entry);
                index++;
            }
            if (order == 0) {
                return entry;
            }
            if (index > 0 && index < count) {
                return NO_ENTRY;
            }
            if (index == 0) {
                high = cursor.start(0);
            } else {
                low = cursor.start(0) + count;
            }
        }
        return NO_ENTRY;
    }

    /** Decodes an entry of a checked node. */
    private static DirectoryEntry entry(final long entry) {
        final ByteName name = name(entry);
        final int mode = ObjectLayout.entryMode(entry);
        final Instant modified = Instant.ofEpochSecond(
                OffHeap.getU64(entry + ENTRY_SECONDS_OFFSET), OffHeap.getU32(entry + ENTRY_NANOS_OFFSET));
        final long length = OffHeap.getU64(entry + ENTRY_LENGTH_OFFSET);
        final long tail = entry + ObjectLayout.entryTailOffset(entry);
        return switch (OffHeap.getU8(entry + ENTRY_KIND_OFFSET)) {
            case KIND_FILE -> new DirectoryEntry.File(name, mode, modified, length, Digest.read(tail));
            case KIND_DIRECTORY -> new DirectoryEntry.Directory(name, mode, modified, length, Digest.read(tail));
            case KIND_TREE -> new DirectoryEntry.Tree(name, modified, length, Digest.read(tail));
            default -> new DirectoryEntry.Link(name, modified, ByteName.read(tail, (int) length));
        };
    }

    private static ByteName name(final long entry) {
        return ByteName.read(entry + ENTRY_NAME_OFFSET, OffHeap.getU8(entry + ENTRY_NAME_LENGTH_OFFSET));
    }
}
