package io.venation.bench.internal.lan;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.ProcessorTimes;
import io.venation.cli.internal.text.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Calculates the cores for higher rates from the measured processor times. It assumes that the time of a thread is proportional to the
 * bytes, and that more cores do not change it.
 */
final class CoreNeeds {
    private static final int[] GIGABITS = {10, 25};
    /** The table omits threads with a smaller part of their end's time. JSON has all. */
    private static final double SHOWN_SHARE = 0.01;

    /**
     * Threads whose work does not grow with the transfer: the JIT compilers, and those that prepare a session. Handshakes
     * also run in the ForkJoinPool of virtual threads, and an unnamed thread loads the libraries of a store. Linux shortens the names.
     */
    private static final Pattern FIXED =
            Pattern.compile("[a-z]+: (C[12] Compiler|tls-|ForkJoinPool-|Thread-|venation-(warm-u|terms|linker)).*");

    /** Seconds for a GB, by end and name of thread. */
    private final Map<String, Double> threads = new TreeMap<>();

    private final Map<String, Double> ends = new TreeMap<>();

    /** Takes the seconds for a GB, as {@link ProcessorTimes#threadSeconds} names them. */
    CoreNeeds(final Map<String, Double> costs) {
        costs.forEach((thread, seconds) -> {
            if (!thread.equals(ProcessorTimes.UNSAMPLED)
                    && !FIXED.matcher(thread).matches()) {
                threads.put(thread, seconds);
                ends.merge(end(thread), seconds, Double::sum);
            }
        });
    }

    private static String end(final String thread) {
        return thread.substring(0, thread.indexOf(':'));
    }

    /** Contains the cores that one speed needs. */
    record Cores(Map<String, Double> ends, Map<String, Double> threads) {}

    /** Contains the calculation as fields of JSON. */
    record Fields(
            boolean isCalculated,
            String unit,
            @Json.Inline Map<String, Cores> speeds,
            String busiestThread,
            Double busiestThreadGbitPerS) {}

    Fields fields() {
        final Map<String, Cores> speeds = new LinkedHashMap<>();
        for (final int gigabits : GIGABITS) {
            speeds.put("at_" + gigabits + "_gbit_per_s", new Cores(cores(ends, gigabits), cores(threads, gigabits)));
        }
        final String busiest = busiest();
        return new Fields(true, "cores", speeds, busiest, busiest == null ? null : fullCoreGigabits(busiest));
    }

    /** Prints the table. */
    void print(final BenchOutput output) {
        output.line("  %-28s %6d Gbit/s %6d Gbit/s", "cores at", GIGABITS[0], GIGABITS[1]);
        ends.forEach((end, total) -> {
            print(output, end, total);
            threads.entrySet().stream()
                    .filter(thread -> end(thread.getKey()).equals(end) && thread.getValue() > SHOWN_SHARE * total)
                    .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                    .forEach(thread ->
                            print(output, " " + thread.getKey().substring(end.length() + 1), thread.getValue()));
        });
        final String busiest = busiest();
        if (busiest != null) {
            output.line("  the busiest thread (%s) fills one core at %.1f Gbit/s", busiest, fullCoreGigabits(busiest));
        }
    }

    private static void print(final BenchOutput output, final String name, final double seconds) {
        output.line("  %-28s %13.2f %13.2f", name, cores(seconds, GIGABITS[0]), cores(seconds, GIGABITS[1]));
    }

    /** Returns null if the transfer was too short for a sample. */
    private String busiest() {
        return threads.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    private double fullCoreGigabits(final String thread) {
        return Byte.SIZE / threads.get(thread);
    }

    private static Map<String, Double> cores(final Map<String, Double> costs, final int gigabits) {
        final Map<String, Double> cores = new TreeMap<>();
        costs.forEach((name, seconds) -> cores.put(name, cores(seconds, gigabits)));
        return cores;
    }

    private static double cores(final double secondsPerGigabyte, final int gigabits) {
        return secondsPerGigabyte * gigabits / Byte.SIZE;
    }
}
