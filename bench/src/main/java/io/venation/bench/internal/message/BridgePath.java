package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.ClassCaches;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.LineSettings;
import io.venation.cli.internal.process.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Describes the network between the two sites of an application.
 *
 * @param name         of the part of the benchmark.
 * @param wan          the emulated WAN, or null for a virtual Ethernet cable.
 * @param windowLength of Aeron Archive on this path, in bytes.
 */
record BridgePath(String name, LineSettings wan, int windowLength) {
    static final BridgePath LAN = new BridgePath("bridge-lan", null, 2 << 20);
    static final BridgePath WAN = new BridgePath(
            "bridge-wan", new LineSettings(12_500_000, 80_000_000, 40_000_000, 0.001, 1, 0, 0, 0), 1_000_000);

    /** Returns the same path for another part. */
    BridgePath named(final String part) {
        return new BridgePath(part, wan, windowLength);
    }

    /** Returns a WAN with another share of lost packets. */
    BridgePath withLoss(final double loss) {
        return new BridgePath(
                name,
                new LineSettings(wan.bytesPerSecond(), wan.roundTripNs(), wan.queueNs(), loss, 1, 0, 0, 0),
                windowLength);
    }

    /**
     * Waits for the caches of the launcher, and compiles the emulator.
     *
     * @return null after a message if this machine cannot provide the path.
     */
    Path prepare(final Path folder, final String otherCause, final Console console)
            throws IOException, InterruptedException {
        final String cause = unavailabilityCause() == null ? otherCause : unavailabilityCause();
        if (cause != null) {
            console.error("skipped " + name + ": " + cause);
            return null;
        }
        final String launcher = System.getProperty("venation.launcher");
        if (launcher != null) {
            ClassCaches.await(console, List.of(Path.of(launcher)));
        }
        return EmulatedLine.compile(folder);
    }

    /** Returns why this machine cannot provide the path, with the remedy, or null. */
    String unavailabilityCause() {
        return wan == null ? EmulatedLine.ethernetUnavailabilityCause() : EmulatedLine.unavailabilityCause();
    }

    EmulatedLine open(final Path emulator, final Path folder, final int seed) throws IOException, InterruptedException {
        return wan == null
                ? EmulatedLine.startEthernet(emulator, folder, true)
                : EmulatedLine.start(emulator, folder, wan, seed);
    }

    /** Returns the most that the path can carry in some time. */
    long capacityBytes(final long durationNs) {
        return wan == null ? Long.MAX_VALUE : (long) (wan.bytesPerSecond() * (durationNs / 1e9));
    }

    long roundTripNs() {
        return wan == null ? 0 : wan.roundTripNs();
    }

    @Override
    public String toString() {
        return name + ": " + (wan == null ? "veth with offloads" : wan) + ", MTU " + EmulatedLine.ETHERNET_MTU;
    }
}
