package io.venation.cli.internal.trial;

import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.StatusJson;
import io.venation.frame.LatticeFrame;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.StateProof;
import io.venation.metrics.Metric;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import tools.jackson.jr.ob.JSON;

/** Runs the commands of {@code venation try network}. The nodes of a ledger also form a store. One thread. */
public final class NetworkTrial extends LedgerTrial {
    /** Nodes that should store each frame. */
    public static final int COPY_COUNT = 3;
    /** After this time, other nodes get copies of the frames of a lost one. */
    private static final String GRACE = "5s";

    private final ToIntFunction<String[]> commands;
    private int fileCount;

    /**
     * Creates the directories of the nodes.
     *
     * @param count   of nodes, at least {@link #COPY_COUNT}.
     * @param port    first port of all nodes; 0 for any.
     * @param isQuiet whether to print nothing.
     * @param commands runs another command of {@code venation}, which prints its result, and returns its exit code.
     */
    public NetworkTrial(
            final Console console,
            final int count,
            final int port,
            final boolean isQuiet,
            final ToIntFunction<String[]> commands)
            throws IOException {
        super(console, count, port, isQuiet);
        this.commands = commands;
    }

    @Override
    String[] options() {
        return new String[] {"--store", "--grace", GRACE, "--members", "manual"};
    }

    @Override
    public void start() throws IOException {
        startLedger();
        awaitCopies();
        print("%d nodes, %d copies of every frame. %s"
                .formatted(nodes().size(), COPY_COUNT, nodes().getFirst().page()));
    }

    @Override
    public Map.Entry<String, Integer> work() {
        return Map.entry("files", fileCount);
    }

    @Override
    public String audit(final long seed, final Duration duration) throws IOException {
        final NetworkAudit audit = new NetworkAudit(this, seed);
        final String failure = audit.run(duration);
        fileCount = audit.fileCount();
        return failure;
    }

    /** Waits until each frame is on enough nodes that run. */
    void awaitCopies() throws IOException {
        await("each frame has " + COPY_COUNT + " copies", () -> {
            final Set<Digest> running = new HashSet<>();
            for (final TriedNode node : running()) {
                running.add(id(node).digest());
            }
            return storeState(false).map().shards().stream()
                    .allMatch(shard -> !shard.isChanging()
                            && shard.holders().size() == COPY_COUNT
                            && running.containsAll(shard.holders()));
        });
    }

    /**
     * Returns the shard map and the latest sweep.
     *
     * @param isLatest whether the result must contain all earlier commands.
     */
    State storeState(final boolean isLatest) throws IOException {
        final NodeClient client = first().client();
        final StateProof proof = client.state(isLatest);
        return StoreLedger.read(new CertifiedMap(proof.state(), client::frame)::get, null);
    }

    @Override
    String commandNames() {
        return "put, get, name, damage, kill, start, stop, cont, cut, heal or quit";
    }

    @Override
    String otherRemedy() {
        return "";
    }

    @Override
    boolean run(final String name, final String argument) throws IOException {
        final String[] words = words(argument);
        switch (name) {
            case "put" -> {
                require(words.length > 0, "put: add a file or directory");
                onStore("store", "put", argument.strip());
            }
            case "get" -> {
                require(words.length == 2, "get: add a stored object, and a new file or directory");
                onStore("store", "get", words[0], words[1]);
            }
            case "name" -> {
                require(words.length == 2, "name: add a file or directory, and a name for it");
                if (onStore("snapshot", "create", words[1], words[0]) == VenationMain.EXIT_OK) {
                    print(nodes().getFirst().page().replace("127.0.0.1", words[1] + ".localhost"));
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Runs a command on the store, as a user does. Returns its exit code. */
    private int onStore(final String... words) {
        final TriedNode node = first();
        return commands.applyAsInt(Stream.concat(
                        Arrays.stream(words),
                        Stream.of(
                                "--store",
                                address(node),
                                "--dir",
                                node.directory().path().toString()))
                .toArray(String[]::new));
    }

    @Override
    void kill(final TriedNode node) throws IOException {
        final long frameCount = frameCount(node, Metric.STORE_FRAMES);
        killMember(node);
        print("node " + node.number() + " had copies of " + Amount.frames(frameCount));
        require(running().size() >= COPY_COUNT, "too few nodes run for " + COPY_COUNT + " copies. Start one of them");
        final long startNs = System.nanoTime();
        final long before = receivedCount();
        awaitCopies();
        print("%d copies again after %.0f s, %s moved (grace period here: %s)"
                .formatted(
                        COPY_COUNT,
                        (System.nanoTime() - startNs) / 1e9,
                        Amount.of((receivedCount() - before) * LatticeFrame.LENGTH),
                        GRACE));
    }

    static long frameCount(final TriedNode node, final Metric metric) throws IOException {
        return (long) StatusJson.sum(JSON.std.mapFrom(node.client().status()), metric);
    }

    /** Returns how many frames the running nodes have copied from others. */
    private long receivedCount() throws IOException {
        long count = 0;
        for (final TriedNode node : running()) {
            count += frameCount(node, Metric.STORE_COPIED_FRAMES_TOTAL);
        }
        return count;
    }
}
