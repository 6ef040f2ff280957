package io.venation.bench.internal.survey;

import io.venation.bench.internal.measure.Spread;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.jr.ob.JSON;

/** Compares measured ratios with the baselines in {@code guard.json}. A higher ratio is better. */
final class Guard {
    static final int ROUNDS = 3;
    /** The processor time of {@link io.venation.bench.internal.lan.StreamCost}. */
    static final String STREAM = "stream cost reference / sealed";

    static final String ROUND_TRIP = "round trip aeron / encrypted";

    /** Names the baselines that hold on all processors. Those of a known processor replace them. */
    private static final String ANY = "any";
    /** Lists the processors on which the baselines of an instruction set hold. */
    private static final String PROCESSORS = "processors";

    private static final double SPEED_SHARE = 0.6;
    /** Is about the square root of one half: equally far from the baseline and from a doubled cost. */
    private static final double COST_SHARE = 0.7;

    /** If the hypervisor takes more of the processor time, a thread that wakes up often waits for milliseconds. */
    private static final double STOLEN_LIMIT = 0.1;

    private static final int CONFIRMATIONS = 3;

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

    /**
     * Contains the result for one ratio.
     *
     * @param stolen the highest share of the processor time that the hypervisor has taken in a confirming measurement.
     */
    @SuppressWarnings("ArrayRecordComponent") // verdicts are not compared
    record Verdict(String name, double baseline, double[] values, double stolen) {
        Verdict withBaselineOfAtLeast(final double ratio) {
            return new Verdict(name, Math.max(baseline, ratio), values, stolen);
        }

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

        /** Returns whether the ratio is too low, and a busy hypervisor can be the cause. */
        boolean isInDoubt() {
            return !isOk() && stolen > STOLEN_LIMIT;
        }

        boolean fails() {
            return !isOk() && !isInDoubt();
        }
    }

    private final Map<Object, Object> general = new HashMap<>();
    /** The baselines of this processor, which replace the general ones. */
    private final Map<Object, Object> own = new HashMap<>();

    private final boolean knowsIsa;

    /** Reads the baselines for the name of a processor and its instruction set, such as {@code avx512/512}. Both can be unknown. */
    Guard(final String processor, final String isa) throws IOException {
        try (InputStream in = Guard.class.getResourceAsStream("guard.json")) {
            final Map<String, Object> all = JSON.std.mapFrom(in);
            general.putAll(section(all, ANY));
            if (isa.startsWith("portable/")) { // these kernels need not be faster than the scalar ones
                general.keySet().removeIf(name -> name.toString().endsWith(" / scalar"));
            }
            knowsIsa = section(all, isa).get(PROCESSORS) instanceof final List<?> names && names.contains(processor);
            if (knowsIsa) {
                own.putAll(section(all, isa));
            }
            own.putAll(section(all, sectionName(processor, isa)));
        }
    }

    private static Map<?, ?> section(final Map<String, Object> all, final String name) {
        return all.get(name) instanceof final Map<?, ?> section ? section : Map.of();
    }

    /** Virtual machines give several generations of processors the same name, so the instruction set belongs to it. */
    private static String sectionName(final String processor, final String isa) {
        return processor + ", " + isa;
    }

    /** Returns whether a text is a {@code guard.json}. */
    static boolean hasStreamBaseline(final String json) {
        try {
            final Map<String, Object> all = JSON.std.mapFrom(json);
            return all != null && section(all, ANY).containsKey(STREAM);
        } catch (final JacksonException e) { // not a JSON object
            return false;
        }
    }

    /** Returns the text of a {@code guard.json} with a new baseline for the stream on one processor. */
    static String withStreamBaseline(final String json, final String processor, final String isa, final double ratio) {
        final Map<String, Object> all = JSON.std.mapFrom(json);
        final Map<Object, Object> section = new LinkedHashMap<>(section(all, sectionName(processor, isa)));
        section.put(STREAM, ratio);
        all.put(sectionName(processor, isa), section);
        return JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).asString(all).replace("\" : ", "\": ") + '\n';
    }

    /** Returns whether the baselines of the instruction set hold on this processor. */
    boolean knowsIsa() {
        return knowsIsa;
    }

    /** Returns whether this processor has its own baseline for a ratio. */
    boolean knows(final String name) {
        return own.containsKey(name);
    }

    /**
     * Measures a part. If a ratio is too low, a longer measurement decides. It is repeated twice at most while the hypervisor disturbs it.
     *
     * @param stolen returns the highest share of the processor time that the hypervisor has taken since the last call.
     */
    List<Verdict> check(final Part part, final DoubleSupplier stolen)
            throws IOException, InterruptedException, ExecutionException {
        List<Verdict> verdicts = judge(part.measure(false));
        Predicate<Verdict> isOpen = verdict -> !verdict.isOk();
        for (int i = 0; i < CONFIRMATIONS && verdicts.stream().anyMatch(isOpen); i++) {
            verdicts = confirm(verdicts, isOpen, part, stolen);
            isOpen = Verdict::isInDoubt;
        }
        return verdicts;
    }

    /** Replaces the open verdicts. The part can omit a ratio that it has had before, which then has no verdict. */
    private static List<Verdict> confirm(
            final List<Verdict> verdicts, final Predicate<Verdict> isOpen, final Part part, final DoubleSupplier stolen)
            throws IOException, InterruptedException, ExecutionException {
        final double _ = stolen.getAsDouble(); // forgets the time before
        final Map<String, double[]> ratios = part.measure(true);
        final double share = stolen.getAsDouble();
        return verdicts.stream()
                .filter(verdict -> !isOpen.test(verdict) || ratios.containsKey(verdict.name))
                .map(verdict -> isOpen.test(verdict)
                        ? new Verdict(verdict.name, verdict.baseline, ratios.get(verdict.name), share)
                        : verdict)
                .toList();
    }

    /**
     * Measures a part whose cost is doubled on purpose. An intended failure needs no confirmation. A general baseline is too
     * low to show it on each processor, so the median of the normal part replaces that baseline if it is higher.
     */
    List<Verdict> checkDoubled(final Part doubled, final Part normal)
            throws IOException, InterruptedException, ExecutionException {
        final List<Verdict> verdicts = judge(doubled.measure(false));
        if (verdicts.stream().allMatch(verdict -> knows(verdict.name))) {
            return verdicts;
        }
        final Map<String, double[]> ratios = normal.measure(false);
        return verdicts.stream()
                .map(verdict -> knows(verdict.name)
                        ? verdict
                        : verdict.withBaselineOfAtLeast(
                                Spread.of(ratios.get(verdict.name)).median()))
                .toList();
    }

    /** Judges one measurement. Omits the ratios without a baseline. */
    private List<Verdict> judge(final Map<String, double[]> ratios) {
        final List<Verdict> verdicts = new ArrayList<>();
        ratios.forEach((name, values) -> {
            if (own.getOrDefault(name, general.get(name)) instanceof final Number baseline) {
                verdicts.add(new Verdict(name, baseline.doubleValue(), values, 0));
            }
        });
        return verdicts;
    }
}
