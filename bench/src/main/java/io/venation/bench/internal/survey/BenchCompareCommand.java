package io.venation.bench.internal.survey;

import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.survey.Series.Topic;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares two runs of {@code bench all}: {@code venation bench compare}. */
@Command(
        name = "compare",
        description = "Tell which differences between two runs of `venation bench all` exceed the noise.",
        footer = {
            "",
            "The command compares the ratio of each figure, or its value if it is only a baseline. A difference exceeds the"
                    + " noise if the two intervals do not overlap. The column \"value\" has the change of the measured value."
                    + " Use it to compare profiles, because a profile also changes the baseline.",
            "",
            "Each throughput has two lines. \"typical\" uses the median of the rounds. \"peaks\" uses their 95th percentile, as"
                    + " the ratio of `bench all` does. Peaks depend less on other virtual machines, but they hide pauses.",
            "",
            "Example:",
            "  venation bench compare before after"
        })
public final class BenchCompareCommand implements VenationCommand {
    private static final String FORMAT = "%-54s %-26s %-26s %8s %8s  %s";

    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "A",
            description = "Directory of the earlier run, or its " + Results.FILE + ".")
    private Path first;

    @Parameters(index = "1", paramLabel = "B", description = "The same for the later run.")
    private Path second;

    @Option(names = "--json", description = "Print a JSON array instead of a table.")
    private boolean json;

    /**
     * Contains one figure of both runs.
     *
     * @param valueChange relative change of the measured value, without its baseline; 0.1 means 10 % more.
     * @param isReliable  whether both runs have enough JVMs for an interval, and the same distance between the cores.
     */
    record Difference(String name, Spread before, Spread after, double valueChange, boolean isReliable) {
        Difference {
            isReliable &= Double.isFinite(after.median() / before.median());
        }

        double change() {
            return after.median() / before.median() - 1;
        }

        boolean exceedsNoise() {
            return isReliable && !before.overlaps(after);
        }
    }

    /** Called by picocli. */
    public BenchCompareCommand() {}

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        final Results before = Results.read(first);
        final Results after = Results.read(second);
        final Set<String> facts = new LinkedHashSet<>(before.machine().keySet());
        facts.addAll(after.machine().keySet());
        for (final String name : facts) {
            final String a = before.machine().getOrDefault(name, "unknown");
            final String b = after.machine().getOrDefault(name, "unknown");
            if (!a.equals(b)) {
                console.error(name + " differs: " + a + " in A, " + b + " in B");
            }
        }
        final List<Difference> differences = differences(before, after);
        if (Stream.of(before, after)
                .flatMap(run -> run.series().stream())
                .anyMatch(each -> each.jvmCount() < Spread.COUNT_MINIMUM)) {
            console.error("the noise of some figures is unknown, because fewer than " + Spread.COUNT_MINIMUM
                    + " JVMs of a run have usable rounds. Measure again with a larger --jvms");
        }
        if (before.series().stream().anyMatch(each -> isOtherDistance(before, after, each))) {
            console.error("the noise of some figures is unknown, because the distance between the cores differs");
        }
        if (json) {
            console.line(Json.of(
                    differences.stream().map(BenchCompareCommand::fields).toList()));
            return 0;
        }
        console.line(FORMAT.formatted("", "A", "B", "change", "value", ""));
        for (final Difference difference : differences) {
            console.line(FORMAT.formatted(
                    difference.name(),
                    difference.before(),
                    difference.after(),
                    String.format(Locale.ROOT, "%+.1f %%", 100 * difference.change()),
                    String.format(Locale.ROOT, "%+.1f %%", 100 * difference.valueChange()),
                    difference.exceedsNoise() ? "exceeds the noise" : difference.isReliable() ? "" : "noise unknown"));
        }
        console.line(differences.stream().filter(Difference::exceedsNoise).count() + " of "
                + differences.stream().filter(Difference::isReliable).count() + " differences exceed the noise.");
        return 0;
    }

    /** Returns the figures that both runs have, except the distances, which describe the machine. */
    static List<Difference> differences(final Results before, final Results after) {
        final List<Difference> differences = new ArrayList<>();
        for (final Series a : before.series()) {
            final Series b = Results.find(after.series(), a.topic(), a.name());
            if (b != null && a.topic() != Topic.DISTANCE && (a.baseline() == null) == (b.baseline() == null)) {
                final boolean isReliable = Math.min(a.jvmCount(), b.jvmCount()) >= Spread.COUNT_MINIMUM
                        && !isOtherDistance(before, after, a);
                final boolean isBaseline = a.baseline() == null;
                final String name = a.name()
                        + (isBaseline
                                ? ", " + a.topic().unit
                                : " / " + a.baseline().name());
                differences.add(new Difference(
                        a.topic().comparesPeaks() ? name + ", typical" : name,
                        isBaseline ? a.value() : a.typicalRatio(),
                        isBaseline ? b.value() : b.typicalRatio(),
                        b.value().median() / a.value().median() - 1,
                        isReliable));
                if (a.topic().comparesPeaks()) {
                    differences.add(new Difference(
                            name + ", peaks",
                            isBaseline ? a.peak() : a.ratio(),
                            isBaseline ? b.peak() : b.ratio(),
                            b.peak().median() / a.peak().median() - 1,
                            isReliable));
                }
            }
        }
        return differences;
    }

    private static boolean isOtherDistance(final Results before, final Results after, final Series figure) {
        final String name = figure.topic().distanceName(figure.name());
        final Series a = Results.find(before.series(), Topic.DISTANCE, name);
        final Series b = Results.find(after.series(), Topic.DISTANCE, name);
        if (a == null || b == null) {
            return false;
        }
        final double factor = b.value().median() / a.value().median();
        return Math.min(factor, 1 / factor) < Results.NEAR_FACTOR;
    }

    private static Record fields(final Difference difference) {
        record Fields(
                String name,
                Spread.Finite a,
                Spread.Finite b,
                Double change,
                Double valueChange,
                Boolean exceedsNoise) {}
        return new Fields(
                difference.name(),
                difference.before().json(),
                difference.after().json(),
                Spread.finite(difference.change()),
                Spread.finite(difference.valueChange()),
                difference.isReliable() ? difference.exceedsNoise() : null);
    }
}
