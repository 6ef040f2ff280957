package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The contract of all stores that replication can use, as a target and as a source. */
abstract class LocalStoreContract extends FrameStoreContract {
    @Override
    abstract LocalStore open(FrameKernels kernels, DigestAlgorithm digestAlgorithm) throws IOException;

    /** Opens the same store for a follower. */
    abstract FollowedStore follow() throws IOException;

    private LocalStore rooted() {
        return (LocalStore) store;
    }

    /** Puts a frame that starts with a number, and returns its digest, which is also in {@link #digests}. */
    private Digest put(final long number) {
        OffHeap.putU64(frames, number);
        store.put(frames, LatticeFrame.LENGTH, 1, digests);
        return Digest.read(digests);
    }

    @Test
    void shouldCountThePinsOfAFrame() {
        final Digest root = put(1);
        assertFalse(rooted().isPinned(digests));
        assertFalse(rooted().unpin(digests));
        assertTrue(rooted().pin(digests));
        assertTrue(rooted().pin(digests));
        assertEquals(Map.of(root, 2L), rooted().roots());
        assertTrue(rooted().unpin(digests));
        assertTrue(rooted().isPinned(digests));
        assertTrue(rooted().unpin(digests));
        assertFalse(rooted().isPinned(digests));
        assertFalse(rooted().unpin(digests));
        assertEquals(Map.of(), rooted().roots());
        OffHeap.putU64(digests, 0);
        assertFalse(rooted().pin(digests), "the store does not have the frame");
        assertFalse(rooted().mayLackRoots());
    }

    @Test
    void shouldStoreOnlyTheFramesOfTheMask() throws IOException {
        for (int i = 0; i < 5; i++) {
            OffHeap.putU64(frames + (long) i * LatticeFrame.LENGTH, i);
        }
        try (LocalStore other = open(kernels, DigestAlgorithm.SHA3_256)) {
            store.put(frames, LatticeFrame.LENGTH, 5, digests);
            assertEquals(0b10010, other.putVerified(frames, LatticeFrame.LENGTH, 5, 0b10010, digests, 0));
            assertEquals(0b00100, other.putVerified(frames, LatticeFrame.LENGTH, 5, 0b10110, digests, 0));
            assertEquals(3, other.frameCount());
            assertTrue(other.contains(digests + 32));
            assertFalse(other.contains(digests));
        }
    }

    @Test
    void shouldCopyAndListItsFrames() {
        final Set<Digest> expected = Set.of(put(1), put(2), put(3));
        final long copy = frames + LatticeFrame.LENGTH;
        assertTrue(rooted().copy(digests, copy));
        assertEquals(3, OffHeap.getU64(copy));
        final Set<Digest> listed = new HashSet<>();
        rooted().forEach((digest, receipt, frame) -> assertTrue(listed.add(Digest.read(digest))));
        assertEquals(expected, listed);
        OffHeap.putU64(digests, 0);
        assertFalse(rooted().copy(digests, copy));
    }

    @Test
    void shouldFreeFrames() {
        final Digest freed = put(1);
        final Digest kept = put(2);
        rooted().free(Set.of(freed, new Digest(1, 2, 3, 4)));
        assertEquals(1, store.frameCount());
        rooted().forEach((digest, receipt, frame) -> assertEquals(kept, Digest.read(digest)));
        freed.write(digests);
        assertFalse(store.contains(digests));
        assertEquals(FrameSource.NOT_FOUND, store.get(digests));
        assertFalse(rooted().pin(digests));
        put(1);
        assertTrue(rooted().copy(digests, frames));
        assertEquals(1, OffHeap.getU64(frames));
        assertEquals(2, store.frameCount());
    }

    @Test
    void shouldMakeChangesDurableWhenItIsForced() {
        put(1);
        rooted().pin(digests);
        assertTrue(rooted().durablePosition() < rooted().position());
        rooted().force();
        assertEquals(rooted().position(), rooted().durablePosition());
    }

    @Test
    void shouldSaveHowFarItHasFollowedAnotherStore() {
        final UUID other = new UUID(7, 8);
        assertEquals(Optional.empty(), rooted().followed(other));
        put(1);
        for (long sequence = 5; sequence < 8; sequence++) {
            final LogPosition position = new LogPosition(other, 1, sequence, 3);
            rooted().remember(position);
            assertEquals(Optional.of(position), rooted().followed(other));
        }
        assertEquals(rooted().position(), rooted().durablePosition());
        assertEquals(Optional.empty(), rooted().followed(new UUID(7, 9)));
    }

    /** Collects the changes that a follower gets. */
    private static final class Changes implements LogHandler {
        private final List<String> seen = new ArrayList<>();

        @Override
        public void onPut(final long sequence, final long digest, final long receipt) {
            seen.add("put " + Digest.read(digest));
        }

        @Override
        public void onPin(final long sequence, final long digest) {
            seen.add("pin " + Digest.read(digest));
        }

        @Override
        public void onUnpin(final long sequence, final long digest) {
            seen.add("unpin " + Digest.read(digest));
        }
    }

    @Test
    void shouldShowDurableChangesToAFollowerOnceAndInOrder() throws IOException {
        final Changes changes = new Changes();
        final FollowedStore followed = follow();
        final LogPosition end;
        final Digest root = put(1);
        try (StoreLog log = followed.log(followed.logPosition(0), LogLimit.DURABLE)) {
            rooted().pin(digests);
            assertEquals(0, log.poll(changes, 10));
            assertFalse(log.isRoot(root));
            rooted().force();
            assertEquals(1, log.poll(changes, 1));
            assertTrue(log.isRoot(root));
            assertEquals(Map.of(root, 1L), log.roots());
            end = log.position();
        }
        rooted().unpin(digests);
        rooted().force();
        try (StoreLog log = followed.log(end, LogLimit.DURABLE)) {
            assertEquals(2, log.poll(changes, 10));
            assertEquals(0, log.poll(changes, 10));
            assertEquals(log.end(), log.position().sequence());
            assertFalse(log.isRoot(root));
        }
        assertEquals(List.of("put " + root, "pin " + root, "unpin " + root), changes.seen);
    }

    @Test
    void shouldNotContinueTheLogOfAnotherStore() throws IOException {
        put(1);
        rooted().force();
        final FollowedStore followed = follow();
        final LogPosition start = followed.logPosition(0);
        final LogPosition foreign = new LogPosition(new UUID(7, 8), start.generation(), 0, start.checksum());
        final LogPosition late = followed.logPosition(1_000);
        for (final LogPosition position : List.of(foreign, late)) {
            try (StoreLog log = followed.log(position, LogLimit.PUBLISHED)) {
                assertEquals(StoreLog.REPLACED, log.poll(new Changes(), 1));
            }
        }
    }
}
