package io.venation.link.internal.site;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the clients away from an original that has just started, until it has heard its peers and has their further frames. Its disk can have
 * been restored, which nothing on that disk need show, or another site can have taken over. One thread.
 */
final class Resumption {
    /** A peer that runs answers within this time. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(3);

    private final StreamContext stream;
    private boolean isAsking;
    private long startNs;

    Resumption(final StreamContext stream) {
        this.stream = stream;
    }

    /** Begins to ask, unless the journal is new, or a writer has outlasted the site. */
    void onOpened(final long nowNs) throws IOException {
        final JournalControl control = stream.served.control;
        startNs = nowNs;
        isAsking = control.state().isWritable()
                && !stream.site.links.isEmpty()
                && !control.header().streamId().equals(stream.createdId)
                && !FrameJournal.hasWriter(stream.directory);
        control.awaitsPeers(isAsking);
        if (isAsking) {
            stream.ask(); // the last report of a peer can be older than its last frames
        }
    }

    boolean isAsking() {
        return isAsking;
    }

    /** Takes the reports, after the site has stored each later epoch that they name. */
    void decide(final List<Heard> heard, final long nowNs) throws IOException {
        if (!isAsking) {
            stream.served.control.awaitsPeers(false); // an older control file can have come back
            return;
        }
        final JournalControl control = stream.served.control;
        final SiteState state = control.state();
        boolean lacksFrames = false;
        for (final Heard each : heard) {
            if (state.role().leads() && hasFurtherFrames(each, state)) {
                lacksFrames = true;
                stream.served.adopt(each.peer(), each.journal());
            }
        }
        final boolean isAnswerDue = nowNs - startNs < PATIENCE_NS
                && !Watermark.isAlone(state)
                && stream.site.links.stream().anyMatch(this::canAnswer);
        isAsking = state.role().leads() && (lacksFrames || isAnswerDue);
        control.awaitsPeers(isAsking);
    }

    /** A peer that this site may not read sends a report without its name. */
    private boolean canAnswer(final Link link) {
        final Report report = stream.reportOf(link);
        return report == null
                ? link.sink().failure() == null
                : !report.site().isEmpty() && !stream.hasAnswered(link.sink().reports());
    }

    private boolean hasFurtherFrames(final Heard heard, final SiteState state) {
        final Report.Journal other = heard.journal();
        return other.isCopy()
                && state.lineage.relationOf(other.lineage()) == Lineage.Relation.SAME
                && Math.min(other.durable(), heard.peer().vouchedEnd(other.site())) > stream.served.control.durable();
    }
}
