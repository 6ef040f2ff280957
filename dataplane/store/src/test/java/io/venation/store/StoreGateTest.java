package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A close beside a call must still make the store durable, and must free no frame that a thread can read. */
class StoreGateTest extends StoreFixture {
    private MappedFrameStore open(final StoreFiles files) throws IOException {
        return MappedFrameStore.open(folder, kernels, StoreOptions.DEFAULT.withSegmentSlots(64), listener, files);
    }

    private static void closeElsewhere(final FrameStore store) {
        CompletableFuture.runAsync(store::close).join();
    }

    @Test
    void shouldReleaseTheLockButNoFrameIfAnotherThreadCloses() throws IOException {
        final MappedFrameStore store = open(UnforcedFiles.INSTANCE);
        put(store, 1);
        final long stored = store.get(digest);
        closeElsewhere(store);
        assertFalse(StoreLock.isHeld(folder));
        try {
            assertTrue(OffHeap.isSame(frame, stored, LatticeFrame.LENGTH));
        } finally {
            Reference.reachabilityFence(store);
        }
    }

    @Test
    void shouldForceAtOnceAndCompleteTheCloseWhenTheCallLeaves() throws IOException {
        final MappedFrameStore store = open(UnforcedFiles.INSTANCE);
        put(store, 1);
        store.forEach((_, _, _) -> {
            closeElsewhere(store);
            assertEquals(store.position(), store.durablePosition());
        });
        open(UnforcedFiles.INSTANCE).close();
        assertEquals(List.of(), said);
    }

    @Test
    void shouldReportAFailedDiskToACloseInsideACall() throws IOException {
        final AtomicBoolean hasFailed = new AtomicBoolean();
        final MappedFrameStore store = open(new StoreFiles() {
            @Override
            public void force(final Path path, final FileChannel channel) throws IOException {
                if (hasFailed.get()) {
                    throw new IOException("the disk has failed");
                }
            }
        });
        put(store, 1);
        hasFailed.set(true);
        store.forEach((_, _, _) -> assertThrows(UncheckedIOException.class, store::close));
        assertFalse(StoreLock.isHeld(folder));
    }

    /** Chronicle opens and maps the journal during the first change. */
    @Test
    void shouldAcceptPutsAfterAnInterruptHasHitTheFirstOne() throws IOException {
        try (MappedFrameStore store = open(UnforcedFiles.INSTANCE)) {
            Thread.currentThread().interrupt();
            try {
                put(store, 1);
            } finally {
                assertTrue(Thread.interrupted());
            }
            put(store, 2);
            assertEquals(2, store.frameCount());
        }
    }
}
