package io.venation.link.internal.request;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Connects commands to sites. The simulator replaces {@link UnixSockets}. */
public interface Requests {
    /** Takes the requests for one stream, until it is closed. */
    interface Listener extends AutoCloseable {
        /** Returns false if its file was deleted or replaced, so that no command reaches it. */
        boolean isInPlace() throws IOException;

        @Override
        void close();
    }

    /**
     * Begins to take requests.
     *
     * @param directory of the stream. The caller holds the lock of the service there.
     * @param receiver  gets each request in any thread, and must close it.
     */
    Listener listen(Path directory, Consumer<Call> receiver) throws IOException;

    /** Sends a request to the site that runs a stream. Returns nothing if none listens. */
    Optional<Reply> trySend(Path directory, Request request) throws IOException;
}
