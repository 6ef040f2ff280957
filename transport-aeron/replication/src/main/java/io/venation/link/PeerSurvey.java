package io.venation.link;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.link.StreamStatus.Lag;
import io.venation.link.StreamStatus.Peer;
import io.venation.link.StreamStatus.Relation;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.message.internal.StreamEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Compares a journal with the entries of its peers, for one {@link StreamStatus}. One thread. */
final class PeerSurvey implements AutoCloseable {
    private final Path directory;
    private final JournalControl control;
    private final SiteState state;
    private final long nowMs;
    private final boolean hasMessages;
    private final MessageSearch search;
    private final List<PeerStatus> entries;
    /** The site that this copy follows or has followed last, or null. */
    private final PeerStatus source;

    PeerSurvey(final Path directory, final JournalControl control, final SiteState state, final long nowMs) {
        this.directory = directory;
        this.control = control;
        this.state = state;
        this.nowMs = nowMs;
        hasMessages = control.content() == StreamContent.MESSAGES;
        entries = control.peers();
        source = entries.stream()
                .filter(entry -> state.role().isCopy()
                        && (entry.isSource()
                                || entry.durable() > control.written())) // a journal before 0.2.0 marks no source
                .max(Comparator.comparing(PeerStatus::isStreaming).thenComparingLong(PeerStatus::heardMs))
                .orElse(null);
        search = new MessageSearch(directory, control, Kernels.select());
    }

    List<Peer> peers() throws IOException {
        final List<Peer> peers = new ArrayList<>();
        for (final PeerStatus entry : entries) {
            final Relation relation = relation(entry);
            final long durable = relation == Relation.SINK && entry.hasEpoch() ? entry.confirmed() : entry.durable();
            final Alert alert = entry.alert();
            peers.add(new Peer(
                    entry,
                    SiteStatus.of(entry),
                    relation,
                    durable,
                    relation == Relation.SINK ? lag(durable) : Lag.NONE,
                    state.epoch().number() == 0 || entry.isIn(state.epoch().id()) || entry.confirmed() > 0,
                    alert == null ? "" : alert.text(entry.name(), LinkProtocol.streamName(directory))));
        }
        return List.copyOf(peers);
    }

    private Relation relation(final PeerStatus entry) {
        if (entry.equals(source)) {
            return Relation.SOURCE;
        }
        final boolean hasFollowed = entry.isStreaming() || entry.confirmed() > 0 || !entry.hasEpoch();
        return !state.role().isCopy() || (hasFollowed && !entry.isSource()) ? Relation.SINK : Relation.NONE;
    }

    private Lag lag(final long durable) throws IOException {
        final long written = control.written();
        if (durable >= written) {
            return Lag.NONE;
        }
        final long frames = written - durable;
        return new Lag(
                frames,
                hasMessages ? Math.max(0, search.endBefore(written).number() - numberAt(durable)) : frames,
                control.ageMs(directory, durable, nowMs));
    }

    /** Returns the number of the first message that ends in this frame or a later one. Deleted messages do not count. */
    private long numberAt(final long sequence) throws IOException {
        if (sequence > control.first()) {
            return search.endBefore(sequence).number();
        }
        final MessageSearch.Frame first = search.frameFrom(0);
        return first == null ? 0 : first.firstNumber();
    }

    /** The time of the first missing frame is unknown, so the age is that of the frame before it. */
    Lag behind() throws IOException {
        final long own = control.durable();
        final long frames = source == null ? 0 : source.durable() - own;
        if (frames <= 0) {
            return Lag.NONE;
        }
        if (!hasMessages) {
            return new Lag(frames, frames, own == control.first() ? 0 : control.ageMs(directory, own - 1, nowMs));
        }
        final StreamEnd end = search.endBefore(own);
        return new Lag(
                frames,
                Math.max(0, source.messageCount() - end.number()),
                end.timeMs() == 0 ? 0 : Math.max(0, nowMs - end.timeMs()));
    }

    long aheadMs() throws IOException {
        return hasMessages ? Math.max(0, search.endBefore(control.written()).timeMs() - nowMs) : 0;
    }

    @Override
    public void close() {
        search.close();
    }
}
