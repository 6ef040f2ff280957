package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.ProcessorTimes;
import io.venation.bench.internal.measure.Rounds;
import io.venation.bench.internal.measure.ThreadTable;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.internal.process.Console;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.tuning.internal.SocketBuffers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Measures the rate of an unchanged Aeron application between two sites, with a link and with Aeron Archive. Each turn has new
 * processes and files, so the other system takes no processor time. One thread.
 */
final class BridgeRate {
    private static final String ARCHIVE = "peer:aeron-archive";
    private static final String COST = "ns/message";
    private static final int LENGTH = Payload.TYPICAL_LENGTH;
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    /** The terms and counters of all drivers fit in this. */
    private static final long MEMORY_BYTES = 1L << 30;
    /** Aeron's header and alignment make 160 bytes of a message, and both sites store them. */
    private static final int STORED_LENGTH = 2 * 160;
    /** An archive needs free space for its next segment. */
    private static final long SPARE_BYTES = 512L << 20;

    private static final int FIRST_BURST_COUNT = 10_000;
    private static final int WARM_UP_BURSTS = 4;

    private final BridgePath path;
    private final int windowLength;
    private final Plan plan;
    /** The most messages that a turn measures. */
    private final long countLimit;

    private final long warmUpCountLimit;
    private final RatioTable figures = new RatioTable();
    /** Mean time for a message, by variant and thread. */
    private final Map<String, Map<String, Double>> threads = new LinkedHashMap<>();

    /** Takes the window of Aeron Archive in bytes, or null for that of the path. */
    BridgeRate(final BridgePath path, final Integer windowLength, final Plan plan) {
        this.path = path;
        this.windowLength = windowLength == null ? path.windowLength() : windowLength;
        this.plan = plan.longer(25, 3);
        countLimit = Math.min(2 * plan.byteLimit(), path.capacityBytes(this.plan.turnNs())) / LENGTH;
        warmUpCountLimit = Math.min(4 * plan.byteLimit(), path.capacityBytes(this.plan.warmUpNs())) / LENGTH;
    }

    /** Prints the figures, or why this machine cannot measure them. */
    void measure(final BenchOutput output, final Console console) throws IOException, InterruptedException {
        final Path emulator = path.prepare(plan.folder(), unavailabilityCause(), console);
        if (emulator == null) {
            return;
        }
        Rounds.run(0, plan.rounds(), round -> {
            turn(RatioTable.VENATION, emulator, round + 1);
            turn(ARCHIVE, emulator, round + 1);
        });
        print(output);
    }

    private String unavailabilityCause() throws IOException {
        if (path.unavailabilityCause() != null) {
            return null; // the path reports it
        }
        final long diskBytes = (warmUpCountLimit + countLimit) * STORED_LENGTH + SPARE_BYTES;
        if (Files.getFileStore(plan.folder()).getUsableSpace() < diskBytes) {
            return "it needs " + (diskBytes >> 20) + " MiB of free space. Lower --mib, or choose another --dir";
        }
        if (Files.getFileStore(SHARED_MEMORY).getUsableSpace() < MEMORY_BYTES) {
            return "it needs " + (MEMORY_BYTES >> 20) + " MiB in " + SHARED_MEMORY
                    + ". Enlarge it (containers: --shm-size 2g)";
        }
        return SocketBuffers.grantedReceiveBytes(windowLength) < windowLength
                ? "the window of Aeron Archive needs a larger socket buffer. Run: sysctl -w net.core.rmem_max="
                        + 2 * windowLength
                : null;
    }

    private void turn(final String variant, final Path emulator, final int seed)
            throws IOException, InterruptedException {
        try (ProcessDirectory disk = ProcessDirectory.create(plan.folder());
                ProcessDirectory memory = ProcessDirectory.create(SHARED_MEMORY);
                EmulatedLine line = path.open(emulator, disk.path(), seed)) {
            final ApplicationSites sites = new ApplicationSites(line, disk.path(), memory.path());
            if (variant.equals(ARCHIVE)) {
                sites.startArchives(windowLength, path.roundTripNs());
            } else {
                sites.startLink();
            }
            final long count = countFor(warmUp(sites), plan.turnNs(), countLimit);
            Machine.settle();
            final ProcessorTimes times = sites.processorTimes();
            add(variant, count, sites.move(count), times);
            sites.move(1); // fails if a surplus message follows the measured ones
        } finally {
            ProcessDirectory.deleteDead(SHARED_MEMORY); // the drivers of ended commands
        }
    }

    /** Sends bursts, with pauses in which the compilers get the cores. Returns the messages per second of the last one. */
    private double warmUp(final ApplicationSites sites) throws IOException, InterruptedException {
        double rate = FIRST_BURST_COUNT / sites.move(FIRST_BURST_COUNT);
        final long burstNs = plan.warmUpNs() / WARM_UP_BURSTS;
        final long burstLimit = warmUpCountLimit / WARM_UP_BURSTS;
        final long startNs = System.nanoTime();
        long sent = 0;
        while (System.nanoTime() - startNs < plan.warmUpNs() && sent + burstLimit <= warmUpCountLimit) {
            final long count = countFor(rate, burstNs, burstLimit);
            rate = count / sites.move(count);
            sent += count;
            TimeUnit.NANOSECONDS.sleep(burstNs / 5);
        }
        return rate;
    }

    /** The disk takes what the network cannot, so a publisher that ran for a fixed time would leave a long backlog. */
    private static long countFor(final double rate, final long durationNs, final long limit) {
        return Math.clamp((long) (rate * durationNs / 1e9), 1, limit);
    }

    private void add(final String variant, final long count, final double seconds, final ProcessorTimes times)
            throws IOException {
        times.sample();
        final double processorSeconds = times.seconds();
        final double rate = count / seconds;
        figures.add(path.name(), LENGTH, variant, rate, RatioTable.RATE);
        if (path.wan() != null) {
            figures.add(
                    path.name() + "-share",
                    LENGTH,
                    variant,
                    100 * rate * LENGTH / path.wan().bytesPerSecond(),
                    "% of the path");
        }
        figures.add(path.name() + "-cpu", LENGTH, variant, 1e9 * processorSeconds / count, COST);
        figures.add(path.name() + "-machine", LENGTH, variant, 1e9 * times.machineSeconds() / count, COST);
        final Map<String, Double> costs = threads.computeIfAbsent(variant, _ -> new TreeMap<>());
        times.threadSeconds(processorSeconds)
                .forEach((thread, used) -> costs.merge(thread, 1e9 * used / count / plan.rounds(), Double::sum));
    }

    private void print(final BenchOutput output) throws IOException {
        final String setting = path + ", fsync at both sites on "
                + Files.getFileStore(plan.folder()).type() + ". Aeron Archive has a window of " + windowLength
                + " bytes, and no encryption";
        figures.print(output, setting);
        threads.forEach((variant, costs) -> {
            record Row(int messageBytes, String setting, String unit, Map<String, Double> threads) {}
            output.row(path.name() + "-threads", variant, new Row(LENGTH, setting, COST, costs));
            output.line("%s-threads of %s", path.name(), variant);
            ThreadTable.print(output, costs, COST);
        });
    }
}
