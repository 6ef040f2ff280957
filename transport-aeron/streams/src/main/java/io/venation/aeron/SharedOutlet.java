package io.venation.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.seal.internal.ShortFrames;
import java.util.function.BooleanSupplier;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Offers the same sealed frames to one Aeron publication for each receiver, so each has its own path, pacing, repair and keys. A frame
 * counts as taken when each receiver has got it, or is dropped.
 *
 * <p>A dropped receiver keeps the last frame that it has missed, and gets it when it has caught up. The numbers in that frame show it the
 * gap, even if no other one follows.
 *
 * <p>One thread at a time sends, and any thread adds and removes receivers. Sending takes a lock only for a dropped receiver.
 */
final class SharedOutlet extends MessageOutlet {
    private final String channel;
    private final long patienceNs;
    private final Runnable onChange;

    private volatile Receiver[] receivers = {};
    private volatile boolean isClosed;
    /** Frames since the start. */
    private volatile long takenCount;
    /** The most frames after which a receiver has left with all data. */
    private long confirmedCount;

    /**
     * Creates an outlet without receivers.
     *
     * @param patienceNs how long a receiver may hold the sender back before it has caught up.
     * @param onChange   runs when a receiver is dropped or has caught up.
     */
    SharedOutlet(
            final LatticePlane plane,
            final String channel,
            final int streamId,
            final long patienceNs,
            final Runnable onChange) {
        super(plane, channel, streamId, new PublicationCounters(plane.aeron, "stream " + streamId + " " + channel));
        this.channel = channel;
        this.patienceNs = patienceNs;
        this.onChange = onChange;
    }

    /** Adds a connected publication, which gets the next frame. Returns null if this outlet is closed. */
    synchronized Receiver add(final ExclusivePublication publication) {
        if (isClosed || !client.gate.enter()) {
            return null;
        }
        try {
            final Receiver receiver = new Receiver(publication);
            receivers = ArrayUtil.add(receivers, receiver);
            return receiver;
        } finally {
            client.gate.leave();
        }
    }

    /** Removes a receiver. The flag tells whether it has read all that its publication has taken. */
    synchronized void remove(final Receiver receiver, final boolean isRead) {
        receivers = ArrayUtil.remove(receivers, receiver);
        if (isRead && !receiver.isDropped()) {
            confirmedCount = Math.max(confirmedCount, receiver.nextIndex);
        }
    }

    @Override
    public long state() {
        for (final Receiver receiver : receivers) {
            if (receiver.publication.isConnected()) {
                return 0;
            }
        }
        return isClosed() ? Publication.CLOSED : Publication.NOT_CONNECTED;
    }

    @Override
    int send(final long address, final int count) {
        final Receiver[] current = receivers;
        if (current.length == 0 || state() != 0) { // no other receiver waits, so a silent one need not miss anything
            return 0;
        }
        final long firstIndex = takenCount;
        int taken = count;
        for (final Receiver receiver : current) {
            taken = Math.min(taken, receiver.send(address, firstIndex, count));
        }
        takenCount = firstIndex + taken;
        turns.onOffer();
        if (taken < count) {
            counters.backPressure();
            turns.onBackPressure();
        }
        return taken;
    }

    @Override
    long progress() {
        long sum = 0;
        for (final Receiver receiver : receivers) {
            sum += receiver.publication.position() + receiver.publication.positionLimit();
        }
        return sum;
    }

    /** Also waits until the dropped receivers have caught up, so that they learn what they have missed. */
    @Override
    void drain(final BooleanSupplier hasBacklog, final Runnable send) {
        super.drain(() -> hasBacklog.getAsBoolean() || isCatchingUp(), send);
    }

    private boolean isCatchingUp() {
        boolean result = false;
        for (final Receiver receiver : receivers) {
            result |= !receiver.tryResume() && receiver.publication.isConnected();
        }
        return result;
    }

    @Override
    ExclusivePublication publication() {
        throw new IllegalArgumentException(channel + ": has no destinations. Its receivers connect to it");
    }

    @Override
    String channel() {
        return channel;
    }

    @Override
    int sessionId() {
        return 0;
    }

    @Override
    boolean isClosed() {
        return isClosed || aeron.isClosed();
    }

    @Override
    synchronized void closeStreams() {
        for (final Receiver receiver : receivers) {
            synchronized (receiver) {
                closeStream(receiver.publication, receiver.endPosition);
                confirmedCount = Math.max(confirmedCount, receiver.nextIndex); // or its session reports the loss
            }
        }
        isClosed = true;
        onChange.run();
        if (confirmedCount < takenCount) {
            throw new IllegalStateException("streamId=" + streamId
                    + ": closed, but the receivers of its last messages have left without confirming them");
        }
    }

    /** The stream to one receiver. The sending thread has it; while it is dropped, the thread with its lock. */
    final class Receiver {
        final ExclusivePublication publication;
        /** A receiver has caught up if half of its window is free. */
        private final long freeLength;

        private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
        private final byte[] missed = new byte[SealedFrameLayout.LENGTH];
        private int missedLength;

        /** Odd while it is dropped. */
        volatile int changeCount;

        /** Of the first frame that it has neither got nor missed. */
        private volatile long nextIndex;

        private long endPosition;
        private boolean isBehind;
        private long behindNs;

        private Receiver(final ExclusivePublication publication) {
            this.publication = publication;
            freeLength = publication.availableWindow() / 2;
        }

        boolean isDropped() {
            return (changeCount & 1) != 0;
        }

        /** Returns how many frames of a run need no further call. */
        private int send(final long address, final long firstIndex, final int count) {
            int done = (int) Math.max(0, nextIndex - firstIndex);
            if (done >= count || (isDropped() && missUnlessResumed(address, firstIndex, count))) {
                return count;
            }
            isBehind = isBehind && publication.availableWindow() < freeLength;
            for (; done < count; done++) {
                final long start = address + (long) done * SealedFrameLayout.STRIDE;
                frame.wrap(start, ShortFrames.length(start));
                if (!tryOffer()) {
                    break;
                }
            }
            nextIndex = firstIndex + done;
            if (done == count || mayHoldBack()) {
                return done;
            }
            miss(address, firstIndex, count);
            change();
            return count;
        }

        private boolean tryOffer() {
            final long result = offer(publication, frame);
            endPosition = Math.max(endPosition, result);
            return result >= 0;
        }

        private boolean mayHoldBack() {
            final long nowNs = context.nanoClock().nanoTime();
            behindNs = isBehind ? behindNs : nowNs;
            isBehind = true;
            return publication.isConnected() && nowNs - behindNs < patienceNs;
        }

        private synchronized boolean missUnlessResumed(final long address, final long firstIndex, final int count) {
            if (tryResume()) {
                return false;
            }
            miss(address, firstIndex, count);
            return true;
        }

        private void miss(final long address, final long firstIndex, final int count) {
            final long last = address + (long) (count - 1) * SealedFrameLayout.STRIDE;
            missedLength = ShortFrames.length(last);
            frame.wrap(last, missedLength);
            frame.getBytes(0, missed, 0, missedLength);
            nextIndex = firstIndex + count;
        }

        /** Returns true unless it stays dropped. Any thread inside the client's gate. */
        synchronized boolean tryResume() {
            if (!isDropped()) {
                return true;
            }
            frame.wrap(missed, 0, missedLength);
            if (!publication.isConnected() || publication.availableWindow() < freeLength || !tryOffer()) {
                return false;
            }
            isBehind = false;
            change();
            turns.onOffer();
            return true;
        }

        private synchronized void change() {
            changeCount = changeCount + 1;
            onChange.run();
        }
    }
}
