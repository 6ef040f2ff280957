package io.venation.bench.internal.stream;

import io.venation.aeron.FrameBatch;
import io.venation.aeron.FrameBlock;
import io.venation.aeron.FrameBlockHandler;
import io.venation.aeron.FramePublication;
import io.venation.aeron.FrameSubscription;
import io.venation.aeron.LatticePlane;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.seal.RejectReason;

/**
 * Sends sealed frames through Aeron. Both ends work in the term buffer: one seals the frames, the other verifies them.
 */
public final class SealedAeronWay implements FrameWay, FrameBlockHandler {
    private static final int FRAME_LIMIT = 64;

    private final FrameSubscription subscription;
    private final FramePublication publication;
    private final FrameBatch batch = new FrameBatch();
    private final RandomFrames source = new RandomFrames();

    public SealedAeronWay(final LatticePlane plane, final String channel, final int streamId) {
        subscription = plane.addSubscription(channel, streamId);
        publication = plane.addPublication(channel, streamId);
    }

    @Override
    public int send() {
        int count = 0;
        if (batch.count() == 0) {
            if (publication.tryClaim(batch, FrameBatch.LIMIT) < 0) {
                return 0;
            }
            count = batch.count();
            for (int i = 0; i < count; i++) {
                source.fill(batch.frame(i).buffer(), 0);
            }
        }
        batch.commit(); // if a fragmented batch does not fit, the next call continues it
        return count;
    }

    @Override
    public boolean flush() {
        return (batch.count() == 0 || batch.commit() >= 0) && publication.flush() == 0;
    }

    @Override
    public int receive() {
        return subscription.blockPoll(this, FRAME_LIMIT);
    }

    @Override
    public void onBlock(final FrameBlock block) {}

    @Override
    public void onRejected(final long position, final RejectReason reason) {
        throw new CommandFailure("position " + position + ": " + reason.sentence());
    }

    @Override
    public void close() {
        publication.close();
        subscription.close();
    }
}
