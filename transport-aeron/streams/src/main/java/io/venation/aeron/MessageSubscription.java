package io.venation.aeron;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.aeron.internal.stream.MessageTotals;
import io.venation.aeron.internal.stream.StreamCounters;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.message.MessageLoss;
import io.venation.message.MessageLossHandler;
import io.venation.message.internal.Delivery;
import io.venation.message.internal.MessageDecoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.ReassemblyPool;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.concurrent.NanoClock;

/**
 * Receives whole, verified messages from all publications of a stream. The messages of each publication keep their order.
 *
 * <p>The publications share the {@linkplain MessageLimits#reassemblyLength() memory for long messages}. If it is in use, the next long
 * message waits, and its publisher gets back-pressure. A publisher that has sent nothing of its long message for 10 s then loses it.
 *
 * <p>One thread. Allocates nothing for a message.
 */
public final class MessageSubscription implements AutoCloseable {
    static final long STALL_NS = TimeUnit.SECONDS.toNanos(10);
    /** A poll continues inside a long message, because the caller idles after a result of 0. */
    private static final int ROUND_LIMIT = 16;

    private final FrameSubscription frames;
    private final ReassemblyPool pool;
    private final Delivery delivery;
    private final NanoClock clock;
    private final List<Session> sessions = new ArrayList<>();
    private final IdentityHashMap<FrameImage, Session> sessionOfImage = new IdentityHashMap<>();
    private final FrameSubscription.Poller poller = new ImagePoller();
    private final StreamCounters totals;
    /** The first uncounted number of each image that has ended, by publisher. */
    private final SequencedMap<Long, Long> formerEnds = new LinkedHashMap<>();

    private boolean lacksMemory;

    // of a poll that can sleep
    private MessageHandler handler;
    private int limit;
    private final IntSupplier pollOnce = this::pollAgain;

    MessageSubscription(
            final FrameSubscription frames,
            final PlaneContext context,
            final MessageLossHandler losses,
            final MessageTotals allTotals) {
        this.frames = frames;
        pool = new ReassemblyPool(context.messageLimits());
        totals = allTotals.of(frames.aeronSubscription());
        delivery = new Delivery((sessionId, loss) -> {
            totals.add(MessageTotals.indexOf(loss), 1);
            losses.onLoss(sessionId, loss);
        });
        clock = context.nanoClock();
        frames.onRelease = pool::close;
    }

    /**
     * Delivers messages.
     *
     * @param handler receives the messages.
     * @param limit   messages, ≥ 1.
     * @return the number of messages delivered. If it is 0, idle.
     */
    public int poll(final MessageHandler handler, final int limit) {
        delivery.begin(handler, limit);
        return deliver();
    }

    /**
     * Delivers messages. If there are none, it sleeps until one arrives.
     *
     * @param handler receives the messages.
     * @param limit   messages, ≥ 1.
     * @param timeout of the sleep.
     * @return the number of messages delivered; 0 if the time is over, a publisher was reported, or the subscription {@linkplain #isClosed() is closed}.
     * @throws InterruptedException if the thread is interrupted.
     */
    public int poll(final MessageHandler handler, final int limit, final Duration timeout) throws InterruptedException {
        this.handler = handler;
        this.limit = limit;
        return frames.await(pollOnce, timeout);
    }

    /**
     * Delivers messages, controlled by the handler.
     *
     * @param handler receives the messages.
     * @param limit   messages, ≥ 1.
     * @return the number of messages delivered, without an aborted one. If it is 0, idle.
     */
    public int controlledPoll(final ControlledMessageHandler handler, final int limit) {
        delivery.beginControlled(handler, limit);
        return deliver();
    }

    private int pollAgain() {
        return poll(handler, limit);
    }

    private int deliver() {
        for (int round = 0; round < ROUND_LIMIT && delivery.isOpen() && delivery.count() == 0; round++) {
            lacksMemory = false;
            final int frameCount = frames.pollImages(poller, null, Integer.MAX_VALUE);
            if (lacksMemory) {
                dropStalled();
            }
            if (frameCount == 0) {
                break;
            }
        }
        return delivery.end();
    }

    private void dropStalled() {
        for (int i = 0; i < sessions.size(); i++) {
            final Session session = sessions.get(i);
            if (session.decoder.hasPartial() && session.silentNs >= STALL_NS) {
                session.decoder.lose(MessageLoss.INCOMPLETE);
            }
        }
    }

    /**
     * Sets the handler that learns when a publisher comes or goes. Its calls end a poll with a timeout, but do not count in the result.
     *
     * @param publishers the next poll also tells it about the publishers that are there already.
     */
    public void onPublisher(final PublisherHandler publishers) {
        frames.onPublisher(publishers);
    }

    /**
     * Adds an address to receive at, on a channel with {@code control-mode=manual}. Such a channel is not encrypted.
     *
     * @param destination an Aeron URI with an endpoint.
     * @throws IllegalArgumentException if the channel has another mode, or if the address is outside loopback and {@link
     *     PlaneContext#isOpen()} is false.
     */
    public void addDestination(final String destination) {
        frames.addDestination(destination);
    }

    /**
     * Removes a destination.
     *
     * @param destination as it was added.
     */
    public void removeDestination(final String destination) {
        frames.removeDestination(destination);
    }

    /** Returns whether a publication is connected. */
    public boolean isConnected() {
        return frames.isConnected();
    }

    /** Returns true after {@link #close()}, or if Aeron has closed the stream. */
    public boolean isClosed() {
        return frames.isClosed();
    }

    /** Returns the number of connected publications. */
    public int imageCount() {
        return frames.imageCount();
    }

    /** Returns the caller's URI with the parameters that the profile has added. */
    public String channel() {
        return frames.channel();
    }

    /** Returns the channel with the port that the system has chosen for port 0, or null until it is known. */
    public String resolvedChannel() {
        return frames.resolvedChannel();
    }

    /** Returns Aeron's stream id. */
    public int streamId() {
        return frames.streamId();
    }

    /** Returns the live counters of the frames. Any thread may read them. */
    public SubscriptionCounters counters() {
        return frames.counters();
    }

    FrameSubscription frames() {
        return frames;
    }

    /** Closes the stream. Messages that were not polled are lost. */
    @Override
    public void close() {
        delivery.stop();
        frames.close();
    }

    private final class ImagePoller implements FrameSubscription.Poller {
        @Override
        public int poll(final FrameImage image, final int limit) {
            return delivery.isOpen() ? sessionOf(image).poll(image) : 0;
        }

        @Override
        public int end(final FrameImage image, final RejectHandler unused) {
            final Session session = sessionOf(image);
            final int count = image.abandon(session);
            if (session.decoder.hasPartial() && !isClosed()) {
                session.decoder.lose(MessageLoss.INCOMPLETE);
            }
            sessions.remove(sessionOfImage.remove(image));
            formerEnds.putLast(image.publisherKey(), session.uncounted);
            if (formerEnds.size() > FrameSubscription.FORMER_IMAGE_LIMIT) {
                formerEnds.pollFirstEntry();
            }
            return count;
        }

        private Session sessionOf(final FrameImage image) {
            Session session = sessionOfImage.get(image);
            if (session == null) {
                session = new Session(image.sessionId(), formerEnds.getOrDefault(image.publisherKey(), -1L));
                sessionOfImage.put(image, session);
                sessions.add(session);
            }
            return session;
        }
    }

    /** Receives the frames of one publication. */
    private final class Session implements ControlledFrameHandler {
        private final MessageDecoder decoder;
        private long heardNs;
        /** How long polls have found nothing of an unfinished message. A pause of the polling thread alone does not raise it. */
        private long silentNs;

        /** The first number that counts as neither delivered nor lost; negative before the publisher's first frame. */
        private long uncounted;

        Session(final int sessionId, final long uncounted) {
            this.uncounted = uncounted;
            decoder = new MessageDecoder(sessionId, pool, delivery);
        }

        int poll(final FrameImage image) {
            final int earlierCount = delivery.count();
            final int count = image.controlledPoll(this, FrameBatch.LIMIT);
            count(delivery.count() - earlierCount);
            image.onDelivered(delivery.count() - earlierCount);
            if (decoder.hasPartial()) {
                final long nowNs = clock.nanoTime();
                heardNs = count > 0 ? nowNs : heardNs;
                silentNs = nowNs - heardNs;
            }
            return count;
        }

        private void count(final int deliveredCount) {
            if (deliveredCount > 0) {
                totals.add(MessageTotals.MESSAGES, deliveredCount);
            }
            final long passedCount = decoder.number() - uncounted;
            if (uncounted >= 0 && passedCount > 0) {
                uncounted += passedCount;
                if (passedCount > deliveredCount) {
                    totals.add(MessageTotals.LOST, passedCount - deliveredCount);
                }
            }
        }

        @Override
        public Action onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
            if (uncounted < 0
                    && MessageLayout.isValid(frame.address())) { // a message that began before the join is no loss
                uncounted = MessageLayout.firstNumber(frame.address())
                        + Math.min(1, MessageLayout.earlierFrames(frame.address()));
            }
            if (decoder.decode(frame.address(), receipt.address())) {
                return Action.CONTINUE;
            }
            lacksMemory |= delivery.isOpen();
            return Action.ABORT;
        }

        @Override
        public void onRejected(final long position, final RejectReason reason) {
            decoder.lose(reason == RejectReason.SEQUENCE ? MessageLoss.MISSING_FRAMES : MessageLoss.DAMAGED_FRAME);
        }
    }
}
