package io.venation.cli.internal.command.link;

import io.venation.journal.JournalControl;
import io.venation.journal.PeerStatus;
import io.venation.link.Acknowledgement;
import io.venation.link.SiteStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Tells the user of {@code link write} that it waits for a stalled site. It has its own thread, because the command can be waiting for input. */
final class StallReporter implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Path directory;
    private final int siteCount;
    private final Consumer<String> output;
    private final Thread thread =
            Thread.ofPlatform().name("venation-link-stalls").daemon().unstarted(this::run);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** The sites that were reported since the last acknowledgement. */
    private final Set<String> reported = new HashSet<>();

    private volatile boolean isClosed;
    private long checkedPosition = -1;

    StallReporter(final Path directory, final int siteCount, final Consumer<String> output) {
        this.directory = directory;
        this.siteCount = siteCount;
        this.output = output;
    }

    /** Starts to report. Returns null if the acknowledgement needs no other site. */
    static StallReporter start(
            final Path directory, final Acknowledgement acknowledgement, final Consumer<String> output) {
        if (!(acknowledgement instanceof final Acknowledgement.Replicated sites)) {
            return null;
        }
        final StallReporter reporter = new StallReporter(directory, sites.siteCount(), output);
        reporter.thread.start();
        return reporter;
    }

    private void run() {
        try {
            while (pause()) {
                try (JournalControl control = JournalControl.open(directory)) {
                    do {
                        check(control);
                    } while (pause());
                } catch (final IOException e) {
                    // the writer is still creating or repairing the journal, or it reports the same error
                }
            }
        } finally {
            ended.complete(null);
        }
    }

    private boolean pause() {
        LockSupport.parkNanos(INTERVAL_NS);
        return !isClosed;
    }

    /** Reports each stalled site once, unless enough other sites acknowledge the frames. */
    void check(final JournalControl control) {
        final long position = control.replicated(siteCount);
        if (position != checkedPosition || position >= control.durable()) {
            checkedPosition = position;
            reported.clear();
            return;
        }
        for (final PeerStatus peer : control.peers()) {
            final SiteStatus site = SiteStatus.of(peer);
            if (site.state() == SiteStatus.State.STALLED && reported.add(site.name())) {
                output.accept("waiting for " + site.name() + ", whose link is stalled: " + site.problem());
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        ended.join();
    }
}
