package io.venation.link.internal.arbiter;

import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.NanoClock;

/** Sends one request at a time to an arbiter, and keeps its last answer. The answer to a request that it has given up never counts. One thread. */
public final class RecordClient {
    public static final String SILENT = "it does not answer";

    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int ATTEMPT_COUNT = 10;

    /** Tells what a poll has brought. */
    public enum Answer {
        NONE,
        FAILED,
        /** The record is as new as the request. An earlier request of this site can still change it. */
        READ,
        /** The record is the one that the request has written. No earlier request can change it. */
        CONFIRMED;

        public boolean hasRecord() {
            return this == READ || this == CONFIRMED;
        }
    }

    private final Arbiter arbiter;
    private final NanoClock clock;
    private final Runnable wake;

    private CompletableFuture<byte[]> call;
    /** Null if the call reads. */
    private byte[] proposed;

    private byte[] value;
    private ArbiterRecord record;
    private String problem = "";
    private boolean isFresh;

    /** A full arbiter still answers reads. So a read ends the problem only if this site has stopped writing. */
    private boolean hasFailedWrite;

    private long sentNs;
    private long writtenNs;
    private long confirmedNs;
    private long workedNs;
    private long changedNs;
    private long answeredNs;

    public RecordClient(final Arbiter arbiter, final NanoClock clock, final Runnable wake) {
        this.arbiter = arbiter;
        this.clock = clock;
        this.wake = wake;
        workedNs = clock.nanoTime();
        sentNs = workedNs - TimeUnit.DAYS.toNanos(1);
        writtenNs = sentNs;
        confirmedNs = sentNs;
    }

    /** Changes the record, and tries again if another site comes first. Returns the new record. Any thread. */
    public static CompletableFuture<ArbiterRecord> change(
            final Arbiter arbiter, final UnaryOperator<ArbiterRecord> change) {
        return arbiter.read().thenCompose(value -> change(arbiter, change, value, ATTEMPT_COUNT));
    }

    private static CompletableFuture<ArbiterRecord> change(
            final Arbiter arbiter, final UnaryOperator<ArbiterRecord> change, final byte[] value, final int attempts) {
        try {
            final ArbiterRecord present = ArbiterRecord.decode(value, arbiter.cluster());
            final ArbiterRecord next = change.apply(present);
            if (next.equals(present)) {
                return CompletableFuture.completedFuture(present);
            }
            if (attempts == 0) {
                throw new IOException("other sites keep changing its record. Try again");
            }
            return arbiter.compareAndSet(value, next.encode(UUID.randomUUID(), arbiter.cluster()))
                    .thenCompose(after -> change(arbiter, change, after, attempts - 1));
        } catch (final IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns one line about a failed request. */
    public static String describe(final Throwable error) {
        final Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        return Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
    }

    /** Returns null before the first answer. */
    public ArbiterRecord record() {
        return record;
    }

    public boolean isIdle() {
        return call == null;
    }

    /** Returns whether the last request has had an answer. */
    public boolean isFresh() {
        return isFresh;
    }

    /** Returns why the last request has failed, or an empty text. */
    public String problem() {
        return problem;
    }

    /** Returns for how long requests have failed or have had no answer. */
    public long failingNs() {
        return problem.isEmpty() && call == null ? 0 : clock.nanoTime() - (problem.isEmpty() ? sentNs : workedNs);
    }

    /** Returns for how long the answers have shown the same value. */
    public long unchangedNs() {
        return answeredNs - changedNs;
    }

    /** Returns the time since the last request. */
    public long idleNs() {
        return clock.nanoTime() - sentNs;
    }

    /** Returns the time since the last request to write. */
    public long writtenNs() {
        return clock.nanoTime() - writtenNs;
    }

    /** Returns the time since the last request to write that was confirmed. No other site has seen the record unchanged for longer. */
    public long confirmedNs() {
        return clock.nanoTime() - confirmedNs;
    }

    public void read() {
        send(null, arbiter.read());
    }

    /** Replaces the record, unless it has changed since the last answer. */
    public void write(final ArbiterRecord next) {
        try {
            final byte[] bytes = next.encode(UUID.randomUUID(), arbiter.cluster());
            send(bytes, arbiter.compareAndSet(value, bytes));
            writtenNs = sentNs;
        } catch (final IOException e) {
            send(null, CompletableFuture.failedFuture(e));
        }
    }

    private void send(final byte[] next, final CompletableFuture<byte[]> started) {
        proposed = next;
        sentNs = clock.nanoTime();
        call = started;
        final CompletableFuture<byte[]> _ = started.whenComplete((_, _) -> wake.run());
    }

    public Answer poll() {
        final long nowNs = clock.nanoTime();
        if (call == null || (!call.isDone() && nowNs - sentNs < TIMEOUT_NS)) {
            return Answer.NONE;
        }
        final CompletableFuture<byte[]> ended = call;
        call = null;
        try {
            if (!ended.isDone()) {
                throw new IOException(SILENT);
            }
            return accept(ended.join(), nowNs);
        } catch (final IOException | CompletionException e) {
            workedNs = problem.isEmpty() ? sentNs : workedNs;
            problem = describe(e);
            isFresh = false;
            hasFailedWrite |= proposed != null;
            return Answer.FAILED;
        }
    }

    private Answer accept(final byte[] present, final long nowNs) throws IOException {
        if (!Arrays.equals(present, value)) {
            record = ArbiterRecord.decode(present, arbiter.cluster());
            value = present;
            changedNs = nowNs;
        }
        answeredNs = nowNs;
        isFresh = true;
        if (proposed != null || !hasFailedWrite || nowNs - writtenNs >= 2 * TIMEOUT_NS) {
            problem = "";
            hasFailedWrite = false;
        }
        if (!Arrays.equals(present, proposed)) {
            return Answer.READ;
        }
        confirmedNs = sentNs;
        return Answer.CONFIRMED;
    }
}
