package io.venation.link.internal.site;

import io.venation.journal.internal.Conflict;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.source.SourceStream;
import java.io.IOException;
import java.util.UUID;

/** Stores a {@link Conflict} for each epoch that a running site gives up. One thread. */
final class ConflictWatch {
    /** Of the last call. */
    private SiteState seen;

    /** The end of the frames that readers can have got in the epoch of that state. */
    private long visibleEnd;

    void observe(final SourceStream stream, final SiteState state, final long nowMs) {
        final boolean continues =
                seen != null && seen.epoch().id().equals(state.epoch().id());
        try {
            if (seen != null && !continues && seen.header.streamId().equals(state.header.streamId())) {
                final boolean wasRead = visibleEnd > seen.lineage.fork(state.lineage, StreamEpoch::sequence);
                final long fork =
                        wasRead ? seen.lineage.fork(state.lineage, StreamEpoch::firstNumber) : Long.MAX_VALUE / 2;
                for (final StreamEpoch left : seen.lineage.beyond(state.lineage)) {
                    if (left.number() >= state.lineage.epochs().getFirst().number()) { // a lineage forgets older ones
                        new Conflict(left.number(), fork, nowMs)
                                .store(stream.directory, stream.control, left.id(), UUID::randomUUID);
                    }
                }
            }
        } catch (final IOException e) { // the next call tries again
            stream.report(e);
            return;
        }
        // Without an arbiter, a former writer can have let the watermark pass each frame.
        final long end = state.members == null || state.watermark == Watermark.ALL
                ? Long.MAX_VALUE
                : Watermark.of(stream.control);
        visibleEnd = continues ? Math.max(visibleEnd, end) : end;
        seen = state;
    }
}
