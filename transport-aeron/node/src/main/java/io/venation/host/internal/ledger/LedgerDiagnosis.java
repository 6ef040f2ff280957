package io.venation.host.internal.ledger;

import io.venation.host.BlockedPorts;
import io.venation.host.internal.cluster.ClusterStreams;
import io.venation.host.internal.connection.KnownMembers;
import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.internal.HostAddresses;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Explains to a user why a ledger does not answer, and what to do. Thread-safe, unless a method says otherwise. */
public final class LedgerDiagnosis {
    private final Digest self;
    private final KnownMembers nodes;
    private final Supplier<Epoch> epoch;
    private final UdpCheck udp;
    private final List<Integer> portOffsets;
    private final String arguments;
    /** The nodes whose blocked ports {@link #warn} has reported. */
    private final Set<Digest> reported = new HashSet<>();

    /**
     * Creates the diagnosis of one ledger.
     *
     * @param epoch     returns the latest one.
     * @param arguments see {@link HostedLedger#arguments}.
     */
    LedgerDiagnosis(
            final Digest self,
            final KnownMembers nodes,
            final Supplier<Epoch> epoch,
            final UdpCheck udp,
            final ClusterStreams streams,
            final String arguments) {
        this.self = self;
        this.nodes = nodes;
        this.epoch = epoch;
        this.udp = udp;
        this.arguments = arguments;
        portOffsets = streams.portOffsets();
    }

    /** Returns whether the nodes of enough members run. If so, no message may advise a recovery, because it loses commands. */
    public boolean hasLiveQuorum() {
        final Epoch latest = epoch.get();
        return isQuorum(latest, latest.members().size() - goneMembers(latest).size());
    }

    /** Returns whether so many members are enough for a ledger. */
    static boolean isQuorum(final Epoch epoch, final int memberCount) {
        return epoch.trust() == Epoch.Trust.MEMBERS
                ? 2 * memberCount > epoch.members().size()
                : memberCount >= epoch.approvalCount();
    }

    private List<Digest> goneMembers(final Epoch latest) {
        return latest.members().stream()
                .filter(member -> !member.equals(self) && !nodes.isAlive(member))
                .toList();
    }

    /** Returns what to do if the ledger does not answer. */
    String remedy() {
        return hasLiveQuorum()
                ? remedyOr(
                        "The nodes of enough members are alive. Check that they run with --ledger, and read their messages")
                : "Start these members: " + names(goneMembers(epoch.get()))
                        + ". If members are lost for good: venation ledger recover" + arguments;
    }

    /** Returns the blocked UDP ports to allow. If none is known, returns other advice and the ports that the members need. */
    String remedyOr(final String advice) {
        final String blocked = udpRemedy();
        if (blocked != null) {
            return blocked;
        }
        final Epoch latest = epoch.get();
        return latest.trust() == Epoch.Trust.NOBODY // such members use only TCP
                ? advice
                : advice
                        + ". These UDP ports must pass packets of 1,280 bytes, or 1,484 if an earlier version began the log: "
                        + endpoints(latest.members());
    }

    /** Returns the UDP ports to allow, or null if none is known to be blocked. */
    public String udpRemedy() {
        final List<Digest> blocked =
                blockedPorts().stream().map(BlockedPorts::node).toList();
        return blocked.isEmpty()
                ? null
                : "UDP is blocked between nodes, although TCP works. Allow these UDP ports: " + endpoints(blocked);
    }

    /** Returns the UDP ports that the ledger needs and cannot reach. */
    public List<BlockedPorts> blockedPorts() {
        final List<BlockedPorts> all = new ArrayList<>();
        udp.blocked().forEach((node, senders) -> {
            final List<Integer> ports = ports(nodes.addressOf(node));
            if (!ports.isEmpty()) {
                final String problem = senders.isEmpty()
                        ? "the log of the ledger does not reach " + name(node)
                        : "UDP from " + names(List.copyOf(senders)) + " does not reach " + name(node);
                all.add(new BlockedPorts(
                        node,
                        ports,
                        List.copyOf(senders),
                        problem + ", although TCP works. Allow UDP to its ports " + String.join(", ", ranges(ports))
                                + ", and the answers"
                                + (senders.isEmpty() ? ". If they are open, check that its /dev/shm has space" : "")));
            }
        });
        return List.copyOf(all);
    }

    /** Reports each node once when its ports become blocked. The thread of the ledger. */
    void warn(final Consumer<String> warnings) {
        final List<BlockedPorts> blocked = blockedPorts();
        reported.retainAll(blocked.stream().map(BlockedPorts::node).toList());
        for (final BlockedPorts each : blocked) {
            if (reported.add(each.node())) {
                warnings.accept(each.message());
            }
        }
    }

    /** Returns the ports of this ledger at a node; none if its address is null or invalid. */
    private List<Integer> ports(final String address) {
        if (address == null) {
            return List.of();
        }
        try {
            final int first = HostAddresses.parse(address).getPort();
            return portOffsets.stream().map(offset -> first + offset).toList();
        } catch (final IllegalArgumentException e) {
            return List.of(); // a faulty node can sign any text as its address
        }
    }

    /** Formats the ports of nodes: {@code 10.0.0.1:40920-40924, 10.0.0.2:40920-40924}. */
    private String endpoints(final List<Digest> targets) {
        return targets.stream()
                .map(nodes::addressOf)
                .filter(Objects::nonNull)
                .sorted()
                .flatMap(address -> ranges(ports(address)).stream()
                        .map(range -> address.substring(0, address.lastIndexOf(':') + 1) + range))
                .collect(Collectors.joining(", "));
    }

    /** Joins consecutive ports: {@code 40920}, {@code 40925-40928}. */
    static List<String> ranges(final List<Integer> ports) {
        final List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < ports.size(); i++) {
            if (i + 1 == ports.size() || ports.get(i + 1) > ports.get(i) + 1) {
                ranges.add(i == first ? ports.get(i).toString() : ports.get(first) + "-" + ports.get(i));
                first = i + 1;
            }
        }
        return ranges;
    }

    private String names(final List<Digest> all) {
        return all.stream().map(this::name).sorted().collect(Collectors.joining(", "));
    }

    private String name(final Digest node) {
        return Objects.requireNonNullElse(nodes.addressOf(node), NodeId.of(node).toString());
    }
}
