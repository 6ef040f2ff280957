package io.venation.bench.internal.survey;

import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Spread;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Contains one figure of {@code venation bench all}. Each JVM counts once. The rounds of one JVM are not independent,
 * because its compiler can make the same code twice as fast as that of the next JVM.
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

        /**
         * Returns whether the ratios divide {@link Series#peak() peaks}. Different parts of the machine limit a transport and its
         * baseline. Other virtual machines slow these parts by different amounts, so a ratio of medians changes with their load.
         */
        boolean comparesPeaks() {
            return this == THROUGHPUT;
        }

        /** Returns the titles of the {@link Series#cells() cells}. */
        List<String> headers() {
            return comparesPeaks() ? List.of(unit, "peak", "ratio of the peaks") : List.of(unit, "ratio");
        }

        /**
         * Returns the name of the figure of {@link #DISTANCE} that has the same rounds as a figure of this topic.
         *
         * @param figure its name, or the first word of it. Only latency uses that word, which names the transport.
         */
        String distanceName(final String figure) {
            final String transport = this == LATENCY ? figure.split(" ")[0] + " " : "";
            return "during " + transport + name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the median of the medians of the JVMs. */
    Spread value() {
        return ofJvms(jvm -> Spread.of(rounds[jvm]).median());
    }

    /** Returns the median of the peaks of the JVMs. A peak is the 95th percentile of the rounds of one JVM. */
    Spread peak() {
        return ofJvms(jvm -> Spread.percentile95(rounds[jvm]));
    }

    /** Divides the peaks of each JVM, or the values of each round. Returns null if there is no baseline. */
    Spread ratio() {
        if (baseline == null) {
            return null;
        }
        return topic.comparesPeaks() ? ofJvms(this::ratioOfPeaks) : typicalRatio();
    }

    /** Divides each round by the same round of the baseline, also for throughput. */
    Spread typicalRatio() {
        return ofJvms(this::ratioOfRounds);
    }

    private double ratioOfPeaks(final int jvm) {
        return Spread.percentile95(rounds[jvm]) / Spread.percentile95(baseline.rounds[jvm]);
    }

    private double ratioOfRounds(final int jvm) {
        return new Figure(rounds[jvm]).over(new Figure(baseline.rounds[jvm])).median();
    }

    private Spread ofJvms(final IntToDoubleFunction figure) {
        return Spread.of(IntStream.range(0, rounds.length).mapToDouble(figure).toArray());
    }

    /** Returns the number of JVMs with a round that counts. */
    int jvmCount() {
        return (int) Arrays.stream(rounds)
                .filter(ofJvm -> !Arrays.stream(ofJvm).allMatch(Double::isNaN))
                .count();
    }

    /** Returns the texts of this figure in a table. */
    List<String> cells() {
        final String ratio = baseline == null ? "baseline" : ratio() + " × " + baseline.name;
        return topic.comparesPeaks()
                ? List.of(value().toString(), peak().toString(), ratio)
                : List.of(value().toString(), ratio);
    }
}
