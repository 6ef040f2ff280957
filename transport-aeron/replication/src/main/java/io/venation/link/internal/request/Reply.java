package io.venation.link.internal.request;

import java.io.IOException;
import java.util.Optional;

/** The command's end of one request. One thread, which polls. */
public interface Reply extends AutoCloseable {
    /**
     * Returns the answer as soon as it has arrived, and at each later call.
     *
     * @throws IOException if the site has ended, or has closed the stream, without an answer.
     */
    Optional<Answer> poll() throws IOException;

    /** Withdraws the request. A step that has begun still finishes. */
    @Override
    void close();
}
