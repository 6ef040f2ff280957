package io.venation.bench.internal.network;

import io.venation.aeron.EmbeddedDriver;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.CommandReport;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.measure.Spread;
import io.venation.cam.ShardMap;
import io.venation.cli.Interruption;
import io.venation.cli.ReservedPorts;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.nativehash.ProcessDirectory;
import io.venation.peer.StoreClient;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Compares the store of a network with a sync between two processes: {@code venation bench network}. */
@Command(
        name = "network",
        description = "Compare the store of a network with `venation snapshot sync`, on this machine.",
        footer = {
            "",
            "Five nodes run, each in a process of its own. Each round stores a new random file: by a sync from one store to "
                    + "another, by a put into the network, and by a second put. Then it reads the file through another node. "
                    + "The times are those that the commands report. Then one node is away for some time, and another one is "
                    + "lost. At the end, single frames are written, and read through a node that does not hold them."
        })
public final class BenchNetworkCommand extends RoundsCommand {
    /** The others replace a node that has been gone for this time, and for 1 s more with each 20 MiB of the file. */
    private static final long GRACE_MS = 10_000;
    /** Single frames that are written and read. */
    private static final int FRAME_COUNT = 3_000;
    /** Initial frames that the medians omit, because the JVMs are still compiling. */
    private static final int WARM_UP_COUNT = 2_500;
    /** The node through which files and frames are read. */
    private static final int READER = 1;

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the files (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--mib",
            paramLabel = "N",
            defaultValue = "1024",
            description = "Size of the file (default ${DEFAULT-VALUE} MiB).")
    private int mebibytes;

    private final SplittableRandom random = new SplittableRandom(12_288);
    private final Figures<String> seconds = new Figures<>();

    /** Called by picocli. */
    public BenchNetworkCommand() {
        super(3);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        if (mebibytes < 1 || rounds < 1) {
            throw new ParameterException(spec.commandLine(), "--mib and --rounds must be at least 1");
        }
        output.line("%s", Machine.describe());
        output.line(
                "snapshot sync and StoreClient: %s",
                Datagrams.describe(Profile.current().loopbackMtu(), "not encrypted; the nodes use TLS"));
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(directory);
                ReservedPorts ports = new ReservedPorts(0);
                StoreNodes nodes = new StoreNodes(folder.path(), ports.first(), graceMs());
                MemberProcesses server = new MemberProcesses(
                        Files.createDirectory(folder.path().resolve("server")), "io.venation.cli.VenationMain")) {
            measureFiles(folder.path(), nodes, server, ports.first());
            measureAbsence(folder.path(), nodes);
            measureFrames(folder.path(), nodes, server, ports.first());
        }
    }

    private long graceMs() {
        return GRACE_MS + mebibytes * 50L;
    }

    // ---- files

    private void measureFiles(final Path folder, final StoreNodes nodes, final MemberProcesses server, final int port)
            throws IOException, InterruptedException {
        final Path file = folder.resolve("file");
        final Path target = folder.resolve("target");
        final String source = folder.resolve("source").toString();
        final String served = "127.0.0.1:" + (port + 5);
        seconds.measure(0, rounds, round -> {
            Machine.writeRandom(file, mebibytes, random);
            final String root = Machine.venation("store", "put", file.toString(), "--store", source)
                    .root();
            if (round == 0) {
                server.start("store", "serve", "--store", source, "--listen", served);
                server.awaitReport(0, "until interrupted");
            }
            Machine.settle();
            add("snapshot sync", Machine.venation("snapshot", "sync", served, target.toString(), root));
            Machine.run("rm", "-rf", target.toString());
            Machine.settle();
            add("put", nodes.put(file));
            nodes.awaitCopies();
            final long receivedCount = nodes.receivedCount();
            add("put again", nodes.put(file));
            final long moved = nodes.receivedCount() - receivedCount;
            Check.that(moved == 0, "the second put has moved " + moved + " frames");
            add("get", nodes.run(READER, "store", "get", root, target.toString()));
            Check.that(Files.mismatch(file, target) == -1, "the file differs");
            Files.delete(target);
        });
        report("snapshot sync", null);
        report("put", "snapshot sync");
        report("put again", "put");
        report("get", "snapshot sync");
    }

    /** Prints the times of a step, and their ratios to those of another step in the same rounds. The other step can be null. */
    private void report(final String what, final String other) {
        final Figure times = seconds.get(what);
        String text =
                String.format(Locale.ROOT, "%s s, %.0f MB/s", times.spread(), mebibytes * 1.048576 / times.median());
        if (other != null) {
            text += ", " + times.over(seconds.get(other)).spread() + " x " + other;
        }
        row(what, "seconds", times.median(), "%s", text);
    }

    private void add(final String what, final CommandReport report) {
        seconds.add(what, report.seconds());
    }

    // ---- single frames

    private void measureFrames(final Path folder, final StoreNodes nodes, final MemberProcesses server, final int port)
            throws IOException, InterruptedException {
        final Path source = folder.resolve("frames");
        final double[] fetches = new double[FRAME_COUNT];
        final double[] puts = new double[FRAME_COUNT];
        final double[] gets = new double[FRAME_COUNT];
        final double[] forces = new double[FRAME_COUNT];
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment frames = arena.allocate((long) FRAME_COUNT * LatticeFrame.LENGTH, 64);
            final long digests = arena.allocate((long) FRAME_COUNT * ReceiptLayout.DIGEST_LENGTH, Long.BYTES)
                    .address();
            fillForOthers(frames, digests, nodes);
            try (MappedFrameStore store =
                    MappedFrameStore.open(source, Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE)) {
                for (int i = 0; i < FRAME_COUNT; i++) {
                    store.put(
                            frames.address() + (long) i * LatticeFrame.LENGTH,
                            LatticeFrame.LENGTH,
                            1,
                            digests + (long) i * ReceiptLayout.DIGEST_LENGTH);
                }
            }
            server.start("store", "serve", "--store", source.toString(), "--listen", "127.0.0.1:" + (port + 6));
            server.awaitReport(1, "until interrupted");
            try (EmbeddedDriver driver = EmbeddedDriver.launch();
                    StoreClient peer = new StoreClient(
                            SessionContext.of(driver.aeron(), Kernels.select()),
                            SessionEndpoint.to("127.0.0.1", port + 6, 0),
                            driver.newIdleStrategy());
                    RootedStore writer = nodes.open(0);
                    RootedStore reader = nodes.open(READER);
                    FileChannel file = FileChannel.open(
                            folder.resolve("forced"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                for (int i = 0; i < FRAME_COUNT; i++) {
                    Interruption.require();
                    final long frame = frames.address() + (long) i * LatticeFrame.LENGTH;
                    final long digest = digests + (long) i * ReceiptLayout.DIGEST_LENGTH;
                    final ByteBuffer bytes = frames.asSlice((long) i * LatticeFrame.LENGTH, LatticeFrame.LENGTH)
                            .asByteBuffer();
                    forces[i] = milliseconds(() -> {
                        file.write(bytes);
                        file.force(false);
                    });
                    puts[i] = milliseconds(() -> {
                        writer.put(frame, LatticeFrame.LENGTH, 1, digest);
                        writer.force();
                    });
                    gets[i] = milliseconds(() -> requireFound(reader, digest));
                    fetches[i] = milliseconds(() -> requireFound(peer, digest));
                }
            }
        }
        final double fetchMs = medianAfterWarmUp(fetches);
        final double forceMs = medianAfterWarmUp(forces);
        final double getMs = medianAfterWarmUp(gets);
        final double putMs = medianAfterWarmUp(puts);
        row("StoreClient fetches a frame", "ms", fetchMs, "%.2f ms", fetchMs);
        row("fsync", "ms", forceMs, "%.2f ms", forceMs);
        row("get a frame", "ms", getMs, "%.2f ms, %.2f x fetch", getMs, getMs / fetchMs);
        row(
                "put a frame",
                "ms",
                putMs,
                "%.2f ms, %.2f x (3 fetches + 2 fsyncs)",
                putMs,
                putMs / (3 * fetchMs + 2 * forceMs));
    }

    private static double medianAfterWarmUp(final double[] times) {
        return Spread.of(Arrays.copyOfRange(times, WARM_UP_COUNT, FRAME_COUNT)).median();
    }

    /** Generates random frames that the {@link #READER} will not hold, and their digests. */
    private void fillForOthers(final MemorySegment frames, final long digests, final StoreNodes nodes)
            throws IOException {
        final FrameKernels kernels = Kernels.select();
        final ShardMap map = nodes.map();
        final Digest reader = nodes.id(READER);
        for (int i = 0; i < FRAME_COUNT; i++) {
            final MemorySegment frame = frames.asSlice((long) i * LatticeFrame.LENGTH, LatticeFrame.LENGTH);
            final long digest = digests + (long) i * ReceiptLayout.DIGEST_LENGTH;
            do {
                Interruption.require();
                for (long at = 0; at < LatticeFrame.LENGTH; at += Long.BYTES) {
                    frame.set(ValueLayout.JAVA_LONG, at, random.nextLong());
                }
                kernels.digests(
                        DigestAlgorithm.BLAKE3,
                        frame.address(),
                        LatticeFrame.LENGTH,
                        1,
                        digest,
                        ReceiptLayout.DIGEST_LENGTH);
            } while (map.holders(map.shardOf(Digest.read(digest))).contains(reader));
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static double milliseconds(final Work work) throws IOException {
        final long startNs = System.nanoTime();
        work.run();
        return (System.nanoTime() - startNs) / 1e6;
    }

    private static void requireFound(final FrameSource source, final long digest) {
        Check.that(source.get(digest) != FrameSource.NOT_FOUND, "a frame is missing");
    }

    // ---- nodes that are gone

    /** The last node is away while a file is stored, and then another one is lost. */
    private void measureAbsence(final Path folder, final StoreNodes nodes) throws IOException, InterruptedException {
        final int away = StoreNodes.COUNT - 1;
        final int lost = away - 1;
        final long before = nodes.stored(away).frameCount();
        final long version = nodes.map().version();
        final Path file = folder.resolve("file");
        Machine.writeRandom(file, Math.max(1, mebibytes / 4), random);
        nodes.kill(away);
        nodes.put(file);
        nodes.restart(away);
        nodes.awaitCopies();
        Check.that(nodes.map().version() == version, "the node has not returned within the grace period");
        final StoreNodes.Stored back = nodes.stored(away);
        final double returned = (double) back.receivedCount() / (back.frameCount() - before);
        row("back within the grace period", "moved", returned, "%.3f x the frames that the node has missed", returned);
        final long lostCount = nodes.stored(lost).frameCount();
        final long receivedCount = nodes.receivedCount() - nodes.stored(lost).receivedCount();
        nodes.kill(lost);
        final long startNs = System.nanoTime();
        nodes.awaitPlan();
        final double moved = (double) (nodes.receivedCount() - receivedCount) / lostCount;
        row(
                "a lost node",
                "moved",
                moved,
                "%.3f x its frames, after %.0f s with a grace period of %d s",
                moved,
                (System.nanoTime() - startNs) / 1e9,
                graceMs() / 1_000);
    }

    // ---- report

    private void row(
            final String what, final String unit, final double value, final String text, final Object... arguments) {
        output.line("%-30s %s", what, String.format(Locale.ROOT, text, arguments));
        output.row("network", what, Map.of(unit, value));
    }
}
