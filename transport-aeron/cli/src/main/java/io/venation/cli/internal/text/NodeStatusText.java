package io.venation.cli.internal.text;

import io.venation.frame.internal.LatticeCoordinates;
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
import java.util.List;

/** Formats the status of a node as JSON, for the page, for {@code node status} and for scripts. */
public final class NodeStatusText {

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

    public static NodeReport fields(final NodeStatus status, final VenationNode node) {
        final List<BlockedPorts> blocked = node == null ? List.of() : node.blockedPorts();
        return new NodeReport(
                status.network().toString(),
                id(status.node()),
                status.members().stream().map(member -> member(status, member)).toList(),
                id(status.leader()),
                node == null ? List.of() : node.ledgerMembers(),
                blocked.stream().map(NodeStatusText::blocked).toList(),
                status.access(),
                status.changes().stream().map(NodeStatusText::change).toList(),
                status.stored() == null ? null : StoreStatusText.of(status),
                status.messages().stream().map(NodeStatusText::message).toList());
    }

    private static NodeReport.Blocked blocked(final BlockedPorts blocked) {
        return new NodeReport.Blocked(id(blocked.node()), blocked.ports(), ids(blocked.senders()), blocked.message());
    }

    private static NodeReport.Change change(final PlannedChange change) {
        return new NodeReport.Change(
                ids(change.members()), change.trust(), ids(change.signers()), change.neededCount());
    }

    private static NodeReport.Message message(final NodeStatus.Received received) {
        return NodeReport.Message.of(Instant.ofEpochMilli(received.timeMs()).toString(), received.broadcast());
    }

    private static NodeReport.Node member(final NodeStatus status, final Member member) {
        final Digest node = member.node();
        final int site = node.placementSlot();
        final boolean isRemoved = member.state() == Member.State.REMOVED;
        final DiskUsage disk =
                status.stored() == null ? null : status.stored().disks().get(node);
        final Long latencyNs = status.latenciesNs().get(node);
        final String lie = status.lies().get(node);
        final String invalid = status.invalid().get(node);
        final String suspicion = status.suspected().get(node);
        final String conduct = conduct(lie, invalid, suspicion);
        return new NodeReport.Node(
                id(node),
                isRemoved ? "" : member.address(),
                member.zone(),
                member.state(),
                new NodeReport.Place(LatticeCoordinates.page(site), LatticeCoordinates.byteInPage(site)),
                disk == null ? null : disk.frameCount(),
                disk == null
                        ? null
                        : new NodeReport.Disk(
                                disk.storedBytes(), disk.freeBytes(), disk.totalBytes(), disk.readCount()),
                latencyNs == null ? null : latencyNs / 1e9,
                lie,
                invalid,
                suspicion,
                isRemoved
                        ? "removed by node " + id(member.remover())
                        : conduct == null ? status.problems().get(node) : conduct);
    }

    /** Returns what a node has done, or null: it has provably lied, has sent invalid messages, or is only suspected. */
    static String conduct(final String lie, final String invalid, final String suspicion) {
        if (lie != null) {
            return "has lied: " + lie;
        }
        if (invalid != null) {
            return "has sent invalid messages: " + invalid;
        }
        return suspicion == null ? null : "is suspected: " + suspicion;
    }

    /** Returns null for null. */
    static NodeId id(final Digest node) {
        return node == null ? null : NodeId.of(node);
    }

    static List<NodeId> ids(final List<Digest> nodes) {
        return nodes.stream().map(NodeId::of).toList();
    }

    /** Returns the start of an id, for people. */
    public static String shorten(final NodeId id) {
        return id.toString().substring(0, SHORT_LENGTH) + "…";
    }
}
