package io.venation.link.internal.site;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.replica.Event;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.sink.DiskFault;
import io.venation.link.internal.sink.SinkStream;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/** Lets one stream of a site copy the best peer, and decides when it may record a gap. */
final class Following {
    /** A peer that has been given up gets another attempt after this time, or after a change of its epoch. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    /** A failed attempt at a frame. If the peer no longer has that frame, it can continue at {@code keptFrom}, which is otherwise -1. */
    private record Refusal(Lineage lineage, long timeNs, long next, long keptFrom) {}

    private final StreamContext stream;
    /** Returns null without an arbiter or a journal. */
    private final Supplier<Seat> seat;

    private final Map<Link, Refusal> refusals = new HashMap<>();

    /** Both are null unless the journal copies a peer. */
    private Link followed;

    private SinkStream copy;

    /** What the last decision was allowed to do. With a new permission, the peers that were given up get another attempt at once. */
    private boolean rewinds;

    private boolean restarts;

    /** If this original lacks its last frames: the end up to which it has fetched them. Otherwise -1. */
    private long healedEnd = -1;

    Following(final StreamContext stream, final Supplier<Seat> seat) {
        this.seat = seat;
        this.stream = stream;
    }

    Link link() {
        return followed;
    }

    boolean hasJournal() {
        return copy != null && copy.journal() != null;
    }

    boolean hasFailed() {
        return copy != null && copy.finalFailure() != null;
    }

    /** Returns null unless the journal has refused the last frames of its source. */
    DiskFault diskFault() {
        return copy == null ? null : copy.diskFault();
    }

    Event.Lane lane() {
        if (copy == null) {
            return Event.Lane.NONE;
        }
        return copy.isReported() ? Event.Lane.REPORTED : Event.Lane.UNREPORTED;
    }

    private boolean restarts() {
        return stream.served != null
                && (stream.allows(Order.RESTART) || SinkStream.hasLostAllFrames(stream.served.control));
    }

    private long end() {
        return stream.served == null ? 0 : stream.served.control.durable();
    }

    /** Follows the best peer, or none. The state is null without a journal. */
    void decide(final SiteState state, final long nowNs) throws IOException {
        if (hasFailed()) {
            giveUp(nowNs);
        }
        if ((!rewinds && stream.allows(Order.REWIND)) || (!restarts && stream.allows(Order.RESTART))) {
            refusals.clear();
        }
        rewinds = stream.allows(Order.REWIND);
        restarts = stream.allows(Order.RESTART);
        refusals.entrySet().removeIf(refusal -> isOutdated(refusal.getKey(), refusal.getValue()));
        final boolean heals = state != null && state.isWritable() && updateHealing();
        final SourceChoice choice = new SourceChoice(stream, seat.get(), state, heals ? healedEnd : -1);
        final Link afterGap = restarts() ? afterGap(choice, nowNs) : null;
        final Link best = afterGap != null
                ? afterGap
                : choice.best(
                        followed,
                        link -> refusals.containsKey(link)
                                && nowNs - refusals.get(link).timeNs() < RETRY_NS);
        if (copy != null && (best == null ? state != null && state.isWritable() : !best.equals(followed))) {
            stop();
        }
        if (copy == null && best != null && !(state != null && FrameJournal.hasWriter(stream.directory))) {
            open(best, heals, afterGap != null);
        } else if (copy == null && best != null && state.isWritable() && !heals) {
            stream.logOnce("this site follows " + best.name() + " when its writer has ended");
        }
        if (copy != null) {
            permit(afterGap != null);
        }
    }

    private void permit(final boolean allowsGap) {
        copy.allowGapAt(allowsGap ? end() : -1);
        copy.allowRewind(stream.allows(Order.REWIND));
    }

    /** Opens the journal beside those of the other streams, and then requests its lane. */
    private void open(final Link link, final boolean heals, final boolean allowsGap) throws IOException {
        if (stream.served == null) {
            start(link, heals, null);
            return;
        }
        final Report.Journal source = stream.reportOf(link).journal();
        final Peer peer = stream.served.peers.named(link.peer());
        final AtomicReference<FrameJournal> opened = new AtomicReference<>();
        stream.defer(
                () -> {
                    final FrameJournal journal = openJournal();
                    try {
                        followSuccessor(journal, peer, source);
                    } catch (final IOException _) {
                        // The lane tries again, and shows the error to the source.
                    } finally {
                        opened.set(journal);
                    }
                },
                () -> {
                    start(link, heals, opened.get());
                    permit(allowsGap);
                });
    }

    /** If the source leads the next epoch, and that begins exactly at the end of this copy, the lane would have nothing to compare. */
    private void followSuccessor(final FrameJournal journal, final Peer peer, final Report.Journal source)
            throws IOException {
        final SiteState state = journal.control().state();
        final StreamEpoch next = source.lineage().last();
        if (source.isOriginal()
                && state.role().equals(new SiteRole.FencedCopy(next))
                && next.parent().equals(state.epoch().id())
                && next.start().equals(new ChainPosition(journal.next(), journal.chainHead()))
                && journal.next() >= journal.control().expectedEnd()) {
            stream.served.peers.own.expect(peer.provenance(source.site(), true), false);
            journal.follow(source.lineage());
            stream.served.peers.own.follow(peer, source.site(), true);
        }
    }

    private void start(final Link link, final boolean heals, final FrameJournal journal) throws IOException {
        final SiteOptions options = stream.site.options;
        copy = link.sink()
                .add(
                        new SinkStream.Options(
                                stream.name,
                                stream.allows(Order.REWIND),
                                stream.directory,
                                options.name(),
                                false,
                                false,
                                stream.retention(),
                                options.log()),
                        journal);
        followed = link;
        copy.heals(heals);
        copy.requireDirectory();
        copy.hasArbiter(stream.site.options.arbitration() != null);
        copy.admits(reply -> stream.served == null
                || new SourceChoice(stream, seat.get(), stream.served.control.state(), -1)
                        .admits(link, reply.lineage(), reply.site(), reply.isOriginal()));
    }

    /** Returns the peer that leaves the shortest gap, if no peer has the next frame. Otherwise returns null. */
    private Link afterGap(final SourceChoice choice, final long nowNs) {
        final List<Link> links = stream.site.links;
        final Link best = links.stream()
                .filter(link -> lacksNext(link) && choice.isCandidate(link))
                .min(Comparator.comparingLong(link -> refusals.get(link).keptFrom()))
                .orElse(null);
        if (best == null) {
            return null;
        }
        final Refusal refusal = refusals.get(best);
        // The source can have sent the frames to a peer before it has deleted them. That lane delivers them or ends in
        // this time.
        final boolean isRecent = nowNs - refusal.timeNs() < LinkProtocol.SOURCE_SILENCE_NS;
        for (final Link link : links) {
            if (!lacksNext(link)
                    && (choice.mayHaveFramesBefore(link, refusal.keptFrom())
                            || (isRecent && choice.endsBefore(link, refusal.keptFrom()))
                            || choice.outweighs(link, best))) {
                final String reason =
                        "--restart waits, because " + link.name() + " can still have frames that " + best.name()
                                + " has deleted. If that site is lost or in a drill, start the link without it as a --peer";
                stream.logOnce(reason);
                final PeerStatus source = stream.served.peers.named(best.peer()).entry();
                if (source.alert() == Alert.OVERTAKEN) { // its advice is --restart
                    source.alert(Alert.GAP_WAITS);
                    source.failure(reason);
                }
                return null;
            }
        }
        return best;
    }

    private boolean lacksNext(final Link link) {
        return refusals.containsKey(link) && refusals.get(link).keptFrom() >= 0;
    }

    private boolean isOutdated(final Link link, final Refusal refusal) {
        final boolean isPassed = refusal.keptFrom() >= 0 && (end() < refusal.next() || end() >= refusal.keptFrom());
        if (isPassed && stream.served != null) {
            stream.served.peers.list().forEach(peer -> {
                peer.clear(Alert.OVERTAKEN);
                peer.clear(Alert.GAP_WAITS);
            });
        }
        return isPassed || !Objects.equals(refusal.lineage(), lineageOf(link));
    }

    private Lineage lineageOf(final Link link) {
        final Report answer = stream.reportOf(link);
        return answer == null || answer.journal() == null
                ? null
                : answer.journal().lineage();
    }

    /** Returns whether this original lacks its last frames. */
    private boolean updateHealing() throws IOException {
        final JournalControl control = stream.served.control;
        if (hasJournal()) {
            healedEnd = copy.journal().next() < control.expectedEnd()
                    ? copy.journal().next()
                    : -1;
        } else {
            try (JournalReader reader = new JournalReader(stream.directory, control, stream.site.env.kernels())) {
                healedEnd = control.expectedEnd() > control.durable()
                                || (control.damaged() != JournalControl.NOT_DAMAGED && reader.lacksLastFrame())
                        ? Math.max(0, healedEnd)
                        : -1;
                healedEnd = healedEnd >= 0 && hasStart() ? healedEnd : -1;
            }
        }
        return healedEnd >= 0;
    }

    /**
     * Returns false if no segment is left. The journal would then open at frames that the retention has deleted, so a repair must first bring
     * a segment back. Any thread.
     */
    boolean hasStart() throws IOException {
        final JournalControl control = stream.served.control;
        if (control.first() == control.header().firstSequence()) {
            return true;
        }
        try (JournalReader reader = new JournalReader(stream.directory, control, stream.site.env.newKernels())) {
            for (final long first : SegmentFiles.list(stream.directory)) {
                if (first >= control.first() && reader.segmentHeader(first) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    private void giveUp(final long nowNs) {
        // An original does not skip its own frames.
        final long keptFrom = copy.heals() ? -1 : copy.keptFrom();
        refusals.put(followed, new Refusal(lineageOf(followed), nowNs, end(), keptFrom));
        if (copy.needsRewind() && stream.site.options.arbitration() != null) {
            stream.logOnce("this site has other frames than " + followed.name()
                    + ", and rewinds when the arbiter names that site's epoch");
        } else if (keptFrom < 0 || !restarts()) {
            stream.logOnce(copy.finalFailure().getMessage());
        } else {
            stream.ask();
        }
        if (stream.served != null && copy.needsRewind() && stream.reportOf(followed) != null) {
            stream.served.peers.named(followed.peer()).alert(Alert.NEEDS_REWIND);
        }
        stop();
    }

    /** Releases the journal, so that it can take another role. */
    void stop() {
        CloseHelper.quietClose(endLane());
    }

    /** Ends the lane. Returns a step for any thread, which first releases the journal of that lane. */
    Step afterLane(final Step step) {
        final FrameJournal journal = endLane();
        return () -> {
            CloseHelper.quietClose(journal);
            step.run();
        };
    }

    /** Returns the open journal of the lane, or null. */
    private FrameJournal endLane() {
        final FrameJournal journal =
                copy == null ? null : followed.sink().remove(copy, "this site no longer copies the stream from there");
        copy = null;
        followed = null;
        return journal;
    }

    /** Stops, and opens the journal for a change of its role. */
    FrameJournal openJournal() throws IOException {
        stop();
        return stream.openJournal();
    }

    /** Drops what belongs to a journal that is closed. */
    void forget() {
        healedEnd = -1;
    }
}
