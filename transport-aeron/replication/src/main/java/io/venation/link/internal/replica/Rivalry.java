package io.venation.link.internal.replica;

import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.wire.Report;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Decides which site gives its epoch up in a conflict. Two sites must never yield to each other, because neither could return. So each
 * reports whether it {@linkplain #canYield can yield}. If both can, only a copy yields, and only to an original.
 *
 * @param mayRewind   whether the operator has named this site as a loser.
 * @param peers       the reports of the peers that have a journal.
 * @param hasHeardAll whether each peer has reported, or is unreachable.
 */
public record Rivalry(SiteState state, boolean mayRewind, List<Report> peers, boolean hasHeardAll) {
    /** A copy cannot yield while it hears an own original that will not, or if it has already given up the epoch of one of its peers. */
    public boolean canYield() {
        return mayRewind
                && (state.isWritable()
                        || peers.stream()
                                .noneMatch(peer -> (isOwnOriginal(peer) && !peer.rewinds())
                                        || state.hasAbandoned(
                                                peer.journal().lineage().last().id())));
    }

    /** Returns whether this site may enter the epoch of a peer, although that lacks the latest epoch which this site knows. */
    public boolean yieldsTo(final Report rival) {
        if (!canYield()) {
            return false;
        }
        if (!rival.rewinds()) {
            return true;
        }
        return !state.isWritable()
                && peers.stream().noneMatch(this::isOwnOriginal)
                && (state.lineage.relationOf(rival.journal().lineage()) == Lineage.Relation.NEWER
                        || (rival.journal().isOriginal() && hasHeardAll));
    }

    private boolean isOwnOriginal(final Report peer) {
        final UUID latest =
                Objects.requireNonNullElse(state.role().fence(), state.epoch()).id();
        return peer.journal().isOriginal() && peer.journal().lineage().contains(latest);
    }
}
