package io.venation.tuning.internal;

import io.venation.tuning.Profile;
import io.venation.tuning.Profile.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Searches for the fastest profile, one key after the other. The values of a key take turns, so that a change of the
 * machine's speed affects all of them. A value replaces the current one only if it is faster in each round. At the end, the
 * result must beat the first profile in new rounds. Otherwise the search returns the first profile. One thread.
 */
public final class ProfileSearch {
    private static final int ROUNDS = 3;
    private static final int FINAL_ROUNDS = 7;
    /** A smaller gain is not worth a change. */
    private static final double GAIN = 1.03;

    private static final long SHORTEST_NS = 1_000_000;
    private static final String NOT_MEASURED = "not measured, because the time was over";

    /** Measures a profile. */
    @FunctionalInterface
    public interface Meter {
        /**
         * Runs a stream.
         *
         * @param profile    to use.
         * @param durationNs time to measure; the start and the end of the stream take more.
         * @return its speed in GB/s.
         * @throws IOException if the stream cannot start.
         */
        double measure(Profile profile, long durationNs) throws IOException;
    }

    /**
     * Contains the result of a search.
     *
     * @param profile the fastest profile.
     * @param reasons the measurements for each searched key, in one line.
     * @param summary the comparison with the first profile, in one line.
     */
    public record Result(Profile profile, Map<Key, String> reasons, String summary) {}

    private final Meter meter;
    private final LongSupplier clockNs;
    private final long deadlineNs;
    private int remainingCount;
    /** Time that the last measurement has taken beyond its duration. */
    private long overheadNs;

    /**
     * Prepares one search.
     *
     * @param meter      measures.
     * @param clockNs    returns the time.
     * @param durationNs for the whole search. If the machine is too slow for all measurements, the search omits the last ones.
     */
    public ProfileSearch(final Meter meter, final LongSupplier clockNs, final long durationNs) {
        this.meter = meter;
        this.clockNs = clockNs;
        deadlineNs = clockNs.getAsLong() + durationNs;
    }

    /**
     * Searches.
     *
     * @param first    the profile to beat.
     * @param choices  the values to try for each key.
     * @param progress receives the reason for each key as soon as it is known.
     * @return the result.
     * @throws IOException if a measurement fails.
     */
    public Result run(final Profile first, final Map<Key, List<String>> choices, final Consumer<String> progress)
            throws IOException {
        remainingCount = 2 * FINAL_ROUNDS + ROUNDS;
        choices.forEach((key, values) ->
                remainingCount += ROUNDS * (others(first, key, values).size() + 1));
        measure(List.of(first), ROUNDS); // the compilers of the JVM
        final Map<Key, String> reasons = new EnumMap<>(Key.class);
        Profile best = first;
        for (final Map.Entry<Key, List<String>> choice : choices.entrySet()) {
            best = choose(best, choice.getKey(), others(best, choice.getKey(), choice.getValue()), reasons);
            progress.accept(choice.getKey() + ": " + reasons.get(choice.getKey()));
        }
        if (best == first && reasons.containsValue(NOT_MEASURED)) {
            return new Result(first, reasons, "There was no time to measure all keys, so the values are the default.");
        }
        if (best == first) {
            return new Result(first, reasons, "No value was clearly faster than that of the default profile.");
        }
        final double[][] speeds = measure(List.of(first, best), FINAL_ROUNDS);
        if (speeds == null) {
            return new Result(first, reasons, "There was no time to confirm a gain, so the values are the default.");
        }
        final double[] ratios = ratios(speeds[1], speeds[0]);
        // at most one of seven rounds may be slower, which equal profiles achieve in one of 16 searches
        return ratios[1] > 1
                ? new Result(best, reasons, "This profile has " + spread(ratios) + " times the speed of the default.")
                : new Result(
                        first,
                        reasons,
                        "The best values had only " + spread(ratios) + " times the speed of the default, so it stays.");
    }

    private static List<String> others(final Profile profile, final Key key, final List<String> values) {
        return values.stream()
                .filter(value -> !value.equals(profile.value(key)))
                .toList();
    }

    private Profile choose(
            final Profile current, final Key key, final List<String> values, final Map<Key, String> reasons)
            throws IOException {
        final List<Profile> profiles = new ArrayList<>(List.of(current));
        values.forEach(value -> profiles.add(current.with(key, value)));
        final double[][] speeds = measure(profiles, ROUNDS);
        if (speeds == null) {
            reasons.put(key, NOT_MEASURED);
            return current;
        }
        final List<String> parts = new ArrayList<>();
        Profile best = current;
        double bestRatio = GAIN;
        for (int i = 0; i < profiles.size(); i++) {
            final double[] ratios = ratios(speeds[i], speeds[0]);
            parts.add(profiles.get(i).value(key)
                    + (i == 0 ? " has " + spread(speeds[0].clone()) + " GB/s" : " x " + spread(ratios)));
            if (ratios[0] > 1 && ratios[ROUNDS / 2] > bestRatio) {
                best = profiles.get(i);
                bestRatio = ratios[ROUNDS / 2];
            }
        }
        reasons.put(key, String.join("; ", parts));
        return best;
    }

    /** Returns the speeds by profile and round, or null if the time is over. */
    private double[][] measure(final List<Profile> profiles, final int rounds) throws IOException {
        final double[][] speeds = new double[profiles.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            // all profiles of a round get the same time
            final long durationNs =
                    Math.max(SHORTEST_NS, (deadlineNs - clockNs.getAsLong()) / (remainingCount + 1) - overheadNs);
            for (int turn = 0; turn < profiles.size(); turn++) {
                final int index = (turn + round) % profiles.size();
                final long startNs = clockNs.getAsLong();
                if (deadlineNs - startNs < durationNs + overheadNs) {
                    return null;
                }
                speeds[index][round] = meter.measure(profiles.get(index), durationNs);
                overheadNs = (3 * overheadNs + Math.max(0, clockNs.getAsLong() - startNs - durationNs)) / 4;
                remainingCount--;
            }
        }
        return speeds;
    }

    /** Returns the ratio of each round, in ascending order. */
    private static double[] ratios(final double[] speeds, final double[] others) {
        final double[] ratios = new double[speeds.length];
        Arrays.setAll(ratios, round -> speeds[round] / others[round]);
        Arrays.sort(ratios);
        return ratios;
    }

    private static String spread(final double[] values) {
        Arrays.sort(values);
        return String.format(
                Locale.ROOT, "%.2f (%.2f to %.2f)", values[values.length / 2], values[0], values[values.length - 1]);
    }
}
