package io.venation.session;

import java.net.InetSocketAddress;

/**
 * Contains the result of a {@link PathCheck}.
 *
 * @param node              name of the server among the trusted nodes; null without keys.
 * @param command           that runs the server; null if it has not told that.
 * @param missingPermission that the server requires of this node, with a placeholder for its object; null if none is known.
 * @param tcp               setting of the server; null without keys, or if it answers no probes.
 * @param status            of the path; null if the server has answered no probe.
 * @param local             address of this end's socket; null if no probe has reached the server over UDP.
 * @param observed          the same, as the server sees it.
 * @param sentCount         short probes over UDP.
 * @param arrivedCount      those that have reached the server. Without keys, only the answered ones are known.
 * @param returnedCount     those whose answer has come back over UDP.
 */
public record PathReport(
        String node,
        String command,
        String missingPermission,
        TcpFallback tcp,
        PathStatus status,
        InetSocketAddress local,
        InetSocketAddress observed,
        int sentCount,
        int arrivedCount,
        int returnedCount) {}
