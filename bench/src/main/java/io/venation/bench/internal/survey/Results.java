package io.venation.bench.internal.survey;

import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.survey.Series.Topic;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * Contains one run of {@code venation bench all}.
 *
 * @param machine     facts about it and the options of the run, by name.
 * @param foreignLoad part of the processor time that other processes and other virtual machines have taken, 0..1.
 * @param series      all figures. A baseline precedes the figures that use it.
 * @param roundTrips  of all rounds, in nanoseconds.
 */
record Results(
        Map<String, String> machine, double foreignLoad, List<Series> series, Map<String, Histogram> roundTrips) {
    static final String FILE = "results.json";

    private static final double NOISE_LIMIT = 0.1;
    private static final double LOAD_LIMIT = 0.1;
    private static final int OMITTED_LIMIT_PERCENT = 75;

    /** A round does not count if the distance between the cores was less than this part of the long one. */
    static final double NEAR_FACTOR = 2.0 / 3;

    /** Joins the results of several JVMs, which have the same figures. Omits the rounds in which the cores were near. */
    static Results join(final List<Results> all) {
        final List<Series> series = new ArrayList<>();
        for (final Series first : all.getFirst().series) {
            final double[][] rounds = rounds(all, first);
            final Series distance = first.topic() == Topic.DISTANCE
                    ? first
                    : find(all.getFirst().series, Topic.DISTANCE, first.topic().distanceName(first.name()));
            if (distance != null) {
                omitNearRounds(rounds, rounds(all, distance));
            }
            final Series baseline = first.baseline() == null
                    ? null
                    : find(series, first.topic(), first.baseline().name());
            series.add(new Series(first.topic(), first.name(), rounds, baseline));
        }
        final Map<String, Histogram> roundTrips = new LinkedHashMap<>();
        all.forEach(each -> each.roundTrips.forEach((name, histogram) ->
                roundTrips.computeIfAbsent(name, _ -> new Histogram(3)).add(histogram)));
        final double load =
                all.stream().mapToDouble(Results::foreignLoad).average().orElseThrow();
        return new Results(all.getFirst().machine, load, series, roundTrips);
    }

    /** Returns a copy of the rounds of one figure, by JVM. */
    private static double[][] rounds(final List<Results> all, final Series figure) {
        return all.stream()
                .flatMap(each -> Stream.of(
                        find(each.series, figure.topic(), figure.name()).rounds()))
                .map(double[]::clone)
                .toArray(double[][]::new);
    }

    /**
     * The host of a virtual machine can move two cores, so that they share a cache for a while. A raw ring is then several times as fast.
     * The 95th percentile counts as the long distance. If at least 95 % of the rounds have the short one, all rounds count.
     * A JVM does not count if less than 5 % of its rounds remain, because so few rounds can all be disturbed.
     */
    private static void omitNearRounds(final double[][] rounds, final double[][] distances) {
        final double limit = NEAR_FACTOR
                * Spread.percentile95(
                        Stream.of(distances).flatMapToDouble(Arrays::stream).toArray());
        for (int jvm = 0; jvm < rounds.length; jvm++) {
            final long farCount = Arrays.stream(distances[jvm])
                    .filter(distance -> distance >= limit)
                    .count();
            final boolean hasTooFew = 100 * farCount < 5L * distances[jvm].length;
            for (int round = 0; round < rounds[jvm].length; round++) {
                if (hasTooFew || distances[jvm][round] < limit) {
                    rounds[jvm][round] = Double.NaN;
                }
            }
        }
    }

    /** Returns the part of the rounds of a topic that do not count, in percent. */
    private long omittedPercent(final Topic topic) {
        return Math.round(of(topic).stream()
                .flatMap(each -> Stream.of(each.rounds()))
                .flatMapToDouble(Arrays::stream)
                .map(value -> Double.isNaN(value) ? 100 : 0)
                .average()
                .orElse(0));
    }

    /** Returns the topics that have figures. Not each system can measure the distance between its cores. */
    List<Topic> topics() {
        return Stream.of(Topic.values()).filter(topic -> !of(topic).isEmpty()).toList();
    }

    List<Series> of(final Topic topic) {
        return series.stream().filter(each -> each.topic() == topic).toList();
    }

    static Series find(final List<Series> all, final Topic topic, final Object name) {
        return all.stream()
                .filter(each -> each.topic() == topic && each.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns the reasons for doubt about the figures. */
    List<String> doubts() {
        final List<String> doubts = new ArrayList<>();
        if (series.stream().anyMatch(each -> each.baseline() != null && each.jvmCount() < Spread.COUNT_MINIMUM)) {
            doubts.add("Fewer than " + Spread.COUNT_MINIMUM + " JVMs have usable rounds.");
        }
        if (Math.max(omittedPercent(Topic.THROUGHPUT), omittedPercent(Topic.LATENCY)) > OMITTED_LIMIT_PERCENT) {
            doubts.add("More than " + OMITTED_LIMIT_PERCENT + " % of the rounds do not count.");
        }
        if (foreignLoad > LOAD_LIMIT) {
            doubts.add("Other work took " + Math.round(100 * foreignLoad) + " % of the processor time.");
        }
        final List<String> noisy = series.stream()
                .filter(each -> each.baseline() != null && !(each.ratio().noise() <= NOISE_LIMIT))
                .map(Series::name)
                .toList();
        if (!noisy.isEmpty()) {
            doubts.add("These ratios are uncertain by more than 10 %: " + String.join("; ", noisy) + ".");
        }
        return doubts;
    }

    String verdict() {
        final String verdict = doubts().isEmpty()
                ? "The machine was quiet enough: the interval of each ratio is within 10 %."
                : "The machine was too noisy to trust all figures. " + String.join(" ", doubts());
        final long ofThroughput = omittedPercent(Topic.THROUGHPUT);
        final long ofLatency = omittedPercent(Topic.LATENCY);
        return ofThroughput + ofLatency == 0
                ? verdict
                : verdict + " The figures omit " + ofThroughput + " % of the rounds of throughput and " + ofLatency
                        + " % of those of latency, because the cores were often near to each other.";
    }

    /** Contains the JSON of {@link #FILE}. The round trips are compressed histograms in Base64. */
    record Stored(
            Map<String, String> machine,
            Double foreignLoad,
            List<String> doubts,
            List<StoredSeries> figures,
            Map<String, String> roundTrips) {}

    /** An omitted round is null. */
    record StoredSeries(
            Topic topic,
            String name,
            String unit,
            Spread.Finite value,
            Spread.Finite peak,
            String baseline,
            Spread.Finite ratio,
            List<List<Double>> rounds) {
        static StoredSeries of(final Series series) {
            return new StoredSeries(
                    series.topic(),
                    series.name(),
                    series.topic().unit,
                    series.value().json(),
                    series.topic().comparesPeaks() ? series.peak().json() : null,
                    series.baseline() == null ? null : series.baseline().name(),
                    series.baseline() == null ? null : series.ratio().json(),
                    Stream.of(series.rounds()).map(Spread::finite).toList());
        }
    }

    Stored json() {
        final Map<String, String> histograms = new LinkedHashMap<>();
        roundTrips.forEach((name, histogram) -> {
            final ByteBuffer bytes = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
            final int length = histogram.encodeIntoCompressedByteBuffer(bytes);
            histograms.put(name, Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length)));
        });
        return new Stored(
                machine,
                foreignLoad,
                doubts(),
                series.stream().map(StoredSeries::of).toList(),
                histograms);
    }

    /** Reads {@link #FILE}, or the directory that contains it. */
    static Results read(final Path path) throws IOException {
        final Path file = Files.isDirectory(path) ? path.resolve(FILE) : path;
        return parse(file.toString(), new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    }

    /** Parses the JSON of {@link #json()}. The origin is for the message of a failure. */
    static Results parse(final String origin, final String text) {
        try {
            return parse(Json.parse(Stored.class, text));
        } catch (final IOException | DataFormatException | RuntimeException e) {
            throw new CommandFailure(origin + ": not a result of `venation bench all --out DIR`", e);
        }
    }

    private static Results parse(final Stored json) throws DataFormatException {
        final List<Series> series = new ArrayList<>();
        for (final StoredSeries figure : json.figures) {
            final Topic topic = Objects.requireNonNull(figure.topic);
            final double[][] rounds =
                    figure.rounds.stream().map(Results::numbers).toArray(double[][]::new);
            series.add(new Series(topic, figure.name, rounds, find(series, topic, figure.baseline)));
        }
        final Map<String, Histogram> roundTrips = new LinkedHashMap<>();
        for (final Map.Entry<String, String> entry : json.roundTrips.entrySet()) {
            roundTrips.put(entry.getKey(), Histogram.fromString(entry.getValue()));
        }
        final Results results = new Results(Objects.requireNonNull(json.machine), json.foreignLoad, series, roundTrips);
        if (series.isEmpty() || series.stream().anyMatch(each -> each.rounds().length == 0)) {
            throw new DataFormatException("figures or rounds are missing");
        }
        if (series.stream()
                .anyMatch(each -> each.baseline() != null && !Arrays.equals(shape(each), shape(each.baseline())))) {
            throw new DataFormatException("a figure and its baseline have different rounds");
        }
        return results;
    }

    private static int[] shape(final Series figure) {
        return Stream.of(figure.rounds()).mapToInt(ofJvm -> ofJvm.length).toArray();
    }

    private static double[] numbers(final List<Double> list) {
        return list.stream()
                .mapToDouble(value -> value == null ? Double.NaN : value)
                .toArray();
    }
}
