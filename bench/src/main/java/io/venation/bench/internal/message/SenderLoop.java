package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Check;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.link.internal.ZstdCodec;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.message.internal.BlockLayout;
import io.venation.message.internal.BlockReader;
import io.venation.message.internal.BlockWriter;
import io.venation.message.internal.Delivery;
import io.venation.message.internal.ExclusiveSender;
import io.venation.message.internal.FrameOutlet;
import io.venation.message.internal.MessageDecoder;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.ReassemblyPool;
import io.venation.message.internal.StreamEnd;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/** Sends messages and reads them in one thread, for the guard. Each loop has a reference that does the unavoidable part of its work. */
public final class SenderLoop implements FrameOutlet {
    /** The generated events that about fill a block. */
    private static final int BLOCK_COUNT = 900;

    private final Delivery delivery = new Delivery((_, loss) -> {
        throw new CommandFailure(loss.sentence());
    });
    private final MessageDecoder decoder = new MessageDecoder(
            0,
            new ReassemblyPool(MessageLimits.ofProperties()),
            delivery,
            new BlockReader(new ZstdCodec(), BlockLayout.FULL_LENGTH));
    private final MessageHandler handler;
    private long readCount;

    private SenderLoop(final Payload expected) {
        handler = (buffer, offset, length, _) -> {
            if (expected != null) {
                expected.checkSample(readCount, buffer, offset, length);
            }
            readCount++;
        };
    }

    private static FrameSealer sealer() {
        return new FrameSealer(Kernels.select(), Suite.DEFAULT, false);
    }

    /** Returns a loop through the sender of an exclusive publication. Its reference is {@link PlainPacking}. */
    public static Runnable exclusive() {
        final Payload payload = new Payload(PlainPacking.LENGTH);
        final SenderLoop loop = new SenderLoop(payload);
        final ExclusiveSender sender = new ExclusiveSender(
                new MessageEncoder(sealer(), StreamEnd.empty(0)), loop, PlainPacking.LENGTH, () -> 0);
        final int count = CodecBenchmark.messageCount(PlainPacking.LENGTH);
        return () -> {
            final long first = loop.readCount;
            for (int i = 0; i < count; i++) {
                sender.offer(payload.numbered(first + i), 0, PlainPacking.LENGTH);
            }
            Check.that(sender.flush() && loop.readCount == first + count, "the sender has lost a message");
        };
    }

    /** Returns a loop that compresses, seals and reads a block of JSON. */
    public static Runnable compressed() throws IOException {
        final Lines lines = Lines.of("");
        final SenderLoop loop = new SenderLoop(null);
        final MessageEncoder encoder =
                new MessageEncoder(sealer(), StreamEnd.empty(0), Long.MAX_VALUE, new BlockWriter(new ZstdCodec(), 1));
        return () -> {
            final long first = loop.readCount;
            for (int i = 0; i < BLOCK_COUNT; i++) {
                final DirectBuffer line = lines.numbered(i);
                encoder.add(line, 0, line.capacity(), MessageLayout.NO_POSITION);
            }
            loop.append(encoder.address(0), encoder.seal(0));
            Check.that(loop.readCount == first + BLOCK_COUNT, "the block has lost a message");
        };
    }

    /** Returns the reference of {@link #compressed}: Zstandard alone, in both directions. */
    public static Runnable zstandard() throws IOException {
        final Lines lines = Lines.of("");
        final ZstdCodec codec = new ZstdCodec();
        final ByteBuffer plain = ByteBuffer.allocateDirect(BlockLayout.FULL_LENGTH);
        final ByteBuffer packed = ByteBuffer.allocateDirect(codec.bound(plain.capacity()));
        for (int i = 0; i < BLOCK_COUNT; i++) {
            plain.put(lines.numbered(i).byteArray());
        }
        final int length = plain.position();
        return () -> Check.that(
                codec.decompress(packed, 0, codec.compress(plain, 0, length, packed, 0, 1), plain, length) == length,
                "Zstandard has changed the length");
    }

    @Override
    public long state() {
        return 0;
    }

    @Override
    public int append(final long address, final int count) {
        delivery.begin(handler, Integer.MAX_VALUE);
        for (int i = 0; i < count; i++) {
            final long sealed = address + (long) i * SealedFrameLayout.STRIDE;
            decoder.decode(sealed + SealedFrameLayout.FRAME_OFFSET, sealed + SealedFrameLayout.RECEIPT_OFFSET);
        }
        delivery.end();
        return count;
    }
}
