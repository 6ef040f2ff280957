package io.venation.link.internal.sink;

import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.link.BooleanType;
import io.venation.internal.codec.link.ChainReplyDecoder;
import io.venation.internal.codec.link.ChainRequestEncoder;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.JournalCheck;
import io.venation.journal.internal.JournalFork;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.wire.FollowReply;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.Provenance;
import io.venation.receipt.Digest;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides whether a sink may follow the epoch of its source. If the source has another history, it finds the first frame that differs
 * by a binary search over the chain heads, and rewinds the journal if that is allowed.
 *
 * <p>One thread: that of the sink.
 */
final class Failback {
    private static final long NONE = -1;

    private final SinkLane lane;
    private final SinkStream stream;
    private final FrameKernels kernels;
    private final FollowReply reply;

    /** Of the source. */
    private final Lineage lineage;

    /** The heads before this frame are equal, or a site lacks its head. */
    private long low;

    private boolean isLowEqual;
    /** The heads before this frame differ, or a journal ends earlier. */
    private long high;

    /** The epochs differ from this frame on. The search begins there, so that it need not pass damage in earlier segments. */
    private long likelyFork;

    private long requested = NONE;

    Failback(final SinkLane lane, final SinkStream stream, final FollowReply reply, final FrameKernels kernels) {
        this.reply = reply;
        lineage = reply.lineage();
        this.lane = lane;
        this.stream = stream;
        this.kernels = kernels;
    }

    /** Returns the id of the source's epoch. */
    UUID epochId() {
        return lineage.last().id();
    }

    /** Returns how the source's epoch relates to all that this site knows. */
    private Lineage.Relation relation() {
        final SiteState state = stream.journal().control().state();
        final Lineage.Relation relation = state.lineage.relationOf(lineage);
        if (state.hasAbandoned(epochId())) {
            return Lineage.Relation.OLDER;
        }
        if (state.role().fence() == null
                || lineage.contains(state.role().fence().id())
                || relation == Lineage.Relation.OLDER) {
            return relation;
        }
        return relation == Lineage.Relation.SAME ? Lineage.Relation.OLDER : Lineage.Relation.CONFLICT;
    }

    /** Enters the source's epoch durably, or throws. The frames of this journal are a prefix of the source's. */
    void follow() throws IOException {
        final FrameJournal journal = stream.journal();
        final SiteState state = journal.control().state();
        final Lineage.Relation relation = relation();
        if (relation == Lineage.Relation.OLDER) {
            throw new SessionException(
                    lane.origin() + " is in epoch " + lineage.last().text()
                            + ", which has ended, so this site acknowledges nothing for it. Follow the site that has taken the stream over. If that site is lost, choose a new directory");
        }
        requireAdmitted();
        // Epochs that a journal of release 0.1.1 has brought are incomplete, so they can only seem to conflict.
        final boolean isCertain = state.role().fence() != null
                || state.lineage.beyond(lineage).stream()
                        .anyMatch(epoch -> epoch.cause() != StreamEpoch.Cause.OLD_TAKE_OVER);
        if (relation == Lineage.Relation.CONFLICT && isCertain) {
            if (!stream.mayRewind()) {
                throw refusal(
                        "two sites have taken it over, in the epochs "
                                + Objects.requireNonNullElse(state.role().fence(), state.epoch())
                                        .text() + " and " + lineage.last().text(),
                        "If the source's is the right one, start the link here again with --rewind");
            }
            stream.useRewind();
        }
        if (relation == Lineage.Relation.SAME && !state.role().isCopy()) {
            // The source can serve this very directory, so only a new frame makes it a copy.
            stream.heals(stream.heals()
                    || (!reply.isOriginal()
                            && journal.next() < journal.control().expectedEnd()));
        } else if (relation != Lineage.Relation.SAME || !state.role().isCopy() || !state.isSettled) {
            journal.follow(lineage);
        }
    }

    private void requireAdmitted() throws IOException {
        if (!stream.admits(reply)) {
            throw stream.giveUp(
                    lane.origin() + " is in epoch " + lineage.last().text() + ", which this site does not follow");
        }
        stream.peers()
                .own
                .expect(
                        lane.provenance(),
                        stream.journal().control().state().epoch().id().equals(epochId()));
    }

    /** Starts the search, after the source has refused the history of this journal. */
    void begin() throws IOException {
        final FrameJournal journal = stream.journal();
        if (!lineage.streamId(reply.streamId()).equals(journal.control().state().streamId())) {
            throw refusal("it belongs to another stream", "To copy the source, choose a new directory");
        }
        low = Math.max(journal.control().first(), reply.first()) - 1;
        high = Math.min(journal.next(), reply.durable()) + 1;

        likelyFork = journal.control().state().lineage.fork(lineage, StreamEpoch::sequence);
        // With an arbiter, a site also rewinds to a fork that the source has deleted, because it then restarts by
        // itself.
        final boolean needsSource = journal.control().state().members == null;
        if (likelyFork > (needsSource ? low : journal.control().first() - 1)
                && likelyFork < Math.min(high, journal.next())
                && reachesStartOfEpoch()) {
            high = likelyFork > low ? high : likelyFork + 1;
            low = likelyFork;
            isLowEqual = true;
        }
    }

    /** An epoch records its first chain head. So a damaged source cannot remove the frames that would repair it. */
    private boolean reachesStartOfEpoch() throws IOException {
        final JournalControl control = stream.journal().control();
        try (JournalReader reader = new JournalReader(stream.directory, control, kernels)) {
            final Digest own = reader.chainHead(likelyFork);
            return Stream.concat(
                            lineage.beyond(control.state().lineage).stream(),
                            control.state().lineage.beyond(lineage).stream())
                    .anyMatch(epoch ->
                            epoch.sequence() == likelyFork && epoch.chainHead().equals(own));
        }
    }

    /** Sends the next request, and returns the work done. Ends the lane after the search. */
    int search() throws IOException {
        if (high - low <= 1) {
            throw conclude();
        }
        if (requested != NONE || !lane.canSend()) {
            return 0;
        }
        requested = likelyFork > low && likelyFork < high ? likelyFork : low + (high - low) / 2;
        lane.begin(new ChainRequestEncoder()).sequence(requested);
        lane.send();
        return 1;
    }

    void onChainHead(final ChainReplyDecoder answer) throws IOException {
        if (requested == NONE || answer.sequence() != requested) {
            throw LinkProtocol.violation("the source sends a chain head that was not requested");
        }
        try (JournalReader reader =
                new JournalReader(stream.directory, stream.journal().control(), kernels)) {
            final Digest own = answer.isKept() == BooleanType.T ? reader.chainHead(requested) : null;
            final boolean isDamaged =
                    own == null && answer.isKept() == BooleanType.T && relation() != Lineage.Relation.SAME;

            // The source may lack the frames that a repair needs, so the rewind must remove the damage.
            // After the fork, an unknown head also counts as different. Otherwise damage at the source
            // would keep this site from connecting, and so from repairing the earlier frames there.
            if (isDamaged || (own == null && isLowEqual && low >= likelyFork)) {
                high = requested;
            } else if (own == null || own.equals(LinkProtocol.digest(answer::getChainHead))) {
                low = requested;
                isLowEqual = own != null;
            } else {
                high = requested;
            }
        }
        requested = NONE;
    }

    private SessionException conclude() throws IOException {
        if (!isLowEqual
                && relation() == Lineage.Relation.SAME
                && reply.durable() < stream.journal().next()) {
            return new SessionException(lane.origin() + " lacks frames that this site has" + foreignRemedy());
        }
        if (!isLowEqual) {
            return refusal(
                    "they differ before frame " + high + ", and a site no longer has the last common frame",
                    "To copy the source, choose a new directory");
        }
        final long fork = low;
        final long last = stream.journal().next() - 1;
        if (fork > last) {
            return hasWrongHead()
                    ? rewind(last)
                    : new SessionException("the journal of the source has changed during the comparison");
        }
        final Lineage.Relation relation = relation();
        final long epochFork = stream.journal().control().state().lineage.fork(lineage, StreamEpoch::sequence);
        if (relation != Lineage.Relation.OLDER && fork == reply.durable() && fork < epochFork) {
            return new SessionException(lane.origin() + " lacks " + framesFrom(fork)
                    + ", which this site has. If it has lost them for good, fail over to this site" + foreignRemedy());
        }
        if (relation == Lineage.Relation.SAME
                ? !isDamagedCopy(fork) && !isForeign(fork)
                : relation == Lineage.Relation.OLDER) {
            return refusal(difference(fork), remedyWithoutRewind(relation));
        }
        return rewind(fork);
    }

    /** Returns whether the frames from a fork on have come from a site that may not write them, and the source is more trustworthy. */
    private boolean isForeign(final long fork) throws IOException {
        final Provenance own = stream.peers().own.provenance();
        return own.end() <= fork && reply.isOriginal() && lane.provenance().end() > fork;
    }

    /** Returns whether a recovery has computed the chain head of this journal from a receipt that was damaged then. A rewind computes it again. */
    private boolean hasWrongHead() throws IOException {
        final FrameJournal journal = stream.journal();
        try (JournalReader reader = new JournalReader(stream.directory, journal.control(), kernels)) {
            return (relation() == Lineage.Relation.NEWER
                            || (relation() == Lineage.Relation.SAME
                                    && journal.control().isCopy()))
                    && !journal.chainHead().equals(reader.chainHead(journal.next()));
        }
    }

    private String foreignRemedy() throws IOException {
        return stream.peers().own.provenance().end() < stream.journal().next()
                ? ". They have come through a site that may not promote the stream. If they are from a drill, choose a new directory"
                : "";
    }

    private String remedyWithoutRewind(final Lineage.Relation relation) {
        return (stream.journal().control().state().hasAbandoned(epochId())
                        ? "This site has given up the source's epoch in a conflict"
                        : "The source has recorded no new take-over")
                + ", so --rewind does not apply. Check which site is the original, or choose a new directory"
                + (relation == Lineage.Relation.SAME
                        ? ". But if the source was restored from a backup, only this site has the lost data: promote it with --force"
                        : "");
    }

    /** Returns whether only damage makes this copy differ: a damaged or lost receipt, or an older file with the frames of a former rewind. */
    private boolean isDamagedCopy(final long fork) throws IOException {
        final JournalControl control = stream.journal().control();
        try (JournalCheck check = new JournalCheck(stream.directory, control, kernels)) {
            return control.isCopy()
                    && (check.find(fork) == 0
                            || reply.gaps().reaches(fork)
                            || control.state().gaps.reaches(fork)
                            || precedesOlderFile(fork, control, check)
                            || JournalFork.list(stream.directory).stream()
                                    .anyMatch(former -> former.sequence() == fork));
        }
    }

    /** An older file brings back a header from before a rewind. The frame before it then only seems to differ. */
    private static boolean precedesOlderFile(final long fork, final JournalControl control, final JournalCheck check)
            throws IOException {
        final long segment = control.header().segmentOf(fork);
        return control.generation() > 0 && control.header().segmentOf(fork + 1) > segment && !check.isChained(segment);
    }

    /** Throws if the source skips frames, so that it has not compared the histories, but the epochs or the numbers show that they differ. */
    void requireNoFork() throws IOException {
        final JournalControl control = stream.journal().control();
        final long fork = control.state().lineage.fork(lineage, StreamEpoch::sequence);
        if (fork < stream.journal().next()
                && control.first() < stream.journal().next()
                && relation() != Lineage.Relation.OLDER) {
            throw fork < control.first()
                    ? refusal(
                            "they differ from frame " + fork + " on, which this site no longer has",
                            "To copy the source, choose a new directory")
                    : rewind(fork);
        }
        if (reply.firstNumber() >= 0 && control.content() == StreamContent.MESSAGES) {
            try (MessageSearch search = new MessageSearch(stream.directory, control, kernels)) {
                if (reply.firstNumber()
                        < search.endBefore(stream.journal().next()).number()) {
                    throw refusal(
                            "message " + reply.firstNumber() + " is in a later frame there than here",
                            "To copy the source, choose a new directory");
                }
            }
        }
    }

    private String framesFrom(final long fork) {
        final long last = stream.journal().next() - 1;
        return fork == last ? "frame " + fork : "the frames from " + fork + " to " + last;
    }

    private static String difference(final long fork) {
        return "frame " + fork + " is the first that differs";
    }

    /** Rewinds if that is allowed, and returns the reason why the lane ends. */
    private SessionException rewind(final long fork) throws IOException {
        final String frames = framesFrom(fork);
        requireAdmitted();
        stream.needsRewind = !stream.mayRewind();
        if (!stream.mayRewind()) {
            return refusal(
                    difference(fork),
                    "To move " + frames
                            + " to a separate journal and follow the source, start the link here again with --rewind");
        }
        try {
            final Path tail = stream.rewind(fork, lineage);
            return new SessionException("rewound " + stream.directory + " to frame " + fork + ", and saved " + frames
                    + " in the journal " + tail);
        } catch (final IOException e) {
            return stream.giveUp(stream.directory + " cannot be rewound to frame " + fork + ": " + e.getMessage());
        }
    }

    private SessionException refusal(final String problem, final String remedy) {
        return stream.giveUp(stream.directory + " has another history than " + lane.origin() + ": " + problem
                + ". Nothing was changed. " + remedy);
    }
}
