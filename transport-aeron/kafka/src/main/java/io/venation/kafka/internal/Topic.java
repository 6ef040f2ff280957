package io.venation.kafka.internal;

import io.venation.hashing.Kernels;
import io.venation.internal.Loops;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalWatch;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.read.MessageSearch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** One stream. From the first record or wait on, a thread follows its high watermark and its role. Any thread. */
final class Topic implements AutoCloseable {
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /** The wait for other sites can miss a change. */
    private static final long REPLICATION_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * Describes the stream at one moment.
     *
     * @param sequence  of the first frame above the high watermark.
     * @param watermark the number of the first message that consumers do not get.
     */
    record Progress(SiteState state, long generation, long sequence, long watermark) {
        /** Returns whether this site is the original, even if it has stopped its writer for a switchover. */
        boolean leads() {
            return state.role().leads();
        }

        LeaderEpochs epochs() {
            return new LeaderEpochs(state.lineage);
        }
    }

    final String name;
    final Path directory;
    final JournalControl control;
    final Events events;
    final TopicReaders readers;
    final TopicWriters writers;

    private final Runnable onDemotion;
    private final JournalWatch watch;
    private final Thread watcher = KafkaEndpoint.thread("watch", Loops.lasting(this::watch));
    private final Map<Thread, BooleanSupplier> waiting = new ConcurrentHashMap<>();
    private volatile Progress progress;
    private volatile boolean isLost;
    private long checkedNs = System.nanoTime();

    Topic(
            final String name,
            final Path directory,
            final KafkaOptions.Writing writing,
            final Events events,
            final Runnable onDemotion)
            throws IOException {
        this.name = name;
        this.directory = directory;
        this.events = events;
        this.onDemotion = onDemotion;
        control = JournalControl.open(directory);
        watch = new JournalWatch(List.of(control));
        readers = new TopicReaders(this);
        writers = new TopicWriters(this, writing);
        control.set(Gauge.WANTS_WATERMARK, 1);
    }

    LeaderEpochs epochs() {
        return new LeaderEpochs(control.state().lineage);
    }

    /** Returns false if the control file was deleted or replaced. One thread at a time. */
    boolean isInPlace() {
        if (System.nanoTime() - checkedNs >= CHECK_NS) {
            checkedNs = System.nanoTime();
            try {
                control.requireInPlace();
            } catch (final IOException _) {
                isLost = true;
            }
        }
        return !isLost;
    }

    /** Returns the last progress that the thread has seen. */
    Progress progress() {
        return progress == null ? start() : progress;
    }

    /** Returns a progress with the present epoch, generation and role. */
    Progress presentProgress() {
        final Progress seen = progress();
        return seen.state.commit == control.state().commit && seen.generation == control.generation()
                ? seen
                : refreshNow();
    }

    private synchronized Progress start() {
        if (progress == null) {
            refreshNow();
            watcher.start();
        }
        return progress;
    }

    /** Reads the journal, instead of waiting for the thread. */
    Progress refreshNow() {
        try (MessageSearch search = search()) {
            refresh(search);
            return progress;
        } catch (final IOException e) {
            throw storageError(e);
        }
    }

    MessageSearch search() {
        return new MessageSearch(directory, control, Kernels.select());
    }

    /** Logs an error, and returns that for the client. */
    ApiException storageError(final IOException cause) {
        events.report(name + ": " + cause.getMessage());
        return Errors.KAFKA_STORAGE_ERROR.exception(
                "the journal cannot be used now. The log of the site has the cause");
    }

    /** The JVM reports a truncated mapped file with an {@link InternalError}. */
    static String describe(final Throwable error) {
        return error instanceof InternalError ? "a truncation of the control file" : error.toString();
    }

    private void watch() {
        while (!isLost) {
            try (MessageSearch search = search()) { // it must not keep a deleted segment for long
                final long startNs = System.nanoTime();
                while (!isLost && System.nanoTime() - startNs < CHECK_NS) {
                    final SiteState state = control.state();
                    final int siteCount = Math.max(state.members == null ? 1 : 0, state.countedSites());
                    final long replicated = Watermark.confirmed(
                            control, state, siteCount, state.epoch().id());
                    refresh(search);
                    writers.check();
                    if (progress.sequence >= control.durable()) {
                        watch.await(IDLE_NS);
                    } else if (progress.sequence == Watermark.of(control)) {
                        control.awaitReplicated(siteCount, replicated, REPLICATION_NS);
                    }
                }
                readers.closeIdle();
            } catch (final IOException | RuntimeException | InternalError e) {
                events.report(name + ": opens its journal again after " + describe(e));
                isLost = true;
            }
        }
        wake();
    }

    private synchronized void refresh(final MessageSearch search) throws IOException {
        final Progress before = progress;
        Progress next;
        do {
            final long generation = control.generation();
            final SiteState state = control.state();
            final long sequence = Watermark.of(control);
            final boolean continues = before != null && before.generation == generation;
            if (continues && before.sequence == sequence && before.state.commit == state.commit) {
                return;
            }
            final long count = search.endBefore(sequence).number();
            next = new Progress(state, generation, sequence, continues ? Math.max(count, before.watermark) : count);
        } while (next.generation != control.generation()
                || !next.state.epoch().equals(control.state().epoch()));
        progress = next;
        wake();
        if (before != null && before.leads() && !next.leads()) {
            events.report(name + ": closed all connections, because this site is no longer the original");
            onDemotion.run();
        }
    }

    /** Wakes the threads whose wait is over. */
    void wake() {
        waiting.forEach((thread, isOver) -> {
            if (isOver.getAsBoolean()) {
                LockSupport.unpark(thread);
            }
        });
    }

    /** Waits until a condition holds, a time has come, or the client has left. The threads of the topics test the condition too. */
    static void await(
            final List<Topic> topics, final BooleanSupplier isOver, final long deadlineNs, final Client client) {
        topics.forEach(topic -> topic.waiting.put(Thread.currentThread(), isOver));
        try {
            while (!isOver.getAsBoolean() && !client.isGone() && deadlineNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(Math.min(CHECK_NS, deadlineNs - System.nanoTime()));
            }
        } finally {
            topics.forEach(topic -> topic.waiting.remove(Thread.currentThread()));
        }
    }

    boolean isLost() {
        return isLost;
    }

    /** A request that still uses this object fails, and ends its connection. */
    @Override
    public void close() {
        isLost = true;
        watch.wake();
        KafkaEndpoint.join(watcher);
        CloseHelper.quietCloseAll(writers, readers, control);
    }
}
