package io.venation.file.internal.target;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.internal.FileChunks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Objects;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;

/**
 * Finds the {@link FileChunks chunks} of a new file in the file that it replaces. Call {@link TargetFileTree#openOldChunks}, then {@link #step}
 * until it returns true. An instance serves one file after another. Its table takes at most 64 MiB, which covers the first 35 GB of a file.
 *
 * <p>One thread.
 */
public final class OldChunks implements AutoCloseable {
    private static final int BATCH_COUNT = 32;
    private static final int SLOT_LIMIT = 1 << 22;
    private static final int LENGTH_BITS = 14;
    private static final int LENGTH_MASK = (1 << LENGTH_BITS) - 1;
    private static final int INPUT_LENGTH = BATCH_COUNT * LatticeFrame.LENGTH;
    private static final int DIGESTS_OFFSET = 2 * INPUT_LENGTH;
    /** Input, frames and digests. Their contents are valid during one call. */
    private static final ThreadLocal<ByteBuffer> BUFFERS = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(DIGESTS_OFFSET + BATCH_COUNT * FrameKernels.DIGEST_LENGTH));

    private final FrameKernels kernels;
    private final DigestAlgorithm algorithm;
    private final int[] lengths = new int[BATCH_COUNT];
    private FileChannel channel;
    /** Two values per slot: the first 8 bytes of a digest, and the position and length of its chunk, or 0 if the slot is free. */
    private long[] slots = new long[2];

    private int freeCount;
    private long length;
    private long position;

    public OldChunks(final FrameKernels kernels, final DigestAlgorithm algorithm) {
        this.kernels = kernels;
        this.algorithm = algorithm;
    }

    void open(final FileChannel channel, final long length) {
        this.channel = channel;
        this.length = length;
        final int slotCount = (int) Math.min(SLOT_LIMIT, length / FileChunks.MIN_LENGTH * 4 / 3 + 4);
        slots = new long[2 * slotCount];
        freeCount = slotCount * 3 / 4;
    }

    /** Reads up to 384 KiB of the old file, and returns whether its chunks are known. An unreadable part ends the search. */
    public boolean step() {
        if (position >= length || freeCount == 0) {
            return true;
        }
        final ByteBuffer buffer = BUFFERS.get();
        final long input = BufferUtil.address(buffer);
        final int available = (int) Math.min(INPUT_LENGTH, length - position);
        if (!read(buffer, position, available)) {
            position = length;
            return true;
        }
        int count = 0;
        // The input has room for a whole frame per chunk, so only the end of the file shortens one.
        for (int offset = 0; count < BATCH_COUNT && offset < available; count++) {
            final int chunkLength = FileChunks.next(input + offset, available - offset);
            final long frame = input + INPUT_LENGTH + (long) count * LatticeFrame.LENGTH;
            OffHeap.copy(input + offset, frame, chunkLength);
            OffHeap.zero(frame + chunkLength, LatticeFrame.LENGTH - chunkLength);
            lengths[count] = chunkLength;
            offset += chunkLength;
        }
        hash(input + INPUT_LENGTH, count, input + DIGESTS_OFFSET);
        for (int i = 0; i < count && freeCount > 0; i++) {
            final long digest = input + DIGESTS_OFFSET + (long) i * FrameKernels.DIGEST_LENGTH;
            final int slot = slot(digest);
            if (slots[slot + 1] == 0) {
                slots[slot] = OffHeap.getU64(digest);
                slots[slot + 1] = (position << LENGTH_BITS) | lengths[i];
                freeCount--;
            }
            position += lengths[i];
        }
        return position >= length;
    }

    private boolean read(final ByteBuffer buffer, final long from, final int count) {
        try {
            return OldCopy.read(channel, buffer.clear().limit(count), from).remaining() == count;
        } catch (final IOException _) {
            return false;
        }
    }

    private void hash(final long frames, final int count, final long digests) {
        if (algorithm == DigestAlgorithm.BLAKE3) {
            kernels.blake3(frames, LatticeFrame.LENGTH, count, digests, FrameKernels.DIGEST_LENGTH);
        } else {
            kernels.sha3(frames, LatticeFrame.LENGTH, LatticeFrame.LENGTH, count, digests, FrameKernels.DIGEST_LENGTH);
        }
    }

    private int slot(final long digest) {
        final long key = OffHeap.getU64(digest);
        int slot = 2 * Math.floorMod(key, slots.length / 2);
        while (slots[slot + 1] != 0 && slots[slot] != key) {
            slot = (slot + 2) % slots.length;
        }
        return slot;
    }

    /** Returns whether the old file has the chunk whose digest is at an absolute address. */
    public boolean has(final long digest) {
        return slots[slot(digest) + 1] != 0;
    }

    /**
     * Reads a chunk again, verifies it, and appends it to the new file. If it does not match, that file fails at its commit.
     *
     * @param digest      absolute address.
     * @param chunkLength in the new file, at most 12,288. Chunks that differ only in their final zeros have the same digest.
     * @throws IOException if the write fails.
     */
    public void copy(final long digest, final int chunkLength, final FileSink sink) throws IOException {
        Objects.checkIndex(chunkLength - 1L, Math.min(LatticeFrame.LENGTH, sink.remainingBytes()));
        final long place = slots[slot(digest) + 1];
        final int oldLength = Math.min(chunkLength, (int) (place & LENGTH_MASK));
        final ByteBuffer buffer = BUFFERS.get();
        final long frame = BufferUtil.address(buffer);
        if (place != 0 && read(buffer, place >>> LENGTH_BITS, oldLength)) {
            OffHeap.zero(frame + oldLength, LatticeFrame.LENGTH - oldLength);
            hash(frame, 1, frame + DIGESTS_OFFSET);
            if (OffHeap.isSame(digest, frame + DIGESTS_OFFSET, FrameKernels.DIGEST_LENGTH)) {
                sink.write(buffer.limit(chunkLength));
                return;
            }
        }
        sink.lose(chunkLength);
    }

    /** Closes the old file. The instance has no chunks until it is opened again. */
    @Override
    public void close() {
        CloseHelper.quietClose(channel);
        channel = null;
        slots = new long[2];
        length = 0;
        position = 0;
    }
}
