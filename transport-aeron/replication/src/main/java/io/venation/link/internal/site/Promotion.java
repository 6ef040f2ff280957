package io.venation.link.internal.site;

import io.venation.frame.PrintableText;
import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.PeerStatus;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.Epoch;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.read.MessageSearch;
import io.venation.store.StoreException;
import io.venation.store.StoreLock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;

/**
 * Makes a site the original. If a {@link Site} runs on the journal, this class stores a request in the state, and the site carries it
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
    public record Result(Epoch epoch, boolean isChanged, String missing, List<String> warnings) {}

    private final Path directory;
    private final boolean isForced;
    private final FrameKernels kernels;
    private final EpochClock clock;
    private final JournalControl control;
    private final UUID startEpoch;

    /** Whether an original must enter a new epoch, to give up lost frames or to outrank a rival. */
    private final boolean renews;

    private StoreLock lock;
    private String missing = "";

    public Promotion(final Path directory, final boolean isForced, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        this.directory = directory;
        this.isForced = isForced;
        this.kernels = kernels;
        this.clock = clock;

        control = JournalControl.open(directory);
        startEpoch = control.state().epoch().id();
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            if (!control.isWritable()) {
                throw new StoreException(directory, "cannot be written by this user. Run the command as its owner");
            }
            renews = isForced
                    && (control.expectedEnd() > control.durable()
                            || reader.lacksLastFrame()
                            || control.peers().stream()
                                    .anyMatch(peer -> peer.alert() == Alert.CONFLICT
                                            || peer.alert() == Alert.TWIN
                                            || peer.alert() == Alert.ROLLED_BACK));
        } catch (final IOException | RuntimeException e) {
            control.close();
            throw e;
        }
    }

    /** Names the frames that a journal is known to lack. Returns an empty text if there are none. Other sites can have later ones. */
    public static String missing(final Path directory, final JournalControl control, final FrameKernels kernels)
            throws IOException {
        final long own = control.written();
        final PeerStatus source = control.peers().stream()
                .filter(peer -> peer.isSource() && peer.durable() > own)
                .max(Comparator.comparingLong(PeerStatus::durable))
                .orElse(null);
        if (source == null) {
            try (JournalReader reader = new JournalReader(directory, control, kernels)) {
                return control.expectedEnd() > own || reader.lacksLastFrame()
                        ? "the disk has lost frames before frame " + Math.max(own, control.expectedEnd())
                        : "";
            }
        }
        try (MessageSearch search = new MessageSearch(directory, control, kernels)) {
            final long messageCount = source.messageCount() < 0
                    ? 0
                    : source.messageCount() - search.endBefore(own).number();
            return String.format(
                    Locale.ROOT,
                    "this site lacks %s%,d frames that %s had at %s",
                    messageCount > 0 ? String.format(Locale.ROOT, "%,d messages in ", messageCount) : "",
                    source.durable() - own,
                    PrintableText.of(source.name()),
                    Instant.ofEpochMilli(source.heardMs()).truncatedTo(ChronoUnit.SECONDS));
        }
    }

    /**
     * Takes the next step. It waits only for the disk.
     *
     * @return null until this site is the original.
     * @throws StoreException if the promotion is refused. The roles are then unchanged, unless the message says otherwise.
     */
    public Result poll() throws IOException {
        control.requireInPlace();
        final SiteState state = control.state();
        final boolean isChanged = !state.epoch().id().equals(startEpoch);
        if (state.isWritable() && (isChanged || !renews)) {
            final Epoch epoch = (state.isSettled ? state : control.update(_ -> {})).epoch();
            return new Result(
                    epoch, isChanged, isChanged && epoch.cause() == Epoch.Cause.TAKE_OVER ? missing : "", List.of());
        }
        if (state.request == null || lock == null || state.request.answer().isEmpty()) {
            missing = missing(directory, control, kernels);
        }
        if (!SiteLocks.isHeld(directory, SiteLocks.RUN)) {
            takeOverAlone(state);
            return poll();
        }
        if (lock == null || state.request == null) { // the site drops a request when it enters another epoch
            request();
        } else if (!state.request.answer().isEmpty()) {
            // A reachable original can still hand over, so --force would give up data without need.
            throw state.request.answer().equals(Succession.UNREACHABLE)
                    ? refusal(Succession.UNREACHABLE)
                    : new StoreException(directory, "is not promoted: " + state.request.answer());
        }
        return null;
    }

    /** Lets the {@link Watermark} of this original rise without other sites, until one has caught up. */
    public void continueAlone() throws IOException {
        if (!Watermark.isAlone(
                control.update(state -> state.watermark = state.isWritable() ? Watermark.ALL : state.watermark))) {
            throw new StoreException(directory, "is no longer the original. See: venation link status " + directory);
        }
    }

    private void request() throws IOException {
        if (lock == null) {
            if (SiteLocks.isHeld(directory, SiteLocks.PROMOTE)) {
                throw new StoreException(directory, "has a running `venation link promote` already. Wait for it");
            }
            // The site must not see this lock beside the request of a killed command, which can be a forced one.
            control.update(state -> state.request =
                    state.request == null ? null : new SiteState.Request(state.request.id(), false, "cancelled"));
            lock = SiteLocks.take(directory, SiteLocks.PROMOTE);
        }
        final UUID id = UUID.randomUUID();
        control.update(state ->
                state.request = new SiteState.Request(state.request == null ? id : state.request.id(), isForced, ""));
    }

    private void takeOverAlone(final SiteState state) throws IOException {
        if (!isForced) {
            throw refusal(
                    state.request == null
                            ? "no `venation link run` serves this directory, so the original cannot be asked. Start it"
                            : "`venation link run` has ended here, and the original can have handed over. Start it, and run this command again");
        }
        if (FrameJournal.hasWriter(directory)) {
            throw new StoreException(
                    directory, "is open for writing. End its `venation link sink` or its writer first");
        }
        try (FrameJournal journal = FrameJournal.open(directory, kernels, clock, true)) {
            journal.lead(journal.nextEpoch(null, Epoch.Cause.TAKE_OVER));
        }
        control.reloadState();
    }

    private StoreException refusal(final String reason) {
        return new StoreException(
                directory,
                "is not promoted: " + reason
                        + (isForced
                                ? ""
                                : ". If the original is lost, add --force"
                                        + (missing.isEmpty()
                                                ? ", which gives up what it had not replicated"
                                                : ", although " + missing)));
    }

    /** Withdraws the request. If the original has handed over already, the site still finishes. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(lock, control);
    }
}
