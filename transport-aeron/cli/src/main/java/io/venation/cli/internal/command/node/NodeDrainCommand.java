package io.venation.cli.internal.command.node;

import io.venation.cam.internal.StoreLedger;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.frame.LatticeFrame;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation node drain}. */
@Command(
        name = "drain",
        description = "Copy all frames of a node to others, so that it can be removed without the loss of a copy.",
        footer = {
            "",
            "The command ends when the node stores no frames any more. If it is interrupted, the nodes continue. Run it again"
                    + " to wait for them. The node remains a member of the network until `venation node remove`.",
            "",
            "Examples:",
            "  venation node drain 10.0.0.3:40920",
            "  venation node drain 10.0.0.3:40920 --cancel"
        })
public final class NodeDrainCommand implements Callable<Integer> {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    @Spec
    private CommandSpec spec;

    @Mixin
    private RunningNodeOption node;

    @Parameters(paramLabel = "NODE", description = "Address of the node, or its id from `venation node status --json`.")
    private String drained;

    @Option(names = "--cancel", description = "Let the node store frames again.")
    private boolean isCancelled;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        try (NodeClient client = node.connect()) {
            final NodeReport status = NodeReport.of(client);
            final NodeId id = status.find(drained);
            final Map<Digest, Long> capacities = capacities(client);
            if (capacities.getOrDefault(id.digest(), StoreLedger.LOST) == StoreLedger.LOST) {
                throw new CommandFailure(
                        drained + ": stores no frames for the network. List the nodes: venation node status");
            }
            if (!isCancelled) {
                requireRoom(status, id, capacities);
            }
            client.submitCertified(io.venation.cam.internal.StoreCommand.drain(id.digest(), !isCancelled)
                    .toBytes());
            if (isDrained(client, id) == isCancelled) {
                throw new CommandFailure("the ledger has not confirmed the command. Try again");
            }
            if (!isCancelled) {
                Signals.defer();
                await(client, id);
            }
            final Console console = Console.of(spec);
            if (json) {
                console.line(Json.of(Map.of("node", id.toString(), "drained", !isCancelled)));
            } else {
                console.line(
                        isCancelled
                                ? drained + " stores frames again"
                                : drained + " stores no frames any more. Exclude it: venation node remove " + drained);
            }
            return VenationMain.EXIT_OK;
        }
    }

    /** Returns the latest {@link StoreLedger#capacities}. */
    private static Map<Digest, Long> capacities(final NodeClient client) throws IOException {
        return StoreLedger.capacities(new CertifiedMap(client.state(true).state(), client::frame));
    }

    private static boolean isDrained(final NodeClient client, final NodeId id) throws IOException {
        return capacities(client).getOrDefault(id.digest(), StoreLedger.LOST) == StoreLedger.DRAINED;
    }

    /** Fails if the other nodes cannot store all copies. */
    private void requireRoom(final NodeReport status, final NodeId id, final Map<Digest, Long> capacities) {
        final NodeReport.Store store = status.store();
        if (store == null || store.frames() == null) {
            throw new CommandFailure("the node has not read the ledger yet. Try again");
        }
        final int copies = store.copies();
        final long bytes = store.frames() * LatticeFrame.LENGTH;
        final List<Long> others = status.nodes().stream()
                .filter(each -> each.state() == Member.State.ALIVE || each.state() == Member.State.SUSPECTED)
                .map(NodeReport.Node::node)
                .filter(each -> !each.equals(id))
                .map(each -> capacities.getOrDefault(each.digest(), 0L))
                .filter(capacity -> capacity > 0)
                .toList();
        if (others.size() < copies) {
            throw new CommandFailure(drained + ": must keep its frames, because they need " + copies
                    + " other nodes, and only " + others.size()
                    + " run. Start another one: venation node start --store --join FILE");
        }
        final long room = others.stream()
                .mapToLong(capacity -> Math.min(bytes, capacity / 10 * 9))
                .sum();
        if (room < copies * bytes) {
            throw new CommandFailure(drained + ": must keep its frames, because the other nodes lack "
                    + Amount.of(copies * bytes - room)
                    + ". Add a node, or free space: venation store rm, then venation store sweep");
        }
    }

    /** Waits until the node has no shard, and has freed all frames. */
    private void await(final NodeClient client, final NodeId id) throws IOException {
        long left = bytes(shards(client, id));
        final long total = left;
        try (Progress progress = Progress.of(Console.of(spec), "moved", total, json)) {
            List<NodeReport.Shard> shards = shards(client, id);
            while (!shards.isEmpty() || frameCount(client, id) > 0) {
                if (!isDrained(client, id)) {
                    throw new CommandFailure(drained + ": another command has cancelled this, or removed the node");
                }
                left = Math.min(left, bytes(shards));
                progress.accept(total - left);
                Signals.pause(PAUSE_NS);
                shards = shards(client, id);
            }
        }
    }

    /** Returns the shards that a node stores, or will store. */
    private static List<NodeReport.Shard> shards(final NodeClient client, final NodeId id) throws IOException {
        return NodeReport.of(client).store().shards().stream()
                .filter(shard -> shard.holders().contains(id) || id.equals(shard.joining()))
                .toList();
    }

    /** Returns how many frames a node has on its disk. After a recovery of the ledger, it can be the only one with some of them. */
    private static long frameCount(final NodeClient client, final NodeId id) throws IOException {
        return NodeReport.of(client).withId(id).map(NodeReport.Node::frames).orElse(0L);
    }

    private static long bytes(final List<NodeReport.Shard> shards) {
        return shards.stream()
                .mapToLong(shard -> shard.frames() == null ? 0 : shard.frames() * LatticeFrame.LENGTH)
                .sum();
    }
}
