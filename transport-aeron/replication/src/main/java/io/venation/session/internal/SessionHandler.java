package io.venation.session.internal;

import io.venation.file.FileTreeException;
import io.venation.file.internal.target.FileCommitter;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.replica.internal.MalformedMessageException;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.store.FrameSourceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.agrona.DirectBuffer;

/**
 * Implements one end of a protocol. A {@link Session} calls it on the session's thread. If a method throws, the session
 * ends, and both ends report the reason.
 */
public interface SessionHandler {
    /**
     * Called once, when the handler can send messages. A client does not wait for the server's reply, so its first
     * request takes no extra round trip.
     *
     * @throws IOException to end the session.
     */
    default void onOpen() throws IOException {}

    /**
     * Returns whether the handler accepts a message now. Otherwise the message stays in the stream.
     *
     * @param templateId SBE template of the message, which is not verified yet.
     * @return true to receive the message.
     */
    default boolean isReadyFor(final int templateId) {
        return true;
    }

    /**
     * Receives a verified message. Decode it by the block length and the version in its header, because the peer can use
     * another version of the schema.
     *
     * @param header decoded header.
     * @param buffer contains the message.
     * @param offset of the body.
     */
    void onMessage(MessageHeaderDecoder header, DirectBuffer buffer, int offset);

    /**
     * Runs one turn of the open session, after its messages.
     *
     * @return work done.
     * @throws IOException to end the session.
     */
    int onTurn() throws IOException;

    /**
     * Returns whether the session must end if the peer is gone.
     *
     * @return false if the handler can finish its work alone.
     */
    default boolean needsPeer() {
        return true;
    }

    /**
     * Returns whether the peer may end the session now without a failure. A handler with an unfinished result must
     * return false, because {@link #onEnd} would report the result as complete.
     *
     * @return true if each request and its reply are complete in themselves.
     */
    default boolean canBeClosed() {
        return false;
    }

    /**
     * Describes an error in one line, for the users of both ends.
     *
     * @param error that ended the session.
     * @return the problem, and if possible the remedy.
     */
    default String describe(final Throwable error) {
        return switch (error) {
            case FrameSourceException _, FileTreeException _, MalformedMessageException _ -> error.getMessage();
            case final UncheckedIOException e -> FileCommitter.reason(e.getCause());
            case final IOException e -> FileCommitter.reason(e);
            default -> error.toString();
        };
    }

    /** Releases all resources. Called once at the end, before the peer learns of it. */
    void release();

    /**
     * Reports the end. Called once, after {@link #release()}.
     *
     * @param failure null if the session was complete.
     */
    void onEnd(SessionException failure);
}
