package io.venation.object;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.NodeVisitor;
import io.venation.graph.RootKind;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import io.venation.store.FrameStore;
import io.venation.store.MemoryFrameStore;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** Provides a store in memory, and a source over it that loses and damages frames. */
public final class ObjectFixture implements AutoCloseable {
    final FrameKernels kernels = Kernels.select();
    final FrameStore store = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3);
    final Set<Digest> missing = new HashSet<>();
    final Set<Digest> damaged = new HashSet<>();
    private final Arena arena = Arena.ofShared();
    private final long scratch = arena.allocate(2L * LatticeFrame.LENGTH, 64).address();
    private final long digest = arena.allocate(32, 64).address();

    /**
     * Returns the frames of the store, except the missing ones, and flips a bit in the damaged ones. A frame is valid
     * until the next get.
     */
    final FrameSource source = this::get;

    private long get(final long wanted) {
        final Digest address = Digest.read(wanted);
        final long frame = store.get(wanted);
        if (missing.contains(address) || frame == FrameSource.NOT_FOUND) {
            return FrameSource.NOT_FOUND;
        }
        OffHeap.copy(frame, scratch, LatticeFrame.LENGTH);
        if (damaged.contains(address)) {
            OffHeap.putU8(scratch + 5_000, OffHeap.getU8(scratch + 5_000) ^ 1);
        }
        return scratch;
    }

    ObjectReader reader() {
        return ObjectReader.verifying(source, kernels, DigestAlgorithm.BLAKE3);
    }

    DirectoryReader directoryReader() {
        return DirectoryReader.verifying(source, kernels, DigestAlgorithm.BLAKE3);
    }

    Digest write(final byte[] bytes) {
        final ObjectWriter writer = new ObjectWriter(store);
        writer.write(bytes, 0, bytes.length);
        return writer.finish();
    }

    byte[] read(final Digest root) {
        final ObjectReader reader = reader();
        reader.open(root);
        return read(reader, 0, (int) reader.length());
    }

    static byte[] read(final ObjectReader reader, final long offset, final int length) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment target = arena.allocate(Math.max(1, length), 64);
            final int count = (int) reader.read(offset, target.address(), length);
            final byte[] bytes = new byte[count];
            OffHeap.get(target.address(), bytes, 0, count);
            return bytes;
        }
    }

    /** Returns the address of a copy that the caller may change and put again. */
    long copyOf(final Digest address) {
        address.write(digest);
        OffHeap.copy(store.get(digest), scratch + LatticeFrame.LENGTH, LatticeFrame.LENGTH);
        return scratch + LatticeFrame.LENGTH;
    }

    Digest put(final long frame) {
        store.put(frame, LatticeFrame.LENGTH, 1, digest);
        return Digest.read(digest);
    }

    /** Records the results of a walk. */
    static final class Found implements NodeVisitor {
        final Map<Digest, ReferenceKind> nodes = new LinkedHashMap<>();
        final Map<Digest, Integer> chunks = new HashMap<>();
        final Map<Digest, FrameFault> faults = new LinkedHashMap<>();
        long chunkCount;
        long chunkBytes;

        @Override
        public void onNode(final long nodeDigest, final long frame, final FrameReference node) {
            nodes.put(node.digest(), node.kind());
        }

        @Override
        public void onChunk(final long chunkDigest, final int length) {
            chunks.put(Digest.read(chunkDigest), length);
            chunkCount++;
            chunkBytes += length;
        }

        @Override
        public void onDamage(final Digest address, final FrameFault fault) {
            faults.put(address, fault);
        }
    }

    Found walk(final Digest root) {
        final Found found = new Found();
        final RootWalk walk = new RootWalk(source, kernels, DigestAlgorithm.BLAKE3);
        if (walk.walk(root, found).equals(Optional.of(RootKind.FRAME))) {
            found.onDamage(root, ObjectFault.NOT_A_NODE);
        }
        return found;
    }

    Found walkNodes(final Digest root) {
        final Found found = new Found();
        new RootWalk(source, kernels, DigestAlgorithm.BLAKE3).walkNodes(root, found);
        return found;
    }

    public static byte[] random(final SplittableRandom random, final int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Override
    public void close() {
        store.close();
        arena.close();
    }
}
