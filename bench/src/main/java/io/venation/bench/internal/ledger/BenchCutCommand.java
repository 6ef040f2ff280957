package io.venation.bench.internal.ledger;

import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Rounds;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.cli.CutNetwork;
import io.venation.cli.Interruption;
import io.venation.host.ClusterLedger;
import io.venation.host.Invitation;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.ledger.Ledger;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.ProvisionalWrites;
import io.venation.nativehash.ProcessDirectory;
import io.venation.security.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures how fast a ledger merges provisional writes: {@code venation bench cut}. */
@Command(
        name = "cut",
        description = "Measure how fast a ledger merges provisional writes after a cut.",
        footer = {
            "",
            "Three nodes keep a map. In each round, a fourth one is cut off, and changes random entries. Then the line works again. The result"
                    + " is the time until the ledger has merged all changes, the time until the fourth node has copied the merged map, and the longest"
                    + " time of another write in the meantime.",
            "",
            "Example:",
            "  venation bench cut --entries 10000 --writes 100 --rounds 1"
        })
public final class BenchCutCommand extends RoundsCommand {
    private static final int MEMBER_COUNT = 3;
    private static final int UDP_PORTS = 5;
    private static final int KEY_LENGTH = 16;
    private static final long POLL_MS = 2;
    private static final long BEFORE_NS = TimeUnit.SECONDS.toNanos(3);
    /** The last provisional write changes this entry. The ledger merges the writes in their order. */
    private static final byte[] LAST_KEY = {1};

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the nodes (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--entries",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Entries of the map (default ${DEFAULT-VALUE}).")
    private int entryCount;

    @Option(
            names = "--writes",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Provisional writes in each round, up to " + ProvisionalWrites.LIMIT
                    + " (default ${DEFAULT-VALUE}).")
    private int writeCount;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<VenationNode> nodes = new ArrayList<>();
    /** Longest time of a {@link #write}. */
    private double longestMs;

    /** Called by picocli. */
    public BenchCutCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        if (entryCount < 1 || writeCount < 1 || rounds < 1) {
            throw new ParameterException(spec.commandLine(), "--entries, --writes and --rounds must be at least 1");
        }
        if (writeCount > ProvisionalWrites.LIMIT) {
            throw new ParameterException(
                    spec.commandLine(), "--writes=" + writeCount + ": must be at most " + ProvisionalWrites.LIMIT);
        }
        output.line("%s", Machine.describe());
        output.line("Aeron Cluster: %s", Datagrams.describe(Datagrams.CLUSTER_MTU, "encrypted"));
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(directory);
                CutNetwork network = new CutNetwork(MEMBER_COUNT + 1, 0, UDP_PORTS)) {
            try {
                start(folder.path(), network);
                fill();
                Rounds.run(0, rounds, _ -> {
                    final Row row = measure(network);
                    output.row("cut", null, row);
                    output.line(
                            "%,d writes merged after %.2f s, copied to their writer after %.2f s; longest other write %.0f ms, before %.0f ms",
                            writeCount,
                            row.mergedS,
                            row.copiedS,
                            row.longestMs,
                            row.longestBeforeMs);
                });
            } finally {
                CloseHelper.quietCloseAll(nodes);
            }
        }
    }

    private void start(final Path folder, final CutNetwork network) throws IOException, InterruptedException {
        for (int number = 1; number <= MEMBER_COUNT + 1; number++) {
            final Path path = folder.resolve(String.valueOf(number));
            nodes.add(VenationNode.launch(new NodeContext(NodeDirectory.withoutPassword(path))
                    .listen(network.listen(number))
                    .address(network.address(number))
                    .invitation(
                            nodes.isEmpty()
                                    ? null
                                    : Invitation.parse(nodes.getFirst()
                                            .invite(TimeUnit.HOURS.toMillis(1))
                                            .line()))
                    .ledger(OrderedMap::new)
                    .onError(Throwable::printStackTrace)));
        }
        final List<NodeId> members =
                nodes.subList(0, MEMBER_COUNT).stream().map(VenationNode::id).toList();
        nodes.getFirst().ledger().replaceMembers(members);
        await(() ->
                nodes.stream().allMatch(node -> node.ledger().epoch().members().size() == MEMBER_COUNT));
    }

    private static void await(final BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Interruption.require();
            Thread.sleep(POLL_MS);
        }
    }

    private static byte[] key(final int number) {
        return ByteBuffer.allocate(KEY_LENGTH)
                .putLong(
                        new SplittableRandom(number).nextLong() | Long.MIN_VALUE) // keys that begin with 0 are reserved
                .putLong(number)
                .array();
    }

    private byte[] value() {
        return ByteBuffer.allocate(KEY_LENGTH).putLong(random.nextLong()).array();
    }

    private void fill() throws InterruptedException {
        final ClusterLedger ledger = nodes.getFirst().ledger();
        final Semaphore answers = new Semaphore(0);
        for (int i = 0; i < entryCount; i++) {
            final UnsafeBuffer command = new UnsafeBuffer(OrderedMap.put(key(i), value()));
            while (ledger.submit(command, 0, command.capacity(), false, outcome -> answers.release())
                    == Ledger.BACK_PRESSURED) {
                Interruption.require();
                Thread.sleep(POLL_MS);
            }
        }
        answers.acquire(entryCount);
        final long height = ledger.state().height();
        await(() -> nodes.getLast().ledger().state().height() >= height
                && nodes.getLast().ledger().hasLatestState());
    }

    private record Row(
            int entries, int writes, double mergedS, double copiedS, double longestMs, double longestBeforeMs) {}

    private Row measure(final CutNetwork network) throws InterruptedException {
        final ClusterLedger writer = nodes.getLast().ledger();
        network.cut(List.of(MEMBER_COUNT + 1), List.of(1, 2, MEMBER_COUNT));
        final List<CompletableFuture<Integer>> writes = new ArrayList<>();
        for (int i = 1; i < writeCount; i++) {
            writes.add(writer.putProvisional(key(random.nextInt(entryCount)), value()));
        }
        final byte[] last = value();
        writes.add(writer.putProvisional(LAST_KEY, last));
        writes.forEach(CompletableFuture::join);

        longestMs = 0;
        final long cutNs = System.nanoTime();
        while (System.nanoTime() - cutNs < BEFORE_NS) {
            writeRandom();
        }
        final double beforeMs = longestMs;

        longestMs = 0;
        final long startNs = System.nanoTime();
        network.heal();
        while (write(OrderedMap.putIfValue(LAST_KEY, last, last)) != OrderedMap.DONE) {
            writeRandom();
        }
        final long mergedNs = System.nanoTime();
        while (writer.provisionalCount() > 0) {
            writeRandom();
        }

        final double copiedS = (System.nanoTime() - startNs) / 1e9;
        return new Row(entryCount, writeCount, (mergedNs - startNs) / 1e9, copiedS, longestMs, beforeMs);
    }

    private void writeRandom() throws InterruptedException {
        write(OrderedMap.put(key(random.nextInt(entryCount)), value()));
    }

    /** Submits a command through a member, and waits for its result. */
    private int write(final byte... command) throws InterruptedException {
        Interruption.require();
        final long startNs = System.nanoTime();
        final CompletableFuture<Outcome> answer = new CompletableFuture<>();
        nodes.getFirst().ledger().submit(new UnsafeBuffer(command), 0, command.length, false, answer::complete);
        final int result = answer.join().result()[0];
        longestMs = Math.max(longestMs, (System.nanoTime() - startNs) / 1e6);
        return result;
    }
}
