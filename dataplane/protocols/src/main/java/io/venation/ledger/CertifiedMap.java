package io.venation.ledger;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.ledger.internal.Bytes;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import io.venation.tree.TreeCursor;
import io.venation.tree.TreeReader;
import io.venation.tree.internal.TreeNodeLayout;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Reads the {@link OrderedMap} of a certified state, without a store. It loads only the frames that it needs.
 *
 * <p>One thread.
 */
public final class CertifiedMap {
    /** Most frames in memory, except those of one path. */
    private static final int FRAME_LIMIT = 64;

    private final Function<Digest, byte[]> source;
    private final Map<Digest, MemorySegment> frames = new HashMap<>();
    private final FrameSource loaded;
    private final long height;
    private final Digest root;
    /** Null until the first lookup. */
    private TreeReader reader;

    /**
     * Opens the map of a state.
     *
     * @param state  that is certified.
     * @param source returns the frame with a digest, or null. It has checked the frame against the digest.
     * @throws io.venation.tree.TreeDamageException if a frame is missing.
     */
    public CertifiedMap(final LedgerState state, final Function<Digest, byte[]> source) {
        this.source = source;
        loaded = digest -> load(Digest.read(digest));
        height = state.height();
        root = ReplicatedStateMachine.applicationRoot(loaded, state);
    }

    /**
     * Opens the map of a state in a store, without copies of its frames.
     *
     * @param state that is certified.
     * @param store has all frames of the state, and keeps them as long as this object is used.
     * @throws io.venation.tree.TreeDamageException if a frame is missing.
     */
    public CertifiedMap(final LedgerState state, final LocalStore store) {
        source = null;
        loaded = store;
        height = state.height();
        root = ReplicatedStateMachine.applicationRoot(store, state);
    }

    /** Returns the height of the state. */
    public long height() {
        return height;
    }

    /** Returns the root of the map. */
    public Digest root() {
        return root;
    }

    private long load(final Digest digest) {
        final MemorySegment known = frames.get(digest);
        if (known != null) {
            return known.address();
        }
        final byte[] frame = source.apply(digest);
        if (frame == null) {
            return FrameSource.NOT_FOUND;
        }
        final MemorySegment copy = Arena.ofAuto().allocate(LatticeFrame.LENGTH, Long.BYTES);
        OffHeap.put(copy.address(), frame, 0, LatticeFrame.LENGTH);
        frames.put(digest, copy);
        return copy.address();
    }

    /**
     * Returns a value.
     *
     * @param key to look up.
     * @return the value, or null if the map does not contain the key.
     * @throws io.venation.tree.TreeDamageException if a frame is missing.
     */
    public byte[] get(final byte... key) {
        if (reader == null) {
            final TreeReader opened = new TreeReader(loaded);
            opened.open(root);
            reader = opened;
        }
        final byte[] value = reader.get(key);
        Reference.reachabilityFence(this);
        return value;
    }

    /**
     * Passes all entries whose keys begin with a prefix to a handler, in ascending order by unsigned bytes.
     *
     * @param prefix  empty for all entries.
     * @param handler receives copies of the key and the value.
     * @throws io.venation.tree.TreeDamageException if a frame is missing. The handler has received the entries before it.
     */
    public void scan(final byte[] prefix, final BiConsumer<byte[], byte[]> handler) {
        if (prefix.length > TreeNodeLayout.MAX_KEY_LENGTH) {
            return;
        }
        final TreeCursor cursor = new TreeCursor(loaded);
        cursor.open(root);
        boolean isEntry = seek(cursor, prefix);
        while (isEntry) {
            final byte[] key = copy(cursor.key(), cursor.keyLength());
            if (!Bytes.startsWith(key, prefix)) {
                break;
            }
            handler.accept(key, copy(cursor.value(), cursor.valueLength()));
            if (frames.size() > FRAME_LIMIT) { // the garbage collector frees them
                frames.keySet().retainAll(Set.of(root)); // the reader uses the root
                cursor.open(root);
                seek(cursor, key);
            }
            isEntry = cursor.next();
        }
        Reference.reachabilityFence(this);
    }

    private static boolean seek(final TreeCursor cursor, final byte... key) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocate(Math.max(1, key.length));
            OffHeap.put(address.address(), key, 0, key.length);
            return cursor.seek(address.address(), key.length);
        }
    }

    private static byte[] copy(final long address, final int length) {
        final byte[] bytes = new byte[length];
        OffHeap.get(address, bytes, 0, length);
        return bytes;
    }
}
