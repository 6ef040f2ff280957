package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a site the original. If a {@link SiteStreams} runs on the journal, this class stores a request in the state, and the site carries it
 * out while this object is open. Otherwise only a forced take-over is possible. One thread, which polls.
 */
public final class Promotion implements AutoCloseable {
    /**
     * Describes a finished promotion.
     *
     * @param epoch     in which this site is the original.
     * @param isChanged false if it was the original before.
     * @param missing   what a forced take-over is known to give up, or an empty text.
     * @param warnings  one line for each site that was not asked, or that cannot follow.
     */
    public record Result(StreamEpoch epoch, boolean isChanged, String missing, List<String> warnings) {}

    private static final Logger LOGGER = LoggerFactory.getLogger("io.venation.log.Site");

    /** A service that was started together with the command takes its lock within this time. */
    private static final long START_MS = 5_000;

    private static final long POLL_MS = 5;
    private static final String CANCELLED = "cancelled";

    /** After a switchover, the former original follows within this time. */
    private static final long FOLLOW_MS = 5_000;

    private final Path directory;
    private final boolean isForced;
    private final FrameKernels kernels;
    private final EpochClock clock;
    private final JournalControl control;
    private final UUID startEpoch;
    private final long startMs;

    /** Whether an original must enter a new epoch, to give up lost frames or to outrank a rival. */
    private final boolean renews;

    /** The directory of the {@link StreamList}, or null. A new site can get it during the promotion. */
    private Path list;

    /** Moves that stream first. Null when it is done, or without one. */
    private Promotion ofList;

    private boolean needsService;
    private StoreLock lock;
    /** What the journal lacked at the start. */
    private final String missing;

    /** The site that this copy has last followed, or null. */
    private PeerStatus source;

    public Promotion(final Path directory, final boolean isForced, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        this.directory = directory;
        this.isForced = isForced;
        this.kernels = kernels;
        this.clock = clock;
        startMs = clock.time();

        control = JournalControl.open(directory);
        startEpoch = control.state().epoch().id();
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            if (!control.isWritable()) {
                throw new StoreException(directory, "cannot be written by this user. Run the command as its owner");
            }
            missing = missing(directory, control, kernels);
            renews = isForced
                    && (control.expectedEnd() > control.durable()
                            || (control.state().members != null
                                    && control.state().members.size() == 0)
                            || reader.lacksLastFrame()
                            || control.peers().stream()
                                    .anyMatch(peer -> peer.alert() == Alert.CONFLICT
                                            || peer.alert() == Alert.TWIN
                                            || peer.alert() == Alert.ROLLED_BACK));
            findList();
        } catch (final IOException | RuntimeException e) {
            control.close();
            throw e;
        }
    }

    private void findList() throws IOException {
        if (list == null) {
            final Path found = StreamList.of(directory);
            ofList = found == null ? null : new Promotion(found, isForced, kernels, clock);
            list = found;
        }
    }

    /** Returns whether the site itself can hold the lock, because it moves the streams that follow a promoted one. */
    private boolean sharesLock() {
        return list != null || control.state().members != null || directory.endsWith(StreamList.NAME);
    }

    /** Names the frames that a journal is known to lack. Returns an empty text if there are none. Other sites can have later ones. */
    public static String missing(final Path directory, final JournalControl control, final FrameKernels kernels)
            throws IOException {
        return Losses.describe(directory, control, kernels, List.of());
    }

    /**
     * Enters an epoch as its original. The same write stores the outcome as the answer to the command, one part in each line.
     *
     * @param overruled the epoch at the arbiter that a forced take-over replaces, or null.
     */
    static void lead(
            final FrameJournal journal,
            final StreamEpoch epoch,
            final String missing,
            final List<String> warnings,
            final UUID overruled)
            throws IOException {
        final String outcome = missing + "\n" + String.join("\n", warnings);
        journal.lead(epoch, state -> {
            state.request = new SiteState.Request(epoch.id(), false, outcome);
            state.members = state.members == null ? null : state.members.overruling(overruled);
        });
    }

    /**
     * Takes the next step. It waits only for the disk.
     *
     * @return null until this site is the original.
     * @throws StoreException if the promotion is refused. The roles are then unchanged, unless the message says otherwise.
     */
    public Result poll() throws IOException {
        findList();
        if (ofList != null) {
            ofList.needsService = needsService;
            if (ofList.poll() == null) {
                return null;
            }
            ofList.close();
            ofList = null;
        }
        control.requireInPlace();
        final SiteState state = control.state();
        final boolean isChanged = !state.epoch().id().equals(startEpoch);
        if (state.isWritable() && (isChanged || !renews)) {
            final StreamEpoch epoch = (state.isSettled ? state : control.update(_ -> {})).epoch();
            final boolean hasOutcome =
                    state.request != null && state.request.id().equals(epoch.id());
            if (!isChanged || !hasOutcome) {
                return new Result(
                        epoch,
                        isChanged,
                        isChanged && epoch.cause() == StreamEpoch.Cause.TAKE_OVER ? missing : "",
                        List.of());
            }
            final List<String> outcome = state.request.answer().lines().toList();
            return new Result(epoch, true, outcome.getFirst(), outcome.subList(1, outcome.size()));
        }
        source = control.peers().stream()
                .filter(PeerStatus::isSource)
                .max(Comparator.comparingLong(PeerStatus::heardMs))
                .orElse(source);
        if (!SiteLocks.isHeld(directory, SiteLocks.RUN)) {
            if (needsService) {
                throw new StoreException(
                        directory,
                        "is not promoted, because its site has stopped. The original can have handed over, so start the site, and repeat the promotion");
            }
            if (isForced
                    && Files.exists(directory.resolve(SiteLocks.RUN))
                    && Math.abs(clock.time() - startMs) < START_MS) {
                return null; // only a service can fetch the frames of other sites
            }
            takeOverAlone(state);
            return poll();
        }
        // The site drops a request when it enters another epoch. A rival for the lock can cancel it before it loses.
        if (lock == null || state.request == null || state.request.answer().equals(CANCELLED)) {
            request();
        } else if (state.request.id().equals(state.epoch().id())) {
            throw new StoreException(
                    directory,
                    "was promoted, but has handed over or been replaced since. See: venation link status " + directory);
        } else if (!state.request.answer().isEmpty()) {
            throw new StoreException(
                    directory,
                    "is not promoted: " + state.request.answer()
                            + (list == null
                                    ? ""
                                    : ". The list of the streams has moved here, so this stream is handed over as soon as possible"));
        }
        return null;
    }

    /** Refuses a take-over without a running site, which would ask no other site. */
    public void requireService() {
        needsService = true;
    }

    /** Polls until there is a result, and logs its warnings. */
    public Result await(final Duration timeout) throws IOException, InterruptedException {
        final long startNs = System.nanoTime();
        Result result = poll();
        for (; result == null; result = poll()) {
            if (System.nanoTime() - startNs >= TimeUnit.NANOSECONDS.convert(timeout)) {
                throw new StoreException(
                        directory,
                        "is not promoted after " + timeout.toMillis()
                                + " ms. The original can have handed over, so repeat the promotion");
            }
            Thread.sleep(POLL_MS);
        }
        result.warnings().forEach(warning -> LOGGER.warn("{}: {}", directory, warning));
        return result;
    }

    /**
     * Checks that the former original follows after a switchover. Only its attempt shows some obstacles, such as a full disk.
     *
     * @param elapsedMs since {@link #poll} has returned the result.
     * @return null while it is worth waiting. Otherwise the result, with a further warning if that site does not follow.
     */
    public Result pollFollower(final Result result, final long elapsedMs) {
        if (source == null
                || result.epoch().cause() != StreamEpoch.Cause.SWITCHOVER
                || !result.warnings().isEmpty()
                || (source.isIn(result.epoch().id())
                        && source.confirmed() >= result.epoch().sequence())) {
            return result;
        }
        final String warning = source.name() + " does not follow this site yet, so it acknowledges nothing"
                + (source.failure().isEmpty() ? "" : ": " + source.failure());
        return elapsedMs < FOLLOW_MS
                ? null
                : new Result(result.epoch(), result.isChanged(), result.missing(), List.of(PrintableText.of(warning)));
    }

    /** Throws if {@link #continueAlone} would have no effect. */
    public void requireMayBeAlone() throws IOException {
        final String refusal = OneDisk.refusal(control.state());
        if (refusal != null && SiteLocks.isHeld(directory, SiteLocks.RUN)) {
            throw new StoreException(directory, refusal);
        }
    }

    /** Lets the {@link Watermark} of this original rise without other sites, until one has caught up. Returns the warning for that. */
    public String continueAlone() throws IOException {
        requireMayBeAlone();
        if (!Watermark.isAlone(
                control.update(state -> state.watermark = state.isWritable() ? Watermark.ALL : state.watermark))) {
            throw new StoreException(directory, "is not the original. See: venation link status " + directory);
        }
        if (list != null) {
            try (Promotion other = new Promotion(list, false, kernels, clock)) {
                other.continueAlone();
            }
        }
        return OneDisk.warning(control.state());
    }

    private void request() throws IOException {
        if (lock == null) {
            if (SiteLocks.isHeld(directory, SiteLocks.PROMOTE)) {
                if (sharesLock()) {
                    return;
                }
                throw new StoreException(directory, "has a running `venation link promote` already. Wait for it");
            }
            // The site must not see this lock beside the request of a killed command, which can be a forced one.
            control.update(state -> state.request = state.request == null
                            || state.request.id().equals(state.epoch().id())
                    ? null
                    : new SiteState.Request(state.request.id(), false, CANCELLED));
            try {
                lock = SiteLocks.take(directory, SiteLocks.PROMOTE);
            } catch (final StoreException e) {
                if (!sharesLock()) {
                    throw e;
                }
                return; // the site has just come first
            }
        }
        final UUID id = UUID.randomUUID();
        control.update(state -> {
            if (state.request == null
                    || !state.request.id().equals(state.epoch().id())) {
                state.request = new SiteState.Request(state.request == null ? id : state.request.id(), isForced, "");
            }
        });
    }

    private void takeOverAlone(final SiteState state) throws IOException {
        if (!isForced) {
            throw new StoreException(
                    directory,
                    "is not promoted: "
                            + (state.request == null
                                    ? "no `venation link run` serves this directory, so the original cannot be asked. Start it"
                                    : "`venation link run` has ended here, and the original can have handed over. Start it, and run this command again")
                            + Losses.adviseForce(missing));
        }
        if (FrameJournal.hasWriter(directory)) {
            throw new StoreException(
                    directory, "is open for writing. End its `venation link sink` or its writer first");
        }
        try (FrameJournal journal = FrameJournal.open(directory, kernels, clock, true)) {
            lead(
                    journal,
                    journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER),
                    missing(directory, control, kernels),
                    List.of(
                            "no other site was asked, because no `venation link run` serves this directory. Data that only its peers have is given up"),
                    null);
        }
        control.reloadState();
    }

    /** Withdraws the request. If the original has handed over already, the site still finishes. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(ofList, lock, control);
    }
}
