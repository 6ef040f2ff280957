package io.venation.bench.internal.network;

import io.venation.bench.internal.measure.CommandReport;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.cam.ReceiptSharding;
import io.venation.cam.Shard;
import io.venation.cam.ShardLoads;
import io.venation.cam.ShardMap;
import io.venation.cam.StorageNode;
import io.venation.cam.StoreLedger;
import io.venation.cli.Interruption;
import io.venation.host.DistributedCAM;
import io.venation.host.Invitation;
import io.venation.host.NodeClient;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.ledger.CertifiedMap;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes that form one store, each in a process of its own. One thread. */
final class StoreNodes implements AutoCloseable {
    static final int COUNT = 5;
    /** Nodes that store each frame. */
    static final int COPY_COUNT = 3;

    private static final long POLL_MS = 20;
    private static final long INVITATION_MS = TimeUnit.HOURS.toMillis(1);

    private final Path folder;
    private final int port;
    private final long graceMs;
    private final MemberProcesses processes;
    /** By node: its process. */
    private final int[] numbers = new int[COUNT];

    private final boolean[] isRunning = new boolean[COUNT];

    /** Roots of the stored files. */
    private final Set<String> files = new HashSet<>();
    /** Copies of all their frames. */
    private long copyCount;

    /**
     * Starts the nodes.
     *
     * @param folder  for the nodes.
     * @param port    that is free, with the next four, at 127.0.0.2 and further addresses.
     * @param graceMs time after which others replace a node that is gone.
     */
    StoreNodes(final Path folder, final int port, final long graceMs) throws IOException, InterruptedException {
        this.folder = folder;
        this.port = port;
        this.graceMs = graceMs;
        processes = new MemberProcesses(folder, StoreNodes.class.getName());
        try {
            final String joinLine = start(0, "");
            for (int node = 1; node < COUNT; node++) {
                start(node, joinLine);
            }
            awaitPlan();
        } catch (final IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private String start(final int node, final String line) throws IOException, InterruptedException {
        processes.start(directory(node).toString(), address(node), String.valueOf(graceMs));
        numbers[node] = processes.count() - 1;
        isRunning[node] = true;
        processes.tell(numbers[node], line);
        return processes.awaitLine(numbers[node]);
    }

    /** Starts a node again that was killed. */
    void restart(final int node) throws IOException, InterruptedException {
        start(node, ""); // it remembers the network
    }

    /** Ends a node without a warning. */
    void kill(final int node) {
        processes.kill(numbers[node]);
        isRunning[node] = false;
    }

    Path directory(final int node) {
        return folder.resolve("node-" + node);
    }

    String address(final int node) {
        return MemberProcesses.host(node) + ":" + port;
    }

    private KeyDirectory keys(final int node) throws IOException {
        final NodeDirectory own = NodeDirectory.withoutPassword(directory(node));
        own.trustSelf();
        return own.keys();
    }

    Digest id(final int node) throws IOException {
        return keys(node).key().id().digest();
    }

    /** Opens the store of the network through a node. */
    DistributedCAM open(final int node) throws IOException {
        return DistributedCAM.connect(address(node), null, keys(node));
    }

    private NodeClient client(final int node) throws IOException {
        return NodeClient.connect(address(node), null, keys(node));
    }

    /**
     * Frames on the disk of a node.
     *
     * @param frameCount    number of the frames.
     * @param receivedCount number of frames that the node has copied from others since its start.
     */
    record Stored(long frameCount, long receivedCount) {}

    /** Returns the frames on the disk of a node. */
    Stored stored(final int node) throws IOException {
        try (NodeClient client = client(node)) {
            final String[] counts = client.status().split(" ");
            return new Stored(Long.parseLong(counts[0]), Long.parseLong(counts[1]));
        }
    }

    private IntStream running() {
        return IntStream.range(0, COUNT).filter(node -> isRunning[node]);
    }

    /** Returns how many frames the running nodes have copied from others since their start. */
    long receivedCount() throws IOException {
        long count = 0;
        for (final int node : running().toArray()) {
            count += stored(node).receivedCount();
        }
        return count;
    }

    /** Stores a new file through the first node, and returns the report of the command. */
    CommandReport put(final Path file) throws IOException, InterruptedException {
        final CommandReport report = run(0, "store", "put", file.toString());
        if (files.add(report.root())) {
            copyCount += COPY_COUNT * report.framesDurable();
        }
        return report;
    }

    /** Waits until the running nodes have all copies. Some arrive after the end of a put. */
    void awaitCopies() throws IOException, InterruptedException {
        long found;
        do {
            Interruption.require();
            processes.requireAlive();
            Thread.sleep(POLL_MS);
            found = 0;
            for (final int node : running().toArray()) {
                found += stored(node).frameCount();
            }
        } while (found != copyCount);
    }

    /** Waits until the running nodes are the holders of all frames, and the network plans no other changes. */
    void awaitPlan() throws IOException, InterruptedException {
        final List<StorageNode> running = new ArrayList<>();
        for (final int node : running().toArray()) {
            running.add(new StorageNode(id(node), "", Long.MAX_VALUE / COUNT));
        }
        try (NodeClient client = client(0)) {
            ShardMap map;
            do {
                Interruption.require();
                processes.requireAlive();
                Thread.sleep(POLL_MS);
                map = map(client);
            } while (map.shards().stream().anyMatch(Shard::isChanging)
                    || ReceiptSharding.plan(map, running, ShardLoads.NONE) != map);
        }
    }

    /** Returns the holders of the frames. */
    ShardMap map() throws IOException {
        try (NodeClient client = client(0)) {
            return map(client);
        }
    }

    private static ShardMap map(final NodeClient client) throws IOException {
        return StoreLedger.read(new CertifiedMap(client.state(false).state(), client::frame)::get, null)
                .map();
    }

    /** Runs a command on the store of the network through a node, and returns its report. */
    CommandReport run(final int node, final String... words) throws IOException, InterruptedException {
        return Machine.venation(Stream.concat(
                        Stream.of(words),
                        Stream.of(
                                "--store",
                                address(node),
                                "--dir",
                                directory(node).toString()))
                .toArray(String[]::new));
    }

    /**
     * Runs a node until the end of its input.
     *
     * @param args directory of the node, its address, and how long it may be gone.
     * @throws IOException if the node cannot start.
     */
    public static void main(final String[] args) throws IOException {
        final Path directory = Path.of(args[0]);
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        final String line = input.readLine();
        try (VenationNode node = VenationNode.launch(new NodeContext(NodeDirectory.withoutPassword(directory))
                .listen(args[1])
                .invitation(line.isEmpty() ? null : Invitation.parse(line))
                .store()
                .grace(Long.parseLong(args[2]))
                .chooseLedgerMembers()
                .statusFormat(status ->
                        status.stored().frameCount() + " " + status.stored().receivedCount())
                .onError(Throwable::printStackTrace))) {
            System.out.println(node.invite(INVITATION_MS).line());
            while (input.readLine() != null) {
                // the bench still runs
            }
        }
    }

    @Override
    public void close() {
        processes.close();
    }
}
