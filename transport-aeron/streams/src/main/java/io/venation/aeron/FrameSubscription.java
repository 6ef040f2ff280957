package io.venation.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.venation.aeron.internal.stream.ChannelPolicy;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.aeron.internal.stream.PlaneClient;
import io.venation.aeron.internal.stream.StreamCalls;
import io.venation.aeron.internal.stream.StreamTurns;
import io.venation.frame.internal.OwnerThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Receives a frame stream from all its publications. Each publication is an Aeron session with its own order. The
 * subscription verifies each session separately and polls them in turn.
 *
 * <p>One thread: the polling agent. Allocates nothing while the sessions stay the same, after it has been used in each
 * term.
 */
public final class FrameSubscription implements AutoCloseable {
    static final int FORMER_IMAGE_LIMIT = 1_024;

    private final Subscription subscription;
    private final Function<Image, FrameImage> opener;
    private final VerifyPool pool;
    private final SubscriptionCounters counters;
    private final ChannelPolicy policy;
    private final PlaneClient client;
    private final StreamTurns turns;
    final StreamCalls calls;

    /** Frees the memory of the messages above this stream. */
    Runnable onRelease = () -> {};
    /** Returns up to which position a session had data, if its publisher has told that on another way; otherwise 0. */
    IntToLongFunction knownEnds = _ -> 0;

    /** Null until the application sets one. */
    private volatile PublisherHandler publishers;

    /** The sequence after the last frame of each image that has ended. Its publisher can return in a new image. */
    private final SequencedMap<Long, Long> formerEnds = new LinkedHashMap<>();

    private final Consumer<Image> onImage = this::onImage;
    /** Closed sessions with frames that are not delivered yet. */
    private final List<FrameImage> leaving = new CopyOnWriteArrayList<>();

    private FrameHandler handler;
    private int limit;
    private final IntSupplier pollOnce = () -> poll(this.handler, this.limit);
    private ControlledFrameHandler controlledHandler;
    private FrameBlockHandler blockHandler;
    private final Poller one = (image, limit) -> image.poll(this.handler, limit);
    private final Poller controlledOne = (image, limit) -> image.controlledPoll(this.controlledHandler, limit);
    private final Poller block = (image, limit) -> image.blockPoll(this.blockHandler, limit);
    private volatile FrameImage[] images = {};
    /** The thread of the last poll, or null. */
    private volatile Thread reader;

    private int seenCount;
    private boolean isChanged;
    private int roundRobinIndex;
    /** Whether the last poll has passed a frame or the padding of a term, even if it has delivered nothing. */
    private boolean hasAdvanced;
    /** Whether a poll has reported a publisher since the start of the last wait. */
    private boolean hasTold;

    private final OwnerThread owner = new OwnerThread();

    interface Poller {
        int poll(FrameImage image, int limit);

        /** Handles a closed session whose frames are delivered. Returns the number of rejected messages. */
        default int end(final FrameImage image, final RejectHandler rejects) {
            return image.abandon(rejects);
        }
    }

    FrameSubscription(
            final Subscription subscription,
            final Function<Image, FrameImage> opener,
            final VerifyPool pool,
            final SubscriptionCounters counters,
            final ChannelPolicy policy,
            final PlaneClient client,
            final StreamTurns turns) {
        this.client = client;
        this.turns = turns;
        calls = new StreamCalls(client, this::release);
        this.policy = policy;
        this.pool = pool;
        this.subscription = subscription;
        this.opener = opener;
        this.counters = counters;
    }

    /**
     * Delivers frames one by one.
     *
     * @param handler receives the frames. If it throws, the poll rethrows, and the next poll continues after that
     *     frame.
     * @param limit   messages, ≥ 1.
     * @return the number of messages delivered or rejected. If it is 0, idle.
     */
    public int poll(final FrameHandler handler, final int limit) {
        this.handler = handler;
        return pollImages(one, handler, limit);
    }

    /**
     * Delivers frames one by one. If there are none, it sleeps until one arrives.
     *
     * @param handler as in {@link #poll(FrameHandler, int)}.
     * @param limit   messages, ≥ 1.
     * @param timeout of the sleep.
     * @return the number of messages delivered or rejected; 0 if the time is over, a publisher was reported, or the subscription {@linkplain #isClosed() is closed}.
     * @throws InterruptedException if the thread is interrupted.
     */
    public int poll(final FrameHandler handler, final int limit, final Duration timeout) throws InterruptedException {
        this.handler = handler;
        this.limit = limit;
        return await(pollOnce, timeout);
    }

    /** Repeats a poll until it delivers something, and sleeps in between. */
    int await(final IntSupplier poll, final Duration timeout) throws InterruptedException {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("timeout=" + timeout + ": must not be negative");
        }
        final long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        final long startNs = System.nanoTime();
        hasTold = false;
        turns.beginWait();
        try {
            while (!Thread.interrupted()) {
                final int count = poll.getAsInt();
                final long waitedNs = count > 0 ? 0 : System.nanoTime() - startNs;
                if (count > 0 || hasTold || waitedNs >= timeoutNs || isClosed()) {
                    return count;
                }
                if (!hasAdvanced) {
                    turns.sleep(waitedNs, timeoutNs - waitedNs, pool == null);
                }
            }
            throw new InterruptedException();
        } finally {
            turns.endWait();
        }
    }

    /**
     * Delivers frames one by one, controlled by the handler.
     *
     * @param handler receives the frames. If it throws, the poll rethrows, and the next poll continues after that
     *     frame.
     * @param limit   messages, ≥ 1.
     * @return the number of messages delivered or rejected, without an aborted one. If it is 0, idle.
     */
    public int controlledPoll(final ControlledFrameHandler handler, final int limit) {
        controlledHandler = handler;
        return pollImages(controlledOne, handler, limit);
    }

    /**
     * Delivers frames in blocks, for consumers that take everything: fewer calls, and one gathering write per block.
     *
     * @param handler receives the blocks. If it throws, the poll rethrows after the session's frames of this poll are
     *     delivered.
     * @param limit   messages, ≥ 1; one call takes at most 64 of each session.
     * @return the number of messages delivered or rejected. If it is 0, idle.
     */
    public int blockPoll(final FrameBlockHandler handler, final int limit) {
        blockHandler = handler;
        return pollImages(block, handler, limit);
    }

    int pollImages(final Poller poller, final RejectHandler rejects, final int limit) {
        assert owner.check();
        if (limit < 1) {
            throw new IllegalArgumentException("limit=" + limit + ": must be ≥ 1");
        }
        if (!calls.enter()) {
            return 0;
        }
        try {
            if (!Thread.currentThread().equals(reader)) {
                reader = Thread.currentThread();
            }
            hasAdvanced = false;
            final boolean receivesFirst =
                    poller.equals(controlledOne); // a second attempt would repeat an aborted frame
            if (receivesFirst) {
                turns.receive();
            }
            int count = pollAll(poller, rejects, limit);
            if (count == 0 && !receivesFirst && turns.receive()) {
                count = pollAll(poller, rejects, limit);
            }
            return count;
        } finally {
            calls.leave();
        }
    }

    private int pollAll(final Poller poller, final RejectHandler rejects, final int limit) {
        refresh();
        int count = leaving.isEmpty() ? 0 : pollLeaving(poller, rejects, limit);
        final FrameImage[] images = this.images;
        int index = roundRobinIndex < images.length ? roundRobinIndex : 0;
        roundRobinIndex = index + 1;
        for (int i = 0; i < images.length && count < limit && !calls.isClosed(); i++) {
            count += pollImage(poller, images[index], limit - count);
            index = index + 1 == images.length ? 0 : index + 1;
        }
        return count;
    }

    private void announce(final FrameImage image) {
        if (!image.isAnnounced && publishers != null) {
            image.isAnnounced = true;
            tell(image, true);
        }
    }

    private void tell(final FrameImage image, final boolean isConnected) {
        hasTold = true;
        publishers.onPublisher(image.sessionId(), isConnected);
    }

    private int pollImage(final Poller poller, final FrameImage image, final int limit) {
        announce(image);
        final long before = image.deliveredPosition();
        int count = 0;
        try {
            count = poller.poll(image, limit);
            return count;
        } finally {
            image.onDelivered(count);
            hasAdvanced |= image.deliveredPosition() != before;
        }
    }

    private int pollLeaving(final Poller poller, final RejectHandler rejects, final int limit) {
        int count = 0;
        int index = 0;
        while (index < leaving.size() && count < limit && !calls.isClosed()) {
            final FrameImage image = leaving.get(index);
            announce(image);
            final int polled = image.isDrained() ? 0 : pollImage(poller, image, limit - count);
            if (image.isDrained()) {
                leaving.remove(index);
                try {
                    count += poller.end(image, rejects);
                } finally {
                    image.close();
                    if (image.isAnnounced && !calls.isClosed()) {
                        tell(image, false);
                    }
                }
            } else if (polled == 0) {
                index++; // it can be waiting for a later session
            }
            count += polled;
        }
        return count;
    }

    private void refresh() {
        seenCount = 0;
        isChanged = false;
        subscription.forEachImage(onImage);
        if (isChanged || seenCount != images.length) {
            rebuild();
        }
    }

    private void onImage(final Image image) {
        isChanged |= seenCount >= images.length || !images[seenCount].isOf(image);
        seenCount++;
    }

    private void rebuild() {
        final List<FrameImage> gone = new ArrayList<>(List.of(images));
        final List<FrameImage> current = new ArrayList<>();
        subscription.forEachImage(image -> {
            FrameImage frames = null;
            for (final FrameImage candidate : gone) {
                frames = candidate.isOf(image) ? candidate : frames;
            }
            gone.remove(frames);
            current.add(frames == null ? opener.apply(image) : frames);
        });
        leaving.addAll(gone); // first, so that other threads find each image
        images = current.toArray(FrameImage[]::new);
        for (final FrameImage image : gone) {
            if (!image.findHole(
                    client, knownEnds.applyAsLong(image.sessionId()))) { // otherwise the loss would be reported twice
                formerEnds.putLast(image.publisherKey(), image.endSequence());
            }
        }
        while (formerEnds.size() > FORMER_IMAGE_LIMIT) {
            formerEnds.pollFirstEntry();
        }
        for (final FrameImage image : current) {
            final Long end = formerEnds.remove(image.publisherKey());
            if (end != null) {
                image.resume(end);
            }
        }
    }

    /**
     * Sets the handler that learns when a publisher comes or goes. Its calls end a poll with a timeout, but do not count in the result.
     *
     * @param publisherHandler the next poll also tells it about the publishers that are there already.
     */
    public void onPublisher(final PublisherHandler publisherHandler) {
        publishers = Objects.requireNonNull(publisherHandler, "handler");
    }

    /**
     * Adds an address to receive at, on a channel with {@code control-mode=manual}. Such a channel is not encrypted.
     *
     * @param destination an Aeron URI with an endpoint.
     * @throws IllegalArgumentException if the channel has another mode, or if the address is outside loopback and {@link
     *     PlaneContext#isOpen()} is false.
     */
    public void addDestination(final String destination) {
        client.run(() -> subscription.addDestination(policy.destination(channel(), destination)));
    }

    /**
     * Removes a destination.
     *
     * @param destination as it was added.
     */
    public void removeDestination(final String destination) {
        client.run(() -> subscription.removeDestination(destination));
    }

    /**
     * Returns whether a publication is connected.
     *
     * @return true while there is at least one session.
     */
    public boolean isConnected() {
        return subscription.isConnected();
    }

    /**
     * Returns whether the stream is closed at this end.
     *
     * @return true after {@link #close()}, or if Aeron has closed the stream.
     */
    public boolean isClosed() {
        return calls.isClosed() || subscription.isClosed();
    }

    /**
     * Returns the number of connected sessions.
     *
     * @return publications that send on the stream now.
     */
    public int imageCount() {
        return subscription.imageCount();
    }

    /**
     * Returns the channel: the caller's URI with the parameters that the profile has added.
     *
     * @return an Aeron URI.
     */
    public String channel() {
        return subscription.channel();
    }

    /**
     * Returns the channel with the port that the system has chosen, if the caller's URI has port 0.
     *
     * @return an Aeron URI, or null until the port is known.
     */
    public String resolvedChannel() {
        return subscription.tryResolveChannelEndpointPort();
    }

    /**
     * Returns Aeron's stream id.
     *
     * @return the id.
     */
    public int streamId() {
        return subscription.streamId();
    }

    /**
     * Returns the counters.
     *
     * @return live counters; any thread may read them.
     */
    public SubscriptionCounters counters() {
        return counters;
    }

    /** Returns the image of a session, or null if no poll has met it, or it has ended and is delivered. Any thread. */
    FrameImage image(final int sessionId) {
        return Stream.concat(Stream.of(images), List.copyOf(leaving).stream())
                .filter(image -> image.sessionId() == sessionId)
                .findFirst()
                .orElse(null);
    }

    /** Returns how far a session was delivered, given the position up to which the polls have taken it from the driver. Any thread. */
    long deliveredPosition(final int sessionId, final long takenPosition) {
        final FrameImage image = image(sessionId);
        return image == null ? takenPosition : Math.min(takenPosition, image.deliveredPosition());
    }

    /** Returns whether no poll can come while the calling thread waits, because it is the polling thread, or that one has ended. */
    boolean isUnattended() {
        final Thread thread = reader;
        return thread != null && (thread.equals(Thread.currentThread()) || !thread.isAlive());
    }

    Subscription aeronSubscription() {
        return subscription;
    }

    /**
     * Closes the stream. Frames that were not polled are lost. Any thread: a running poll delivers no further frame, and releases the
     * stream when it returns.
     */
    @Override
    public void close() {
        for (final FrameImage image : images) {
            image.stop();
        }
        leaving.forEach(FrameImage::stop);
        calls.close();
        turns.close();
    }

    private void release() {
        leaving.addAll(List.of(images));
        for (final FrameImage image : leaving) {
            image.close();
            image.free();
        }
        CloseHelper.close(pool);
        onRelease.run();
        client.run(() -> {
            counters.close(); // first, so that the driver has a turn in which it reports the last position
            subscription.close();
        });
    }
}
