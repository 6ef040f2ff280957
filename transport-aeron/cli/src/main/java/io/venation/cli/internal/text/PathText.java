package io.venation.cli.internal.text;

import io.venation.session.PathStatus;
import java.util.LinkedHashMap;
import java.util.Map;

/** Describes the network path of a session, in summaries and in JSON. */
public final class PathText {
    /** Name of the JSON field that has the {@link #fields}. */
    public static final String FIELD = "network_path";

    private PathText() {}

    /** Returns the end of a summary; an empty text for null. */
    public static String suffix(final PathStatus path) {
        return path == null ? "" : ", over " + path.text();
    }

    /** Returns the JSON of a path; null for null. */
    public static Map<String, Object> fields(final PathStatus path) {
        if (path == null) {
            return null;
        }
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("transport", path.usesTcp() ? "tcp" : "udp");
        fields.put("udp_blocked", path.udp() == PathStatus.Udp.BLOCKED);
        fields.put("nat", path.hasNat());
        fields.put("mtu", path.mtu() == 0 ? null : path.mtu());
        fields.put("text", path.text());
        return fields;
    }
}
