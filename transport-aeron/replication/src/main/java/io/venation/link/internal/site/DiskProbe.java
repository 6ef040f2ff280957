package io.venation.link.internal.site;

import io.venation.file.internal.target.FileCommitter;
import io.venation.journal.internal.Refusals;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Worker;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Writes and forces one byte on each file system of a site, once a second. The journals cannot show that a file system is dead, because they
 * may be idle, and a refused write leaves no trace in them. One thread; a worker waits for the disks.
 */
final class DiskProbe implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** A longer time between two turns is a suspension of the process, and no fault of a disk. */
    private static final long TURN_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Worker worker;
    private final long patienceNs;
    private volatile boolean isAwaited;
    private volatile boolean hasPassed;
    private volatile String error = "";
    private long turnNs;
    private long startNs;

    /** For how long no attempt has succeeded. */
    private long awaitedNs;

    DiskProbe(final Environment env, final long patienceNs) {
        this.patienceNs = patienceNs;
        worker = env.workers().apply("venation-link-probe");
        turnNs = env.clock().nanoTime();
        startNs = turnNs - INTERVAL_NS;
    }

    void doWork(final Collection<SiteStream> streams, final long nowNs) {
        awaitedNs = isAwaited ? awaitedNs + Math.min(nowNs - turnNs, TURN_LIMIT_NS) : 0;
        turnNs = nowNs;
        if (nowNs - startNs >= INTERVAL_NS && worker.oldestTask() == Worker.NO_TASK) {
            final List<Path> directories = streams.stream()
                    .map(stream -> stream.directory.resolve(Refusals.SERVICE))
                    .toList();
            startNs = nowNs;
            isAwaited = true;
            worker.execute(() -> probe(directories));
        }
    }

    private void probe(final List<Path> directories) {
        final Set<Object> devices = new HashSet<>();
        for (final Path directory : directories) {
            try {
                final Object device = Files.getAttribute(directory, "unix:dev");
                if (!devices.contains(device)) {
                    write(directory.resolve("probe"));
                    devices.add(device);
                }
            } catch (final IOException e) {
                if (isFaultOfDisk(directory, e)) {
                    error = FileCommitter.reason(e);
                    return;
                }
            }
        }
        error = "";
        hasPassed = true;
        isAwaited = false;
    }

    /** A stream can just have been deleted, and a directory can belong to another user or program. */
    private static boolean isFaultOfDisk(final Path directory, final IOException e) {
        return !(e instanceof NoSuchFileException
                || e instanceof AccessDeniedException
                || Files.isRegularFile(directory));
    }

    private static void write(final Path path) throws IOException {
        try (FileChannel file = StoreFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            StoreFiles.write(file, ByteBuffer.allocate(1), 0);
            StoreFiles.PLAIN.force(path, file);
        } catch (final IOException e) {
            // Neither a restart nor a failover helps a full disk, because the copy has the same data.
            if (!SystemError.isDiskFull(e)) {
                throw e;
            }
        }
    }

    long awaitedNs() {
        return awaitedNs;
    }

    /** Returns the error of the last attempt that has ended, without a path; or an empty text. */
    String error() {
        return error;
    }

    boolean isFailing() {
        return awaitedNs >= patienceNs;
    }

    /** Returns false also before the first success, so that restarts do not hide a dead disk. */
    boolean isWorking() {
        return hasPassed && !isFailing();
    }

    @Override
    public void close() {
        worker.close();
    }
}
