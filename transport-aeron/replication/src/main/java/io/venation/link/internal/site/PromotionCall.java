package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.replica.Event;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Call;
import io.venation.link.internal.request.Reply;
import io.venation.link.internal.request.Request;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** One command that waits until its site is the original of a stream. One thread. */
final class PromotionCall implements AutoCloseable {
    /** After a switchover, the former original follows within this time of the last progress of any stream. */
    private static final long FOLLOW_NS = TimeUnit.SECONDS.toNanos(5);

    private sealed interface Phase {}

    /** The stream has no list so far. A new site can get it during the promotion. */
    private record WithoutList() implements Phase {}

    /** The list of the streams moves first, because its original would take this stream back. */
    private record MovingList(Reply reply) implements Phase {}

    private record WithList() implements Phase {}

    /** Only the attempt of the former original to follow shows some obstacles, such as a full disk. */
    private record AwaitingFollower(Answer.Promoted answer, PeerStatus follower) implements Phase {}

    private record Ended() implements Phase {}

    private final StreamContext stream;
    private final JournalControl control;
    private final Call call;
    private final Request.Promote request;
    private final UUID startEpoch;
    private final boolean needsEpoch;
    /** What the journal lacks at the start, in case the arbiter lets this site take over first. */
    private final String missing;

    private Phase phase = new WithoutList();
    /** The site that this copy has last followed. */
    private Optional<PeerStatus> source = Optional.empty();

    /** The named epoch is the one that the arbiter or the list has for this stream. An original that lacks it needs a new one. */
    PromotionCall(
            final StreamContext stream, final Call call, final Request.Promote request, final Optional<UUID> namedEpoch)
            throws IOException {
        this.stream = stream;
        this.call = call;
        this.request = request;
        control = stream.served.control;
        startEpoch = control.state().epoch().id();
        final FrameKernels kernels = stream.site.env.kernels();
        needsEpoch = request.isForced()
                && (Losses.needsEpoch(stream.directory, control, kernels)
                        || !namedEpoch.map(control.state().lineage::contains).orElse(true));
        missing = control.state().members == null ? "" : Losses.describe(stream.directory, control, kernels, List.of());
        // After a stored request, the original can have handed over, so the switchover must continue.
        if (stream.isList() && !request.isForced() && control.isCopy() && control.state().request == null) {
            stream.site
                    .group
                    .obstacleToSwitchover()
                    .ifPresent(reason -> end(new Answer.Refused("is not promoted: " + reason)));
        }
        if (request.isAlone()) {
            OneDisk.refusal(control.state(), stream.site.group.isReplaced())
                    .ifPresent(reason -> end(new Answer.Refused(reason)));
        }
    }

    /** Returns what this command wants of the replica now. */
    Event.Intent intent() {
        if (!(phase instanceof WithoutList || phase instanceof WithList)) {
            return Event.Intent.NONE;
        }
        return request.isForced() ? Event.Intent.FORCED : Event.Intent.SWITCHOVER;
    }

    boolean isEnded() {
        return phase instanceof Ended;
    }

    /** Takes the next steps. The outcome is that of the last epoch which this site has tried to enter for a command. */
    void update(final Optional<Answer.Promoted> outcome, final long nowNs) throws IOException {
        if (call.isWithdrawn()) {
            close();
        }
        if (phase instanceof WithoutList && !stream.isList()) {
            stream.site.group.promoteList(request.isForced()).ifPresent(reply -> phase = new MovingList(reply));
        }
        if (phase instanceof MovingList(Reply reply)) {
            awaitList(reply);
        }
        if (intent() != Event.Intent.NONE) {
            awaitRole(outcome, nowNs);
        }
        if (phase instanceof final AwaitingFollower waiting) {
            awaitFollower(waiting, nowNs);
        }
    }

    private void awaitList(final Reply reply) {
        Optional<Answer> answer;
        try {
            answer = reply.poll();
        } catch (final IOException e) {
            answer = Optional.of(new Answer.Refused("its original can have handed over, but " + e.getMessage()));
        }
        if (answer.orElse(null) instanceof Answer.Refused(String reason)) {
            end(new Answer.Refused("moves with " + StreamList.NAME + ": " + reason));
        } else if (answer.isPresent()) {
            reply.close();
            phase = new WithList();
        }
    }

    private void awaitRole(final Optional<Answer.Promoted> outcome, final long nowNs) throws IOException {
        final SiteState state = control.state();
        final boolean isChanged = !state.epoch().id().equals(startEpoch);
        if (!state.isWritable() || (needsEpoch && !isChanged)) {
            source = control.peers().stream()
                    .filter(PeerStatus::isSource)
                    .max(Comparator.comparingLong(PeerStatus::heardMs))
                    .or(() -> source);
            return;
        }
        stream.site.promotedNs = nowNs;
        final StreamEpoch epoch = (state.isSettled ? state : control.update(_ -> {})).epoch();
        final boolean isTakenOver = isChanged && epoch.cause() == StreamEpoch.Cause.TAKE_OVER;
        Answer.Promoted answer = outcome.filter(
                        known -> isChanged && known.epoch().equals(epoch))
                .orElse(new Answer.Promoted(epoch, isChanged, isTakenOver ? missing : "", List.of(), ""));
        if (request.isAlone()) {
            answer = answer.alone(OneDisk.begin(stream.directory, control));
            stream.site.group.onAlone();
        }
        if (request.awaitsFollower()
                && source.isPresent()
                && epoch.cause() == StreamEpoch.Cause.SWITCHOVER
                && answer.warnings().isEmpty()) {
            phase = new AwaitingFollower(answer, source.get());
        } else {
            end(answer);
        }
    }

    private void awaitFollower(final AwaitingFollower waiting, final long nowNs) {
        final PeerStatus follower = waiting.follower();
        final StreamEpoch epoch = waiting.answer().epoch();
        if (follower.isIn(epoch.id()) && follower.confirmed() >= epoch.sequence()) {
            stream.site.promotedNs = nowNs;
            end(waiting.answer());
        } else if (nowNs - stream.site.promotedNs >= FOLLOW_NS) {
            end(waiting.answer()
                    .withWarning(PrintableText.of(
                            follower.name() + " does not follow this site yet, so it acknowledges nothing"
                                    + (follower.failure().isEmpty() ? "" : ": " + follower.failure()))));
        }
    }

    /** Answers with the reason why the attempt has failed, if this command has waited for it. */
    void refuse(final String reason) {
        if (intent() != Event.Intent.NONE) {
            end(new Answer.Refused("is not promoted: " + reason
                    + (phase instanceof WithList
                            ? ". The list of the streams has moved here, so this stream is handed over as soon as possible"
                            : stream.site.group.isOwner() && !stream.isList()
                                    ? ". The other streams are at this site, so this one is handed over as soon as possible"
                                    : "")));
        }
    }

    private void end(final Answer answer) {
        call.answer(answer);
        close();
    }

    @Override
    public void close() {
        if (phase instanceof MovingList(Reply reply)) {
            reply.close();
        }
        phase = new Ended();
        call.close();
    }
}
