package io.venation.bench.internal.stream;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.receipt.Suite;
import io.venation.ring.internal.FrameRing;
import io.venation.ring.internal.FrameRunHandler;
import io.venation.ring.internal.RingBatch;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/** Passes frames through a {@link FrameRing}: either raw, or sealed by the sender and verified by the receiver. */
public final class RingWay implements FrameWay, FrameRunHandler {
    private static final int CAPACITY = 1 << 20;
    private static final int BATCH = 16;

    private final boolean isSealed;
    private final FrameRing ring = new FrameRing(CAPACITY);
    private final RingBatch claim = new RingBatch(BATCH);
    private final FrameSealer sealer = new FrameSealer(Kernels.select(), Suite.DEFAULT, false);
    private final FrameVerifier verifier = new FrameVerifier(Kernels.select(), Suite.DEFAULT);
    private final int[] payloadLengths = new int[BATCH];
    private final RandomFrames source = new RandomFrames();
    private final RandomFrames sink = new RandomFrames();
    private final UnsafeBuffer written = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer read = new UnsafeBuffer(0, 0);
    private long sentCount;
    private long receivedCount;

    public RingWay(final boolean isSealed) {
        this.isSealed = isSealed;
        Arrays.fill(payloadLengths, LatticeFrame.LENGTH);
    }

    @Override
    public int send() {
        final int count = (int) ring.tryClaim(claim, BATCH);
        if (count <= 0) {
            return 0;
        }
        for (int i = 0; i < count; i++) {
            written.wrap(claim.address(i) + SealedFrameLayout.FRAME_OFFSET, LatticeFrame.LENGTH);
            source.fill(written, 0);
        }
        if (isSealed) {
            for (int i = 0; i < count; i += claim.runLength(i)) {
                sealer.seal(
                        claim.address(i), SealedFrameLayout.STRIDE, claim.runLength(i), sentCount + i, payloadLengths);
            }
        }
        claim.commit();
        sentCount += count;
        return count;
    }

    @Override
    public int receive() {
        return (int) ring.poll(this, BATCH);
    }

    @Override
    public void onFrames(final long address, final long stride, final int count) {
        if (!isSealed) {
            for (int i = 0; i < count; i++) {
                read.wrap(address + i * stride, SealedFrameLayout.LENGTH);
                sink.read(read, 0, SealedFrameLayout.LENGTH);
            }
        } else if (verifier.verify(address, stride, count, receivedCount, false) != -1L >>> -count) {
            throw new CommandFailure("verification failed in the batch that starts at frame " + receivedCount);
        }
        receivedCount += count;
    }

    @Override
    public void close() {
        ring.close();
    }
}
