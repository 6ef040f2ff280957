package io.venation.cli.internal.text;

import io.venation.metrics.Metric;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Provides the metrics that each serving command has: those of its process and of its disk. */
public final class CommandMetrics implements Metrics.Source {
    private final long startNs = System.nanoTime();
    private final Path directory;

    /** Counts the sessions that have ended. Any thread. */
    public static final class Sessions implements Metrics.Source {
        private final AtomicLong good = new AtomicLong();
        private final AtomicLong failed = new AtomicLong();

        public void ended(final boolean isGood) {
            (isGood ? good : failed).incrementAndGet();
        }

        @Override
        public void addTo(final Samples samples) {
            samples.add(Metric.SESSIONS_TOTAL, Map.of("result", "ok"), good.get());
            samples.add(Metric.SESSIONS_TOTAL, Map.of("result", "failed"), failed.get());
        }
    }

    /** Creates the source. If the directory does not exist yet, the disk is that of its nearest parent. */
    public CommandMetrics(final Path directory) {
        this.directory = directory.toAbsolutePath();
    }

    @Override
    public void addTo(final Samples samples) throws IOException {
        samples.add(Metric.UPTIME_SECONDS, (System.nanoTime() - startNs) / 1e9);
        ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .ifPresent(time -> samples.add(Metric.CPU_SECONDS_TOTAL, time.toMillis() / 1e3));
        Path existing = directory;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        final FileStore disk = Files.getFileStore(existing);
        samples.add(Metric.DISK_FREE_BYTES, disk.getUsableSpace());
        samples.add(Metric.DISK_SIZE_BYTES, disk.getTotalSpace());
    }
}
