package io.venation.link.internal.scrub;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Worker;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Verifies the journals of a process in the background, at {@value #SLICE_FRAMES} frames in 1/8 s for all together. It reports damage in
 * the control file, and the connections repair it.
 *
 * <p>One thread: that of the link. A worker reads, so a slow disk delays no new frame.
 */
public final class BackgroundScrub implements AutoCloseable {
    static final int SLICE_FRAMES = 64;

    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(125);
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(1);

    /** The start of a process has other work for the disk. */
    private static final long START_NS = TimeUnit.SECONDS.toNanos(3);

    private final Environment env;
    private final Worker worker;
    private final List<JournalScrub> journals = new CopyOnWriteArrayList<>();

    /** The events of the worker. Only the thread of the link may log. */
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    private final Runnable slice = this::slice;
    private volatile boolean isRunning;
    private volatile long dueNs;

    // of the worker
    private FrameKernels kernels;
    private int index;

    public BackgroundScrub(final Environment env) {
        this.env = env;
        worker = env.workers().apply("venation-scrub");
        dueNs = env.clock().nanoTime() + START_NS;
    }

    /** Adds a directory, which need not have a journal yet. */
    public void add(final Path directory, final Consumer<String> log) {
        add(directory, null, log);
    }

    /** Adds a journal whose control file stays open until {@link #remove}. Between two passes, the worker then opens it only after damage. */
    public void add(final Path directory, final JournalControl control, final Consumer<String> log) {
        journals.add(new JournalScrub(directory, control, env, event -> events.add(() -> log.accept(event))));
    }

    public void remove(final Path directory) {
        journals.removeIf(journal -> journal.directory.equals(directory));
    }

    public void doWork(final long nowNs) {
        if (!isRunning && nowNs - dueNs >= 0 && !journals.isEmpty()) {
            for (Runnable event = events.poll(); event != null; event = events.poll()) {
                event.run();
            }
            journals.forEach(JournalScrub::look);
            isRunning = true;
            worker.execute(slice);
        }
    }

    /** Gives a slice to the next journal that has work. */
    private void slice() {
        boolean hasWorked = false;
        try {
            kernels = kernels == null ? Kernels.select() : kernels;
            final List<JournalScrub> all = List.copyOf(journals);
            for (int i = 0; i < all.size() && !hasWorked; i++) {
                index = (index + 1) % all.size();
                hasWorked = all.get(index).doWork(kernels);
            }
        } finally {
            dueNs = env.clock().nanoTime() + (hasWorked ? SLICE_NS : IDLE_NS);
            isRunning = false;
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
