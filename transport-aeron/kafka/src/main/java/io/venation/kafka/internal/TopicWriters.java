package io.venation.kafka.internal;

import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.batch.BatchWriter;
import io.venation.link.internal.write.MessageWriter;
import io.venation.link.internal.write.Originals;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Decides whether a topic takes records, and opens a writer at the first one. Until then, another program can write. Any thread. */
final class TopicWriters implements AutoCloseable {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long SITES_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Topic topic;
    private final Pool pool;
    private final KafkaOptions.Writing writing;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile TopicWriter writer;

    /** Until then, enough sites count as connected. */
    private volatile long connectedNs = System.nanoTime();

    private ApiException failure;
    private long failedNs;
    private volatile long usedNs;

    /** Of the last writer, if it was closed because it was idle. */
    private BatchWriter.Memory memory;

    /** Counts the writers of a site. The first ones have their own threads and long queues, and stay open unless there are more. */
    static final class Pool {
        static final int OWN_LIMIT = MessageWriter.LONG_QUEUE_LIMIT;

        private final KafkaOptions.Writing writing;
        private final AtomicInteger count = new AtomicInteger();

        Pool(final KafkaOptions.Writing writing) {
            this.writing = writing;
        }
    }

    TopicWriters(final Topic topic, final Pool pool) {
        this.topic = topic;
        this.pool = pool;
        writing = pool.writing;
    }

    boolean isOpen() {
        return writer != null;
    }

    /** Returns whether this original can take records soon: it asks its peers after a start, or waits for the answer of a working arbiter. */
    boolean isStarting() {
        final SiteState state = topic.control.state();
        return state.isWritable()
                && !state.isDeleted()
                && (topic.control.awaitsPeers()
                        || (!state.invitesWriters()
                                && state.members.health().problem().isEmpty()));
    }

    /** Returns the writer, or throws the error for the client. */
    TopicWriter require(final boolean waitsForAll) {
        final SiteState state = topic.control.state();
        usedNs = System.nanoTime();
        if (!topic.control.invitesWriters()) {
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception("this site is not the original of the stream");
        }
        if (waitsForAll && !Watermark.isAlone(state)) {
            requireSites(state);
        }
        final TopicWriter present = writer;
        return present == null || present.isStopped() ? open() : present;
    }

    private void requireSites(final SiteState state) {
        if (state.members != null && !state.members.isComplete()) {
            throw Errors.NOT_ENOUGH_REPLICAS.exception(
                    "the in-sync set has " + state.members.size() + " of " + state.members.minimum() + " sites");
        }
        final int required = Originals.siteCount(writing.acknowledgement(), state);
        if (required == 0 || System.nanoTime() - connectedNs < 0) {
            return;
        }
        final long connected = topic.control.peers().stream()
                .filter(site -> site.isStreaming()
                        && !site.isSource()
                        && site.isIn(state.epoch().id()))
                .count();
        if (connected < required) {
            final String problem = connected + " of " + required + " other sites are connected and can store records";
            topic.events.report(topic.name + ": refused acks=all, because " + problem
                    + ". `link status` shows why"
                    + (state.members == null
                            ? ". If a site is lost: venation link promote --force --alone " + topic.directory
                            : ""));
            throw Errors.NOT_ENOUGH_REPLICAS.exception(problem);
        }
        connectedNs = System.nanoTime() + SITES_NS;
    }

    private TopicWriter open() {
        lock.lock();
        try {
            check();
            if (writer == null) {
                if (topic.isLost() || (failure != null && System.nanoTime() - failedNs < RETRY_NS)) {
                    throw failure == null ? Errors.NOT_LEADER_OR_FOLLOWER.exception() : failure;
                }
                final BatchWriter.Memory former = memory;
                memory = null;
                writer = new TopicWriter(topic, writing, pool.count.get() >= Pool.OWN_LIMIT, former);
                pool.count.incrementAndGet();
            }
            return writer;
        } catch (final IOException e) {
            failure = topic.storageError(e);
            failedNs = System.nanoTime();
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    /** Closes a writer that has stopped, or is one of many and idle. Reports one that waits for its disk. Does not wait for one that starts. */
    void check() {
        if (writer != null && lock.tryLock()) {
            try {
                if (writer != null && writer.isStopped()) {
                    close();
                } else if (writer != null
                        && (writer.isShared || pool.count.get() > Pool.OWN_LIMIT)
                        && System.nanoTime() - usedNs >= IDLE_NS
                        && writer.isAtRest()) {
                    final TopicWriter idle = writer;
                    close();
                    memory = idle.memory();
                } else if (writer != null) {
                    writer.checkDisk();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            final TopicWriter former = writer;
            writer = null;
            if (former != null) {
                pool.count.decrementAndGet();
                former.close();
            }
        } finally {
            lock.unlock();
        }
    }
}
