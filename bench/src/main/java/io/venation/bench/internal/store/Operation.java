package io.venation.bench.internal.store;

import com.sun.management.ThreadMXBean;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.cli.internal.process.Interruption;
import io.venation.cli.internal.text.Json;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;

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

    /** Returns the results as fields of a row of {@code bench store} or {@code bench sync}. */
    Record fields(final Figures<Operation> figures) {
        record Each(double nsEach, double bytesAllocatedEach) {}
        record Fields(long count, int rounds, @Json.Inline List<Object> results) {}
        final Figure ns = figures.get(this);
        final Object speed = bytesEach > 0 ? ns.rate((double) bytesEach).named("gb_per_s") : null;
        final Each each = new Each(ns.median(), allocated(figures));
        return new Fields(
                count, ns.values().length, Arrays.asList(speed, ns.rate(1e9).named("per_s"), each));
    }

    double allocated(final Figures<Operation> figures) {
        return figures.row(this).get(ALLOCATED).min();
    }
}
