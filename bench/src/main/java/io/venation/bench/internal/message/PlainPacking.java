package io.venation.bench.internal.message;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.message.internal.MessageEncoder;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.util.Arrays;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Does the work of {@link CodecBenchmark#batch} without a codec: it copies the same messages to fixed places in frames, seals the frames
 * and reads the messages. A codec without any cost would have this speed on every machine.
 */
public final class PlainPacking implements Runnable {
    /** Bytes of a message. */
    public static final int LENGTH = Payload.TYPICAL_LENGTH;

    private static final int BATCH = MessageEncoder.BATCH_LIMIT;
    private static final int MESSAGES_PER_FRAME = CodecBenchmark.messageCount(LENGTH) / BATCH;

    private final UnsafeBuffer frames =
            new UnsafeBuffer(BufferUtil.allocateDirectAligned(BATCH * SealedFrameLayout.STRIDE, 64));
    private final FrameSealer sealer = new FrameSealer(Kernels.select(), Suite.DEFAULT, false);
    private final Payload payload = new Payload(LENGTH);
    private final int[] payloadLengths = new int[BATCH];

    public PlainPacking() {
        Arrays.fill(payloadLengths, MESSAGES_PER_FRAME * LENGTH);
    }

    @Override
    public void run() {
        for (int i = 0; i < BATCH * MESSAGES_PER_FRAME; i++) {
            final DirectBuffer message = payload.numbered(i);
            frames.putBytes(offset(i), message, 0, message.capacity());
        }
        sealer.seal(
                frames.addressOffset() + SealedFrameLayout.HEADER_LENGTH,
                SealedFrameLayout.STRIDE,
                BATCH,
                0,
                payloadLengths);
        for (int i = 0; i < BATCH * MESSAGES_PER_FRAME; i++) {
            payload.checkSample(i, frames, offset(i), LENGTH);
        }
    }

    private static int offset(final int index) {
        return (index / MESSAGES_PER_FRAME) * SealedFrameLayout.STRIDE
                + SealedFrameLayout.HEADER_LENGTH
                + SealedFrameLayout.FRAME_OFFSET
                + (index % MESSAGES_PER_FRAME) * LENGTH;
    }
}
