package io.venation.transfer;

import io.venation.file.internal.source.LiveFile;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.transfer.OfferReplyDecoder;
import io.venation.object.internal.FileChunks;
import io.venation.session.Session;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.agrona.CloseHelper;

/** Cuts a changed file into chunks, offers them, and sends those that its old copy lacks. One thread: the sending agent. */
final class OutboundChunks implements AutoCloseable {
    private static final int BATCH_COUNT = 32;
    private static final int BATCH_LENGTH = BATCH_COUNT * LatticeFrame.LENGTH;

    private final Session session;
    private final FrameKernels kernels;
    private final DigestAlgorithm algorithm;
    private final OfferWindow window;
    private final FrameOffers offers;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment inputMemory = arena.allocate(BATCH_LENGTH);
    private final ByteBuffer input = inputMemory.asByteBuffer();
    private final long chunks = arena.allocate(BATCH_LENGTH, 64).address();
    private final long digests = arena.allocate((long) BATCH_COUNT * OfferWindow.DIGEST_LENGTH, Long.BYTES)
            .address();
    private final int[] lengths = new int[BATCH_COUNT];
    private long position;
    private boolean hasAll;

    OutboundChunks(
            final Session session,
            final FrameOutput frames,
            final FrameKernels kernels,
            final DigestAlgorithm algorithm) {
        this.session = session;
        this.kernels = kernels;
        this.algorithm = algorithm;
        window = new OfferWindow(kernels, algorithm, _ -> FrameSource.NOT_FOUND);
        offers = new FrameOffers(session, frames, window, FrameOffers.Content.CHUNKS);
    }

    void begin() {
        position = 0;
        hasAll = false;
    }

    /** Continues a file, and returns the work done. Frames are sent even if messages must wait, because only frames end that wait. */
    int doWork(final LiveFile file, final FileHash hash) {
        final int sent = offers.sendWanted();
        final boolean reads = !hasAll && !window.hasWanted() && window.hasRoom(BATCH_COUNT);
        if (session.flush() == 0) {
            return sent;
        }
        if (offers.offer(reads)) {
            return sent + 1;
        }
        return reads ? sent + cut(file, hash) : sent;
    }

    private int cut(final LiveFile file, final FileHash hash) {
        boolean isEnd = false;
        while (input.hasRemaining() && !isEnd) {
            isEnd = file.read(input) < 0;
        }
        input.flip();
        int count = 0;
        // The input has room for a whole frame per chunk, so only the end of the file shortens one.
        while (count < BATCH_COUNT && input.hasRemaining()) {
            final long start = inputMemory.address() + input.position();
            final int length = FileChunks.next(start, input.remaining());
            OffHeap.copy(start, chunk(count), length);
            OffHeap.zero(chunk(count) + length, LatticeFrame.LENGTH - length);
            lengths[count++] = length;
            input.position(input.position() + length);
            position += length;
        }
        hasAll = isEnd && !input.hasRemaining();
        input.compact();
        if (count > 0) {
            kernels.digests(algorithm, chunks, LatticeFrame.LENGTH, count, digests, OfferWindow.DIGEST_LENGTH);
            hash.add(digests, OfferWindow.DIGEST_LENGTH, count);
        }
        for (int i = 0; i < count; i++) {
            window.addChunk(digests + (long) i * OfferWindow.DIGEST_LENGTH, chunk(i), lengths[i]);
        }
        return 1;
    }

    private long chunk(final int index) {
        return chunks + (long) index * LatticeFrame.LENGTH;
    }

    void onReply(final OfferReplyDecoder message) {
        offers.onReply(message);
    }

    /** Returns whether the file has ended or failed, and all requested chunks are sent. */
    boolean isDone() {
        return hasAll && window.isEmpty();
    }

    /** Returns the length of the file's chunks so far. */
    long position() {
        return position;
    }

    /** Returns the number of chunks that old copies have supplied. */
    long sharedCount() {
        return window.sharedCount();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(window, arena);
    }
}
