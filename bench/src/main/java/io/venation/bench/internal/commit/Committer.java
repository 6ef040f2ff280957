package io.venation.bench.internal.commit;

import java.io.IOException;
import java.util.concurrent.ExecutionException;

/** Connects clients to the system of a {@link Variant}. One thread, but each client has its own. */
interface Committer extends AutoCloseable {
    /** Stores a message, and returns when it is acknowledged. */
    @FunctionalInterface
    interface Client {
        void commit(byte[] message) throws IOException, InterruptedException, ExecutionException;
    }

    Client newClient() throws IOException;

    /** Returns how many messages the system has stored, and fails if it has not waited for the second site. */
    long storedCount() throws IOException;

    @Override
    void close() throws IOException;
}
