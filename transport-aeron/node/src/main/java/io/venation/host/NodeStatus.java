package io.venation.host;

import io.venation.metrics.Samples;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.Map;

/**
 * Describes a network as one of its nodes sees it.
 *
 * @param network    id of the network.
 * @param node       id of the node.
 * @param members    all known nodes, in the order of their sites.
 * @param latenciesNs round trip to each neighbour that has answered.
 * @param problems   by node: why there is no connection to it, over TCP or UDP.
 * @param lies       by node that has lied to the other members of the ledger: what it has done, and the file that proves it.
 * @param invalid    by node that has sent invalid messages: the last one. This proves nothing to others.
 * @param suspected  by node that is slow or silent: the reason.
 * @param changes    changes of the ledger's members that wait for more signatures.
 * @param leader     node that leads the members of the ledger; null if there is none, or this node is not connected to it.
 * @param access     guests of this node, or its own visit as a guest, in one line; null if it has none and is none.
 * @param stored     store of the network; null if the node does not use it.
 * @param messages   the latest broadcasts, the last one first.
 * @param counters   the metrics of its connections and of the main ledger.
 */
public record NodeStatus(
        Digest network,
        Digest node,
        List<Member> members,
        Map<Digest, Long> latenciesNs,
        Map<Digest, String> problems,
        Map<Digest, String> lies,
        Map<Digest, String> invalid,
        Map<Digest, String> suspected,
        List<PlannedChange> changes,
        Digest leader,
        String access,
        StoreStatus stored,
        List<Received> messages,
        Samples counters) {
    /**
     * A broadcast that the node has received.
     *
     * @param timeMs    since 1970, by the clock of the node.
     * @param broadcast the message.
     */
    public record Received(long timeMs, NodeContext.Broadcast broadcast) {}
}
