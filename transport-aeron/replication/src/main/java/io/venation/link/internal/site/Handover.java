package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.wire.PositionChecks;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Takes the steps of a switchover at the original: stops the writer, and grants the next epoch to the site that asks for it. */
final class Handover {
    /** A writer stops within a second, unless a claim is open or its disk is slow. */
    private static final long STOP_NS = TimeUnit.SECONDS.toNanos(8);

    private final SiteStream stream;
    private boolean isStopping;
    private long stoppingNs;

    /** Of the shared positions that the successor needs; 0 if there are none. */
    private long ticket;

    private UUID refused;
    private String refusal = "";

    /** By site: the question of its last refused promotion. A slower connection can still bring that request after its withdrawal. */
    private final Map<String, Long> refusedQuestions = new HashMap<>();

    Handover(final SiteStream stream) {
        this.stream = stream;
    }

    boolean isActive() {
        return isStopping;
    }

    UUID refused() {
        return refused;
    }

    String refusal() {
        return refusal;
    }

    void decide(final List<Heard> heard, final long nowNs) throws IOException {
        final JournalControl control = stream.served.control;
        final SiteState state = control.state();
        if (refused != null
                && heard.stream().noneMatch(peer -> refused.equals(peer.report().request()))) {
            refused = null;
            refusal = "";
        }
        final Heard asker = !state.role().leads()
                ? null
                : heard.stream()
                        .filter(peer -> peer.report().request() != null
                                && !isRefused(peer)
                                && peer.isIn(state)
                                && (state.role().successor() == null
                                        || state.role().successor().equals(peer.name())))
                        .findFirst()
                        .orElse(null);
        if (state.role().successor() == null) {
            isStopping = false;
            if (asker != null && accepts(asker)) {
                control.update(own -> own.apply(new SiteRole.StopWriter(asker.name())));
                stream.log("stopping the writer, because " + asker.name() + " is being promoted");
                decide(heard, nowNs);
            }
            return;
        }
        if (!isStopping) {
            ticket = hasNotedPositions() ? PositionChecks.of(control).ask() : 0;
            isStopping = true;
            stoppingNs = nowNs;
        }
        stream.following.stop();
        final boolean hasPositions = asker != null && hasPositions(asker, state);
        if (hasPositions && !FrameJournal.hasWriter(stream.directory)) {
            grant(asker);
        } else if (nowNs - stoppingNs >= STOP_NS || state.role().fence() != null) {
            if (asker != null) {
                refuse(
                        asker,
                        hasPositions
                                ? "has a writer that does not stop. It can be suspended. End it first"
                                : "has offsets of groups or settings that this site has not stored. Check this site's disk, and that it follows the original");
            }
            resume();
        }
    }

    /** Without its position, a group would skip messages, and a topic would lose its settings. */
    private boolean hasNotedPositions() throws IOException {
        for (final String name :
                Consumers.names(stream.directory, other -> Consumers.isName(other) || Consumers.isReserved(other))) {
            final SharedPosition position = new SharedFile(stream.directory, stream.served.control, name).read();
            if (position != null && position.note() != null) {
                return true;
            }
        }
        return false;
    }

    private boolean hasPositions(final Heard asker, final SiteState state) {
        return ticket == 0
                || PositionChecks.of(stream.served.control)
                        .isConfirmedBy(
                                ticket,
                                asker.journal().site().tag(),
                                state.epoch().id());
    }

    private boolean isRefused(final Heard asker) {
        return asker.report().request().equals(refused)
                || Objects.equals(asker.report().inquiry().question(), refusedQuestions.get(asker.name()));
    }

    private boolean accepts(final Heard asker) {
        final JournalControl control = stream.served.control;
        if (!asker.peer().mayPromote()) {
            refuse(
                    asker,
                    "does not allow it. Give this site the permission promote:" + PrintableText.of(stream.name)
                            + " there");
        } else if (stream.site.links.isEmpty() && (stream.site.ownership == null || stream.isList())) {
            refuse(asker, "has no peer, so it could not follow this site. Give it this site as a peer");
        } else if (control.expectedEnd() > control.durable()
                || control.damaged() >= asker.journal().durable()) {
            refuse(asker, "has damaged frames that this site lacks. Run `venation link verify` there");
        } else if (stream.served.control.state().lineage.contains(asker.report().request())) {
            refuse(asker, "has used this request before");
        }
        return !asker.report().request().equals(refused);
    }

    private void refuse(final Heard asker, final String reason) {
        refused = asker.report().request();
        refusal = reason;
        refusedQuestions.put(asker.name(), asker.report().inquiry().question());
        stream.log("refused to hand over to " + asker.name() + ", and answered: \"the original " + reason + "\"");
    }

    private void grant(final Heard asker) throws IOException {
        try (FrameJournal journal = stream.openJournal()) {
            if (journal.next() < journal.control().expectedEnd()) {
                refuse(asker, "has lost frames. Run `venation link verify` there");
                resume();
                return;
            }
            final StreamEpoch grant = journal.nextEpoch(asker.report().request(), StreamEpoch.Cause.SWITCHOVER);
            journal.control().update(state -> {
                state.apply(new SiteRole.Grant(asker.name(), grant));
                if (grant.equals(state.role().grant())) {
                    state.end = grant.start();
                }
            });
            isStopping = false;
            stream.log("handed over to " + asker.name() + " at frame " + grant.sequence());
        }
    }

    private void resume() throws IOException {
        stream.served.control.update(state -> state.apply(new SiteRole.Resume()));
        isStopping = false;
        stream.log("the switchover has not happened, so a writer can start here again");
    }
}
