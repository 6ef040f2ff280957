package io.venation.link.internal.site;

import io.venation.frame.PrintableText;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Epoch;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteState;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Carries out a {@link Promotion} at its own site: asks the original, waits for its last frames, and enters the granted epoch. */
final class Succession {
    static final String UNREACHABLE = "the original is unreachable, or no peer of this site is the original";

    /** A new process needs this time to hear its peers. */
    private static final long START_NS = TimeUnit.SECONDS.toNanos(6);

    /** Longer than the time after which the original gives up its writer. */
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(12);

    private final SiteStream stream;
    private final long startNs;

    /** The request that a command waits for, or null. */
    private SiteState.Request pending;

    private boolean asks;

    /** The end that the original had at the start. Its writer stops only when this site has come so far. */
    private long target;

    private long progress;
    private long progressNs;

    Succession(final SiteStream stream) {
        this.stream = stream;
        startNs = stream.site.env.clock().nanoTime();
    }

    boolean isActive() {
        return pending != null;
    }

    /** Returns the id for which the site asks the original, or null. */
    UUID request() {
        return pending != null && asks ? pending.id() : null;
    }

    void decide(final List<SiteStream.Heard> heard, final long nowNs) throws IOException {
        final JournalControl control = stream.served.control;
        final SiteState state = control.state();
        final SiteState.Request request = state.request;
        final Epoch grant = request == null
                ? null
                : heard.stream()
                        .filter(peer -> stream.served.mayPromote(peer.peer()))
                        .map(peer -> peer.journal().grant())
                        .filter(epoch -> epoch != null
                                && epoch.id().equals(request.id())
                                && epoch.parent().equals(state.epoch().id()))
                        .findAny()
                        .orElse(null);
        // The original has ended with the grant, so this step does not depend on the command.
        if (grant != null
                && state.role().isCopy()
                && state.role().fence() == null
                && new JournalControl.Position(grant.sequence(), grant.chainHead()).equals(control.durablePosition())) {
            pending = request;
            if (stream.isReported()) {
                try (FrameJournal journal = stream.openJournal()) {
                    if (journal.next() == grant.sequence()) {
                        journal.lead(grant);
                    }
                }
                pending = null;
            }
            return;
        }
        if (request == null || !request.answer().isEmpty() || !SiteLocks.isHeld(stream.directory, SiteLocks.PROMOTE)) {
            pending = null;
            return;
        }
        if (!request.equals(pending)) {
            pending = request;
            asks = false;
            target = -1;
            progress = -1;
        }
        if (progress != control.durable()) {
            progress = control.durable();
            progressNs = nowNs;
        }
        final String obstacle = obstacle(state, heard, grant != null, nowNs);
        if (obstacle != null) {
            conclude(obstacle);
        }
    }

    /** Returns why the original cannot hand over, or null while it is worth waiting. */
    private String obstacle(
            final SiteState state, final List<SiteStream.Heard> heard, final boolean isGranted, final long nowNs) {
        if (state.role().leads()) {
            return "this original has lost frames, or has a rival";
        }
        final boolean isStalled = nowNs - progressNs >= STALL_NS;
        final SiteStream.Heard original = heard.stream()
                .filter(peer -> peer.journal().isOriginal()
                        && state.lineage.relationOf(peer.journal().lineage()) == Lineage.Relation.SAME)
                .findAny()
                .orElse(null);
        if (state.role().fence() != null) {
            return isStalled
                    ? "this site does not follow the latest epoch, "
                            + state.role().fence().text() + ". The remedy is in: venation link status "
                            + stream.directory
                    : null;
        }
        if (original != null && pending.id().equals(original.report().refused()) && asks) {
            return "the original at " + original.peer() + " "
                    + original.report().refusal();
        }
        if (original != null && !stream.served.mayPromote(original.peer())) {
            return original.peer() + " lacks the permission promote:" + PrintableText.of(stream.name)
                    + " here, so it cannot hand over";
        }
        if (original != null) {
            target = target < 0 ? original.journal().durable() : target;
            asks |= progress >= target;
        }
        final boolean hasMore = heard.stream()
                .anyMatch(peer -> state.lineage.relationOf(peer.journal().lineage()) == Lineage.Relation.SAME
                        && peer.journal().durable() > progress);
        if (original != null || isGranted || hasMore) {
            final String failure =
                    original == null ? "" : stream.served.site(original.peer()).failure();
            return isStalled
                    ? "the last frames of the original do not arrive"
                            + (failure.isEmpty() ? "" : ": " + PrintableText.of(failure))
                    : null;
        }
        final boolean waits = (asks && !pending.isForced()) ? !isStalled : nowNs - startNs < START_NS;
        return waits ? null : UNREACHABLE;
    }

    private void conclude(final String obstacle) throws IOException {
        final SiteState.Request request = pending;
        pending = null;
        String answer = obstacle;
        if (request.isForced()) {
            stream.stopCopying();
            if (FrameJournal.hasWriter(stream.directory)) {
                answer = "a writer runs here. End it first";
            } else {
                try (FrameJournal journal = stream.openJournal()) {
                    journal.lead(journal.nextEpoch(null, Epoch.Cause.TAKE_OVER));
                    stream.log("took the stream over by force, because " + obstacle);
                    return;
                } catch (final StoreException e) {
                    answer = e.getMessage();
                }
            }
        }
        final SiteState.Request answered = new SiteState.Request(request.id(), request.isForced(), answer);
        stream.served.control.update(state -> state.request = request.equals(state.request) ? answered : state.request);
    }
}
