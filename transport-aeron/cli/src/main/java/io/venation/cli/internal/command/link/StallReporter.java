package io.venation.cli.internal.command.link;

import io.venation.internal.WakingThread;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import io.venation.link.SiteStatus;
import io.venation.link.StreamStatus;
import io.venation.link.internal.site.OneDisk;
import io.venation.link.internal.site.ServiceLock;
import io.venation.link.internal.write.Originals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Tells the user of {@code link write} why it waits for other sites. It has its own thread, because the command can be waiting for input. */
final class StallReporter implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** A wait is reported after so many checks without an acknowledgement. */
    private static final int PATIENT_CHECKS = 3;

    private final Path directory;
    private final Acknowledgement acknowledgement;
    private final Consumer<String> output;
    private final WakingThread thread = new WakingThread("venation-link-stalls", this::run);
    /** The reasons that were reported since the last acknowledgement. */
    private final Set<String> reported = new HashSet<>();

    private long checkedPosition = -1;
    private int waitingChecks;

    StallReporter(final Path directory, final Acknowledgement acknowledgement, final Consumer<String> output) {
        this.directory = directory;
        this.acknowledgement = acknowledgement;
        this.output = output;
    }

    /** Starts to report. Returns null if the acknowledgement needs no other site. */
    static StallReporter start(
            final Path directory, final Acknowledgement acknowledgement, final Consumer<String> output) {
        if (!(acknowledgement instanceof Acknowledgement.Replicated)) {
            return null;
        }
        final StallReporter reporter = new StallReporter(directory, acknowledgement, output);
        reporter.thread.start();
        return reporter;
    }

    private void run() {
        while (pause()) {
            try (JournalControl control = JournalControl.open(directory)) {
                do {
                    check(control);
                } while (pause());
            } catch (final IOException e) {
                // the writer is still creating or repairing the journal, or it reports the same error
            }
        }
    }

    private boolean pause() {
        LockSupport.parkNanos(INTERVAL_NS);
        return !thread.isClosed();
    }

    /** Reports each reason once, unless enough sites acknowledge the frames. */
    void check(final JournalControl control) throws IOException {
        final SiteState state = control.state();
        final int siteCount = Originals.siteCount(acknowledgement, state);
        final boolean followsSet = Originals.followsSet(acknowledgement);
        final long position = Math.max(
                Watermark.confirmed(control, state, siteCount, state.epoch().id()),
                followsSet ? Watermark.of(control) : 0);
        if (position != checkedPosition
                || position >= control.durable()
                || !control.state().isWritable()) {
            checkedPosition = position;
            waitingChecks = 0;
            reported.clear();
            return;
        }
        if (++waitingChecks < PATIENT_CHECKS) {
            return;
        }
        if (ServiceLock.isReleased(directory)) {
            report("waiting, because no `venation link run` serves " + directory
                    + ". Start it. Another site can have taken the stream over meanwhile");
            return; // the states of the sites are old
        }
        final List<StreamStatus.Peer> sites =
                StreamStatus.of(directory, control, System.currentTimeMillis()).sites();
        if (state.members != null && !state.members.isComplete()) {
            report(
                    "waiting, because the arbiter does not name this original, or its in-sync set is too small. See: venation link status "
                            + directory);
        } else if (sites.stream().allMatch(site -> site.connection().state() == SiteStatus.State.UNREACHABLE)) {
            report("waiting, because no site is connected. "
                    + (ServiceLock.isHeld(directory)
                            ? "Check the other sites and the network"
                            : "Check that `venation link run` or `venation link source` runs on " + directory
                                    + ", and that the other sites run"));
        } else if (sites.size() < siteCount) {
            report("waiting for " + siteCount + " sites, but only " + sites.size()
                    + " ever connected. Start another site, or lower --acknowledge");
        }
        for (final StreamStatus.Peer site : sites) {
            if (site.entry().confirmed() <= position) {
                report("waiting for " + site.connection().name() + reason(site));
            }
        }
        // An alert has its own remedy, and that site can have acknowledged messages that this one lacks.
        if (followsSet
                && sites.stream()
                        .noneMatch(site -> site.connection().state() == SiteStatus.State.STREAMING
                                || !site.alert().isEmpty())) {
            report(OneDisk.advice(directory, state));
        }
    }

    private static String reason(final StreamStatus.Peer site) {
        if (!site.alert().isEmpty()) {
            return ": " + site.alert();
        }
        final String failure = site.entry().failure();
        return switch (site.connection().state()) {
            case STALLED -> ", whose link is stalled: " + site.connection().problem();
            case UNREACHABLE -> ", which is not connected" + (failure.isEmpty() ? "" : ": " + failure);
            case STREAMING ->
                site.hasSeenEpoch() ? ", which is connected, but behind" : ", which is still in another epoch";
        };
    }

    private void report(final String line) {
        if (reported.add(line)) {
            output.accept(line);
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
