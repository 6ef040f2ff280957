package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Check;
import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.agrona.DirectBuffer;

/** Measures a system that stores messages, in the same way for each system. It starts empty. One thread. */
public abstract class MessageLog implements AutoCloseable {
    private long writtenCount;
    private long readCount;
    private Content payload;

    /** Appends the whole buffer, and waits under back-pressure. */
    protected abstract void append(DirectBuffer message);

    /** Waits until all messages are acknowledged. */
    protected abstract void flush();

    /** Passes the messages from a number to the end of the log to {@link #check}. */
    protected abstract void read(long firstNumber) throws IOException, InterruptedException, ExecutionException;

    @Override
    public abstract void close() throws IOException;

    /** Returns the number of messages between two readings of the clock. */
    static int batch(final int length) {
        return Math.ceilDiv(1 << 14, length);
    }

    /**
     * Writes until the time or the bytes are used up, and then checks the stored messages.
     *
     * @return messages per second, from the first message to the last acknowledgement.
     */
    public final double turn(final int length, final long durationNs, final long byteLimit)
            throws IOException, InterruptedException, ExecutionException {
        return turn(new Payload(length), durationNs, byteLimit);
    }

    /** Does the same with any messages. */
    public final double turn(final Content content, final long durationNs, final long byteLimit)
            throws IOException, InterruptedException, ExecutionException {
        payload = content;
        final int length = content.meanLength();
        final long firstNumber = writtenCount;
        final long limit = firstNumber + Math.ceilDiv(byteLimit, length);
        final int batch = batch(length);
        final long startNs = System.nanoTime();
        do {
            Interruption.require();
            appendUpTo(Math.min(limit, writtenCount + batch));
        } while (writtenCount < limit && System.nanoTime() - startNs < durationNs);
        flush();
        final long elapsedNs = System.nanoTime() - startNs;
        readBack();
        return (writtenCount - firstNumber) * 1e9 / elapsedNs;
    }

    /** Writes each message after the acknowledgement of the previous one, and then checks them. */
    final void writeLone(final int length, final int count)
            throws IOException, InterruptedException, ExecutionException {
        payload = new Payload(length);
        for (int i = 0; i < count; i++) {
            appendUpTo(writtenCount + 1);
            flush();
        }
        readBack();
    }

    /** Appends one message, without waiting for its acknowledgement. {@link #readBack} checks it. */
    final void appendNext(final Content content) {
        payload = content;
        appendUpTo(writtenCount + 1);
    }

    protected final long count() {
        return writtenCount;
    }

    private void appendUpTo(final long end) {
        for (long number = writtenCount; number < end; number++) {
            append(payload.numbered(number));
        }
        writtenCount = end;
    }

    final void readBack() throws IOException, InterruptedException, ExecutionException {
        read(readCount);
        Check.that(
                readCount == writtenCount,
                writtenCount + " messages were acknowledged, but " + readCount + " are stored");
    }

    /** Checks the next stored message. */
    protected final void check(final DirectBuffer buffer, final int offset, final int length) {
        check(readCount, buffer, offset, length);
    }

    /** Checks a stored message of a system that has no total order. The caller passes each number once. */
    protected final void check(final long number, final DirectBuffer buffer, final int offset, final int length) {
        payload.check(number, buffer, offset, length);
        readCount++;
    }
}
