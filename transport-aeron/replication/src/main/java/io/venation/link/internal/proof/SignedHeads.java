package io.venation.link.internal.proof;

import io.venation.internal.SystemLock;
import io.venation.journal.internal.DirectoryMonitors;
import io.venation.journal.internal.SegmentFiles;
import io.venation.security.NodeId;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the last {@link SignedHead} of each node for a segment, in a file beside the segment. A source and a sink in
 * different processes can write to it.
 */
public final class SignedHeads {
    private static final DirectoryMonitors MONITORS = new DirectoryMonitors();

    private SignedHeads() {}

    /** Returns the statements about a segment. Their signatures are not checked. */
    public static List<SignedHead> read(final Path directory, final long firstSequence) throws IOException {
        synchronized (MONITORS.of(directory)) { // closing a file releases the locks of other threads on it
            try (FileChannel file =
                    StoreFiles.open(SegmentFiles.headsPath(directory, firstSequence), StandardOpenOption.READ)) {
                return read(file);
            } catch (final NoSuchFileException e) {
                return List.of();
            }
        }
    }

    private static List<SignedHead> read(final FileChannel file) throws IOException {
        final List<SignedHead> heads = new ArrayList<>();
        final byte[] bytes = new byte[SignedHead.LENGTH];
        while (StoreFiles.read(file, ByteBuffer.wrap(bytes), (long) heads.size() * SignedHead.LENGTH) == bytes.length) {
            heads.add(SignedHead.decode(bytes.clone()));
        }
        return heads;
    }

    /** Returns the statement of a node about a segment, or null. */
    public static SignedHead find(final Path directory, final long firstSequence, final NodeId node)
            throws IOException {
        final List<SignedHead> heads = read(directory, firstSequence);
        final int index = indexOf(heads, node);
        return index < heads.size() ? heads.get(index) : null;
    }

    private static int indexOf(final List<SignedHead> heads, final NodeId node) {
        int index = 0;
        while (index < heads.size()
                && (heads.get(index) == null || !heads.get(index).node().equals(node))) {
            index++;
        }
        return index;
    }

    /**
     * Keeps a valid statement of another node if it covers more frames than the last one. So the node cannot take back what
     * it has signed, and repeated statements cost no write.
     */
    public static void keep(final Path directory, final SignedHead head, final boolean isForced) throws IOException {
        final SignedHead last = find(directory, head.firstSequence(), head.node());
        if ((last == null || last.tree().size() < head.tree().size()) && head.isValid()) {
            write(directory, head, isForced);
        }
    }

    /**
     * Returns the statement of a node about a segment, or null. If any statement is damaged, it removes those and that of the node, which
     * must then sign again.
     */
    static SignedHead clean(final Path directory, final long firstSequence, final NodeId node) throws IOException {
        synchronized (MONITORS.of(directory)) {
            try (FileChannel file = StoreFiles.open(
                            SegmentFiles.headsPath(directory, firstSequence),
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE);
                    SystemLock _ = SystemLock.take(file)) {
                final List<SignedHead> heads = read(file);
                heads.removeIf(head -> head == null || !head.isValid());
                if ((long) heads.size() * SignedHead.LENGTH == file.size()) {
                    final int index = indexOf(heads, node);
                    return index < heads.size() ? heads.get(index) : null;
                }
                heads.removeIf(head -> head.node().equals(node));
                for (int i = 0; i < heads.size(); i++) {
                    StoreFiles.write(file, ByteBuffer.wrap(heads.get(i).bytes()), (long) i * SignedHead.LENGTH);
                }
                file.truncate((long) heads.size() * SignedHead.LENGTH);
                return null;
            } catch (final NoSuchFileException _) {
                return null;
            }
        }
    }

    /** Replaces the last statement of the node about the segment. */
    public static void write(final Path directory, final SignedHead head, final boolean isForced) throws IOException {
        final Path path = SegmentFiles.headsPath(directory, head.firstSequence());
        synchronized (MONITORS.of(directory)) { // the system's lock excludes other processes, but not other threads
            try (FileChannel file = StoreFiles.open(
                            path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
                    SystemLock _ = SystemLock.take(file)) {
                final int index = indexOf(read(file), head.node());
                StoreFiles.write(file, ByteBuffer.wrap(head.bytes()), (long) index * SignedHead.LENGTH);
                if (isForced) {
                    StoreFiles.PLAIN.force(path, file);
                }
            }
        }
    }
}
