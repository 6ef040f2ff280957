package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Check;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.message.internal.Delivery;
import io.venation.message.internal.MessageDecoder;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.ReassemblyPool;
import io.venation.message.internal.StreamEnd;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import org.agrona.DirectBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures the message codec in one thread. */
@State(Scope.Thread)
public class CodecBenchmark {
    private static final int BATCH = MessageEncoder.BATCH_LIMIT;

    /** Bytes of a message. */
    @Param({"32", "100", "1000", "1048576"})
    public int length;

    private final MessageEncoder encoder =
            new MessageEncoder(new FrameSealer(Kernels.select(), Suite.DEFAULT, false), StreamEnd.empty(0));
    private final Delivery delivery = new Delivery((_, loss) -> {
        throw new CommandFailure(loss.sentence());
    });
    private final MessageDecoder decoder =
            new MessageDecoder(0, new ReassemblyPool(MessageLimits.ofProperties()), delivery);
    private MessageHandler handler;
    private Payload payload;
    private long packedCount;
    private long unpackedCount;

    /** Returns the number of messages in a call of {@link #batch}. */
    static int messageCount(final int length) {
        return Math.max(
                1,
                BATCH * ((LatticeFrame.LENGTH - MessageLayout.HEADER_LENGTH) / (MessageLayout.PREFIX_LENGTH + length)));
    }

    /** Creates the messages. */
    @Setup
    public void prepare() {
        payload = new Payload(length);
        handler = (buffer, offset, count, _) -> payload.checkSample(unpackedCount++, buffer, offset, count);
    }

    /** Packs, seals and unpacks a batch. */
    @Benchmark
    public void batch() {
        pass(messageCount(length));
    }

    /** Packs, seals and unpacks one message. */
    @Benchmark
    public void lone() {
        pass(1);
    }

    private void pass(final int count) {
        for (int i = 0; i < count; i++) {
            final DirectBuffer message = payload.numbered(packedCount++);
            while (!encoder.add(message, 0, length, MessageLayout.NO_POSITION)) {
                sealAndUnpack();
            }
        }
        sealAndUnpack();
        Check.that(unpackedCount == packedCount, "the codec has lost a message");
    }

    private void sealAndUnpack() {
        final int count = encoder.seal(0);
        delivery.begin(handler, Integer.MAX_VALUE);
        for (int i = 0; i < count; i++) {
            final long sealed = encoder.address(i);
            decoder.decode(sealed + SealedFrameLayout.FRAME_OFFSET, sealed + SealedFrameLayout.RECEIPT_OFFSET);
        }
        delivery.end();
    }
}
