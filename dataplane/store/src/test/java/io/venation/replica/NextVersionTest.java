package io.venation.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import io.venation.store.MemoryFrameStore;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Fetches one version of a map after the other. */
final class NextVersionTest {
    private static final int KEY_COUNT = 100_000;
    private static final int VERSION_COUNT = 3_000;

    private final FrameKernels kernels = Kernels.select();
    private final MemoryFrameStore source = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3);
    private final MemoryFrameStore target = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3);
    private final TreeWriter writer = new TreeWriter(source, TreeSalt.OPEN);
    private final TreeBatch batch = new TreeBatch();
    private int loadCount;
    private int hiddenCount;

    @AfterEach
    void close() {
        source.close();
        target.close();
    }

    /** Returns the target, and counts how many nodes the fetch reads. */
    private LocalStore counted() {
        return (LocalStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LocalStore.class}, (proxy, method, arguments) -> {
                    loadCount += method.getName().equals("copy") ? 1 : 0;
                    return method.invoke(target, arguments);
                });
    }

    private ReplicaFetch fetch() {
        final FrameSource lossy = digest -> hiddenCount-- > 0 ? FrameSource.NOT_FOUND : source.get(digest);
        return new ReplicaFetch(counted(), kernels, DigestAlgorithm.BLAKE3, List.of(lossy), FetchListener.NONE);
    }

    private Digest put(final Digest root, final int first, final int last, final int value) {
        batch.clear();
        for (int key = first; key <= last; key++) {
            batch.put(
                    ByteBuffer.allocate(Integer.BYTES).putInt(key).array(),
                    ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
        }
        return writer.apply(root, batch);
    }

    @Test
    void shouldReadOnlyChangedNodes() {
        Digest root = put(writer.empty(), 1, KEY_COUNT, 0);
        final ReplicaFetch fetch = fetch();
        assertTrue(fetch.fetchNext(root).isComplete());
        loadCount = 0;
        for (int i = 1; i <= VERSION_COUNT; i++) {
            final int key = i * 7_919 % KEY_COUNT + 1;
            root = put(root, key, key, i);
            final FetchResult result = fetch.fetchNext(root);
            assertTrue(result.isComplete());
            assertTrue(result.fetched() <= 4, result::toString);
        }
        final int perVersion = loadCount / VERSION_COUNT;
        loadCount = 0;
        assertEquals(0, fetch().fetch(root).fetched());
        assertTrue(perVersion < loadCount / 20, "perVersion=" + perVersion + " loadCount=" + loadCount);
    }

    @Test
    void shouldCompleteAVersionAfterAnInterruption() {
        final Digest root = put(writer.empty(), 1, KEY_COUNT, 0);
        final ReplicaFetch fetch = fetch();
        assertTrue(fetch.fetchNext(root).isComplete());
        final Digest next = put(root, 100, KEY_COUNT / 2, 1);
        hiddenCount = 3;
        assertFalse(fetch.fetchNext(next).isComplete());
        hiddenCount = 0;
        assertTrue(fetch.fetchNext(next).isComplete());
        assertEquals(0, fetch().fetch(next).fetched());
    }
}
