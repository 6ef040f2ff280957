package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.VerifyingSource;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Truncates files of a store at the moment at which a kernel was called but has not read its input yet. If the kernel
 * reads the mapped file, the process dies.
 */
final class TruncatedFileChild {
    private static final int SLOTS = 64;
    private static final int FRAME_COUNT = 32;
    private static final int WARM_COUNT = 20_000;

    private static final FrameKernels KERNELS = Kernels.select();
    private static final Arena ARENA = Arena.global();
    private static final long FRAMES =
            ARENA.allocate((long) FRAME_COUNT * LatticeFrame.LENGTH, 64).address();
    private static final long DIGESTS =
            ARENA.allocate((long) FRAME_COUNT * Digests.LENGTH, 8).address();
    private static final long VIEWS =
            ARENA.allocate((long) FRAME_COUNT * Long.BYTES, 8).address();

    private final Path folder;
    private int storeCount;

    private TruncatedFileChild(final Path folder) {
        this.folder = folder;
    }

    public static void main(final String[] args) throws IOException {
        final TruncatedFileChild child = new TruncatedFileChild(Path.of(args[0]));
        child.readAsWriter();
        child.readBesideAWriter();
        child.readThroughAVerifyingSource();
        child.repairFromAStore();
        child.closeWithATruncatedIndex();
        child.compare();
    }

    private void readAsWriter() throws IOException {
        for (final int count : List.of(1, SlotVerifier.RUN_COUNT)) {
            final Path directory = make();
            final MappedFrameStore store = open(directory, truncating(directory, 1));
            store.get(DIGESTS, count, VIEWS);
            assertNotEquals(FrameSource.NOT_FOUND, OffHeap.getU64(VIEWS), "it was whole when it was read");
            assertReported(directory, () -> store.get(DIGESTS));
            assertReported(directory, () -> store.get(DIGESTS, count, VIEWS));
            assertReported(directory, () -> store.copy(DIGESTS, FRAMES));
            assertEquals(FRAME_COUNT, store.frameCount(), "no frame was taken out of service");
            store.abandon();
        }
    }

    private void readBesideAWriter() throws IOException {
        final Path directory = make();
        try (StoreReader reader = new StoreReader(directory, truncating(directory, 1), VerifyPolicy.ALWAYS)) {
            assertNotEquals(FrameSource.NOT_FOUND, reader.get(DIGESTS));
            assertReported(directory, () -> reader.get(DIGESTS));
            assertReported(directory, () -> reader.forEach((digest, receipt, frame) -> {}));
        }
        final Path other = make();
        try (StoreReader reader = new StoreReader(other, truncating(other, 1), VerifyPolicy.ALWAYS)) {
            assertReported(other, () -> reader.forEach((digest, receipt, frame) -> {}));
        }
    }

    private void readThroughAVerifyingSource() throws IOException {
        final Path directory = make();
        try (StoreReader reader = new StoreReader(directory, KERNELS, VerifyPolicy.NEVER)) {
            final VerifyingSource source =
                    new VerifyingSource(reader, truncating(directory, 1), io.venation.hashing.DigestAlgorithm.BLAKE3);
            assertNotEquals(FrameSource.NOT_FOUND, source.get(DIGESTS));
            assertThrows(InternalError.class, () -> source.get(DIGESTS));
        }
    }

    private void repairFromAStore() throws IOException {
        final Path directory = make();
        final Path peer = make();
        try (RandomAccessFile segment =
                new RandomAccessFile(directory.resolve("segment-00000000").toFile(), "rw")) {
            segment.seek(SegmentLayout.framesOffset(SLOTS));
            segment.write(-1);
        }
        try (StoreReader reader = new StoreReader(peer, KERNELS, VerifyPolicy.NEVER)) {
            final MappedFrameStore store = open(directory, truncating(peer, 2));
            store.repairFrom(reader);
            assertNotEquals(FrameSource.NOT_FOUND, store.get(DIGESTS));
            store.close();
        }
    }

    private void closeWithATruncatedIndex() throws IOException {
        final Path directory = make();
        final MappedFrameStore store = open(directory, KERNELS);
        OffHeap.putU64(FRAMES, -1);
        store.put(FRAMES, LatticeFrame.LENGTH, 1, DIGESTS);
        truncate(directory.resolve("index-00000000"), StoreFileLayout.PAGE_LENGTH);
        assertThrows(InternalError.class, store::close);
        open(directory, KERNELS).close();
    }

    /** The loop makes the JVM compile the comparisons, because the JDK's comparisons are native code only then. */
    private void compare() throws IOException {
        final Path file = folder.resolve("zeroes");
        try (FileChannel channel = FileChannel.open(
                        file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
                Arena arena = Arena.ofConfined()) {
            StoreFiles.writeZeroes(channel, 0, LatticeFrame.LENGTH);
            final long zeroes = arena.allocate(LatticeFrame.LENGTH).address();
            final long mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, LatticeFrame.LENGTH, arena)
                    .address();
            for (int i = 0; i < WARM_COUNT; i++) {
                assertTrue(OffHeap.isZero(mapped, LatticeFrame.LENGTH));
                assertTrue(OffHeap.isSame(mapped, zeroes, LatticeFrame.LENGTH));
            }
            truncate(file, StoreFileLayout.PAGE_LENGTH);
            assertThrows(InternalError.class, () -> {
                OffHeap.isZero(mapped, LatticeFrame.LENGTH);
                Runtime.getRuntime().totalMemory(); // the error arrives when a native method returns
            });
            assertThrows(InternalError.class, () -> {
                OffHeap.isSame(mapped, zeroes, LatticeFrame.LENGTH);
                Runtime.getRuntime().totalMemory();
            });
        }
    }

    /** Creates a closed store with frames in its first segment. Their digests are at {@link #DIGESTS}. */
    private Path make() throws IOException {
        final Path directory = folder.resolve("store-" + storeCount++);
        for (int i = 0; i < FRAME_COUNT; i++) {
            StoreWorkload.fill(FRAMES + (long) i * LatticeFrame.LENGTH, i);
        }
        try (MappedFrameStore store = open(directory, KERNELS)) {
            store.put(FRAMES, LatticeFrame.LENGTH, FRAME_COUNT, DIGESTS);
        }
        return directory;
    }

    private static MappedFrameStore open(final Path directory, final FrameKernels kernels) throws IOException {
        return MappedFrameStore.open(
                directory,
                kernels,
                StoreOptions.DEFAULT.withSegmentSlots(SLOTS).withVerifyPolicy(VerifyPolicy.ALWAYS),
                StoreListener.NONE);
    }

    /** Returns kernels that truncate the store's first segment at the given call. */
    private static FrameKernels truncating(final Path directory, final int call) {
        final int[] left = {call};
        return (FrameKernels) Proxy.newProxyInstance(
                FrameKernels.class.getClassLoader(), new Class<?>[] {FrameKernels.class}, (_, method, arguments) -> {
                    if (method.getName().equals("digests") && --left[0] == 0) {
                        truncate(directory.resolve("segment-00000000"), SegmentLayout.framesOffset(SLOTS));
                    }
                    return method.invoke(KERNELS, arguments);
                });
    }

    private static void truncate(final Path file, final long length) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.setLength(length);
        }
    }

    private static void assertReported(final Path directory, final org.junit.jupiter.api.function.Executable read) {
        final String message =
                assertThrows(UncheckedIOException.class, read).getCause().getMessage();
        assertTrue(message.startsWith(directory.resolve("segment-00000000") + ": was truncated"), message);
    }
}
