package io.venation.cli.internal.text;

import io.venation.session.PathStatus;

/** Describes the network path of a session, in summaries and in JSON. */
public final class PathText {

    private PathText() {}

    /** Returns the end of a summary; an empty text for null. */
    public static String suffix(final PathStatus path) {
        return path == null ? "" : ", over " + path.text();
    }

    /** Contains the JSON of a path. The MTU is null while it is unknown. */
    public record Fields(String transport, boolean isUdpBlocked, boolean nat, Integer mtu, String text) {}

    /** Returns the JSON of a path; null for null. */
    public static Fields fields(final PathStatus path) {
        if (path == null) {
            return null;
        }
        final boolean isBlocked = path.udp() == PathStatus.Udp.BLOCKED;
        final Integer mtu = path.mtu() == 0 ? null : path.mtu();
        return new Fields(path.usesTcp() ? "tcp" : "udp", isBlocked, path.hasNat(), mtu, path.text());
    }
}
