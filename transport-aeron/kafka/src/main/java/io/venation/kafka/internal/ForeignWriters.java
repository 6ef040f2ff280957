package io.venation.kafka.internal;

import io.venation.internal.Loops;
import io.venation.journal.internal.JournalWatch;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;

/** Wakes the consumers of the streams that other processes write. One thread watches up to 128 of them. Any thread. */
final class ForeignWriters {
    private static final long SLEEP_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long WAKE_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private List<Topic> topics = List.of();
    private List<Watcher> watchers = List.of();

    private static final class Watcher {
        private final List<Topic> topics;
        private final JournalWatch watch;
        private final Thread thread = KafkaEndpoint.thread("watch", Loops.lasting(this::run));
        private volatile boolean isClosed;

        Watcher(final List<Topic> topics) {
            this.topics = topics;
            watch = new JournalWatch(topics.stream().map(topic -> topic.control).toList());
        }

        private void run() {
            try {
                while (!isClosed) {
                    topics.forEach(Topic::wake);
                    watch.await(SLEEP_NS);
                }
            } catch (final InternalError _) {
                // a control file is truncated, so its topic is about to be opened again
            }
        }

        void close() {
            isClosed = true;
            while (thread.isAlive()) {
                watch.wake(); // it can come just before the sleep
                LockSupport.parkNanos(WAKE_INTERVAL_NS);
            }
        }
    }

    /** Watches those topics that need it. */
    synchronized void update(final List<Topic> open) {
        final List<Topic> wanted = open.stream().filter(Topic::needsWatch).toList();
        if (!wanted.equals(topics)) {
            stop();
            watchers = wanted.stream()
                    .gather(Gatherers.windowFixed(JournalWatch.JOURNAL_LIMIT))
                    .map(Watcher::new)
                    .toList();
            watchers.forEach(watcher -> watcher.thread.start());
            topics = wanted;
        }
    }

    /** Ends the threads until the next update. Call it after a topic is lost, and before it is closed. */
    synchronized void stop() {
        watchers.forEach(Watcher::close);
        watchers = List.of();
        topics = List.of();
    }
}
