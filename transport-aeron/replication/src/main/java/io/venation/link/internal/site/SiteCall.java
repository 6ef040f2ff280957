package io.venation.link.internal.site;

import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.Refusals;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Reply;
import io.venation.link.internal.request.Request;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Sends one request as soon as a site runs the stream, and gets its answer. One thread, which polls. */
final class SiteCall implements AutoCloseable {
    /** A site that starts, or gets a new directory, takes its lock within this time. It listens within the same time after that. */
    private static final long START_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_MS = 2;

    /** Takes the next step of a command. Returns null while it is worth waiting. */
    @FunctionalInterface
    interface Poll<T> {
        T poll() throws IOException;
    }

    private final Path directory;
    private final Caller caller;
    private final long startNs;
    /** When the stream last had no site. */
    private long freeNs;

    private Optional<Reply> reply = Optional.empty();

    SiteCall(final Path directory, final Caller caller) {
        this.directory = directory;
        this.caller = caller;
        startNs = caller.clock().nanoTime();
        freeNs = startNs;
    }

    /** Throws unless the directory has a journal. */
    static void requireJournal(final Path directory) throws IOException {
        if (!JournalDirectory.hasJournal(directory)) {
            throw Refusals.noJournal(directory);
        }
    }

    /** Polls until there is a result. Returns null after the timeout. */
    static <T> T await(final Poll<T> command, final Duration timeout) throws IOException, InterruptedException {
        final long startNs = System.nanoTime();
        T result = command.poll();
        while (result == null && System.nanoTime() - startNs < TimeUnit.NANOSECONDS.convert(timeout)) {
            Thread.sleep(POLL_MS);
            result = command.poll();
        }
        return result;
    }

    /** Sends the request unless that is done. Returns false if no site runs the stream. */
    boolean reachesSite(final Request request) throws IOException {
        if (reply.isPresent()) {
            return true;
        }
        if (!ServiceLock.isHeld(directory)) {
            freeNs = caller.clock().nanoTime();
            return false;
        }
        reply = caller.requests().trySend(directory, request);
        if (reply.isEmpty() && caller.clock().nanoTime() - freeNs >= START_NS) {
            throw new StoreException(
                    directory,
                    "has a running site that takes no requests. Its output has the reason. If it is of an earlier release, restart it");
        }
        return true;
    }

    long elapsedNs() {
        return caller.clock().nanoTime() - startNs;
    }

    /** Returns whether a site that was started together with the command can still be on its way. */
    boolean maySiteStart(final long extraNs) {
        return elapsedNs() < START_NS + extraNs;
    }

    /**
     * Returns the answer, or null before it has arrived.
     *
     * @param ifEnded the reason of the error if the site ends, or closes the stream, without an answer.
     * @throws StoreException if the site refuses.
     */
    <T extends Answer> T poll(final Class<T> kind, final String ifEnded) throws StoreException {
        final Optional<Answer> answer;
        try {
            answer = reply.isEmpty() ? Optional.empty() : reply.get().poll();
        } catch (final IOException _) {
            throw new StoreException(directory, ifEnded);
        }
        if (answer.orElse(null) instanceof Answer.Refused(String reason)) {
            throw new StoreException(directory, reason);
        }
        return answer.map(kind::cast).orElse(null);
    }

    @Override
    public void close() {
        reply.ifPresent(Reply::close);
    }
}
