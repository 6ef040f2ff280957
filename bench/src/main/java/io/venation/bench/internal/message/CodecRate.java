package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import java.util.regex.Pattern;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs {@link CodecBenchmark} with JMH. An iteration counts as a round. */
final class CodecRate {
    private CodecRate() {}

    static void measure(final Plan plan, final BenchOutput output) throws RunnerException {
        final RatioTable figures = new RatioTable();
        for (final int length : plan.lengths()) {
            run(plan, figures, "batch", length, CodecBenchmark.messageCount(length));
            run(plan, figures, "lone", length, 1);
        }
        figures.print(output, "JMH: one thread packs, seals and unpacks, without verification");
    }

    private static void run(
            final Plan plan, final RatioTable figures, final String method, final int length, final int messageCount)
            throws RunnerException {
        final RunResult result = new Runner(new OptionsBuilder()
                        .include(Pattern.quote(CodecBenchmark.class.getName() + "." + method))
                        .param("length", Integer.toString(length))
                        .operationsPerInvocation(messageCount)
                        .forks(1)
                        .warmupIterations((int) (plan.warmUpNs() / plan.turnNs()))
                        .warmupTime(TimeValue.nanoseconds(plan.turnNs()))
                        .measurementIterations(plan.rounds())
                        .measurementTime(TimeValue.nanoseconds(plan.turnNs()))
                        .verbosity(VerboseMode.SILENT)
                        .shouldFailOnError(true)
                        .build())
                .runSingle();
        for (final IterationResult iteration : result.getAggregatedResult().getIterationResults()) {
            figures.add(
                    "codec-" + method,
                    length,
                    RatioTable.VENATION,
                    iteration.getPrimaryResult().getScore(),
                    RatioTable.RATE);
        }
    }
}
