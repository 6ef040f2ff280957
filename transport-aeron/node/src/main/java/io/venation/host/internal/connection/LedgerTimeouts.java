package io.venation.host.internal.connection;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Limits how long a node waits for a ledger. Its clients derive their timeouts from the same values. */
public final class LedgerTimeouts {
    /** Time for an answer of the ledger. After the end of its leader, it takes some seconds. */
    public static final long LEDGER_MS = 20_000;
    /** Time for a change of the members. It is enough for two attempts. */
    public static final long MEMBERS_MS = 45_000;

    /** Part of the failure after a timeout. Clients of all versions recognise an unknown outcome by it. */
    public static final String LATE_EFFECT = "A command can still take effect later. ";

    private LedgerTimeouts() {}

    /**
     * Waits for a result of the ledger.
     *
     * @throws IOException if it fails, or does not arrive. The message is one line for the user.
     */
    public static <T> T await(final CompletableFuture<T> result) throws IOException {
        return await(result, "");
    }

    /** Does the same for any ledger, whose {@code HostedLedger.arguments} the message then contains. */
    public static <T> T await(final CompletableFuture<T> result, final String arguments) throws IOException {
        return await(result, arguments, LATE_EFFECT);
    }

    /** Does the same for a request that changes nothing. */
    public static <T> T awaitRead(final CompletableFuture<T> result, final String arguments) throws IOException {
        return await(result, arguments, "");
    }

    private static <T> T await(final CompletableFuture<T> result, final String arguments, final String warning)
            throws IOException {
        try {
            return result.get(LEDGER_MS, TimeUnit.MILLISECONDS);
        } catch (final TimeoutException e) {
            throw new IOException(
                    "the ledger does not answer, because too few of its members run, or they cannot reach each other. "
                            + warning
                            + "If members are lost for good: venation ledger recover"
                            + arguments,
                    e);
        } catch (final ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
