package io.venation.bench.internal.lan;

import io.venation.aeron.FrameBatch;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.message.Payload;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.nativehash.internal.SystemCipher;
import io.venation.receipt.Suite;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Does the work of an encrypted and verified stream without Aeron, on one thread. Its cost depends on the processor and the kernel as that
 * of a stream does, but not on Venation's driver.
 *
 * <pre>
 *   copy ─► seal 16 ─► AES-GCM, for each datagram ─► TCP on loopback, for each frame ─► decrypt ─► verify 16
 * </pre>
 *
 * <p>The socket is TCP, because a write of one frame then costs about as much as a batch of UDP segments. The cipher is the system's,
 * because that of the JDK is faster than it on some processors and slower on others.
 */
final class ReferenceStream implements AutoCloseable {
    private static final int BATCH = FrameBatch.LIMIT;
    private static final int STRIDE = SealedFrameLayout.STRIDE;
    private static final int MTU = ChannelProfile.NETWORK_MTU;
    /** A nonce and a tag. */
    private static final int OVERHEAD = 12 + 16;

    private static final int WIRE_LENGTH = STRIDE + Math.ceilDiv(STRIDE, MTU) * OVERHEAD;
    private static final String CIPHER_FAILURE = "the cipher of the reference stream has failed";

    private final Payload payload = new Payload(LatticeFrame.LENGTH);
    private final UnsafeBuffer sent = new UnsafeBuffer(BufferUtil.allocateDirectAligned(BATCH * STRIDE, 64));
    private final UnsafeBuffer received = new UnsafeBuffer(BufferUtil.allocateDirectAligned(BATCH * STRIDE, 64));
    private final FrameSealer sealer = new FrameSealer(Kernels.select(), Suite.DEFAULT, false);
    private final FrameVerifier verifier = new FrameVerifier(Kernels.select(), Suite.DEFAULT);
    private final int[] payloadLengths = new int[BATCH];

    private final ByteBuffer wire = BufferUtil.allocateDirectAligned(WIRE_LENGTH, 64);
    private final long wireAddress = BufferUtil.address(wire);

    private final SystemCipher cipher = SystemCipher.fastest();
    /** Key and nonces are zeroes, and cost as much as secret ones. */
    private final long key = cipher.newKey(wireAddress);

    private final SocketChannel sender;
    private final SocketChannel receiver;
    private long count;

    ReferenceStream() throws IOException {
        Arrays.fill(payloadLengths, LatticeFrame.LENGTH);
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            sender = SocketChannel.open(server.getLocalAddress()).setOption(StandardSocketOptions.TCP_NODELAY, true);
            receiver = server.accept();
        }
    }

    /** Moves a multiple of 16 frames. */
    void move(final int frameCount) throws IOException {
        for (final long limit = count + frameCount; count < limit; count += BATCH) {
            for (int i = 0; i < BATCH; i++) {
                sent.putBytes(frameOffset(i), payload.numbered(count + i), 0, LatticeFrame.LENGTH);
            }
            sealer.seal(sent.addressOffset(), STRIDE, BATCH, count, payloadLengths);
            for (int i = 0; i < BATCH; i++) {
                encrypt(sent.addressOffset() + (long) i * STRIDE);
                transmit();
                decrypt(received.addressOffset() + (long) i * STRIDE);
            }
            final long good = verifier.verify(received.addressOffset(), STRIDE, BATCH, count, false);
            Check.that(Long.bitCount(good) == BATCH, "the reference stream has changed a frame");
            for (int i = 0; i < BATCH; i++) {
                payload.checkSample(count + i, received, frameOffset(i), LatticeFrame.LENGTH);
            }
        }
    }

    private static int frameOffset(final int index) {
        return index * STRIDE + SealedFrameLayout.FRAME_OFFSET;
    }

    private void encrypt(final long frame) {
        long message = wireAddress;
        for (int offset = 0; offset < STRIDE; offset += MTU, message += MTU + OVERHEAD) {
            Check.that(cipher.encrypt(key, frame + offset, Math.min(MTU, STRIDE - offset), message), CIPHER_FAILURE);
        }
    }

    private void decrypt(final long frame) {
        long message = wireAddress;
        for (int offset = 0; offset < STRIDE; offset += MTU, message += MTU + OVERHEAD) {
            Check.that(cipher.decrypt(key, message, Math.min(MTU, STRIDE - offset), frame + offset), CIPHER_FAILURE);
        }
    }

    /** The socket buffers hold a frame, so the write does not wait for the read. */
    private void transmit() throws IOException {
        final ByteBuffer bytes = wire.clear();
        while (bytes.hasRemaining()) {
            sender.write(bytes);
        }
        bytes.clear();
        while (bytes.hasRemaining()) {
            if (receiver.read(bytes) < 0) {
                throw new EOFException("the socket of the reference stream was closed");
            }
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(sender, receiver);
        cipher.freeKey(key);
    }
}
