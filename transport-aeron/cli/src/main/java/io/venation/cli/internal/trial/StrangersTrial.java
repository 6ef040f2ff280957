package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the commands of {@code venation try strangers} on real processes. One thread. */
public final class StrangersTrial extends LedgerTrial {
    /** With fewer members, none may lie. */
    public static final int FEWEST = 4;

    /** Creates the directories of the nodes, see {@link LedgerTrial}. */
    public StrangersTrial(final Console console, final int count, final int port, final boolean isQuiet)
            throws IOException {
        super(console, count, port, isQuiet);
    }

    @Override
    Epoch.Trust trust() {
        return Epoch.Trust.NOBODY;
    }

    /** Returns how many members may lie. */
    private int liarLimit() {
        return (nodes().size() - 1) / 3;
    }

    @Override
    int memberCount() {
        return 3 * liarLimit() + 1;
    }

    /** Returns whether a node can replace a member that lies. */
    private boolean hasSpare() {
        return nodes().size() > memberCount();
    }

    @Override
    String[] options() {
        return hasSpare() ? new String[] {"--ledger"} : super.options();
    }

    @Override
    public void start() throws IOException {
        startLedger();
        print("%d nodes, %s of them may lie. %s"
                .formatted(
                        nodes().size(),
                        liarLimit() == 1 ? "one" : String.valueOf(liarLimit()),
                        nodes().getFirst().page()));
    }

    @Override
    String commandNames() {
        return "put, get, delete, lie, damage, kill, start, stop, cont, cut, heal or quit";
    }

    @Override
    String otherRemedy() {
        return "";
    }

    @Override
    String newLeader(final TriedNode observer) {
        return "";
    }

    @Override
    boolean run(final String name, final String argument) throws IOException {
        return switch (name) {
            case "lie" -> {
                final TriedNode liar = node(argument.strip());
                require(liar.isRunning(), "node " + liar.number() + " does not run");
                require(
                        liar.isLiar()
                                || nodes().stream().filter(TriedNode::isLiar).count() < liarLimit(),
                        "lie: no other node may lie");
                lie(liar);
                printProof(liar);
                if (hasSpare()) {
                    printReplacement(liar);
                }
                yield true;
            }
            case "members", "recover" -> false;
            default -> super.run(name, argument);
        };
    }

    @Override
    void submit(final byte... command) throws IOException {
        final NodeClient.Submission submission = first().client().submitCertified(command);
        print("height %d, signed by %d of %d, %.0f ms"
                .formatted(
                        submission.outcome().height(),
                        submission
                                .outcome()
                                .receipt()
                                .certificate()
                                .signatures()
                                .size(),
                        memberCount(),
                        submission.durationNs() / 1e6));
    }

    private void lie(final TriedNode node) throws IOException {
        countFault();
        node.lie();
        print("node " + node.number() + " now sends each peer something else");
    }

    /** Writes until another node can prove the lies, and copies the proof. */
    private void printProof(final TriedNode liar) throws IOException {
        await("a node has proof against node " + liar.number(), () -> {
            for (final TriedNode node : running()) {
                submitNothing(node);
                final String lie = node.isLiar() ? null : lies(node).get(liar.id());
                if (lie != null) {
                    final int end = lie.indexOf(", ");
                    final Path file = directory().resolve(liar.number() + ".evidence");
                    Files.copy(Path.of(lie.substring(end + 2)), file, StandardCopyOption.REPLACE_EXISTING);
                    print("node %d has proof against node %d: %s, %s"
                            .formatted(node.number(), liar.number(), lie.substring(0, end), file));
                    return true;
                }
            }
            return false;
        });
    }

    /** Waits until the other members have replaced a liar. */
    private void printReplacement(final TriedNode liar) throws IOException {
        final long startNs = System.nanoTime();
        final Digest id = id(liar).digest();
        final TriedNode observer = running().stream()
                .filter(node -> !node.isLiar())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no honest node runs. Start one of them"));
        await(
                "other nodes have replaced node " + liar.number(),
                () -> !epoch(observer).members().contains(id));
        print("node %d was replaced after %.1f s; %s"
                .formatted(liar.number(), (System.nanoTime() - startNs) / 1e9, keepers(observer)));
    }

    /** Returns the lies that a node can prove, by id of the liar. */
    private static Map<String, String> lies(final TriedNode node) throws IOException {
        final Map<String, String> lies = new HashMap<>();
        for (final NodeReport.Node each : node.status().nodes()) {
            if (each.lie() != null) {
                lies.put(each.node().toString(), each.lie());
            }
        }
        return lies;
    }

    private TriedNode liar(final long seed) {
        return nodes().get(Math.floorMod(seed, memberCount()));
    }

    /** A member with a damaged disk counts as faulty, so no other one may lie before. */
    @Override
    void afterDiskFaults(final long seed) throws IOException {
        lie(liar(seed));
    }

    /** Lets one node lie from the end of the disk faults on. */
    @Override
    public String audit(final long seed, final Duration duration) throws IOException {
        final TriedNode liar = liar(seed);
        final String failure = super.audit(seed, duration);
        if (failure != null) {
            return failure;
        }
        printProof(liar);
        for (final TriedNode node : nodes()) {
            if (!List.of(liar.id()).containsAll(lies(node).keySet())) {
                return "node " + node.number() + " has evidence against an honest node";
            }
        }
        return null;
    }
}
