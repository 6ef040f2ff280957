package io.venation.journal;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes the deleted segments of the idle readers of this process. An open file keeps its space on the disk, and another process can
 * have deleted it. So a task checks each reader once a second, as long as there is one. Any thread.
 */
final class DeletedSegments {
    private static final Set<Runnable> READERS = new HashSet<>();
    private static boolean isScheduled;

    private DeletedSegments() {}

    static synchronized void watch(final Runnable reader) {
        READERS.add(reader);
        if (!isScheduled) {
            schedule();
        }
    }

    static synchronized void forget(final Runnable reader) {
        READERS.remove(reader);
    }

    private static synchronized void schedule() {
        isScheduled = !READERS.isEmpty();
        if (isScheduled) {
            final Future<?> _ = ForkJoinPool.commonPool().schedule(DeletedSegments::release, 1, TimeUnit.SECONDS);
        }
    }

    private static synchronized List<Runnable> readers() {
        return List.copyOf(READERS);
    }

    private static void release() {
        try {
            readers().forEach(Runnable::run);
        } finally {
            schedule();
        }
    }
}
