package io.venation.link.internal.arbiter;

import java.util.concurrent.CompletableFuture;

/**
 * Keeps one value, linearizably. A missing value is empty. No method waits. A request can take effect at any later time, also if its future
 * fails or never completes.
 */
public interface Arbiter extends AutoCloseable {
    CompletableFuture<byte[]> read();

    /** Replaces the value if it is the expected one. Returns the value after that. */
    CompletableFuture<byte[]> compareAndSet(byte[] expected, byte[] next);

    /** Returns the id of the cluster that has given the last answer. */
    long cluster();

    @Override
    default void close() {}
}
