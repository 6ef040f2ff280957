package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.receipt.Digest;
import io.venation.store.internal.Digests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames that end with zero pages. */
final class ShortFramesTest extends StoreFixture {
    private static final int SHORT_LENGTH = 500;
    private static final int SLOTS = StoreOptions.DEFAULT.segmentSlots();

    @ParameterizedTest
    @ValueSource(ints = {LatticeFrame.LENGTH, LatticeFrame.LENGTH + 64})
    void shouldStoreMixedLengthsInOnePut(final int stride) throws IOException {
        final int[] lengths = {12_288, 12_288, 0, 1, 4_096, 4_097, 12_288, 8_192, 8_193, 500};
        final long frames = arena.allocate((long) stride * lengths.length, 64).address();
        final long digests =
                arena.allocate((long) Digests.LENGTH * lengths.length, 8).address();
        for (int i = 0; i < lengths.length; i++) {
            fill(i, lengths[i]);
            OffHeap.copy(frame, frames + (long) i * stride, LatticeFrame.LENGTH);
        }
        try (MappedFrameStore store = open(folder)) {
            store.put(frames, stride, lengths.length, digests);
            for (int i = 0; i < lengths.length; i++) {
                assertStored(store, i, lengths[i]);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplaceAllBytesOfAFreedFrame(final boolean isReopened) throws IOException {
        try (MappedFrameStore store = open(folder)) {
            put(store, 1);
            final Digest freed = Digest.read(digest);
            put(store, 2);
            store.free(Set.of(freed));
            store.force();
            store.free(Set.of());
            if (!isReopened) {
                putShort(store, 3, 4);
            }
        }
        try (MappedFrameStore store = open(folder)) {
            if (isReopened) {
                putShort(store, 3, 4);
            }
            assertEquals(2, store.slotCount());
            assertStored(store, 2, LatticeFrame.LENGTH);
            assertStored(store, 3, SHORT_LENGTH);
        }
    }

    @Test
    void shouldReplaceBytesThatAKilledWriterLeftInAnUnusedSlot() throws IOException {
        try (MappedFrameStore store = open(folder)) {
            put(store, 0);
        }
        damage(FileKind.SEGMENT.path(folder, 0), SegmentLayout.framesOffset(SLOTS) + 3L * LatticeFrame.LENGTH - 1);
        try (MappedFrameStore store = open(folder)) {
            putShort(store, 1, 3);
            assertStored(store, 0, LatticeFrame.LENGTH);
            assertStored(store, 2, SHORT_LENGTH);
        }
    }

    @Test
    void shouldReadFromAFullTmpfs() throws IOException {
        final Path directory = folder.resolve("disk/store");
        try (SmallDisk disk = SmallDisk.mount(directory.getParent(), "4m")) {
            assumeTrue(disk != null, "needs root");
            try (MappedFrameStore store = open(directory)) {
                putShort(store, 1, 2);
                disk.fill();
                assertStored(store, 1, SHORT_LENGTH);
            }
        }
    }

    @Test
    void shouldKeepHolesInARecovery() throws IOException {
        final Path original = folder.resolve("store");
        final Path directory = folder.resolve("disk/store");
        try (SmallDisk disk = SmallDisk.mountExt4(directory.getParent(), "32M")) {
            assumeTrue(disk != null, "needs root and ext4");
            try (MappedFrameStore store = open(original)) {
                putShort(store, 1, 1_000);
                assertTrue(SmallDisk.run("cp", "-a", "--sparse=always", original.toString(), directory.toString()));
            }
            final long freeBytes = disk.freeBytes();
            try (MappedFrameStore store = open(directory)) {
                assertFalse(said.isEmpty());
                assertStored(store, 999, SHORT_LENGTH);
            }
            assertTrue(freeBytes - disk.freeBytes() < 1_000 * StoreFileLayout.PAGE_LENGTH);
        }
    }

    @Test
    void shouldNeedOnePageEachAndSweepAFullDisk() throws IOException {
        final Path directory = folder.resolve("disk/store");
        final int count = SLOTS - 100;
        try (SmallDisk disk = SmallDisk.mountExt4(directory.getParent(), "32M")) {
            assumeTrue(disk != null, "needs root and ext4");
            final long freeBytes = disk.freeBytes();
            try (MappedFrameStore store = open(directory)) {
                putShort(store, 0, count);
            }
            assertTrue(freeBytes - disk.freeBytes() < 1.2 * count * StoreFileLayout.PAGE_LENGTH);
            // After a read from the disk, Linux can cache the last receipts in one unit with holes.
            final String segment = "if=" + FileKind.SEGMENT.path(directory, 0);
            assertTrue(SmallDisk.run("dd", segment, "iflag=nocache", "count=0"));
            assertTrue(SmallDisk.run("dd", segment, "of=/dev/null", "bs=4k", "count=1024"));
            try (MappedFrameStore store = open(directory)) {
                for (int i = 0; i < count - 1_000; i++) {
                    fill(i, SHORT_LENGTH);
                    store.pin(digest);
                }
                store.force();
                disk.fill();
                assertThrows(UncheckedIOException.class, () -> putShort(store, count, SLOTS));
                assertStored(store, count - 1, SHORT_LENGTH);
                store.sweep(FrameReferences.NONE);
                assertEquals(count - 1_000, store.frameCount());
                putShort(store, count, count + 1);
                assertStored(store, count, SHORT_LENGTH);
            }
        }
    }

    private MappedFrameStore open(final Path directory) throws IOException {
        return MappedFrameStore.open(directory, kernels, StoreOptions.DEFAULT, listener);
    }

    private void fill(final long value, final int length) {
        StoreWorkload.fill(frame, value);
        OffHeap.zero(frame + length, LatticeFrame.LENGTH - length);
        kernels.blake3(frame, LatticeFrame.LENGTH, 1, digest, Digests.LENGTH);
    }

    private void putShort(final FrameStore store, final int from, final int to) {
        for (int value = from; value < to; value++) {
            fill(value, SHORT_LENGTH);
            store.put(frame, LatticeFrame.LENGTH, 1, digest);
        }
    }

    private void assertStored(final MappedFrameStore store, final long value, final int length) {
        fill(value, length);
        final long copy = arena.allocate(LatticeFrame.LENGTH, 64).address();
        assertTrue(store.copy(digest, copy) && OffHeap.isSame(frame, copy, LatticeFrame.LENGTH), "frame " + value);
    }
}
