package io.venation.session;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.link.internal.ZstdCodec;
import io.venation.message.MessageLimits;
import io.venation.message.internal.BlockReader;
import io.venation.message.internal.Delivery;
import io.venation.message.internal.MessageDecoder;
import io.venation.message.internal.ReassemblyPool;
import io.venation.receipt.ReceiptFlyweight;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Decodes frames that a hostile publisher has sealed correctly. An input is a series of payloads, each after its length as a u16. */
final class HostileMessages {
    private static final int MAX_LENGTH = 30_000;

    private final UnsafeBuffer sealed = new UnsafeBuffer(ByteBuffer.allocateDirect(SealedFrameLayout.LENGTH));
    private final Delivery delivery = new Delivery((_, _) -> {});
    private final MessageDecoder decoder = new MessageDecoder(
            0,
            new ReassemblyPool(new MessageLimits(MAX_LENGTH, MAX_LENGTH)),
            delivery,
            new BlockReader(new ZstdCodec(), MAX_LENGTH));
    private long lastNumber;

    /** Returns the number of delivered messages. */
    int decode(final byte[] bytes) {
        final UnsafeBuffer input = new UnsafeBuffer(bytes);
        final ReceiptFlyweight receipt =
                new ReceiptFlyweight().wrap(sealed.addressOffset() + SealedFrameLayout.RECEIPT_OFFSET);
        decoder.restart(0);
        lastNumber = -1;
        delivery.begin(
                (buffer, offset, length, header) -> {
                    buffer.boundsCheck(offset, length);
                    assertTrue(length <= MAX_LENGTH && header.number() > lastNumber);
                    lastNumber = header.number();
                },
                Integer.MAX_VALUE);
        for (int offset = Short.BYTES, sequence = 0; offset <= bytes.length && delivery.isOpen(); sequence++) {
            final int length =
                    Math.min(input.getChar(offset - Short.BYTES), Math.min(bytes.length - offset, LatticeFrame.LENGTH));
            sealed.setMemory(0, sealed.capacity(), (byte) 0);
            sealed.putBytes(SealedFrameLayout.FRAME_OFFSET, bytes, offset, length);
            final boolean isConsumed = decoder.decode(
                    sealed.addressOffset() + SealedFrameLayout.FRAME_OFFSET,
                    receipt.sequence(sequence).address());
            assertTrue(isConsumed || !delivery.isOpen(), "the pool has lost its memory");
            offset += length + Short.BYTES;
        }
        return delivery.end();
    }
}
