package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.Allocation;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.R96Rule;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.Receipt;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import io.venation.store.internal.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedFrameStoreTest extends LocalStoreContract {
    private static final int STRIDE = SealedFrameLayout.STRIDE;

    @TempDir
    Path folder;

    @Override
    LocalStore open(final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) throws IOException {
        final StoreOptions options = StoreOptions.DEFAULT
                .withSuite(new Suite(R96Rule.MOD96, digestAlgorithm))
                .withSegmentSlots(1_024);
        return MappedFrameStore.open(folder.resolve(digestAlgorithm.name()), kernels, options, StoreListener.NONE);
    }

    private StoreReader reader;

    @Override
    FollowedStore follow() throws IOException {
        reader = new StoreReader(folder.resolve(DigestAlgorithm.BLAKE3.name()), kernels, VerifyPolicy.NEVER);
        return reader;
    }

    @AfterEach
    void closeReader() {
        if (reader != null) {
            reader.close();
        }
    }

    private MappedFrameStore mapped() {
        return (MappedFrameStore) store;
    }

    /** Chronicle checks its thread only when the journal reaches the next chunk. */
    @Test
    void shouldLetAnotherThreadBecomeTheWriter() {
        final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
        final long digest = arena.allocate(32, 8).address();
        store.put(frame, LatticeFrame.LENGTH, 1, digest);
        final Runnable fillChunk = () -> {
            for (int i = 0; i < JournalCompaction.MIN_COUNT; i++) {
                assertTrue(mapped().pin(digest));
            }
            mapped().releaseWriter();
        };
        fillChunk.run();
        CompletableFuture.runAsync(fillChunk).join();
        assertEquals(2L * JournalCompaction.MIN_COUNT, mapped().roots().get(Digest.read(digest)));
    }

    @Test
    void shouldKeepVerifiedFramesWithTheirReceiptsAsTheyCame() {
        final int count = 5;
        final long sealed = arena.allocate((long) count * STRIDE, 64).address();
        final int[] lengths = {12_288, 1, 5_000, 12_288, 7};
        for (int i = 0; i < count; i++) {
            OffHeap.putU64(sealed + (long) i * STRIDE + SealedFrameLayout.FRAME_OFFSET, i % 4 + 1);
        }
        new FrameSealer(kernels, Suite.DEFAULT, false).seal(sealed, STRIDE, count, 1_000, lengths);
        OffHeap.putU8(sealed + STRIDE + SealedFrameLayout.FRAME_OFFSET + 9_000, 1);
        final FrameVerifier verifier = new FrameVerifier(kernels, Suite.DEFAULT);
        final long good = verifier.verify(sealed, STRIDE, count, 1_000, false);
        assertEquals(0b11101, good);
        final long frames = sealed + SealedFrameLayout.FRAME_OFFSET;
        final LongSupplier put =
                () -> mapped().putVerified(frames, STRIDE, count, good, verifier.addresses(), verifier.receipts());
        assertEquals(0b01101, put.getAsLong(), "the last is the first again");
        assertEquals(0, put.getAsLong());
        final Receipt kept = receipt(verifier.addresses() + 2 * 32);
        assertEquals(receiptAt(verifier.receipts() + 2 * 128), kept);
        assertEquals(5_000, kept.payloadLength());
        assertEquals(1_002, kept.sequence());
        assertEquals(12_288 + 5_000 + 12_288, mapped().statistics().payloadBytes());
        assertEquals(8 * 12_288, mapped().statistics().bytesPut());
    }

    @Test
    void shouldGiveASealedFrameTheReceiptOfAPut() {
        final long sealed = arena.allocate(2L * STRIDE, 64).address();
        final long frames = sealed + SealedFrameLayout.FRAME_OFFSET;
        OffHeap.putU8(frames + STRIDE, 7);
        final FrameSealer sealer = new FrameSealer(kernels, Suite.DEFAULT, false);
        sealer.seal(sealed, STRIDE, 2, 1_000, new int[] {1, 1});
        final FrameVerifier verifier = new FrameVerifier(kernels, Suite.DEFAULT);
        assertEquals(0b11, verifier.verify(sealed, STRIDE, 2, 1_000, false));
        final long sequence = mapped().position();
        assertEquals(0b10, mapped().putSealed(frames, STRIDE, 2, 0b10, verifier.addresses(), verifier.receipts()));
        sealer.seal(sealed + STRIDE, STRIDE, 1, sequence, new int[] {LatticeFrame.LENGTH});
        assertEquals(receiptAt(sealed + STRIDE + SealedFrameLayout.RECEIPT_OFFSET), receipt(verifier.addresses() + 32));
    }

    @Test
    void shouldSealAReceiptForAFrameThatHasNone() {
        put(1);
        final long sealed = arena.allocate(STRIDE, 64).address();
        new FrameSealer(kernels, Suite.DEFAULT, false).seal(sealed, STRIDE, 1, 0, new int[] {LatticeFrame.LENGTH});
        assertEquals(receiptAt(sealed + SealedFrameLayout.RECEIPT_OFFSET), receipt(digests));
    }

    private Receipt receipt(final long digest) {
        return receiptAt(mapped().receipt(digest));
    }

    private static Receipt receiptAt(final long address) {
        return Receipt.read(new ReceiptFlyweight().wrap(address));
    }

    @Test
    void shouldKeepWhatRootsReachThroughOtherFrames() {
        final long root = digests + Digests.LENGTH;
        final FrameReferences references = (view, reached) -> {
            for (final Digest pinned : view.roots().keySet()) {
                pinned.write(root);
                for (long frame = view.get(root); frame != FrameSource.NOT_FOUND; ) {
                    final boolean hasReference = OffHeap.getU64(frame + 8) == 1;
                    if (hasReference) {
                        reached.accept(frame + 16);
                    }
                    frame = hasReference ? view.get(frame + 16) : FrameSource.NOT_FOUND;
                }
            }
        };
        OffHeap.putU64(frames, 77);
        put(1); // a leaf
        OffHeap.putU64(frames, 78);
        OffHeap.putU64(frames + 8, 1);
        Digests.copy(digests, frames + 16);
        put(1); // refers to the leaf
        Digests.copy(digests, frames + 16);
        put(1); // refers to the previous frame
        assertTrue(mapped().pin(digests));
        OffHeap.putU64(frames + 16, 1);
        put(1); // refers to a missing frame, and no frame refers to it
        assertEquals(new SweepResult(3, 1, 0), mapped().sweep(references));
        assertFalse(store.contains(digests));
        put(1);
        assertTrue(mapped().pin(digests));
        assertEquals(new SweepResult(4, 0, 1), mapped().sweep(references));
    }

    @Test
    void shouldSpendAtMost64BytesAFrameOnTheIndexAndItsDigestsHoweverItGrows() throws IOException {
        final int count = FrameStore.MAX_COUNT;
        final long zeroes =
                arena.allocate((long) count * LatticeFrame.LENGTH, 64).address();
        final long receipts =
                arena.allocate((long) count * ReceiptLayout.LENGTH, 64).address();
        final long addresses = arena.allocate((long) count * Digests.LENGTH, 64).address();
        final StoreOptions options =
                StoreOptions.DEFAULT.withSegmentSlots(1_024).withSparse(true);
        try (MappedFrameStore sparse =
                MappedFrameStore.open(folder.resolve("sparse"), kernels, options, StoreListener.NONE)) {
            for (long kept = count; kept <= 8_192; kept += count) {
                for (int i = 0; i < count; i++) {
                    OffHeap.putU64(addresses + (long) i * Digests.LENGTH, kept + i);
                }
                assertEquals(-1, sparse.putVerified(zeroes, LatticeFrame.LENGTH, count, -1, addresses, receipts));
                if (kept >= 768) { // a store with fewer frames uses the smallest table
                    final double bytes = (double) sparse.statistics().indexBytes() / kept + Digests.LENGTH;
                    assertTrue(bytes <= 64, bytes + " bytes at " + kept + " frames");
                }
            }
        }
    }

    @Test
    void shouldTellWhenAPositionIsDurable() throws InterruptedException {
        put(1);
        final long position = mapped().position();
        assertFalse(mapped().awaitDurable(position, 1));
        final GroupCommit commit = new GroupCommit(mapped(), SystemNanoClock.INSTANCE, 0);
        final Thread committer = Thread.ofPlatform().start(commit::doWork);
        assertTrue(mapped().awaitDurable(position, 60_000_000_000L));
        committer.join();
        assertEquals(position, mapped().durablePosition());
    }

    @Test
    void shouldGoOnWhereAThreadIsInterruptedWhileItForces() {
        put(1);
        Thread.currentThread().interrupt();
        mapped().force();
        OffHeap.putU64(frames, 5);
        put(1);
        assertTrue(Thread.interrupted());
        mapped().force();
        assertNotEquals(FrameSource.NOT_FOUND, store.get(digests));
    }

    /** The system can keep many pages together, and then writes all of them to the disk after a change of one. */
    @Test
    void shouldForceOnlyThePagesThatAPutHasChanged() throws IOException {
        final Path statistics = Path.of("/proc/self/io");
        assumeTrue(Files.isReadable(statistics));
        try (MappedFrameStore large =
                MappedFrameStore.open(folder.resolve("large"), kernels, StoreOptions.DEFAULT, StoreListener.NONE)) {
            long value = 0;
            for (int i = 0; i < 16; i++) { // the first pages of a file are always separate
                for (int frame = 0; frame < FrameStore.MAX_COUNT; frame++) {
                    OffHeap.putU64(frames + (long) frame * LatticeFrame.LENGTH, value++);
                }
                large.put(frames, LatticeFrame.LENGTH, FrameStore.MAX_COUNT, digests);
            }
            large.force();
            final long before = writtenBytes(statistics);
            final int count = 16;
            for (int i = 0; i < count; i++) {
                OffHeap.putU64(frames, value++);
                large.put(frames, LatticeFrame.LENGTH, 1, digests);
                large.force();
            }
            final long bytes = (writtenBytes(statistics) - before) / count;
            assertTrue(bytes < 300_000, bytes + " bytes per frame"); // four pages of at most 64 KiB, and the frame
        }
    }

    private static long writtenBytes(final Path statistics) throws IOException {
        return Files.readAllLines(statistics).stream()
                .filter(line -> line.startsWith("write_bytes: "))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                .sum();
    }

    @Test
    void shouldAllocateNothingOnceWarm() {
        final AtomicLong value = new AtomicLong();
        Allocation.assertNone(() -> {
            OffHeap.putU64(frames, value.incrementAndGet() % 30_000);
            OffHeap.putU64(frames + LatticeFrame.LENGTH, value.incrementAndGet() % 30_000);
            put(2);
            assertNotEquals(FrameSource.NOT_FOUND, store.get(digests));
            assertTrue(mapped().copy(digests + 32, frames));
        });
    }

    private long put(final int count) {
        return store.put(frames, LatticeFrame.LENGTH, count, digests);
    }
}
