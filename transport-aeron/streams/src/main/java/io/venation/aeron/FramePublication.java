package io.venation.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.venation.aeron.internal.stream.ChannelPolicy;
import io.venation.aeron.internal.stream.PlaneClient;
import io.venation.aeron.internal.stream.StreamCalls;
import io.venation.aeron.internal.stream.StreamTurns;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OwnerThread;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.DirectMemory;
import io.venation.seal.internal.FrameSealer;
import io.venation.tuning.Profile;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends a frame stream: claim, fill in place, commit.
 *
 * <p>On an unfragmented channel, the caller fills frames in the term buffer, and they are sealed there. If the MTU is
 * smaller than a sealed frame, a staging batch with the same layout takes the place of the term buffer. The publication
 * assigns the sequences in stream order; an aborted frame gets none. Only one claim or batch can be open at a time.
 *
 * <p>If there are seal workers ({@link PlaneContext#sealWorkers()}, unfragmented channels only), a commit
 * passes the frames to a worker and returns. The caller can then claim and fill the next batch. The next call that
 * claims, commits or flushes publishes the sealed batches in order. If a kernel throws in a worker, that call rethrows
 * the error. The failed batch and all later ones have then become padding, count as aborted, and their sequences are
 * assigned again. A claim that was open stays open.
 *
 * <p>One thread: the sending agent. Allocates nothing per frame.
 */
public final class FramePublication implements AutoCloseable {
    private final ExclusivePublication publication;
    private final FrameSealer sealer;
    private final int batchLimit;
    private final long claimDeadlineNs;
    private final NanoClock clock;
    private final PublicationCounters counters;
    private final UnsafeBuffer staging;
    private final FrameBatch offered = new FrameBatch(1);
    /** Null if this thread seals. */
    private final SealPool pool;

    private FrameBatch open;
    /** After the frames of the open claim. */
    private long claimedPosition;
    /** After the last committed frame, or 0. Readers need not pass the padding behind it. */
    private long endPosition;

    private boolean isSealed;
    private int sentCount;
    private long openedNs;
    private long nextSequence;
    private final ChannelPolicy policy;
    private final PlaneClient client;
    private final StreamTurns turns;
    private final BooleanSupplier isConnected;
    final StreamCalls calls;

    /** Receives {@link #endPosition} just before the stream closes. */
    LongConsumer onClose = _ -> {};

    /** The thread of the open claim. */
    private Thread claimer;

    private final OwnerThread owner = new OwnerThread();

    /**
     * Takes over a publication and closes it later. Sequences start at 0, claims have no deadline, and no other process
     * sees the counters. {@link LatticePlane#addPublication} provides all three.
     *
     * @param publication a stream that carries nothing else; terms of at least 512 KiB.
     * @param sealer      for the sending agent's thread.
     * @param totals      of this thread, or null.
     */
    public FramePublication(
            final ExclusivePublication publication, final FrameSealer sealer, final StreamTotals totals) {
        this(
                publication,
                sealer,
                0,
                Profile.current().batch(),
                0,
                SystemNanoClock.INSTANCE,
                new PublicationCounters(totals),
                null,
                new ChannelPolicy(Boolean.getBoolean(PlaneContext.OPEN_PROPERTY)),
                PlaneClient.NONE);
    }

    FramePublication(
            final ExclusivePublication publication,
            final FrameSealer sealer,
            final long firstSequence,
            final int batchLimit,
            final long claimDeadlineNs,
            final NanoClock clock,
            final PublicationCounters counters,
            final SealPool pool,
            final ChannelPolicy policy,
            final PlaneClient client) {
        this.client = client;
        turns = client.turnsOf(publication.channel(), publication.streamId());
        isConnected = () -> publication.isConnected() && publication.positionLimit() > 0;
        this.policy = policy;
        this.publication = publication;
        this.sealer = sealer;
        this.nextSequence = firstSequence;
        this.batchLimit = batchLimit;
        this.claimDeadlineNs = claimDeadlineNs;
        this.clock = clock;
        this.counters = counters;
        this.pool = pool;
        staging = publication.maxPayloadLength() >= SealedFrameLayout.LENGTH
                ? null
                : DirectMemory.allocate(FrameBatch.LIMIT * SealedFrameLayout.STRIDE);
        calls = new StreamCalls(client, this::release);
    }

    /**
     * Claims one frame.
     *
     * @param claim receives the frame.
     * @return the results of {@link #tryClaim(FrameBatch, int)}.
     * @throws IllegalStateException if another claim is open.
     */
    public long tryClaim(final FrameClaim claim) {
        return tryClaim(claim.batch, 1);
    }

    /**
     * Claims up to {@code count} contiguous frames in one term. It never waits for a full batch: {@link
     * FrameBatch#count()} returns the number of claimed frames.
     *
     * @param batch receives the frames.
     * @param count frames wanted, 1..16. The profile can set a lower limit.
     * @return the stream position ≥ 0, or one of these codes: {@link Publication#BACK_PRESSURED} (no space in the
     *     window, or all seal workers are busy: idle, then try again), {@link Publication#ADMIN_ACTION} (try again at
     *     once), {@link Publication#NOT_CONNECTED} (no subscriber: try again until a deadline of your own), {@link
     *     Publication#CLOSED} (stop), {@link Publication#MAX_POSITION_EXCEEDED} (close, and continue with a new
     *     publication).
     * @throws IllegalArgumentException if {@code count} is out of range.
     * @throws IllegalStateException    if another claim is open and within its deadline.
     */
    public long tryClaim(final FrameBatch batch, final int count) {
        assert owner.check();
        if (count < 1 || count > batch.capacity()) {
            throw new IllegalArgumentException("count=" + count + ": must be 1.." + batch.capacity());
        }
        if (!calls.enter()) {
            return Publication.CLOSED;
        }
        try {
            return open(batch, count);
        } finally {
            calls.leave();
        }
    }

    private long open(final FrameBatch batch, final int count) {
        if (open != null) {
            abortExpired();
        }
        if (batch.count() > 0) {
            throw new IllegalStateException("the batch is open on another publication: count=" + batch.count());
        }
        if (publishSealed() > 0 && pool.isFull()) {
            counters.backPressure();
            return Publication.BACK_PRESSURED;
        }
        batch.begin(this);
        final int limit = Math.min(count, batchLimit);
        final long result = staging == null ? claim(batch, limit) : stage(batch, limit);
        if (result >= 0) {
            open = batch;
            claimedPosition = result;
            claimer = Thread.currentThread();
            isSealed = false;
            sentCount = 0;
            openedNs = claimDeadlineNs > 0 ? clock.nanoTime() : 0;
        } else if (result == Publication.BACK_PRESSURED) {
            counters.backPressure();
            turns.onBackPressure();
        }
        return result;
    }

    private long claim(final FrameBatch batch, final int count) {
        long result = publication.tryClaim(SealedFrameLayout.LENGTH, batch.nextClaim());
        if (result == Publication.ADMIN_ACTION) {
            result = publication.tryClaim(SealedFrameLayout.LENGTH, batch.nextClaim());
        }
        if (result < 0) {
            return result;
        }
        batch.add();
        while (batch.count() < count) {
            final long next = publication.tryClaim(SealedFrameLayout.LENGTH, batch.nextClaim());
            if (next < 0) {
                break;
            }
            batch.add();
            result = next;
        }
        return result;
    }

    private long stage(final FrameBatch batch, final int count) {
        if (publication.isClosed()) {
            return Publication.CLOSED;
        }
        if (!publication.isConnected()) {
            return Publication.NOT_CONNECTED;
        }
        for (int i = 0; i < count; i++) {
            batch.add(staging, FrameBatch.headerOffset(i));
        }
        return publication.position();
    }

    private void abortExpired() {
        if (claimDeadlineNs == 0 || clock.nanoTime() - openedNs < claimDeadlineNs) {
            throw new IllegalStateException("a claim is open: count=" + open.count() + "; commit or abort it first");
        }
        abort(open);
    }

    /**
     * Copies bytes into a frame, seals it and publishes it. Use this if the data is already in a buffer.
     *
     * @param buffer source.
     * @param offset of the first byte.
     * @param length bytes, 0..12,288.
     * @return the stream position after the frame; or a negative code of {@link #tryClaim(FrameBatch, int)}, in which
     *     case nothing was sent.
     * @throws IllegalArgumentException  if the length is out of range.
     * @throws IndexOutOfBoundsException if the source is too short.
     * @throws IllegalStateException     if a claim is open.
     */
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        if (length < 0 || length > LatticeFrame.LENGTH) {
            throw new IllegalArgumentException("length=" + length + ": must be 0.." + LatticeFrame.LENGTH
                    + ". Split a longer message into several frames");
        }
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        assert owner.check();
        if (!calls.enter()) {
            return Publication.CLOSED;
        }
        try {
            final long result = open(offered, 1);
            return result < 0 ? result : fillAndCommit(buffer, offset, length);
        } finally {
            calls.leave();
        }
    }

    private long fillAndCommit(final DirectBuffer buffer, final int offset, final int length) {
        offered.frame(0).buffer().putBytes(0, buffer, offset, length);
        offered.payloadLength(0, length);
        try {
            return commit(offered);
        } finally {
            if (offered.count() > 0) {
                abort(offered);
            }
        }
    }

    void requireUnsealed(final FrameBatch batch) {
        if (isSealed) {
            throw new IllegalStateException("the batch is sealed: count=" + batch.count());
        }
    }

    void seal(final FrameBatch batch) {
        if (isSealed || publication.isClosed()) {
            return;
        }
        awaitFlushed();
        batch.seal(sealer, nextSequence);
        batch.countSealed(counters);
        isSealed = true;
    }

    void sealHashed(final FrameBatch batch) {
        requireUnsealed(batch);
        if (publication.isClosed()) {
            return;
        }
        awaitFlushed();
        batch.sealHashed(sealer, nextSequence);
        batch.countSealed(counters);
        isSealed = true;
    }

    long commit(final FrameBatch batch) {
        if (publication.isClosed()) {
            end(batch);
            return Publication.CLOSED;
        }
        if (pool != null && !isSealed) {
            publishSealed();
            pool.submit(batch, nextSequence, endPosition);
        } else {
            seal(batch);
            if (staging != null) {
                return send(batch);
            }
            publish(batch);
        }
        if (batch.abortedCount() < batch.count()) {
            nextSequence += batch.count() - batch.abortedCount();
            endPosition = claimedPosition;
        }
        end(batch);
        return publication.position();
    }

    private void publish(final FrameBatch batch) {
        batch.publish(true);
        turns.onOffer();
        counters.aborted(batch.abortedCount());
    }

    /**
     * Publishes the batches that seal workers have finished, in order. Call this in each duty cycle in which you
     * neither claim nor commit. Does nothing if there are no workers.
     *
     * @return the number of committed batches that are not published yet.
     */
    public int flush() {
        if (pool == null || !calls.enter()) {
            return 0;
        }
        try {
            return publishSealed();
        } finally {
            calls.leave();
        }
    }

    private int publishSealed() {
        if (pool == null) {
            return 0;
        }
        while (pool.isOldestDone()) {
            final SealPool.SealTask task = pool.oldest();
            if (task.isFailed()) {
                abortFrom(task);
                task.requireSuccess();
            }
            if (!publication.isClosed()) {
                publish(task.batch);
                task.batch.countSealed(counters);
            }
            pool.removeOldest();
        }
        return pool.count();
    }

    /** Aborts the failed batch and all later ones, because their sequences would leave a gap. */
    private void abortFrom(final SealPool.SealTask failed) {
        nextSequence = failed.firstSequence;
        endPosition = failed.earlierPosition;
        while (pool.count() > 0) {
            while (!pool.isOldestDone()) {
                Thread.yield();
            }
            giveUp(pool.oldest().batch);
            pool.removeOldest();
        }
    }

    private void awaitFlushed() {
        while (publishSealed() > 0) {
            Thread.yield();
        }
    }

    private long send(final FrameBatch batch) {
        while (sentCount < batch.count()) {
            if (!batch.isAborted(sentCount)) {
                final long result = publication.offer(
                        staging,
                        FrameBatch.headerOffset(sentCount) + SealedFrameLayout.HEADER_LENGTH,
                        SealedFrameLayout.LENGTH);
                if (result < 0) {
                    onUnsent(batch, result);
                    return result;
                }
                nextSequence++;
                endPosition = result;
            } else {
                counters.aborted(1);
            }
            sentCount++;
        }
        turns.onOffer();
        end(batch);
        return publication.position();
    }

    private void onUnsent(final FrameBatch batch, final long result) {
        turns.onOffer(); // the earlier frames of the batch; the driver also moves the window
        if (result == Publication.BACK_PRESSURED) {
            counters.backPressure();
        } else if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED) {
            giveUp(batch);
            end(batch);
        }
    }

    void abort(final FrameBatch batch) {
        giveUp(batch);
        end(batch);
    }

    private void giveUp(final FrameBatch batch) {
        if (staging == null && !publication.isClosed()) {
            batch.publish(false);
        }
        counters.aborted(batch.count() - sentCount);
    }

    private void end(final FrameBatch batch) {
        batch.end();
        open = null;
        isSealed = false;
    }

    /**
     * Returns the stream position, including open claims.
     *
     * @return bytes since the start of the stream, or {@link Publication#CLOSED}.
     */
    public long position() {
        if (!client.gate.enter()) {
            return Publication.CLOSED;
        }
        try {
            return publication.position();
        } finally {
            client.gate.leave();
        }
    }

    /**
     * Returns the sequence of the next frame.
     *
     * @return ≥ 0.
     */
    public long nextSequence() {
        return nextSequence;
    }

    /**
     * Adds an address to send to, on a channel with {@code control-mode=manual}. Such a channel is not encrypted.
     *
     * @param destination an Aeron URI with an endpoint.
     * @throws IllegalArgumentException if the channel has another mode, or if the address is outside loopback and {@link
     *     PlaneContext#isOpen()} is false.
     */
    public void addDestination(final String destination) {
        client.run(() -> publication.addDestination(policy.destination(channel(), destination)));
    }

    /**
     * Removes a destination.
     *
     * @param destination as it was added.
     */
    public void removeDestination(final String destination) {
        client.run(() -> publication.removeDestination(destination));
    }

    /**
     * Returns whether a subscriber is connected and the driver has opened a window for it. So the first claim after
     * it succeeds.
     *
     * @return true while connected.
     */
    public boolean isConnected() {
        return client.test(isConnected);
    }

    /**
     * Returns whether the stream is closed at this end.
     *
     * @return true after {@link #close()}, or if Aeron has closed the stream.
     */
    public boolean isClosed() {
        return calls.isClosed() || publication.isClosed();
    }

    /**
     * Returns the channel: the caller's URI with the parameters that the profile has added.
     *
     * @return an Aeron URI.
     */
    public String channel() {
        return publication.channel();
    }

    /**
     * Returns Aeron's stream id.
     *
     * @return the id.
     */
    public int streamId() {
        return publication.streamId();
    }

    /**
     * Returns the id of this stream's Aeron session.
     *
     * @return the id.
     */
    public int sessionId() {
        return publication.sessionId();
    }

    /**
     * Returns the counters.
     *
     * @return live counters; any thread may read them.
     */
    public PublicationCounters counters() {
        return counters;
    }

    ExclusivePublication aeronPublication() {
        return publication;
    }

    /**
     * Aborts an open claim, waits for the seal workers and closes the stream. Subscribers still receive the committed
     * frames. If one leaves without them, {@link PlaneContext#errorHandler()} learns of it later. If a kernel has thrown in a worker, the method rethrows the error after it has closed the stream. Any thread: if another
     * one is inside a call, it does all this when it returns.
     */
    @Override
    public void close() {
        calls.close();
    }

    private void release() {
        try {
            if (open == null && staging != null) { // the holder of an open claim can still write there
                DirectMemory.free(staging);
            }
            if (open != null) {
                if (!Thread.currentThread().equals(claimer) && claimer.isAlive()) {
                    client.onStrayClaim();
                }
                abort(open);
            }
            awaitFlushed();
        } finally {
            CloseHelper.close(pool);
            try {
                onClose.accept(endPosition);
            } finally {
                client.run(() -> {
                    publication.close();
                    counters.close();
                });
            }
        }
    }
}
