package io.venation.file.internal.target;

import io.venation.file.FileTreeException;
import io.venation.file.internal.Failures;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Makes finished files durable and renames them, on its own threads, so that the receiving agent never waits for the
 * disk. Small files share one sync of their file system, and the others get concurrent fsyncs. Call the methods on the
 * receiving agent's thread.
 */
public final class FileCommitter implements AutoCloseable {
    private static final int THREAD_COUNT = 4;
    private static final int PENDING_LIMIT = 256;

    private final ExecutorService threads = Executors.newFixedThreadPool(
            THREAD_COUNT,
            Thread.ofPlatform().daemon().name("venation-commit-", 0).factory());
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicReference<FileTreeException> failure = new AtomicReference<>();
    private final AtomicInteger batched = new AtomicInteger();
    private final RenameBatches<FileSink> batches = new RenameBatches<>();
    private final ExecutorService batchThread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("venation-commit-batch").factory());
    private final Queue<FileSink> ended = new ConcurrentLinkedQueue<>();

    public boolean hasRoom() {
        return pending.get() < PENDING_LIMIT && batches.hasRoom();
    }

    /**
     * Returns whether all submitted files are in place.
     *
     * @return false while some are in progress.
     * @throws FileTreeException if one has failed.
     */
    public boolean isDone() {
        batches.hurry();
        final boolean idle = pending.get() == 0 && batched.get() == 0;
        check(); // check after the read of the count, because a failure is set before the count decreases
        return idle;
    }

    public void commit(final FileSink sink, final int mode, final FileTime modified) {
        if (sink.volume() == null) {
            pending.incrementAndGet();
            threads.execute(() -> {
                try {
                    if (seal(sink, mode, modified)) {
                        place(sink);
                    }
                } finally {
                    pending.decrementAndGet();
                }
            });
        } else if (seal(sink, mode, modified)
                && batches.add(sink, sink.directory())) { // without fsync, this costs less than waking a thread
            batched.incrementAndGet();
            batchThread.execute(this::placeBatch);
        }
    }

    /** Returns whether the file waits for its name. */
    private boolean seal(final FileSink sink, final int mode, final FileTime modified) {
        try {
            if (failure.get() != null) {
                sink.discard();
            } else if (sink.seal(mode, modified)) {
                return true;
            } else {
                ended.add(sink);
            }
        } catch (final Throwable e) {
            fail(sink, e);
        }
        return false;
    }

    private void place(final FileSink sink) {
        try {
            sink.place();
            ended.add(sink);
        } catch (final Throwable e) {
            fail(sink, e);
        }
    }

    private void placeBatch() {
        final List<FileSink> batch = batches.take();
        try {
            final Set<Volumes.Volume> synced = new HashSet<>();
            for (final FileSink sink : batch) {
                if (synced.add(sink.volume())) {
                    sink.volume().sync();
                }
            }
            batch.forEach(this::place);
        } catch (final Throwable e) {
            fail(batch.getFirst(), e);
            batch.forEach(FileSink::discard);
        } finally {
            batched.decrementAndGet();
        }
    }

    private void fail(final FileSink sink, final Throwable cause) {
        failure.compareAndSet(null, Failures.at(sink.path(), cause));
        sink.discard();
    }

    /** Starts an fsync of a long file while the rest of it is still arriving. */
    public void force(final FileSink sink) {
        threads.execute(() -> {
            try {
                sink.force();
            } catch (final IOException e) {
                failure.compareAndSet(null, Failures.at(sink.path(), e));
            }
        });
    }

    public static String reason(final Throwable e) {
        return Failures.reason(e);
    }

    /** Reports the files that have failed to the {@link TargetOptions} of their tree. Throws the first failure that ends the copy. */
    public void check() {
        try {
            for (FileSink sink = ended.poll(); sink != null; sink = ended.poll()) {
                sink.report();
            }
        } catch (final FileTreeException e) {
            failure.compareAndSet(null, e);
        }
        final FileTreeException first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    /** Waits until each submitted file is committed or removed. */
    @Override
    public void close() {
        batches.hurry();
        threads.close();
        batchThread.close();
    }
}
