package io.venation.aeron.internal.connection;

import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.venation.aeron.internal.stream.PlaneClient;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** One Aeron publication to a peer, and its state there. One thread at a time opens or closes it. No method waits for the peer. */
public final class OutboundSession {
    private static final long OPEN_NS = TimeUnit.SECONDS.toNanos(10);
    /** A receiver adds its subscriptions after it has opened its port. */
    private static final long SUBSCRIBE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final SecureRandom RANDOM = new SecureRandom();

    public final StreamConnection connection;
    public final StreamNotice request;
    /** Closes the stream above the publication. Null if it has other sessions too. */
    public volatile AutoCloseable owner;

    /** One request at a time cannot fill the connection to a paused receiver. */
    private final AtomicBoolean isAsking = new AtomicBoolean();
    /** The last answer, or the request. */
    private volatile StreamNotice last;
    /** Null until the receiver has accepted the session. */
    private volatile ExclusivePublication publication;

    private volatile boolean isJoined;
    private volatile long progressNs = System.nanoTime();

    /** Creates a session with {@link StreamNotice#OPEN_MESSAGES} or {@link StreamNotice#OPEN_FRAMES}. */
    public OutboundSession(final StreamConnection connection, final int type, final int streamId) {
        this.connection = connection;
        request = new StreamNotice(type, streamId, RANDOM.nextInt(), StreamNotice.NO_IMAGE, "");
        last = request;
        connection.outbound.put(request.sessionId(), this);
    }

    /**
     * Takes the next step of the opening.
     *
     * @param opener opens the publication on a channel.
     * @return whether the receiver has joined.
     * @throws IOException if it never will.
     */
    public boolean tryJoin(
            final PlaneClient client, final int chosenMtu, final Function<String, ExclusivePublication> opener)
            throws IOException {
        if (failure() != null) {
            throw new IOException(failure());
        }
        final StreamNotice answer = last;
        if (publication == null && answer.type() == StreamNotice.ACCEPTED) {
            publication = opener.apply(connection.channel(chosenMtu) + "|session-id=" + request.sessionId());
            progressNs = System.nanoTime();
        }
        if (publication != null
                && answer.position() >= 0
                && client.test(() -> publication.isConnected() && publication.positionLimit() > 0)) {
            isJoined = true;
            return true;
        }
        final long waitedNs = System.nanoTime() - progressNs;
        if (answer.type() == StreamNotice.ABSENT && waitedNs >= SUBSCRIBE_NS) {
            throw new IOException(connection.name() + " " + answer.reason());
        }
        if (waitedNs >= OPEN_NS) {
            throw new IOException(connection.name()
                    + (publication == null
                            ? " does not answer. Check that it receives encrypted streams at this port"
                            : " answers over TCP, but takes no stream. Its log tells if it lacks shared memory. If an end has "
                                    + PeerConnection.TCP_PROPERTY + "=never, allow UDP at this port"));
        }
        ask();
        return false;
    }

    private void ask() {
        if (last.type() != StreamNotice.ENDED && !isAsking.getAndSet(true)) {
            connection.send(
                    last.type() == StreamNotice.ACCEPTED
                            ? request.with(StreamNotice.QUERY, StreamNotice.NO_IMAGE, "")
                            : request);
        }
    }

    void askAgain() {
        isAsking.set(false);
        ask();
    }

    void onAnswer(final StreamNotice answer) {
        if (last.type() != StreamNotice.ENDED) {
            if (answer.position() > last.position()) {
                progressNs = System.nanoTime();
            }
            last = answer.with(answer.type(), Math.max(answer.position(), last.position()), answer.reason());
            isAsking.set(false);
            if (answer.type() == StreamNotice.ENDED && isJoined && !publication.isClosed()) {
                connection.onBroken(failure());
            }
        }
    }

    public ExclusivePublication publication() {
        return publication;
    }

    public boolean isJoined() {
        return isJoined;
    }

    /** Returns whether the peer has answered that it has no subscription. */
    public boolean isAbsent() {
        return last.type() == StreamNotice.ABSENT;
    }

    /** Returns why the session has ended, or null. */
    public String failure() {
        return last.type() == StreamNotice.ENDED ? connection.name() + " " + last.reason() : connection.end();
    }

    /** A closed publication has no position, but it still has its place in the term. */
    public long endPosition() {
        return LogBufferDescriptor.computePosition(
                publication.termId(),
                publication.termOffset(),
                publication.positionBitsToShift(),
                publication.initialTermId());
    }

    /** Returns whether the peer has confirmed that its handler has got all data. */
    public boolean isRead() {
        return last.position() >= endPosition();
    }

    /** Asks for the position. Returns false if all is read, or nothing has been since the start of the wait and for the timeout. */
    public boolean isBeingRead(final long startNs, final long timeoutNs) {
        final long nowNs = System.nanoTime();
        if (isRead() || failure() != null || Math.min(nowNs - startNs, nowNs - progressNs) >= timeoutNs) {
            return false;
        }
        ask();
        return true;
    }

    /** Describes the loss of a session that is not read. */
    public String loss() {
        return "the last data of stream " + request.streamId() + " can be lost: "
                + (failure() != null
                        ? failure()
                        : connection.name()
                                + " has not confirmed it. Check that it runs and polls, or raise closeTimeoutNs");
    }

    /** Takes the session off its connection, and closes its publication. */
    public void remove(final PlaneClient client) {
        connection.outbound.remove(request.sessionId());
        if (publication != null && !publication.isClosed()) {
            client.run(publication::close);
        }
    }
}
