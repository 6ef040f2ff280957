package io.venation.host.internal.connection;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Limits how long a node waits for a ledger. Its clients derive their timeouts from the same values. */
public final class LedgerTimeouts {
    /** Time for an answer of the ledger. After the end of its leader, it takes some seconds. */
    public static final long LEDGER_MS = 20_000;
    /** Time for a change of the members. It is enough for two attempts. */
    public static final long MEMBERS_MS = 45_000;

    /** Part of the failure after a timeout. Clients of all versions recognise an unknown outcome by it. */
    public static final String LATE_EFFECT = "A command can still take effect later. ";

    /** Part of the failure if a ledger has no majority. */
    public static final String NO_ANSWER = "the ledger does not answer";

    private LedgerTimeouts() {}

    /**
     * Waits for a result of the ledger.
     *
     * @param remedy returns the end of the message after a timeout.
     * @throws IOException if it fails, or does not arrive. The message is one line for the user.
     */
    public static <T> T await(final CompletableFuture<T> result, final Supplier<String> remedy) throws IOException {
        return awaitRead(result, () -> LATE_EFFECT + remedy.get());
    }

    /** Does the same for a request that changes nothing. */
    public static <T> T awaitRead(final CompletableFuture<T> result, final Supplier<String> remedy) throws IOException {
        try {
            return result.get(LEDGER_MS, TimeUnit.MILLISECONDS);
        } catch (final TimeoutException e) {
            throw new IOException(
                    NO_ANSWER + ", because too few of its members run, or they cannot reach each other. "
                            + remedy.get(),
                    e);
        } catch (final ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
