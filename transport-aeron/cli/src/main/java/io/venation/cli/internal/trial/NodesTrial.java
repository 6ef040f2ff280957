package io.venation.cli.internal.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cli.internal.command.node.NodeTellCommand;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient.Delivery;
import io.venation.host.internal.DeliveryProof;
import io.venation.overlay.Member;
import io.venation.security.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Runs the commands of {@code venation try nodes} on real processes. One thread. */
public final class NodesTrial extends Trial {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int TELL_MS = 5_000;

    private int tellCount;

    /**
     * Creates the directories of the nodes.
     *
     * @param count     of nodes.
     * @param firstPort port of node 1; 0 lets the system choose all ports.
     * @param isQuiet   whether to print nothing.
     */
    public NodesTrial(final Console console, final int count, final int firstPort, final boolean isQuiet)
            throws IOException {
        super(console, isQuiet, new CutNetwork(count, firstPort, 0), count);
    }

    @Override
    public Map.Entry<String, Integer> work() {
        return Map.entry("messages", tellCount);
    }

    @Override
    public void start() throws IOException {
        final long startNs = System.nanoTime();
        startAll();
        awaitAllAlive();
        print("%d nodes run on this machine, the first at %s, and know each other after %.1f s. %s"
                .formatted(
                        nodes().size(),
                        address(nodes().getFirst()),
                        (System.nanoTime() - startNs) / 1e9,
                        nodes().getFirst().page()));
    }

    @Override
    public String audit(final long seed, final Duration duration) throws IOException {
        return new NodesAudit(this, seed).run(duration);
    }

    /** Waits until each node knows that all are alive. */
    void awaitAllAlive() throws IOException {
        await(
                nodes(),
                known -> known.stream()
                                .filter(node -> node.state() == Member.State.ALIVE)
                                .count()
                        == nodes().size(),
                "all nodes are alive");
    }

    /** Waits until the nodes that each observer knows have a property. */
    private void await(
            final List<TriedNode> observers, final Predicate<List<NodeReport.Node>> property, final String description)
            throws IOException {
        await("all running nodes see that " + description, PATIENCE_NS, () -> {
            for (final TriedNode node : observers) {
                if (!property.test(node.status().nodes())) {
                    return false;
                }
            }
            return true;
        });
    }

    @Override
    String commandNames() {
        return "tell, kill, start, stop, cont, cut, heal or quit";
    }

    @Override
    boolean run(final String name, final String argument) throws IOException {
        if (name.equals("tell")) {
            tell(argument);
            return true;
        }
        return false;
    }

    private void tell(final String text) throws IOException {
        if (text.isEmpty() || running().isEmpty()) {
            throw new IllegalArgumentException(text.isEmpty() ? "tell: add a text" : "no node runs");
        }
        final Delivery delivery = tell(running().getFirst(), text, TELL_MS);
        final Path proof = proof(text);
        Files.write(proof, new DeliveryProof(delivery.certificate(), text.getBytes(UTF_8)).toBytes());
        print(NodeTellCommand.describe(delivery) + "; proof: " + proof);
    }

    Delivery tell(final TriedNode from, final String text, final int deadlineMs) throws IOException {
        tellCount++;
        return from.tell(text.getBytes(UTF_8), deadlineMs);
    }

    @Override
    void kill(final TriedNode node) throws IOException {
        killNow(node);
        final long startNs = System.nanoTime();
        final NodeId id = NodeId.parse(node.id());
        await(
                running(),
                known ->
                        known.stream().anyMatch(other -> id.equals(other.node()) && other.state() == Member.State.GONE),
                "node " + node.number() + " is gone");
        print("node %d is gone; all other nodes know it after %.1f s"
                .formatted(node.number(), (System.nanoTime() - startNs) / 1e9));
    }
}
