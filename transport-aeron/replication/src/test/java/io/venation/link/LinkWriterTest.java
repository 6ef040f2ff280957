package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.journal.internal.SegmentHeader;
import io.venation.receipt.Suite;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkWriterTest {
    private static final int FRAME = LatticeFrame.LENGTH;

    private final FrameKernels kernels = Kernels.select();
    private final byte[] bytes = new byte[18 * FRAME + 5];
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);

    @TempDir
    private Path directory;

    /** Opens a journal with 10 frames in a segment. */
    private LinkWriter open() throws IOException {
        new SplittableRandom(1).nextBytes(bytes);
        final SegmentHeader header = new SegmentHeader(new UUID(1, 2), Suite.DEFAULT, 10, 0, SegmentHeader.NO_HEAD);
        FrameJournal.create(directory, header, kernels, SystemEpochClock.INSTANCE, false)
                .close();
        return LinkWriter.open(directory, kernels, new Acknowledgement.Durable(), Retention.ALL);
    }

    private void assertAllBytesInFullFrames() throws IOException {
        final byte[] read = new byte[bytes.length];
        final List<Integer> lengths = new ArrayList<>();
        final LinkReader.Handler handler = (sequence, frame, offset, length) -> {
            frame.getBytes(offset, read, (int) sequence * FRAME, length);
            lengths.add(length);
        };
        try (LinkReader reader = new LinkReader(directory, 0, kernels)) {
            while (reader.poll(handler) > 0) {
                assertEquals(FRAME, lengths.getFirst());
            }
        }
        assertArrayEquals(bytes, read);
        assertEquals(19, lengths.size());
        assertEquals(5, lengths.getLast());
    }

    @Test
    void shouldSplitBytesIntoBatchesOfFrames() throws IOException {
        try (LinkWriter writer = open()) {
            assertEquals(0, writer.offerBytes(buffer, 0, 0));
            assertEquals(16 * FRAME, writer.offerBytes(buffer, 0, bytes.length));
            assertEquals(2 * FRAME + 5, writer.offerBytes(buffer, 16 * FRAME, 2 * FRAME + 5));
        }
        assertAllBytesInFullFrames();
    }

    @Test
    void shouldReturnTheBytesThatItHasWrittenBeforeAFailure() throws IOException {
        try (LinkWriter writer = open()) {
            final Path obstacle = Files.createDirectory(directory.resolve("pending-0000000000000010"));
            assertEquals(10 * FRAME, writer.offerBytes(buffer, 0, bytes.length));
            assertEquals(ResultCode.DISK_FAILED, writer.offerBytes(buffer, 10 * FRAME, 8 * FRAME + 5));
            Files.delete(obstacle);
            assertEquals(8 * FRAME + 5, writer.offerBytes(buffer, 10 * FRAME, 8 * FRAME + 5));
        }
        assertAllBytesInFullFrames();
    }
}
