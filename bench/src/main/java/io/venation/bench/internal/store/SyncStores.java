package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.Check;
import io.venation.cli.internal.process.Interruption;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.replica.FetchListener;
import io.venation.replica.internal.StoreReconciliation;
import io.venation.store.FrameStore;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** Two stores that differ in some frames, and the syncs between them. */
final class SyncStores implements AutoCloseable {
    private static final int BATCH = FrameStore.MAX_COUNT;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment frames = arena.allocate((long) BATCH * LatticeFrame.LENGTH, 64);
    private final long keys =
            arena.allocate((long) BATCH * StoreFrames.KEY_LENGTH, Long.BYTES).address();
    private final FrameKernels kernels;
    private final MappedFrameStore source;
    private final MappedFrameStore target;
    private long number;

    SyncStores(final Path folder, final FrameKernels kernels) throws IOException {
        this.kernels = kernels;
        final SplittableRandom random = new SplittableRandom(100);
        for (long at = 0; at < frames.byteSize(); at += Long.BYTES) {
            frames.set(ValueLayout.JAVA_LONG, at, random.nextLong());
        }
        source = open(folder.resolve("source"));
        target = open(folder.resolve("target"));
    }

    private MappedFrameStore open(final Path folder) throws IOException {
        return MappedFrameStore.open(folder, kernels, StoreOptions.DEFAULT, StoreListener.NONE);
    }

    /** Stores the same new frames in both stores. */
    void putInBoth(final long count) {
        put(count, source, target);
    }

    /** Stores different new frames in each store. */
    void putInEach(final long count) {
        put(count, source);
        put(count, target);
    }

    private void put(final long frameCount, final MappedFrameStore... stores) {
        for (long left = frameCount; left > 0; left -= BATCH) {
            Interruption.require();
            final int count = (int) Math.min(left, BATCH);
            for (int i = 0; i < count; i++) {
                OffHeap.putU64(frames.address() + (long) i * LatticeFrame.LENGTH, number++);
            }
            stores[0].put(frames.address(), LatticeFrame.LENGTH, count, keys);
            for (int i = 1; i < stores.length; i++) {
                stores[i].putVerified(frames.address(), LatticeFrame.LENGTH, count, -1, keys, 0);
            }
        }
    }

    long frameCount() {
        return source.frameCount();
    }

    /** Copies the frames that the target lacks from the source. */
    StoreReconciliation.Result sync() {
        return run(target, source);
    }

    /** Copies the frames that the source lacks from the target, and checks that both stores are equal afterwards. */
    void syncBack() {
        run(source, target);
        Check.that(source.frameCount() == target.frameCount(), "the stores differ");
        Check.that(run(target, source).frames().fetched() == 0, "the stores differ");
    }

    private StoreReconciliation.Result run(final MappedFrameStore to, final MappedFrameStore from) {
        return StoreReconciliation.run(to, from, kernels, DigestAlgorithm.BLAKE3, FetchListener.NONE);
    }

    @Override
    public void close() {
        source.close();
        target.close();
        arena.close();
    }
}
