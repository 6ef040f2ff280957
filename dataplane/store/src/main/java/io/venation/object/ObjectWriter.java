package io.venation.object;

import static io.venation.object.internal.ObjectLayout.BODY_OFFSET;
import static io.venation.object.internal.ObjectLayout.DIGEST_LENGTH;
import static io.venation.object.internal.ObjectLayout.FILE_MAGIC;
import static io.venation.object.internal.ObjectLayout.MAX_BODY_LENGTH;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.object.internal.ContentChunker;
import io.venation.object.internal.NodeStack;
import io.venation.object.internal.ObjectLayout;
import io.venation.receipt.Digest;
import io.venation.store.FrameSink;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Objects;

/**
 * Writes byte streams of any length to a store.
 *
 * <pre>
 *   write ──► input, 384 KiB ──cut──► batch of 16 frames ──put──► digests ──► unfinished nodes ──put──► root
 * </pre>
 *
 * <p>The root depends on the bytes alone, not on the sizes of the writes. If the store throws an exception, the object
 * is lost: call {@link #reset()}. One thread: the one that uses the store. The writer uses half a megabyte of memory,
 * and allocates nothing after construction except the value of the root.
 */
public final class ObjectWriter {
    /**
     * The largest number of frames that one call of {@link #writeSome} or {@link #finish} puts: chunks of the shortest
     * length, and a node for each level.
     */
    public static final int SOME_COUNT = 96;

    private static final int BATCH_COUNT = 16;
    private static final int INPUT_LENGTH = 32 * LatticeFrame.LENGTH;
    private static final long BATCH_LENGTH = (long) BATCH_COUNT * LatticeFrame.LENGTH;

    private final FrameSink store;
    private final NodeStack nodes;
    private final MemorySegment memory =
            Arena.ofAuto().allocate(INPUT_LENGTH + BATCH_LENGTH + (long) BATCH_COUNT * DIGEST_LENGTH, 64);
    private final long input = memory.address();
    private final long batch = input + INPUT_LENGTH;
    private final long digests = batch + BATCH_LENGTH;
    private final ByteBuffer inputBuffer = memory.asSlice(0, INPUT_LENGTH).asByteBuffer();
    private final int[] chunkLengths = new int[BATCH_COUNT];
    private int inputLength;
    private int batchCount;
    private long length;
    private boolean isChunked;

    /**
     * Creates a writer with an empty object.
     *
     * @param store receives the frames.
     */
    public ObjectWriter(final FrameSink store) {
        this.store = Objects.requireNonNull(store, "store");
        nodes = new NodeStack(store, FILE_MAGIC);
    }

    /**
     * Returns the number of bytes written to the object so far.
     *
     * @return ≥ 0.
     */
    public long length() {
        return length;
    }

    /**
     * Appends bytes.
     *
     * @param source absolute address of the first byte.
     * @param count  number of bytes, ≥ 0.
     */
    public void write(final long source, final long count) {
        for (long done = 0; done < count; ) {
            final int step = (int) Math.min(count - done, INPUT_LENGTH - inputLength);
            OffHeap.copy(source + done, input + inputLength, step);
            done += step;
            advance(step);
        }
    }

    /**
     * Appends bytes.
     *
     * @param source array that contains the bytes.
     * @param offset index of the first byte.
     * @param count  number of bytes, ≥ 0.
     */
    public void write(final byte[] source, final int offset, final int count) {
        Objects.checkFromIndexSize(offset, count, source.length);
        for (int done = 0; done < count; ) {
            final int step = Math.min(count - done, INPUT_LENGTH - inputLength);
            OffHeap.put(input + inputLength, source, offset + done, step);
            done += step;
            advance(step);
        }
    }

    /**
     * Appends all remaining bytes of a channel. It reads directly into the memory where chunks are cut.
     *
     * @param source a blocking channel. {@link java.nio.channels.Channels#newChannel} converts a stream.
     * @return the number of bytes appended.
     * @throws IOException if the channel throws it. The bytes read before remain in the object.
     */
    public long write(final ReadableByteChannel source) throws IOException {
        final long lengthBefore = length;
        while (writeSome(source) >= 0) {
            // until the end of the channel
        }
        return length - lengthBefore;
    }

    /**
     * Appends the result of a single read from a channel, at most 384 KiB. It therefore puts at most {@link
     * #SOME_COUNT} frames.
     *
     * @param source any channel. A non-blocking one may return no bytes.
     * @return the number of bytes appended, or −1 at the end of the channel.
     * @throws IOException if the channel throws it. The bytes read before remain in the object.
     */
    public int writeSome(final ReadableByteChannel source) throws IOException {
        final int count = source.read(inputBuffer.limit(INPUT_LENGTH).position(inputLength));
        if (count > 0) {
            advance(count);
        }
        return count;
    }

    private void advance(final int count) {
        inputLength += count;
        length += count;
        if (inputLength == INPUT_LENGTH) {
            cut(LatticeFrame.LENGTH);
        }
    }

    /** Cuts the input into chunks until fewer than {@code least} bytes remain, and moves those to the start. */
    private void cut(final int least) {
        isChunked = true;
        int offset = 0;
        while (inputLength - offset >= least) {
            final int chunkLength = ContentChunker.next(input + offset, inputLength - offset);
            final long frame = batch + (long) batchCount * LatticeFrame.LENGTH;
            OffHeap.copy(input + offset, frame, chunkLength);
            OffHeap.zero(frame + chunkLength, LatticeFrame.LENGTH - chunkLength);
            chunkLengths[batchCount++] = chunkLength;
            offset += chunkLength;
            if (batchCount == BATCH_COUNT) {
                putBatch();
            }
        }
        inputLength -= offset;
        OffHeap.copy(input + offset, input, inputLength);
    }

    private void putBatch() {
        store.put(batch, LatticeFrame.LENGTH, batchCount, digests);
        for (int i = 0; i < batchCount; i++) {
            nodes.add(1, digests + (long) i * DIGEST_LENGTH, chunkLengths[i]);
        }
        batchCount = 0;
    }

    /**
     * Finishes the object. The next bytes start a new one.
     *
     * @return the root of the object, which is now in the store.
     */
    public Digest finish() {
        final Digest root;
        if (!isChunked && inputLength <= MAX_BODY_LENGTH) {
            root = putWhole();
        } else {
            cut(1);
            putBatch();
            root = nodes.finish(1);
        }
        clear();
        Reference.reachabilityFence(this);
        return root;
    }

    private Digest putWhole() {
        ObjectLayout.putHeader(batch, FILE_MAGIC, 0, 0, inputLength);
        OffHeap.copy(input, batch + BODY_OFFSET, inputLength);
        OffHeap.zero(batch + BODY_OFFSET + inputLength, MAX_BODY_LENGTH - inputLength);
        store.put(batch, LatticeFrame.LENGTH, 1, digests);
        return Digest.read(digests);
    }

    /** Discards an unfinished object. Frames that were already put remain in the store. */
    public void reset() {
        nodes.reset();
        clear();
    }

    private void clear() {
        inputLength = 0;
        batchCount = 0;
        length = 0;
        isChunked = false;
    }
}
