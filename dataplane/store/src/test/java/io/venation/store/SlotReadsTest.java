package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;

final class SlotReadsTest extends StoreFixture {
    private static final int SEGMENT_SLOTS = 64;

    private Path fill(final String name) throws IOException {
        final Path directory = folder.resolve(name);
        try (MappedFrameStore store = MappedFrameStore.open(
                directory, kernels, StoreOptions.DEFAULT.withSegmentSlots(SEGMENT_SLOTS), listener)) {
            for (int value = 0; value < 2 * SEGMENT_SLOTS; value++) {
                put(store, value);
            }
        }
        return directory;
    }

    private StoreReader reader(final Path directory) throws IOException {
        return new StoreReader(directory, kernels, VerifyPolicy.NEVER);
    }

    private long[] slots(final StoreReader reader, final int... values) {
        final long[] slots = new long[values.length];
        for (int i = 0; i < values.length; i++) {
            digest(values[i]);
            slots[i] = reader.slot(digest);
        }
        return slots;
    }

    private static ByteBuffer[] read(final StoreReader reader, final long[] slots) throws IOException {
        final ByteBuffer[] targets = new ByteBuffer[slots.length];
        for (int i = 0; i < targets.length; i++) {
            targets[i] = ByteBuffer.allocateDirect(LatticeFrame.LENGTH);
        }
        reader.read(slots, slots.length, targets);
        return targets;
    }

    @Test
    void shouldReadRunsAcrossSegmentsAndFramesInAnyOrder() throws IOException {
        final int[] values = {62, 63, 64, 65, 3, 3, 2, 127, 0, 1};
        try (StoreReader reader = reader(fill("store"))) {
            final ByteBuffer[] frames = read(reader, slots(reader, values));
            for (int i = 0; i < values.length; i++) {
                StoreWorkload.fill(frame, values[i]);
                assertEquals(OffHeap.buffer(frame, LatticeFrame.LENGTH), frames[i].flip());
            }
            final long[] missing = slots(reader, 1_000);
            assertTrue(missing[0] < 0);
            assertThrows(IndexOutOfBoundsException.class, () -> read(reader, missing));
        }
    }

    @Test
    void shouldReportATruncatedSegment() throws IOException {
        final Path directory = fill("store");
        try (StoreReader reader = reader(directory);
                FileChannel segment = FileChannel.open(FileKind.SEGMENT.path(directory, 0), StandardOpenOption.WRITE)) {
            final long[] slots = slots(reader, 62, 63);
            segment.truncate(segment.size() - 1);
            final String message = assertThrows(StoreException.class, () -> read(reader, slots))
                    .getMessage();
            assertTrue(message.contains("was truncated"), message);
        }
    }

    @Test
    void shouldNotReadTheFramesOfAStoreThatHasReplacedTheDirectory() throws IOException {
        final Path directory = fill("store");
        try (StoreReader reader = reader(directory)) {
            final long[] slots = slots(reader, 5);
            Files.move(directory, folder.resolve("old"));
            Files.move(fill("other"), directory);
            assertThrows(StoreException.class, () -> read(reader, slots));
        }
    }
}
