package io.venation.bench.internal.wan;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Describes an emulated line. Both directions are equal.
 *
 * @param bytesPerSecond rate of the transmitter.
 * @param roundTripNs    delay of both directions together, without the time in a queue.
 * @param queueNs        length of the transmitter's queue, as the time in which it sends a full queue.
 * @param loss           share of lost packets, 0..1.
 * @param burst          number of packets that are lost in a row, ≥ 1.
 * @param reordered      share of packets that arrive after later ones, 0..1.
 * @param outageNs       time for which the line delivers nothing; 0 for no outages.
 * @param outagePeriodNs each period of this length contains one outage, at a random time; more than {@code outageNs}.
 */
public record LineSettings(
        long bytesPerSecond,
        long roundTripNs,
        long queueNs,
        double loss,
        int burst,
        double reordered,
        long outageNs,
        long outagePeriodNs) {
    /** Returns the arguments of {@code line run}. */
    List<String> arguments(final int seed) {
        return List.of(
                Long.toString(bytesPerSecond * Byte.SIZE),
                Long.toString(roundTripNs / 2),
                Long.toString((long) (bytesPerSecond / 1e9 * queueNs)),
                Double.toString(loss),
                Integer.toString(burst),
                Double.toString(reordered),
                Long.toString(outageNs),
                Long.toString(outagePeriodNs),
                Integer.toString(seed));
    }

    /** Returns a line with the same delay, queue and outages. */
    LineSettings with(final int megabits, final double otherLoss, final int otherBurst, final double late) {
        return new LineSettings(
                megabits * 125_000L, roundTripNs, queueNs, otherLoss, otherBurst, late, outageNs, outagePeriodNs);
    }

    /** Returns the settings as fields of a row. */
    List<Record> fields() {
        record Line(double lineMbitPerS, double roundTripMs, double queueMs) {}
        record Faults(double lossPercent, int burst, double reorderedPercent) {}
        record Outage(double outageMs, double outageEveryMs) {}
        return Arrays.asList(
                new Line(bytesPerSecond / 125e3, roundTripNs / 1e6, queueNs / 1e6),
                new Faults(loss * 100, burst, reordered * 100),
                outageNs > 0 ? new Outage(outageNs / 1e6, outagePeriodNs / 1e6) : null);
    }

    @Override
    public String toString() {
        return String.format(
                        Locale.ROOT,
                        "%.0f Mbit/s, %.3g ms, loss %.3g %%",
                        bytesPerSecond / 125e3,
                        roundTripNs / 1e6,
                        loss * 100)
                + (burst > 1 ? " in bursts of " + burst : "")
                + (reordered > 0 ? String.format(Locale.ROOT, ", reordered %.3g %%", reordered * 100) : "")
                + (outageNs > 0
                        ? String.format(
                                Locale.ROOT, ", outage of %.3g s every %.3g s", outageNs / 1e9, outagePeriodNs / 1e9)
                        : "");
    }
}
