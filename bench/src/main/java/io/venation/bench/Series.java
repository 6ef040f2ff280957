package io.venation.bench;

import java.util.Arrays;
import java.util.Locale;

/**
 * Contains one figure of {@code venation bench all}. Each JVM counts once, with the median of its rounds. The rounds of one JVM
 * are not independent, because its compiler can make the same code twice as fast as that of the next JVM.
 *
 * @param topic    to which it belongs.
 * @param name     unique in the topic.
 * @param rounds   its value by JVM and round, in the unit of the topic; NaN if the round does not count.
 * @param baseline figure that was measured in the same rounds; null if this one is only the baseline of others.
 */
record Series(Topic topic, String name, double[][] rounds, Series baseline) {
    /** Tells what a figure measures. */
    enum Topic {
        THROUGHPUT("Throughput against memory bandwidth", "GB/s"),
        LATENCY("Round trips, back to back", "µs"),
        SCALING("Sealing by threads", "GB/s"),
        STAGES("Cost of each stage of a frame", "µs per frame"),
        DISTANCE("Distance between the two cores", "ns");

        final String title;
        final String unit;

        Topic(final String title, final String unit) {
            this.title = title;
            this.unit = unit;
        }

        /** Returns the name of the figure of {@link #DISTANCE} that belongs to the rounds of this topic. */
        String distanceName() {
            return "during " + name().toLowerCase(Locale.ROOT);
        }
    }

    Spread value() {
        return ofMedians(rounds);
    }

    /** Divides each round by the same round of the baseline. Returns null if there is no baseline. */
    Spread ratio() {
        if (baseline == null) {
            return null;
        }
        final double[][] ratios = new double[rounds.length][];
        for (int jvm = 0; jvm < rounds.length; jvm++) {
            ratios[jvm] = rounds[jvm].clone();
            for (int round = 0; round < ratios[jvm].length; round++) {
                ratios[jvm][round] /= baseline.rounds[jvm][round];
            }
        }
        return ofMedians(ratios);
    }

    private static Spread ofMedians(final double[][] values) {
        return Spread.of(Arrays.stream(values)
                .mapToDouble(ofJvm -> Spread.of(ofJvm).median())
                .toArray());
    }

    /** Returns the number of JVMs with a round that counts. */
    int jvmCount() {
        return (int) Arrays.stream(rounds)
                .filter(ofJvm -> !Arrays.stream(ofJvm).allMatch(Double::isNaN))
                .count();
    }

    String ratioText() {
        return baseline == null ? "baseline" : ratio() + " × " + baseline.name;
    }
}
