package io.venation.host.internal.store;

import io.venation.host.DiskUsage;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.internal.codec.node.GetDiskUsageEncoder;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Asks the other nodes how much they store, while users read the status. One thread, that of the {@link NetworkStore}.
 *
 * <p>The first user waits for the answers. The next ones get the latest answers at once.
 */
final class DiskReports {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long WAIT_MS = 1_000;

    private record Report(DiskUsage usage, long receivedNs) {}

    private final NodeThread thread;
    private final BiConsumer<Digest, byte[]> output;
    private final Map<Digest, Report> reports = new HashMap<>();
    private long askedNs = System.nanoTime() - VALID_NS;
    /** Nodes whose answers the first user needs. */
    private final Set<Digest> awaited = new HashSet<>();

    private final List<Runnable> waiting = new ArrayList<>();

    /**
     * Creates an object that has asked no node yet.
     *
     * @param thread of the owner.
     * @param output sends a message to a node.
     */
    DiskReports(final NodeThread thread, final BiConsumer<Digest, byte[]> output) {
        this.thread = thread;
        this.output = output;
    }

    /**
     * Asks nodes, unless this has just happened.
     *
     * @param nodes that run.
     * @param then  runs when there are answers, or after a second.
     */
    void refresh(final Collection<Digest> nodes, final Runnable then) {
        final long nowNs = System.nanoTime();
        final long silenceNs = nowNs - askedNs;
        reports.values().removeIf(report -> nowNs - report.receivedNs() >= VALID_NS);
        if (silenceNs >= INTERVAL_NS) {
            askedNs = nowNs;
            final byte[] request = RequestCodec.encode(
                    (buffer, header) -> new GetDiskUsageEncoder().wrapAndApplyHeader(buffer, 0, header));
            nodes.forEach(node -> output.accept(node, request));
        }
        if (silenceNs >= VALID_NS) {
            awaited.addAll(nodes);
            thread.after(WAIT_MS, this::finish);
        }
        waiting.add(then);
        if (awaited.isEmpty()) {
            finish();
        }
    }

    /** Receives an answer. */
    void onReport(final Digest from, final DiskUsage usage) {
        reports.put(from, new Report(usage, System.nanoTime()));
        if (awaited.remove(from) && awaited.isEmpty()) {
            finish();
        }
    }

    private void finish() {
        awaited.clear();
        final List<Runnable> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(Runnable::run);
    }

    /** Returns the latest answer of a node, or null. */
    DiskUsage of(final Digest node) {
        final Report report = reports.get(node);
        return report == null ? null : report.usage();
    }
}
