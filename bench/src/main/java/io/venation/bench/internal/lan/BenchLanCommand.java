package io.venation.bench.internal.lan;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.ClassCaches;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.message.ClassPath;
import io.venation.bench.internal.message.LoneLatency;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures encrypted transfers with the packets of Ethernet: {@code venation bench lan}. */
@Command(
        name = "lan",
        description = "Compare encrypted transfers on a virtual Ethernet with TLS over TCP and plain Aeron.",
        footer = {
            "",
            "Variants (all except lone need Linux and root):",
            "  send    a file, and TLS over TCP",
            "  link    a new sink that catches up, and TLS over TCP",
            "  sync    snapshot sync into a new store, and TLS over TCP",
            "  stream  an embedded stream, and Aeron without encryption and hashes",
            "  lone    time of a lone message to replicated=1, and that of an fsync",
            "",
            "Example:",
            "  sudo ./venation bench lan --variants send,link --mb 1000"
        })
public final class BenchLanCommand extends RoundsCommand {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    /** Receipts and indexes make a journal or a store longer than its data. */
    private static final double SPACE_FACTOR = 1.05;

    private enum Variant {
        SEND,
        LINK,
        SYNC,
        STREAM,
        LONE;

        /** Returns how many copies of the data exist at one time. */
        int copyCount(final int buildCount) {
            return switch (this) {
                case SEND -> 2;
                case LINK, SYNC -> 2 + buildCount;
                case STREAM, LONE -> 0;
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--variants",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "send,link,sync,stream,lone",
            description = "Variants to run (default: all).")
    private List<Variant> variants;

    @Option(
            names = "--mb",
            paramLabel = "N",
            defaultValue = "4000",
            description = "Length of a transfer (default ${DEFAULT-VALUE} MB).")
    private int megabytes;

    @Option(
            names = "--no-offloads",
            description = "Switch off segmentation, checksums and the other offloads of both interfaces.")
    private boolean lacksOffloads;

    @Option(
            names = "--lone",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Messages in a round of lone (default ${DEFAULT-VALUE}).")
    private int loneCount;

    @Option(
            names = "--other-build",
            paramLabel = "DIR",
            description = "Also run all variants except lone with another build, whose lib is this folder.")
    private Path otherLib;

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the transferred files (default: /dev/shm).")
    private Path directory = SHARED_MEMORY;

    @Option(
            names = "--disk",
            paramLabel = "DIR",
            description = "Folder for the journals of lone and for a helper program (default: the temporary folder).")
    private Path disk = Path.of(System.getProperty("java.io.tmpdir"));

    private final List<Build> builds = new ArrayList<>();

    /** Called by picocli. */
    public BenchLanCommand() {
        super(3);
    }

    @Override
    protected void run() throws IOException, InterruptedException, ExecutionException {
        checkOptions();
        builds.add(Build.current());
        if (otherLib != null) {
            builds.add(Build.other(otherLib));
        }
        for (final Variant variant : variants) {
            if (variant != Variant.LONE) {
                checkMachine(variant);
            }
        }
        output.line("%s, %s", Machine.describe(), Machine.kernels());
        Interruption.defer();
        if (builds.getFirst().launcher() != null) {
            ClassCaches.await(
                    Console.of(spec), builds.stream().map(Build::launcher).toList());
        }
        for (final Variant variant : variants) {
            try (ProcessDirectory folder = ProcessDirectory.create(disk.toRealPath())) {
                if (variant == Variant.LONE) {
                    LoneLatency.measure(folder.path(), rounds, loneCount, output);
                } else {
                    compare(variant, folder.path());
                }
            } finally {
                ProcessDirectory.deleteDead(SHARED_MEMORY); // the drivers of ended processes
            }
        }
    }

    private void compare(final Variant variant, final Path folder) throws IOException, InterruptedException {
        final Comparison comparison = new Comparison(variant.toString(), byteCount());
        try (ProcessDirectory data = ProcessDirectory.create(directory.toRealPath());
                EmulatedLine line = EmulatedLine.startEthernet(EmulatedLine.compile(folder), folder, !lacksOffloads)) {
            comparison.run(transfers(variant, new Lan(line, data.path(), byteCount())), rounds);
        }
        comparison.print(
                output,
                variant + ": veth, MTU " + EmulatedLine.ETHERNET_MTU + ", offloads " + (lacksOffloads ? "off" : "on")
                        + (variant == Variant.STREAM
                                ? ", encrypted except for the peers"
                                : ", encrypted, files on "
                                        + Files.getFileStore(directory).type())
                        + (otherLib == null ? "" : ". Other build: " + otherLib));
    }

    private Map<String, Transfer> transfers(final Variant variant, final Lan lan)
            throws IOException, InterruptedException {
        final Map<String, Transfer> transfers = new LinkedHashMap<>();
        for (final Build build : builds) {
            transfers.put(
                    build.name(),
                    switch (variant) {
                        case SEND -> new SendTransfer(lan, build);
                        case LINK -> new LinkTransfer(lan, build);
                        case SYNC -> new SyncTransfer(lan, build);
                        case STREAM -> new StreamTransfer(lan, build, StreamProcess.Kind.VENATION);
                        case LONE -> throw new IllegalArgumentException("variant=" + variant);
                    });
        }
        if (variant == Variant.STREAM) {
            transfers.put("peer:aeron", new StreamTransfer(lan, builds.getFirst(), StreamProcess.Kind.AERON));
            transfers.put(
                    "peer:aeron-tuned", new StreamTransfer(lan, builds.getFirst(), StreamProcess.Kind.AERON_TUNED));
        } else {
            transfers.put("peer:tls", new TlsTransfer(lan));
        }
        return transfers;
    }

    private long byteCount() {
        return megabytes * 1_000_000L;
    }

    private void checkMachine(final Variant variant) throws IOException {
        final String cause = EmulatedLine.ethernetUnavailabilityCause();
        Check.that(cause == null, cause);
        require(Files.isDirectory(directory), "--dir=" + directory + ": must be an existing folder");
        if (variant != Variant.STREAM) {
            for (final String program : TlsTransfer.PROGRAMS) {
                Check.that(
                        EmulatedLine.isCommand(program),
                        program + " is missing: install it (Debian: apt install " + program + ")");
            }
        }
        final long neededMb = (long) (SPACE_FACTOR * megabytes * variant.copyCount(builds.size()));
        final long freeMb = freeBytes() / 1_000_000;
        Check.that(
                neededMb <= freeMb,
                directory + ": " + variant + " needs " + neededMb + " MB, but " + freeMb
                        + " MB are free. Lower --mb, or choose another --dir");
    }

    /** A file system in memory can report more free space than the machine has. */
    private long freeBytes() throws IOException {
        final FileStore store = Files.getFileStore(directory);
        if (!store.type().equals("tmpfs")) {
            return store.getUsableSpace();
        }
        return Files.readAllLines(Path.of("/proc/meminfo")).stream()
                .filter(line -> line.startsWith("MemAvailable:"))
                .mapToLong(line -> 1_024 * Long.parseLong(line.replaceAll("[^0-9]", "")))
                .reduce(store.getUsableSpace(), Math::min);
    }

    private void checkOptions() throws IOException {
        require(!variants.isEmpty(), "--variants needs at least one value");
        requireCount("--mb", megabytes, 1_000_000);
        requireCount("--rounds", rounds, 1_000);
        requireCount("--lone", loneCount, 1_000_000);
        require(Files.isDirectory(disk), "--disk=" + disk + ": must be an existing folder");
        require(
                otherLib == null || ClassPath.hasJar(otherLib, "venation"),
                "--other-build=" + otherLib
                        + ": has no venation.jar. Give lib of an installation, or transport-aeron/target/lib of a checkout");
    }

    private void requireCount(final String option, final int value, final int maximum) {
        require(value >= 1 && value <= maximum, option + "=" + value + ": must be 1.." + maximum);
    }
}
