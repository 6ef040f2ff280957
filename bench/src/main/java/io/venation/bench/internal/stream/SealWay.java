package io.venation.bench.internal.stream;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.util.Arrays;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures sealing alone, as the upper limit for the other variants. The receiving thread seals one batch in its cache
 * again and again. The sending thread is idle.
 */
public final class SealWay implements FrameWay {
    private static final int BATCH = 16;

    private final UnsafeBuffer frames =
            new UnsafeBuffer(BufferUtil.allocateDirectAligned(BATCH * SealedFrameLayout.STRIDE, 64));
    private final FrameSealer sealer = new FrameSealer(Kernels.select(), Suite.DEFAULT, false);
    private final int[] payloadLengths = new int[BATCH];

    public SealWay() {
        final RandomFrames source = new RandomFrames();
        for (int i = 0; i < BATCH; i++) {
            source.fill(
                    frames,
                    i * SealedFrameLayout.STRIDE + SealedFrameLayout.HEADER_LENGTH + SealedFrameLayout.FRAME_OFFSET);
        }
        Arrays.fill(payloadLengths, LatticeFrame.LENGTH);
    }

    @Override
    public int send() {
        return 0;
    }

    @Override
    public int receive() {
        final long first = frames.addressOffset() + SealedFrameLayout.HEADER_LENGTH;
        sealer.seal(first, SealedFrameLayout.STRIDE, BATCH, 0, payloadLengths);
        return BATCH;
    }

    @Override
    public void close() {}
}
