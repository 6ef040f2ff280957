package io.venation.bench.internal.lan;

import io.venation.aeron.FrameBatch;
import io.venation.aeron.FrameHandler;
import io.venation.aeron.FramePublication;
import io.venation.aeron.FrameSubscription;
import io.venation.aeron.FrameView;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.bench.internal.message.Payload;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.frame.LatticeFrame;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.KeyNumbers;
import java.io.IOException;
import java.nio.ByteBuffer;

/** One end of an encrypted and verified stream of frames, with the default settings. */
final class SealedEnd implements StreamProcess.End, FrameHandler, AutoCloseable {
    private static final int FRAME_LIMIT = 64;

    /** Replaces the TLS handshake. The keys are no secret, and cost as much as secret ones. */
    private static final class KnownKeys implements ConnectionKeys {
        @Override
        public byte[] key(final boolean isFromClient, final int keyNumber) {
            return ByteBuffer.allocate(32)
                    .putInt(keyNumber)
                    .putInt(isFromClient ? 1 : 0)
                    .array();
        }

        @Override
        public String peer() {
            return "";
        }
    }

    private final boolean isSender;
    private final LatticePlane plane;
    private final DatagramPeer peer;
    private final ConnectionKeys keys = new KnownKeys();
    private final Payload payload = new Payload(LatticeFrame.LENGTH);
    private final FrameBatch batch = new FrameBatch();
    private FramePublication publication;
    private FrameSubscription subscription;
    private int claimedCount;
    private long count;

    SealedEnd(final boolean isSender) throws IOException {
        this.isSender = isSender;
        plane = LatticePlane.launch();
        peer = plane.keys().add(isSender);
    }

    @Override
    public String greeting() {
        final KeyNumbers numbers = plane.keys().accept(peer, keys);
        return numbers.sender() + " " + numbers.receiver();
    }

    @Override
    public void connect(final String channel, final String otherGreeting) {
        final String[] numbers = otherGreeting.split(" ", 2);
        plane.keys().sendUnder(peer, keys, new KeyNumbers(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1])));
        if (isSender) {
            publication = plane.addPublication(ChannelKeys.sendTo(channel, peer), StreamProcess.STREAM_ID);
        } else {
            subscription = plane.addSubscription(ChannelKeys.receive(channel), StreamProcess.STREAM_ID);
        }
    }

    @Override
    public int doWork(final long limit) {
        return isSender ? send(limit) : subscription.poll(this, FRAME_LIMIT);
    }

    private int send(final long limit) {
        if (claimedCount == 0) {
            if (publication.tryClaim(batch, (int) Math.min(FrameBatch.LIMIT, limit - count)) < 0) {
                return 0;
            }
            claimedCount = batch.count();
            for (int i = 0; i < claimedCount; i++) {
                batch.frame(i).buffer().putBytes(0, payload.numbered(count + i), 0, LatticeFrame.LENGTH);
            }
        }
        if (batch.commit() < 0) {
            return 0;
        }
        count += claimedCount;
        claimedCount = 0;
        return 1;
    }

    @Override
    public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
        payload.checkSample(count++, frame.buffer(), 0, (int) receipt.payloadLength());
    }

    @Override
    public void onRejected(final long position, final RejectReason reason) {
        throw new CommandFailure("position " + position + ": " + reason.sentence());
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public void close() {
        plane.close();
    }
}
