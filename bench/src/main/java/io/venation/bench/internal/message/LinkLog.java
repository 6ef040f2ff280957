package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Check;
import io.venation.cli.internal.process.Interruption;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;

/** Writes messages to a journal, and reads them back from that journal or from its copy. */
final class LinkLog extends MessageLog {
    private final LinkMessageWriter writer;
    private final Path readDirectory;
    private long ticket;

    private LinkLog(final LinkMessageWriter writer, final Path readDirectory) {
        this.writer = writer;
        this.readDirectory = readDirectory;
    }

    /** Opens a log that acknowledges after an fsync. */
    static LinkLog durable(final Path directory) throws IOException {
        return new LinkLog(LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL), directory);
    }

    /** Opens a log that acknowledges after an fsync at both sites. */
    static LinkLog replicated(final Path source, final Path sink) throws IOException {
        return new LinkLog(LinkMessageWriter.open(source, new Acknowledgement.Replicated(1), Retention.ALL), sink);
    }

    /** Does the same with a compression. */
    static LinkLog replicated(final Path source, final Path sink, final Compression compression) throws IOException {
        return new LinkLog(
                LinkMessageWriter.open(
                        source,
                        new Acknowledgement.Replicated(1),
                        Retention.ALL,
                        MessageLimits.ofProperties(),
                        compression),
                sink);
    }

    /** Writes at a fixed rate, and checks the messages. Returns the nanoseconds from the planned time of each to its acknowledgement. */
    Histogram delays(final Content content, final int perSecond, final long durationNs)
            throws IOException, InterruptedException, ExecutionException {
        final long stepNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        final long count = Math.max(1, durationNs / stepNs);
        final BlockingQueue<Long> tickets = new LinkedBlockingQueue<>();
        final long startNs = System.nanoTime();
        final FutureTask<Histogram> watcher = new FutureTask<>(() -> {
            final Histogram delays = new Histogram(3);
            for (long i = 0; i < count; i++) {
                Check.that(
                        writer.awaitAcknowledged(tickets.take(), Duration.ofMinutes(1)),
                        "waited a minute for an acknowledgement");
                delays.recordValue(System.nanoTime() - startNs - i * stepNs);
            }
            return delays;
        });
        Thread.ofPlatform().daemon().name("acknowledgements").start(watcher);
        try {
            for (long i = 0; i < count; i++) {
                for (long leftNs; (leftNs = startNs + i * stepNs - System.nanoTime()) > 0; ) {
                    LockSupport.parkNanos(leftNs);
                }
                Interruption.require();
                appendNext(content);
                tickets.add(ticket);
            }
            final Histogram delays = watcher.get();
            readBack();
            return delays;
        } finally {
            watcher.cancel(true);
        }
    }

    @Override
    protected void append(final DirectBuffer message) {
        if (!offer(message)) {
            Progress.await("space in the queue of a journal", () -> offer(message));
        }
    }

    private boolean offer(final DirectBuffer message) {
        ticket = writer.offer(message, 0, message.capacity());
        return Progress.isAccepted(ticket);
    }

    @Override
    protected void flush() {
        Progress.await("an acknowledgement", () -> writer.isAcknowledged(ticket));
    }

    /** Waits as an application does, without the polling of {@link #flush}. */
    void awaitAcknowledged() throws InterruptedException {
        if (!writer.awaitAcknowledged(ticket, Duration.ofSeconds(1))) {
            flush();
        }
    }

    @Override
    protected void read(final long firstNumber) throws IOException {
        final MessageHandler handler = (buffer, offset, length, _) -> check(buffer, offset, length);
        try (LinkMessageReader reader = LinkMessageReader.open(readDirectory)) {
            reader.seek(firstNumber);
            while (reader.poll(handler, 1_024) > 0) {
                Interruption.require();
            }
        }
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
