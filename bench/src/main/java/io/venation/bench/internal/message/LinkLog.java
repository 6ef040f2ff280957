package io.venation.bench.internal.message;

import io.venation.cli.Interruption;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.message.MessageHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
