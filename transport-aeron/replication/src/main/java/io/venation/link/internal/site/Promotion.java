package io.venation.link.internal.site;

import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Request;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a site the original. A running site does that itself, while this object is open. Otherwise only a forced take-over is possible. One
 * thread, which polls.
 */
public final class Promotion implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger("io.venation.log.Site");

    private final Path directory;
    private final Request request;
    private final Caller caller;
    private final SiteCall call;
    private boolean needsService;

    /** Without a site: moves the list of the streams first. */
    private Optional<Promotion> ofList = Optional.empty();

    private Answer.Promoted result;

    public Promotion(final Path directory, final boolean isForced) throws IOException {
        this(directory, Request.Promote.of(isForced), Caller.SYSTEM);
    }

    /** The request is a {@link Request.Promote} or a {@link Request.Drill}. */
    public Promotion(final Path directory, final Request request, final Caller caller) throws IOException {
        SiteCall.requireJournal(directory);
        this.directory = directory;
        this.request = request;
        this.caller = caller;
        call = new SiteCall(directory, caller);
    }

    /** Refuses a take-over without a running site, which would ask no other site. */
    public void requireService() {
        needsService = true;
    }

    /**
     * Takes the next step. It waits only for the disk.
     *
     * @return null until this site is the original.
     * @throws StoreException if the promotion is refused. The roles are then unchanged, unless the message says otherwise.
     */
    public Answer.Promoted poll() throws IOException {
        if (result == null) {
            result = call.reachesSite(request)
                    ? call.poll(
                            Answer.Promoted.class,
                            "is not known to be promoted, because its site has stopped or has closed the stream. The original can have handed over."
                                    + " Start the site, and repeat the promotion. The output of the site names any data that it has given up")
                    : pollWithoutSite();
        }
        return result;
    }

    private Answer.Promoted pollWithoutSite() throws IOException {
        if (needsService) {
            if (call.maySiteStart(0)) {
                return null;
            }
            throw new StoreException(
                    directory,
                    "is not promoted, because its site has stopped. The original can have handed over, so start the site, and repeat the promotion");
        }
        final Path list = StreamList.of(directory);
        if (list != null && ofList.isEmpty()) {
            ofList = Optional.of(new Promotion(list, request, caller));
        }
        if (ofList.isPresent() && ofList.get().poll() == null) {
            return null;
        }
        try (StoppedSite site = new StoppedSite(directory, caller.epochClock())) {
            if (!(request instanceof Request.Promote promote)) {
                return site.drill();
            }
            // only a service can fetch the frames of other sites
            return site.takesOver(promote) && ServiceLock.isReleased(directory) && call.maySiteStart(0)
                    ? null
                    : site.promote(promote);
        }
    }

    /** Polls until there is a result, and logs its warnings. */
    public Answer.Promoted await(final Duration timeout) throws IOException, InterruptedException {
        if (SiteCall.await(this::poll, timeout) == null) {
            throw new StoreException(
                    directory,
                    "is not promoted after " + timeout.toMillis()
                            + " ms. The original can have handed over, so repeat the promotion");
        }
        result.warnings().forEach(warning -> LOGGER.warn("{}: {}", directory, warning));
        return result;
    }

    /** Withdraws the request. If the original has handed over already, the site still finishes. */
    @Override
    public void close() {
        ofList.ifPresent(Promotion::close);
        call.close();
    }
}
