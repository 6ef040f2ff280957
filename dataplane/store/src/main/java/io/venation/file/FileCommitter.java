package io.venation.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Calls fsync for finished files and renames them, on its own threads, so that the receiving agent never waits for the
 * disk. Concurrent fsyncs share the commits of the file system's journal. Call the methods on the receiving agent's
 * thread.
 */
public final class FileCommitter implements AutoCloseable {
    private static final int THREAD_COUNT = 4;
    private static final int PENDING_LIMIT = 256;

    private final ExecutorService threads = Executors.newFixedThreadPool(
            THREAD_COUNT,
            Thread.ofPlatform().daemon().name("venation-commit-", 0).factory());
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicReference<FileTreeException> failure = new AtomicReference<>();

    public boolean hasRoom() {
        return pending.get() < PENDING_LIMIT;
    }

    /**
     * Returns whether all submitted files are in place.
     *
     * @return false while some are in progress.
     * @throws FileTreeException if one has failed.
     */
    public boolean isDone() {
        final boolean idle = pending.get() == 0;
        check(); // check after the read of the count, because a failure is set before the count decreases
        return idle;
    }

    public void commit(final FileSink sink, final int mode, final FileTime modified) {
        pending.incrementAndGet();
        threads.execute(() -> {
            try {
                if (failure.get() == null) {
                    sink.commit(mode, modified);
                } else {
                    sink.discard();
                }
            } catch (final Throwable e) {
                failure.compareAndSet(null, new FileTreeException(sink.path(), e));
            } finally {
                pending.decrementAndGet();
            }
        });
    }

    /** Starts an fsync of a long file while the rest of it is still arriving. */
    public void force(final FileSink sink) {
        threads.execute(() -> {
            try {
                sink.force();
            } catch (final IOException e) {
                failure.compareAndSet(null, new FileTreeException(sink.path(), e));
            }
        });
    }

    public static String reason(final Throwable e) {
        return switch (e) {
            case FileTreeException failure -> failure.getMessage();
            case AccessDeniedException ignored -> "Permission denied";
            case NoSuchFileException ignored -> "No such file or directory";
            case FileSystemException failure when failure.getReason() != null -> failure.getReason();
            case FileSystemException failure ->
                failure.getClass().getSimpleName().replace("Exception", "");
            default -> e.getMessage() == null ? e.toString() : e.getMessage();
        };
    }

    /** Throws the first failure of any file. */
    public void check() {
        final FileTreeException first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    /** Waits until each submitted file is committed or removed. */
    @Override
    public void close() {
        threads.close();
    }
}
