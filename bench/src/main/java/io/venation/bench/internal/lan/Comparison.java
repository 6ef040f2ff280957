package io.venation.bench.internal.lan;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Rounds;
import io.venation.bench.internal.measure.ThreadTable;
import io.venation.bench.internal.message.RatioTable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lets transfers take turns, and prints their figures. The ratios divide the first transfer by each other one. */
final class Comparison {
    private final String name;
    private final long byteCount;
    private final RatioTable figures = new RatioTable("bytes");
    /** Mean seconds for a GB, by transfer and thread. Unlike medians, means add up. */
    private final Map<String, Map<String, Double>> threads = new LinkedHashMap<>();

    Comparison(final String name, final long byteCount) {
        this.name = name;
        this.byteCount = byteCount;
    }

    void run(final Map<String, Transfer> transfers, final int rounds) throws IOException, InterruptedException {
        final double gigabytes = byteCount / 1e9;
        Rounds.run(0, rounds, _ -> {
            for (final Map.Entry<String, Transfer> transfer : transfers.entrySet()) {
                final String variant = transfer.getKey();
                final Turn turn = transfer.getValue().turn();
                figures.add(name + "-rate", byteCount, variant, Byte.SIZE * gigabytes / turn.seconds(), "Gbit/s");
                figures.add(name + "-cpu", byteCount, variant, turn.processorSeconds() / gigabytes, "s/GB");
                figures.add(name + "-machine", byteCount, variant, turn.machineSeconds() / gigabytes, "s/GB");
                figures.add(name + "-packet", byteCount, variant, turn.packetBytes(), "bytes");
                for (final String end : List.of(Meter.SENDER, Meter.RECEIVER)) {
                    final double megabytes =
                            turn.peakBytes().containsKey(end) ? turn.peakBytes().get(end) / 1e6 : Double.NaN;
                    figures.add(name + "-" + end + "-memory", byteCount, variant, megabytes, "MB");
                }
                final Map<String, Double> costs = threads.computeIfAbsent(variant, _ -> new TreeMap<>());
                turn.threadSeconds()
                        .forEach((thread, seconds) -> costs.merge(thread, seconds / gigabytes / rounds, Double::sum));
            }
        });
    }

    void print(final BenchOutput output, final String setting) {
        figures.print(output, setting);
        record Load(long bytes, String setting) {}
        record Costs(String unit, Map<String, Double> threads) {}
        final Load load = new Load(byteCount, setting);
        threads.forEach((variant, costs) -> {
            output.row(name + "-threads", variant, load, new Costs("s/GB", costs));
            output.line("%s-threads of %s", name, variant);
            ThreadTable.print(output, costs, "s/GB");
            if (!variant.startsWith("peer:")) {
                final CoreNeeds needs = new CoreNeeds(costs);
                output.row(name + "-cores", variant, load, needs.fields());
                output.line("%s-cores of %s: calculated from these times, not measured", name, variant);
                needs.print(output);
            }
        });
    }
}
