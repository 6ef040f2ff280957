package io.venation.cli.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.host.NodeClient;
import io.venation.host.NodeContext.Broadcast;
import io.venation.ledger.Epoch;
import io.venation.overlay.Member;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Contains the JSON of a node's status, without the metrics. {@link NodeStatusText} makes it, and commands parse it. */
public record NodeReport(
        String network,
        NodeId node,
        List<Node> nodes,
        NodeId leader,
        List<NodeId> mainLedgerMembers,
        List<Blocked> blockedUdp,
        String access,
        List<Change> changes,
        Store store,
        List<Message> messages) {
    /** Describes a node of the network. Its frames are null if it does not run, or stores none for the network. */
    public record Node(
            NodeId node,
            String address,
            String zone,
            Member.State state,
            @Json.Inline Place place,
            Long frames,
            @Json.Inline Disk disk,
            Double roundTripSeconds,
            String lie,
            String invalid,
            String suspicion,
            String problem) {
        public String stateText() {
            return state.name().toLowerCase(Locale.ROOT);
        }

        /** Returns what the node has done, or null. */
        public String conduct() {
            return NodeStatusText.conduct(lie, invalid, suspicion);
        }
    }

    record Place(int page, @Json.Name("byte") int byteInPage) {}

    record Disk(long storedBytes, long freeBytes, long diskBytes, long reads) {}

    /** Names UDP ports that the ledgers cannot reach. */
    public record Blocked(NodeId node, List<Integer> ports, List<NodeId> senders, String message) {}

    /** Describes a change of the ledger's members that waits for more signatures. */
    public record Change(List<NodeId> members, Epoch.Trust trust, List<NodeId> signers, int neededSigners) {}

    /** Describes the network's store. Until the node has read the ledger, it has only a summary and no warning. */
    public record Store(
            String summary,
            List<String> warnings,
            Integer copies,
            Long frames,
            Long incompleteFrames,
            List<Shard> shards) {}

    /** Describes a shard. Its frames are null if their number is unknown. */
    public record Shard(
            List<List<Integer>> slots,
            Long frames,
            @Json.Inline Health health,
            List<NodeId> holders,
            NodeId joining,
            NodeId leaving,
            String reason,
            String lossTime,
            long reads) {}

    record Health(long incompleteFrames, int running, boolean isWritable) {}

    /** Contains a broadcast. It has a time only in the status. */
    public record Message(String time, NodeId origin, String id, String text) {
        public static Message of(final String time, final Broadcast broadcast) {
            final String text = new String(broadcast.data(), UTF_8);
            return new Message(
                    time, NodeId.of(broadcast.origin()), broadcast.id().toString(), text);
        }
    }

    /** Requests the status of a node. */
    public static NodeReport of(final NodeClient client) throws IOException {
        return Json.parse(NodeReport.class, client.status());
    }

    /** Returns the node with an id. The network forgets a node that has been gone for a week. */
    public Optional<Node> withId(final NodeId id) {
        return nodes.stream().filter(each -> each.node.equals(id)).findFirst();
    }

    /** Returns the addresses of nodes, or the ids of those that the network has forgotten. */
    public List<String> names(final List<NodeId> ids) {
        return ids.stream()
                .map(id -> withId(id)
                        .map(Node::address)
                        .filter(address -> !address.isEmpty())
                        .orElse(id.toString()))
                .toList();
    }

    /**
     * Finds a node by its address or id.
     *
     * @throws CommandFailure if not exactly one node has this name.
     */
    public NodeId find(final String name) {
        final List<Node> found = nodes.stream()
                .filter(each -> name.equals(each.address) || name.equals(each.node.toString()))
                .toList();
        if (found.size() != 1) {
            throw new CommandFailure(name + ": "
                    + (found.isEmpty()
                            ? "no node has this address or id"
                            : "several nodes have had this address. Give an id")
                    + ". List the nodes: venation node status --json");
        }
        return found.getFirst().node;
    }
}
