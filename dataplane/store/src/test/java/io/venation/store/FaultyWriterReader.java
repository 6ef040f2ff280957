package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Reads random frames of a store while the writer sweeps, grows or dies, until a file tells it to stop. It compares
 * every byte, and compares all frames again before it leaves their epoch. It writes the result of each round to a file.
 * {@link StoreReaderFaultsTest} runs it.
 */
final class FaultyWriterReader implements AutoCloseable {
    /**
     * The result of a round, 8 bytes for each value: the number of frames read so far, and the highest marker seen so
     * far.
     */
    record Round(long readCount, long marker) {
        static final int LENGTH = 2 * Long.BYTES;
    }

    /** The first marker. The test puts the next marker after the reader has seen the last one. */
    static final long FIRST_MARKER = 1_000_000;

    private static final int LOOKS = 64;

    /** The address of a frame, and the number with which the frame is filled. */
    private record View(long frame, long value) {}

    private final SplittableRandom random;
    private final FrameKernels kernels = Kernels.select();
    private final Arena arena = Arena.ofConfined();
    private final long expected = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private final long digest = arena.allocate(32, 8).address();
    private final List<View> views = new ArrayList<>();
    private final StoreReader reader;
    private final long valueCount;
    private long readCount;
    private long marker = FIRST_MARKER - 1;

    /**
     * Arguments: directory, seed, number of values to read (0: as many as the store has frames), file for the results,
     * file that stops the reader.
     */
    public static void main(final String[] arguments) throws Exception {
        try (FaultyWriterReader self = new FaultyWriterReader(
                        Path.of(arguments[0]), Long.parseLong(arguments[1]), Long.parseLong(arguments[2]));
                DataOutputStream rounds = new DataOutputStream(new FileOutputStream(arguments[3]))) {
            while (!Files.exists(Path.of(arguments[4]))) {
                self.round(rounds);
            }
        }
    }

    private FaultyWriterReader(final Path directory, final long seed, final long valueCount) throws IOException {
        random = new SplittableRandom(seed);
        this.valueCount = valueCount;
        reader = new StoreReader(directory, kernels, VerifyPolicy.ALWAYS);
    }

    private void round(final DataOutputStream rounds) throws IOException {
        for (int look = 0; look < LOOKS; look++) {
            // without a sweep, all counted frames must be in the store
            final long count = valueCount == 0 ? reader.frameCount() : valueCount;
            final boolean isFound = look(random.nextLong(count));
            assertTrue(isFound || valueCount != 0, () -> "not found among " + count);
        }
        while (look(marker + 1)) {
            marker++;
        }
        for (final View view : views) {
            StoreWorkload.fill(expected, view.value);
            assertTrue(OffHeap.isSame(expected, view.frame, LatticeFrame.LENGTH), () -> "overwritten: " + view.value);
        }
        views.clear();
        if (random.nextBoolean()) {
            reader.refresh();
        }
        rounds.writeLong(readCount);
        rounds.writeLong(marker);
    }

    private boolean look(final long value) {
        StoreWorkload.fill(expected, value);
        kernels.blake3(expected, LatticeFrame.LENGTH, 1, digest, 32);
        final boolean isCopied = reader.copy(digest, frame);
        if (isCopied) {
            assertTrue(OffHeap.isSame(expected, frame, LatticeFrame.LENGTH), () -> "value=" + value);
            readCount++;
        }
        final long view = reader.get(digest);
        if (view != FrameSource.NOT_FOUND) {
            assertEquals(value, OffHeap.getU64(view));
            views.add(new View(view, value));
        }
        return isCopied;
    }

    @Override
    public void close() {
        reader.close();
        arena.close();
    }
}
