package io.venation.closing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.LatticeFrame;
import io.venation.graph.internal.DigestSet;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import io.venation.store.MappedFrameStore;
import io.venation.store.MemoryFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeReader;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** Contains the roots of a file and of an ordered map in a store, and makes the calls that read them. */
record StoreContent(Digest file, Digest map) {
    static final DigestAlgorithm ALGORITHM = Suite.DEFAULT.digestAlgorithm();

    private static final byte[] BYTES = new byte[200_000];
    private static final byte[] KEY = {7};
    private static final byte[] VALUE = {9};

    /* All scenes share these objects, because they cannot be closed, and their direct memory would count for the subject. */
    private static final MemoryFrameStore ORIGINAL = new MemoryFrameStore(Kernels.select(), ALGORITHM);
    private static final StoreContent CONTENT = write();
    private static final ThreadLocal<FrameSource> SOURCE = new ThreadLocal<>();
    private static final ObjectReader READER =
            ObjectReader.trusting(digest -> SOURCE.get().get(digest));
    private static final ByteBuffer COPY = ByteBuffer.allocateDirect(BYTES.length);

    private static StoreContent write() {
        new SplittableRandom(1).nextBytes(BYTES);
        final ObjectWriter writer = new ObjectWriter(ORIGINAL);
        writer.write(BYTES, 0, BYTES.length);
        final TreeWriter maps = new TreeWriter(ORIGINAL, TreeSalt.OPEN);
        final TreeBatch batch = new TreeBatch();
        batch.put(KEY, VALUE);
        return new StoreContent(writer.finish(), maps.apply(maps.empty(), batch));
    }

    static StoreContent put(final LocalStore store) {
        ORIGINAL.forEach((digest, _, frame) -> store.putVerified(frame, LatticeFrame.LENGTH, 1, 1, digest, 0));
        store.pin(CONTENT.file);
        store.pin(CONTENT.map);
        store.force();
        return CONTENT;
    }

    /** Creates a closed store. */
    static StoreContent put(final Path directory) throws IOException {
        try (MappedFrameStore store = open(directory, StoreListener.NONE)) {
            return put(store);
        }
    }

    static MappedFrameStore open(final Path directory, final StoreListener listener) throws IOException {
        return MappedFrameStore.open(directory, Kernels.select(), StoreOptions.DEFAULT.withSegmentSlots(64), listener);
    }

    /** Returns memory that is never freed. */
    static long allocate(final long length) {
        return Arena.global().allocate(length, Long.BYTES).address();
    }

    long fileDigest() {
        final long digest = allocate(DigestSet.DIGEST_LENGTH);
        file.write(digest);
        return digest;
    }

    Scene.Call readFile(final FrameSource source) {
        return () -> {
            SOURCE.set(source);
            try {
                READER.open(file);
                READER.read(0, COPY.clear());
            } finally {
                SOURCE.remove();
            }
            assertEquals(ByteBuffer.wrap(BYTES), COPY.flip());
        };
    }

    /** The reader keeps the address of its root from one call to the next. */
    Scene.Call lookUp(final FrameSource source) {
        final TreeReader reader = new TreeReader(source);
        reader.open(map);
        return () -> assertArrayEquals(VALUE, reader.get(KEY));
    }

    Scene.Call scan(final FrameSource source) {
        final TreeReader reader = new TreeReader(source);
        reader.open(map);
        return () -> assertEquals(1, reader.scan(TreeReader.OPEN, 0, TreeReader.OPEN, 0, 2, (_, _, _, _) -> {}));
    }

    Scene.Call fetch(final Scene scene, final FrameSource source) {
        final long digest = fileDigest();
        return () -> source.fetch(digest, 1, (_, frame) -> receive(scene, frame));
    }

    /** Runs the callback of a scene, and then reads the memory that the callback has got. */
    static void receive(final Scene scene, final long address) {
        final Digest before = Digest.read(address);
        scene.callback();
        assertEquals(before, Digest.read(address));
    }
}
