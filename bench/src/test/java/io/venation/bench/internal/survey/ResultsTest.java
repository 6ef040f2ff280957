package io.venation.bench.internal.survey;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.survey.BenchCompareCommand.Difference;
import io.venation.bench.internal.survey.Series.Topic;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the statistics of {@code bench all} and {@code bench compare} with rounds from a seed. */
final class ResultsTest {
    private final SplittableRandom random = new SplittableRandom(12_288);

    @TempDir
    private Path folder;

    /** The speed of the machine changes by a factor of two between rounds. Each JVM has noise that all its rounds share. */
    private Results run(final int jvmCount, final double ratio, final double noise, final double load) {
        final List<Results> all = new ArrayList<>();
        while (all.size() < jvmCount) {
            final double ofJvm = ratio * random.nextDouble(1 - noise, 1 + noise);
            final double[] raw = random.doubles(13, 2, 4).toArray();
            final double[] sealed =
                    Arrays.stream(raw).map(speed -> speed * ofJvm).toArray();
            final List<Series> series = new ArrayList<>();
            for (final Topic topic : Topic.values()) {
                series.add(new Series(topic, "raw", new double[][] {raw}, null));
                series.add(new Series(topic, "sealed", new double[][] {sealed}, series.getLast()));
            }
            final Histogram histogram = new Histogram(3);
            histogram.recordValue(5_000);
            all.add(new Results(Map.of("CPU", "<b>"), load, series, Map.of("ipc raw", histogram)));
        }
        return Results.join(all);
    }

    private static Difference ofRatios(final Results before, final Results after) {
        return difference(before, after, "sealed / raw, typical");
    }

    private static Difference difference(final Results before, final Results after, final String name) {
        return BenchCompareCommand.differences(before, after).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldCoverTheMedianInMostRuns() {
        for (final int rounds : new int[] {Spread.COUNT_MINIMUM, 9, 21, 41}) {
            int coveredCount = 0;
            for (int i = 0; i < 2_000; i++) {
                final Spread spread =
                        Spread.of(random.doubles(rounds).map(x -> 1 / x).toArray());
                coveredCount += spread.low() <= 2 && 2 <= spread.high() ? 1 : 0;
            }
            assertTrue(coveredCount >= 1_880 && coveredCount < 1_990, rounds + " rounds: " + coveredCount);
        }
    }

    @Test
    void shouldTellAChangeFromNoise() {
        int falseCount = 0;
        for (int i = 0; i < 200; i++) {
            falseCount += ofRatios(run(6, 0.5, 0.1, 0), run(6, 0.5, 0.1, 0)).exceedsNoise() ? 1 : 0;
            assertTrue(ofRatios(run(6, 0.5, 0.1, 0), run(6, 0.4, 0.1, 0)).exceedsNoise());
        }
        assertTrue(falseCount <= 3, falseCount + " of 200");
        assertFalse(ofRatios(run(2, 0.5, 0.1, 0), run(21, 0.1, 0.1, 0)).exceedsNoise());
    }

    /** Returns a throughput of which other work slows down a part of the rounds. It does not slow down the baseline. */
    private Series disturbed(final double disturbedPart) {
        final int jvmCount = 12;
        final double[][] raw = new double[jvmCount][];
        final double[][] sealed = new double[jvmCount][];
        for (int jvm = 0; jvm < jvmCount; jvm++) {
            final double ofJvm = random.nextDouble(0.97, 1.03);
            raw[jvm] = random.doubles(60, 3.8, 4).toArray();
            sealed[jvm] = random.doubles(60, 0.95, 1)
                    .map(speed -> speed * ofJvm * (random.nextDouble() < disturbedPart ? 0.7 : 1))
                    .toArray();
        }
        return new Series(Topic.THROUGHPUT, "sealed", sealed, new Series(Topic.THROUGHPUT, "raw", raw, null));
    }

    @Test
    void shouldKeepTheRatioOfThroughputIfMostRoundsAreDisturbed() {
        final Series quiet = disturbed(0.2);
        final Series busy = disturbed(0.8);
        assertEquals(0.7, busy.value().median() / quiet.value().median(), 0.04);
        assertEquals(0.25, quiet.ratio().median(), 0.01);
        assertEquals(0.25, busy.ratio().median(), 0.01);
        assertEquals(
                busy.peak().toString(),
                busy.cells().get(Topic.THROUGHPUT.headers().indexOf("peak")));
    }

    @Test
    void shouldFindASlowdownThatThePeaksHide() {
        final Series quiet = disturbed(0.2);
        final Series busy = disturbed(0.8);
        final Results before = new Results(Map.of(), 0, List.of(quiet.baseline(), quiet), Map.of());
        final Results after = new Results(Map.of(), 0, List.of(busy.baseline(), busy), Map.of());
        assertTrue(ofRatios(before, after).exceedsNoise());
        assertFalse(difference(before, after, "sealed / raw, peaks").exceedsNoise());
    }

    @Test
    void shouldNotCompareFiguresWithoutFrames() {
        final Series none = new Series(Topic.THROUGHPUT, "raw", new double[Spread.COUNT_MINIMUM][1], null);
        final Results empty = new Results(
                Map.of(), 0, List.of(none, new Series(Topic.THROUGHPUT, "sealed", none.rounds(), none)), Map.of());
        assertFalse(ofRatios(empty, empty).isReliable());
    }

    /** A real JVM had one usable round of 180, and that round was disturbed. */
    @Test
    void shouldOmitAJvmWithHardlyAnyUsableRound() {
        final double[][] distances = new double[2][40];
        Arrays.setAll(distances[0], round -> round < 1 ? 480 : 120);
        Arrays.setAll(distances[1], round -> round < 20 ? 480 : 120);
        final Series figure = new Series(Topic.DISTANCE, "during throughput", distances, null);
        final Results joined = Results.join(List.of(new Results(Map.of(), 0, List.of(figure), Map.of())));
        assertEquals(1, joined.series().getFirst().jvmCount());
    }

    /** Returns a JVM in whose first rounds the cores are near, so that raw frames are five times as fast. */
    private static Results withNearRounds(final int nearCount) {
        final List<Series> series = new ArrayList<>();
        for (final Topic topic : List.of(Topic.THROUGHPUT, Topic.SCALING)) {
            series.add(new Series(topic, "raw", rounds(nearCount, 20, 4), null));
            series.add(new Series(topic, "sealed", rounds(nearCount, 1, 1), series.getLast()));
        }
        series.add(new Series(Topic.DISTANCE, Topic.THROUGHPUT.distanceName("raw"), rounds(nearCount, 120, 480), null));
        return new Results(Map.of(), 0, series, Map.of());
    }

    private static double[][] rounds(final int nearCount, final double near, final double far) {
        return new double[][] {
            IntStream.range(0, 10)
                    .mapToDouble(round -> round < nearCount ? near : far)
                    .toArray()
        };
    }

    private static Results join(final int... nearCounts) {
        final Results joined = Results.join(
                IntStream.of(nearCounts).mapToObj(ResultsTest::withNearRounds).toList());
        return Results.parse("test", Json.of(joined.json()));
    }

    @Test
    void shouldOmitTheRoundsInWhichTheCoresWereNear() {
        final Results mixed = join(10, 9, 8, 7, 6, 2, 0);
        assertEquals(
                new Spread(0.25, 0.25, 0.25),
                mixed.of(Topic.THROUGHPUT).getLast().ratio());
        assertEquals(0.05, mixed.of(Topic.SCALING).getLast().ratio().median(), "this topic has no distance");
        assertEquals(6, mixed.of(Topic.THROUGHPUT).getLast().jvmCount());
        assertTrue(mixed.verdict().contains("omit 60 % of the rounds of throughput"), mixed.verdict());
        assertTrue(join(10, 10, 0, 0, 0, 0, 0).doubts().contains("Fewer than 6 JVMs have usable rounds."));
    }

    @Test
    void shouldUseTheDistanceOfEachTransportForItsRoundTrips() {
        final List<Series> series = List.of(
                new Series(Topic.LATENCY, "ipc raw p50", rounds(8, 5, 10), null),
                new Series(Topic.LATENCY, "udp raw p50", rounds(0, 70, 80), null),
                new Series(Topic.DISTANCE, Topic.LATENCY.distanceName("ipc"), rounds(8, 120, 480), null),
                new Series(Topic.DISTANCE, Topic.LATENCY.distanceName("udp"), rounds(0, 120, 480), null));
        final List<Series> joined = Results.join(List.of(new Results(Map.of(), 0, series, Map.of())))
                .of(Topic.LATENCY);
        assertEquals(10, joined.getFirst().value().median());
        assertArrayEquals(rounds(0, 70, 80), joined.getLast().rounds());
    }

    /** A real run had the short distance in 80 % of its rounds, and the next run in 56 %. */
    @Test
    void shouldOmitNearRoundsEvenIfTheyAreTheMajority() {
        assertEquals(
                0.25,
                join(10, 10, 10, 10, 7, 6)
                        .of(Topic.THROUGHPUT)
                        .getLast()
                        .ratio()
                        .median());
    }

    @Test
    void shouldDoubtFiguresFromFewRounds() {
        assertEquals(
                List.of("More than 75 % of the rounds do not count."),
                join(9, 9, 9, 9, 9, 9).doubts());
        assertEquals(List.of(), join(3, 3, 3, 3, 3, 3).doubts());
    }

    @Test
    void shouldKeepNearRoundsIfAlmostAllAreNear() {
        final Results near = join(10, 10, 10, 10, 9, 8);
        assertEquals(0.05, near.of(Topic.THROUGHPUT).getLast().ratio().median());
        assertFalse(near.verdict().contains("omit"), near.verdict());
        final Results far = join(5, 5, 5, 5, 5, 5);
        assertFalse(ofRatios(near, far).isReliable());
        assertEquals(0, ofRatios(near, far).valueChange(), "only the baseline has changed");
        assertTrue(ofRatios(join(0, 1, 0, 1, 0, 1), far).isReliable());
    }

    @Test
    void shouldNameEachReasonForDoubt() {
        assertEquals(List.of(), run(21, 0.5, 0.05, 0.05).doubts());
        assertEquals(
                List.of("Fewer than 6 JVMs have usable rounds."),
                run(5, 0.5, 0.05, 0).doubts());
        assertEquals(
                List.of("Other work took 30 % of the processor time."),
                run(21, 0.5, 0.05, 0.3).doubts());
        assertTrue(run(21, 0.5, 0.9, 0).verdict().contains("uncertain by more than 10 %: sealed"));
    }

    @Test
    void shouldReadWhatItHasWrittenAndNothingElse() throws IOException {
        final String json = Json.of(run(7, 0.5, 0.1, 0.25).json());
        final Path file = Files.writeString(folder.resolve(Results.FILE), json);
        assertEquals(json, Json.of(Results.read(folder).json()));
        for (final String wrong : List.of(
                "",
                "[]",
                "{}",
                json.replaceAll("\"rounds\":\\[.*?]]", "\"rounds\":[]"),
                json.replaceFirst("\"rounds\":\\[.*?]]", "\"rounds\":[[1]]"))) {
            Files.writeString(file, wrong);
            assertThrows(CommandFailure.class, () -> Results.read(file), wrong);
        }
    }

    @Test
    void shouldWriteOnePageWithoutForeignMarkup() {
        final String page = Report.of(run(7, 0.5, 0.1, 0), Map.of("bench x", "<script>"));
        assertTrue(page.contains("&lt;script>") && page.contains("&lt;b>") && page.contains("<polyline"), page);
        assertFalse(page.matches("(?s).*(<script|src=|href=|url\\().*"), page);
    }
}
