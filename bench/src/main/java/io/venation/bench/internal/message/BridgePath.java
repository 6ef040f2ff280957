package io.venation.bench.internal.message;

import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.LineSettings;
import java.io.IOException;
import java.nio.file.Path;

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
