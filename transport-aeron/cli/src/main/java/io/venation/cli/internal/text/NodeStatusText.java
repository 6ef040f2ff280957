package io.venation.cli.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cli.CommandFailure;
import io.venation.frame.LatticeCoordinates;
import io.venation.host.BlockedPorts;
import io.venation.host.DiskUsage;
import io.venation.host.NodeMetrics;
import io.venation.host.NodeStatus;
import io.venation.host.PlannedChange;
import io.venation.host.VenationNode;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the status of a node as JSON, for the page, for {@code node status} and for scripts. */
public final class NodeStatusText {
    /** The field with the UDP ports that the ledgers cannot reach. */
    public static final String BLOCKED_UDP = "blocked_udp";

    private static final int SHORT_LENGTH = 14;

    private NodeStatusText() {}

    /** Returns the same text as the page of the node. If the process cannot read its disk, the values of the disk are missing. */
    public static String of(final NodeStatus status, final Metrics.Source process) {
        return of(status, null, process);
    }

    /** Does the same with the members of the main ledger and the blocked ports of a node, unless it is null. */
    public static String of(final NodeStatus status, final VenationNode node, final Metrics.Source process) {
        final Samples metrics = NodeMetrics.of(status);
        try {
            process.addTo(metrics);
        } catch (final IOException e) {
            // other commands need the status to repair the network
        }
        return StatusJson.of("venation node start", metrics, fields(status, node));
    }

    public static Map<String, Object> fields(final NodeStatus status) {
        return fields(status, null);
    }

    public static Map<String, Object> fields(final NodeStatus status, final VenationNode node) {
        final List<NodeId> members = node == null ? List.of() : node.ledgerMembers();
        final List<BlockedPorts> blocked = node == null ? List.of() : node.blockedPorts();
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("network", status.network().toString());
        fields.put("node", name(status.node()));
        fields.put(
                "nodes",
                status.members().stream().map(member -> member(status, member)).toList());
        fields.put("leader", status.leader() == null ? null : name(status.leader()));
        fields.put("main_ledger_members", members.stream().map(NodeId::toString).toList());
        fields.put(BLOCKED_UDP, blocked.stream().map(NodeStatusText::blocked).toList());
        fields.put("access", status.access());
        fields.put(
                "changes", status.changes().stream().map(NodeStatusText::change).toList());
        if (status.stored() != null) {
            fields.put("store", StoreStatusText.of(status));
        }
        final List<Object> messages = new ArrayList<>();
        for (final NodeStatus.Received received : status.messages()) {
            final Map<String, Object> message = new LinkedHashMap<>();
            message.put("time", Instant.ofEpochMilli(received.timeMs()).toString());
            message.put("origin", name(received.broadcast().origin()));
            message.put("id", received.broadcast().id().toString());
            message.put("text", new String(received.broadcast().data(), UTF_8));
            messages.add(message);
        }
        fields.put("messages", messages);
        return fields;
    }

    private static Map<String, Object> blocked(final BlockedPorts blocked) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", name(blocked.node()));
        fields.put("ports", blocked.ports());
        fields.put(
                "senders", blocked.senders().stream().map(NodeStatusText::name).toList());
        fields.put("message", blocked.message());
        return fields;
    }

    private static Map<String, Object> change(final PlannedChange change) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(
                "members", change.members().stream().map(NodeStatusText::name).toList());
        fields.put("trust", change.trust().name().toLowerCase(Locale.ROOT));
        fields.put(
                "signers", change.signers().stream().map(NodeStatusText::name).toList());
        fields.put("needed_signers", change.neededCount());
        return fields;
    }

    private static Map<String, Object> member(final NodeStatus status, final Member member) {
        final int site = member.node().placementSlot();
        final boolean isRemoved = member.state() == Member.State.REMOVED;
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", name(member.node()));
        fields.put("address", isRemoved ? "" : member.address());
        fields.put("zone", member.zone());
        fields.put("state", member.state().name().toLowerCase(Locale.ROOT));
        fields.put("page", LatticeCoordinates.page(site));
        fields.put("byte", LatticeCoordinates.byteInPage(site));
        final DiskUsage disk =
                status.stored() == null ? null : status.stored().disks().get(member.node());
        if (disk != null) {
            fields.put("frames", disk.frameCount());
            fields.put("stored_bytes", disk.storedBytes());
            fields.put("free_bytes", disk.freeBytes());
            fields.put("disk_bytes", disk.totalBytes());
            fields.put("reads", disk.readCount());
        }
        final Long latencyNs = status.latenciesNs().get(member.node());
        fields.put("round_trip_seconds", latencyNs == null ? null : latencyNs / 1e9);
        final String lie = status.lies().get(member.node());
        fields.put("lie", lie);
        fields.put("invalid", status.invalid().get(member.node()));
        fields.put("suspicion", status.suspected().get(member.node()));
        final String conduct = conduct(fields);
        fields.put(
                "problem",
                isRemoved
                        ? "removed by node " + name(member.remover())
                        : conduct == null ? status.problems().get(member.node()) : conduct);
        return fields;
    }

    /** Returns what a node has done, or null: it has provably lied, has sent invalid messages, or is only suspected. */
    public static String conduct(final Map<?, ?> node) {
        if (node.get("lie") != null) {
            return "has lied: " + node.get("lie");
        }
        if (node.get("invalid") != null) {
            return "has sent invalid messages: " + node.get("invalid");
        }
        return node.get("suspicion") == null ? null : "is suspected: " + node.get("suspicion");
    }

    public static String name(final Digest node) {
        return NodeId.of(node).toString();
    }

    /** Returns the start of a name, for people. */
    public static String shorten(final String name) {
        return name.substring(0, SHORT_LENGTH) + "…";
    }

    /**
     * Finds a node by its address or id.
     *
     * @param nodes from {@link #nodes}.
     * @throws CommandFailure if not exactly one node has this name.
     */
    public static NodeId find(final List<Map<?, ?>> nodes, final String name) {
        final List<String> found = nodes.stream()
                .filter(entry -> name.equals(entry.get("address")) || name.equals(entry.get("node")))
                .map(entry -> entry.get("node").toString())
                .toList();
        if (found.size() != 1) {
            throw new CommandFailure(name + ": "
                    + (found.isEmpty()
                            ? "no node has this address or id"
                            : "several nodes have had this address. Give an id")
                    + ". List the nodes: venation node status --json");
        }
        return NodeId.parse(found.getFirst());
    }

    /** Returns the blocked UDP ports in a parsed status. That of an older node has none. */
    public static List<Map<?, ?>> blockedUdp(final Map<String, Object> status) {
        return ((List<?>) status.getOrDefault(BLOCKED_UDP, List.of()))
                .stream().<Map<?, ?>>map(blocked -> (Map<?, ?>) blocked).toList();
    }

    /** Returns the nodes in a parsed status. */
    public static List<Map<?, ?>> nodes(final Map<String, Object> status) {
        return ((List<?>) status.get("nodes"))
                .stream().<Map<?, ?>>map(node -> (Map<?, ?>) node).toList();
    }
}
