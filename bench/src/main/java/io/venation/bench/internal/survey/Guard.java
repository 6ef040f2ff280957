package io.venation.bench.internal.survey;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.bench.internal.measure.Spread;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** Compares measured ratios with the baselines in {@code guard.json}. A higher ratio is better. */
final class Guard {
    static final int ROUNDS = 3;
    /** The processor time of {@link io.venation.bench.internal.lan.StreamCost}. */
    static final String STREAM = "stream cost reference / sealed";

    /** Names the baselines that hold on all processors. Those of an instruction set replace them. */
    private static final String ANY = "any";

    private static final double SPEED_SHARE = 0.6;
    /** Is about the square root of one half: equally far from the baseline and from a doubled cost. */
    private static final double COST_SHARE = 0.7;

    /** Measures some ratios together. */
    @FunctionalInterface
    interface Part {
        /**
         * Returns the value of each ratio in each round.
         *
         * @param isLong whether to take more time, for steadier values.
         */
        Map<String, double[]> measure(boolean isLong) throws IOException, InterruptedException, ExecutionException;
    }

    /** Contains the result for one ratio. */
    @SuppressWarnings("ArrayRecordComponent") // verdicts are not compared
    record Verdict(String name, double baseline, double[] values) {
        boolean isCost() {
            return name.equals(STREAM);
        }

        double limit() {
            return (isCost() ? COST_SHARE : SPEED_SHARE) * baseline;
        }

        /** Other programs lower a speed, so its best round counts. They change a processor time in both directions. */
        boolean isOk() {
            return (isCost()
                            ? Spread.of(values).median()
                            : Arrays.stream(values).max().orElseThrow())
                    >= limit();
        }
    }

    private final Map<Object, Object> baselines = new HashMap<>();
    private final boolean knowsIsa;

    /** Reads the baselines for an instruction set, such as {@code avx512/512}. It need not have its own. */
    Guard(final String isa) throws IOException {
        try (InputStream in = Guard.class.getResourceAsStream("guard.json")) {
            final Map<String, Object> all = JSON.std.mapFrom(in);
            baselines.putAll((Map<?, ?>) all.get(ANY));
            knowsIsa = all.containsKey(isa);
            if (knowsIsa) {
                baselines.putAll((Map<?, ?>) all.get(isa));
            }
        }
    }

    boolean knowsIsa() {
        return knowsIsa;
    }

    /** Measures a part. If a ratio fails, a second and longer measurement decides. */
    List<Verdict> check(final Part part) throws IOException, InterruptedException, ExecutionException {
        final List<Verdict> verdicts = judge(part.measure(false));
        if (verdicts.stream().allMatch(Verdict::isOk)) {
            return verdicts;
        }
        final Map<String, double[]> repeated = part.measure(true);
        return verdicts.stream()
                .map(first -> first.isOk() ? first : new Verdict(first.name, first.baseline, repeated.get(first.name)))
                .toList();
    }

    /** Judges one measurement. Omits the ratios without a baseline. */
    List<Verdict> judge(final Map<String, double[]> ratios) {
        final List<Verdict> verdicts = new ArrayList<>();
        ratios.forEach((name, values) -> {
            if (baselines.get(name) instanceof final Number baseline) {
                verdicts.add(new Verdict(name, baseline.doubleValue(), values));
            }
        });
        return verdicts;
    }
}
