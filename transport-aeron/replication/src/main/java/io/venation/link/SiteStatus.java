package io.venation.link;

import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.wire.PathWord;
import io.venation.session.PathStatus;

/**
 * Describes the connection of a journal to another site at one moment. Any process can read it from the control file.
 *
 * @param name           of the site.
 * @param state          of the connection.
 * @param cause          of a stall; null if the link is not stalled, or if a later release has recorded an unknown cause.
 * @param stalledSinceMs when frames began to wait without progress, in ms since 1970; 0 if the link is not stalled.
 * @param path           to the site; null if it is unreachable, or if the connection has no probed path.
 */
public record SiteStatus(String name, State state, StallCause cause, long stalledSinceMs, PathStatus path) {
    /** The state of a connection. */
    public enum State {
        /** The site is connected. The copy is complete, or it advances. */
        STREAMING,
        /** The site is connected and frames wait, but the copy has not advanced for 5 s. */
        STALLED,
        /** The site is not connected. */
        UNREACHABLE
    }

    /**
     * Reads the status of a site.
     *
     * @param peer from {@link io.venation.journal.JournalControl#peers()}.
     * @return the status.
     */
    public static SiteStatus of(final PeerStatus peer) {
        if (!peer.isStreaming()) {
            return new SiteStatus(peer.name(), State.UNREACHABLE, null, 0, null);
        }
        final PeerStatus.Check check = peer.lastCheck();
        final PathStatus path = PathWord.unpack(check.path(), check.pathRoundTripNs());
        return check.stallCause() == 0
                ? new SiteStatus(peer.name(), State.STREAMING, null, 0, path)
                : new SiteStatus(
                        peer.name(),
                        State.STALLED,
                        StallCause.ofCode(check.stallCause()),
                        check.waitingSinceMs(),
                        path);
    }

    /**
     * Describes the likely cause of a stall for users.
     *
     * @return one line with the remedy; null if the link is not stalled.
     */
    public String problem() {
        return state == State.STALLED ? problem(cause, path) : null;
    }

    static String problem(final StallCause cause, final PathStatus path) {
        if (cause == StallCause.NETWORK_PATH && path != null && path.problem() != null) {
            return path.problem();
        }
        return cause == null ? "the output of the link's process has the cause" : cause.text();
    }
}
