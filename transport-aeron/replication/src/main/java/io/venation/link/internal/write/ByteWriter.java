package io.venation.link.internal.write;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.CallGate;
import io.venation.internal.DirectMemory;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.StreamContent;
import io.venation.seal.ResultCode;
import io.venation.seal.internal.FrameSealer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes a byte stream. One thread offers, and appends its frames itself. Allocates nothing between segments of the journal. */
public final class ByteWriter extends JournalWriter {
    /** The most bytes that one call writes: 16 full frames. */
    public static final int BATCH_LENGTH = JournalReader.BATCH_LIMIT * LatticeFrame.LENGTH;

    private static final int STRIDE = SealedFrameLayout.STRIDE;

    private final FrameSealer sealer;
    private final UnsafeBuffer frames;
    private final CallGate gate;
    private final int[] payloadLengths = new int[JournalReader.BATCH_LIMIT];
    private volatile long diskState;
    private volatile boolean isClosed;
    private volatile Throwable error;

    /** Opens or creates a journal. The kernels are those of the offering thread. */
    public ByteWriter(final Path directory, final WriterOptions options, final FrameKernels kernels)
            throws IOException {
        super(directory, StreamContent.BYTES, options, kernels, SystemNanoClock.INSTANCE, SystemEpochClock.INSTANCE);
        try {
            requireSites();
        } catch (final IOException e) {
            CloseHelper.quietClose(journal);
            throw e;
        }
        sealer = new FrameSealer(kernels, journal.suite(), true);
        frames = DirectMemory.allocate(JournalReader.BATCH_LIMIT * STRIDE);
        gate = new CallGate(() -> DirectMemory.free(frames));
    }

    /** Implements {@link io.venation.link.LinkWriter#offer}. */
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        if (length < 0 || length > LatticeFrame.LENGTH) {
            throw new IllegalArgumentException("length=" + length + ": must be 0.." + LatticeFrame.LENGTH);
        }
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        final long sequence = journal.next();
        final long result = append(buffer, offset, length, 1);
        return result < 0 ? result : sequence;
    }

    /** Implements {@link io.venation.link.LinkWriter#offerBytes}. */
    public long offerBytes(final DirectBuffer buffer, final int offset, final int length) {
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        if (length == 0) {
            return 0;
        }
        final int batchLength = Math.min(length, BATCH_LENGTH);
        final long first = journal.next();
        final long result = append(buffer, offset, batchLength, Math.ceilDiv(batchLength, LatticeFrame.LENGTH));
        final long frameCount = journal.next() - first;
        return frameCount == 0 ? result : Math.min(batchLength, frameCount * LatticeFrame.LENGTH);
    }

    private long append(final DirectBuffer buffer, final int offset, final int length, final int frameCount) {
        if (isClosed || !gate.enter()) {
            return ResultCode.CLOSED;
        }
        try {
            for (int i = 0; i < frameCount; i++) {
                final int done = i * LatticeFrame.LENGTH;
                payloadLengths[i] = Math.min(LatticeFrame.LENGTH, length - done);
                frames.putBytes(i * STRIDE + SealedFrameLayout.FRAME_OFFSET, buffer, offset + done, payloadLengths[i]);
            }
            sealer.seal(frames.addressOffset(), STRIDE, frameCount, journal.next(), payloadLengths);
            final long result = journal.append(frames.addressOffset(), STRIDE, frameCount);
            diskState = result == ResultCode.CLOSED ? 0 : Math.min(0, result);
            threads.wake();
            return result;
        } finally {
            gate.leave();
        }
    }

    @Override
    public long diskState() {
        return diskState;
    }

    @Override
    public void closeInput() {
        isClosed = true;
    }

    @Override
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    void fail(final Throwable cause) {
        error = cause;
        closeInput();
    }

    @Override
    Throwable error() {
        return error;
    }

    @Override
    void drain() {
        closeInput();
    }

    @Override
    void finish() throws IOException {
        gate.close();
        if (isStopped()) {
            throw stopFailure("");
        }
        journal.force();
        if (error != null) {
            throw failure();
        }
    }
}
