package io.venation.link.internal.site;

import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.SiteFacts;
import java.util.Comparator;
import java.util.function.Predicate;

/** Chooses the peer from which a site copies a stream, by the last reports. It lives for one decision. */
final class SourceChoice {
    private final StreamContext stream;
    /** Null without an arbiter or a journal. */
    private final Seat seat;

    /** Null without a journal. */
    private final SiteState state;

    /** If this original lacks its last frames: the end of those that it has. Otherwise -1. */
    private final long healedEnd;

    SourceChoice(final StreamContext stream, final Seat seat, final SiteState state, final long healedEnd) {
        this.stream = stream;
        this.seat = seat;
        this.state = state;
        this.healedEnd = healedEnd;
    }

    /**
     * Returns the best peer, or null. The present one stays unless another has a later epoch, is the original,
     * has won a conflict, or is a copy that alone has new frames.
     */
    Link best(final Link present, final Predicate<Link> isRefused) {
        final long own = state == null ? 0 : stream.served.control.durable();
        final Comparator<Link> rank = Comparator.<Link, Boolean>comparing(link -> state != null
                        || mayPromote(link)
                        || journalOf(link).lineage().last().number() == 0)
                .thenComparing(link -> isRecorded(journalOf(link).lineage()))
                .thenComparing(this::beatsOwnOriginal)
                .thenComparingLong(link -> journalOf(link).lineage().last().number())
                .thenComparing(link -> journalOf(link).isOriginal())
                .thenComparing(link -> state != null
                        && state.lineage.relationOf(journalOf(link).lineage()) == Lineage.Relation.CONFLICT)
                .thenComparing(
                        link -> journalOf(link).isCopy() && journalOf(link).durable() > own)
                .thenComparing(this::mayPromote)
                .thenComparingLong(link -> state == null ? -journalOf(link).first() : 0)
                .thenComparing(link -> link.equals(present));
        return stream.site.links.stream()
                .filter(isRefused.negate())
                .filter(this::isCandidate)
                .max(rank)
                .orElse(null);
    }

    /**
     * A rival is a candidate beside this copy's own original only if that one yields. The rival's epoch can have a lower number. When the
     * own original has yielded, its copies must not stay with each other.
     */
    private boolean beatsOwnOriginal(final Link link) {
        if (state == null
                || !state.role().isCopy()
                || state.role().fence() != null
                || state.lineage.relationOf(journalOf(link).lineage()) != Lineage.Relation.CONFLICT) {
            return false;
        }
        return (journalOf(link).isOriginal() && !stream.reportOf(link).rewinds())
                || stream.site.links.stream()
                        .map(this::journalOf)
                        .anyMatch(peer -> peer != null
                                && peer.isOriginal()
                                && state.lineage.relationOf(peer.lineage()) == Lineage.Relation.SAME);
    }

    /** Returns whether the arbiter names an epoch of a lineage that this site lacks. */
    private boolean isRecorded(final Lineage lineage) {
        return seat != null && seat.yieldsTo(lineage);
    }

    private Report.Journal journalOf(final Link link) {
        final Report report = stream.reportOf(link);
        return report == null ? null : report.journal();
    }

    private boolean mayPromote(final Link link) {
        return stream.site.env.trust().mayPromote(link.peer(), stream.name);
    }

    private Peer peerOf(final Link link) {
        return stream.served.peers.named(link.peer());
    }

    /** Returns false if a peer has answered, and has none of the frames between the end of this journal and a sequence. */
    boolean mayHaveFramesBefore(final Link link, final long sequence) {
        final Report report = stream.reportOf(link);
        final Report.Journal peer = journalOf(link);
        if (peer == null) { // the answer to a site without the permission to read has no name
            return report == null
                    || (!report.site().isEmpty()
                            && !stream.hasAnswered(link.sink().reports()));
        }
        if (!stream.hasAnswered(link.sink().reports())) {
            return true;
        }
        final StreamEpoch fence = state.role().fence();
        final Lineage.Relation relation = state.lineage.relationOf(peer.lineage());
        // The frames of a later epoch that has ended can belong to the present one.
        final long fork = peer.isFenced() && relation == Lineage.Relation.NEWER
                ? Long.MAX_VALUE
                : state.lineage.fork(peer.lineage(), StreamEpoch::sequence);
        final long end = Math.min(
                Math.min(peer.durable(), fork),
                fence == null || peer.lineage().contains(fence.id()) ? Long.MAX_VALUE : fence.sequence());
        // A peer that is no source can become one. If it does not, the operator must decide on its frames.
        return peer.first() < sequence && (isCandidate(link) ? peer.durable() : end) > stream.served.control.durable();
    }

    /** Returns whether a peer is a copy of this stream that lacks the last frame before a sequence. */
    boolean endsBefore(final Link link, final long sequence) {
        final Report.Journal peer = journalOf(link);
        return peer != null && peer.isCopy() && peer.streamId().equals(state.streamId()) && peer.durable() < sequence;
    }

    /** Returns whether only the first of two peers vouches for its frames. Those of the other can be from a clone of the original. */
    boolean outweighs(final Link link, final Link other) {
        return isCandidate(link) && vouches(link) && !vouches(other);
    }

    private boolean vouches(final Link link) {
        return peerOf(link).vouchedEnd(journalOf(link).site())
                >= journalOf(link).durable();
    }

    boolean isCandidate(final Link link) {
        final Report.Journal peer = journalOf(link);
        if (peer == null || peer.isFenced()) {
            return false;
        }
        if (state == null) {
            // A site never gets the frames before its first one, and a peer that answers later can keep more.
            return (peer.first() == 0 || peer.isOriginal() || stream.hasHeardAll())
                    && (peer.lineage().drill() == null || isOnlyDrill(link, peer));
        }
        if (!peer.streamId().equals(state.streamId())
                || !admits(link, peer.lineage(), peer.site(), peer.isOriginal())) {
            return false;
        }
        if (state.lineage.relationOf(peer.lineage()) != Lineage.Relation.SAME) {
            return !state.isWritable() || state.lineage.relationOf(peer.lineage()) == Lineage.Relation.CONFLICT;
        }
        if (state.role().isCopy()) {
            return peer.isOriginal()
                    || peer.grant() != null
                    || (peer.durable() >= stream.served.control.durable() && !isAboutToLead(link));
        }

        return peer.isCopy()
                && healedEnd >= 0
                && Math.min(peer.durable(), peerOf(link).vouchedEnd(peer.site())) > healedEnd;
    }

    /** The successor of this site would end a lane at once, because it enters its epoch. */
    private boolean isAboutToLead(final Link link) {
        final StreamEpoch grant = state.role().grant();
        return grant != null && grant.id().equals(stream.reportOf(link).request());
    }

    /** An empty site copies a drill only if all its peers have answered, and none has another stream. */
    private boolean isOnlyDrill(final Link link, final Report.Journal drill) {
        final boolean isOnly = stream.site.links.stream()
                .map(stream::reportOf)
                .allMatch(other -> other != null
                        && other.kind() != Report.Kind.UNKNOWN
                        && (other.journal() == null
                                || other.journal().streamId().equals(drill.streamId())));
        if (!isOnly) {
            stream.logOnce(link.name() + " is in a drill, so this site waits for the stream of its other peers."
                    + " To copy the drill instead, remove each lost site from --peer, and start the link again");
        }
        return isOnly;
    }

    /** Returns whether the journal may enter the epoch of a peer. */
    boolean admits(final Link link, final Lineage lineage, final SiteFacts site, final boolean isOriginal) {
        if (state.hasAbandoned(lineage.last().id()) || (seat != null && seat.wouldLeave(lineage))) {
            return false;
        }
        if (isRecorded(lineage)) {
            return peerOf(link).vouchesForEpoch(site);
        }
        return switch (state.lineage.relationOf(lineage)) {
            case SAME ->
                state.role().fence() == null && (!isOriginal || peerOf(link).mayBeOriginal());
            case NEWER ->
                peerOf(link).vouchesForEpoch(site)
                        && (state.role().fence() == null
                                || lineage.contains(state.role().fence().id())
                                || yieldsTo(link));
            case OLDER -> false;
            case CONFLICT -> peerOf(link).vouchesForEpoch(site) && yieldsTo(link);
        };
    }

    private boolean yieldsTo(final Link link) {
        final Report rival = stream.reportOf(link);
        return rival != null
                && rival.journal() != null
                && !(seat != null && seat.mustYield())
                && stream.rivalry().yieldsTo(rival);
    }
}
