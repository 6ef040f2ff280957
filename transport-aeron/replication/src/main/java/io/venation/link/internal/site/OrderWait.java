package io.venation.link.internal.site;

import io.venation.internal.PrivateFiles;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamSettings;
import io.venation.journal.internal.state.StateFiles;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Request;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/** Asks the site that runs on a directory for a step other than a promotion. One thread, which polls. */
public final class OrderWait implements AutoCloseable {
    /** A site connects to a peer that runs, and hears its report, within this time. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(20);
    /** A site that is not suspended answers within this time after that. */
    private static final long ANSWER_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long SHARE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Path directory;
    private final LongFunction<Request> request;
    private final SiteCall call;
    private long sharedNs;

    private OrderWait(final Path directory, final LongFunction<Request> request, final Caller caller) {
        this.directory = directory;
        this.request = request;
        call = new SiteCall(directory, caller);
    }

    /** Throws if the directory does not suit the order. */
    public OrderWait(final Path directory, final Order order, final Caller caller) throws IOException {
        this(directory, patienceNs -> new Request.Allow(order, patienceNs), caller);
        if (order == Order.CREATE) {
            prepare();
        } else if (!JournalSearch.isJournal(directory)
                && Files.isDirectory(directory)
                && !JournalSearch.allIn(directory).isEmpty()) {
            throw new StoreException(
                    directory,
                    "contains streams, and this command takes one of them. To see them: venation link list "
                            + directory);
        } else {
            SiteCall.requireJournal(directory);
        }
    }

    /** Orders a new stream with settings. */
    public OrderWait(final Path directory, final StreamSettings settings) throws IOException {
        this(directory, Order.CREATE, Caller.SYSTEM);
        settings.plan(directory);
    }

    /** Waits until the site has answered a {@link Request.ContinueAlone}. */
    public static void continueAlone(final Path directory) throws IOException, InterruptedException {
        try (OrderWait wait = new OrderWait(directory, _ -> new Request.ContinueAlone(), Caller.SYSTEM)) {
            SiteCall.await(wait::poll, ChronoUnit.FOREVER.getDuration());
        }
    }

    private void prepare() throws IOException {
        if (JournalDirectory.hasJournal(directory)) {
            throw new StoreException(directory, "has a stream already");
        }
        final Path parent = directory.toAbsolutePath().normalize().getParent();
        if (!Files.isDirectory(parent)) {
            throw new StoreException(parent, "is not a directory. Name the one that `venation link run --all-in` has");
        }
        requireOwner(parent);
        PrivateFiles.claim(directory, StoreFiles.PLAIN::forceDirectory);
        PrivateFiles.keepOwner(directory, parent);
    }

    /** If the streams move together, only their original creates one. */
    private void requireOwner(final Path parent) throws IOException {
        final Path listDirectory = parent.resolve(StreamList.NAME);
        final boolean hasList = ServiceLock.isHeld(listDirectory);
        boolean isCopy = false;
        for (final Path other : hasList ? List.of(listDirectory) : JournalSearch.allIn(parent)) {
            final SiteState state = stateOf(other);
            if (state != null && (hasList || state.members != null)) {
                if (state.role().leads()) {
                    return;
                }
                isCopy = true;
            }
        }
        if (isCopy) {
            throw new StoreException(
                    directory,
                    "is not created, because the streams move together, and this site is a copy. Run the command at the original. If there is none: venation link promote --force "
                            + parent);
        }
    }

    private static SiteState stateOf(final Path stream) {
        try {
            return StateFiles.read(stream);
        } catch (final IOException _) { // a foreign directory harms no other
            return null;
        }
    }

    /** Gives the site more time, because it takes a number of orders in turn. Call it before the first poll. */
    public void shareWith(final int orderCount) {
        sharedNs = orderCount * SHARE_NS;
    }

    /**
     * Takes the next step.
     *
     * @return null while it is worth waiting, and then a line for the user.
     * @throws StoreException if no site runs on the directory, or it has not taken the step in time.
     */
    public String poll() throws IOException {
        if (!call.reachesSite(request.apply(PATIENCE_NS + sharedNs))) {
            if (call.maySiteStart(sharedNs)) {
                return null;
            }
            throw new StoreException(
                    directory,
                    "no `venation link run` serves this directory. Start it with this directory, or with --all-in and its parent. If it runs, its output has the reason, such as a full disk");
        }
        final String advice = ". A step that has begun still finishes. See: venation link status " + directory;
        final Answer.Done done = call.poll(Answer.Done.class, "its site has ended, or has closed the stream" + advice);
        if (done == null && call.elapsedNs() >= PATIENCE_NS + 2 * sharedNs + ANSWER_NS) {
            throw new StoreException(
                    directory, "its site does not answer. It can be suspended, or wait for its disk" + advice);
        }
        return done == null ? null : done.line();
    }

    /** Withdraws the order. */
    @Override
    public void close() {
        call.close();
    }
}
