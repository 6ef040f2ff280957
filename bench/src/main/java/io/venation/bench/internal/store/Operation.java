package io.venation.bench.internal.store;

import com.sun.management.ThreadMXBean;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.cli.Interruption;
import java.lang.management.ManagementFactory;
import java.util.Map;

/**
 * Names a measured operation on a store or an ordered map. Its main figure is the time of one operation in ns.
 *
 * @param count     number of operations per round, such as frames stored or stores opened.
 * @param bytesEach bytes that each operation reads or writes, or 0 if a speed in GB/s has no meaning.
 */
record Operation(String what, String variant, int count, long bytesEach) {
    /** Names the figure of the bytes that one operation allocates. */
    static final String ALLOCATED = "bytes_allocated_each";

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Runs the operations of one round, and adds their time and allocation. */
    void time(final Figures<Operation> figures, final Runnable work) {
        Interruption.require();
        final long allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
        final long startNs = System.nanoTime();
        work.run();
        final long elapsedNs = System.nanoTime() - startNs;
        final long allocatedBytes = THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore;
        figures.add(this, (double) elapsedNs / count);
        figures.add(this, ALLOCATED, (double) allocatedBytes / count);
    }

    /** Puts the results into a row of {@code bench store} or {@code bench sync}. */
    void put(final Map<String, Object> row, final Figures<Operation> figures) {
        final Figure ns = figures.get(this);
        row.put("count", count);
        row.put("rounds", ns.values().length);
        if (bytesEach > 0) {
            putRate(row, "gb_per_s", (double) bytesEach, ns);
        }
        putRate(row, "per_s", 1e9, ns);
        row.put("ns_each", ns.median());
        row.put(ALLOCATED, figures.row(this).get(ALLOCATED).min());
    }

    /** Divides an amount by the median time, and by the extremes. */
    static void putRate(final Map<String, Object> row, final String field, final double amount, final Figure ns) {
        row.put(field, amount / ns.median());
        row.put(field + "_min", amount / ns.max());
        row.put(field + "_max", amount / ns.min());
    }
}
