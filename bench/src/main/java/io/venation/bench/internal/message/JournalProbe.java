package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Spread;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.message.MessageHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Measures a journal for {@link JournalGrowth}: {@code JournalProbe DIR MESSAGES}. An answer has the ns to open a writer and a reader, to
 * seek a number and to seek a time, and then the bytes of the live heap. The journal stays open between requests.
 */
final class JournalProbe implements AutoCloseable {
    private static final int OPEN_COUNT = 5;
    private static final int SEEK_COUNT = 100;

    private final Path directory;
    private final long messageCount;
    private final SplittableRandom random = new SplittableRandom(12_288);
    private final Payload payload = new Payload(Payload.TYPICAL_LENGTH);
    private LinkMessageWriter writer;
    private LinkMessageReader reader;
    private long foundNumber;
    private long foundTimeMs;

    private JournalProbe(final Path directory, final long messageCount) {
        this.directory = directory;
        this.messageCount = messageCount;
    }

    public static void main(final String[] args) throws IOException, InterruptedException, ExecutionException {
        try (JournalProbe probe = new JournalProbe(Path.of(args[0]), Long.parseLong(args[1]))) {
            Requests.serve(_ -> probe.measure());
        }
    }

    private String measure() throws IOException {
        final double[] opensNs = new double[OPEN_COUNT];
        for (int i = 0; i < OPEN_COUNT; i++) {
            opensNs[i] = openNs();
        }
        final double[] numbersNs = new double[SEEK_COUNT];
        final double[] timesNs = new double[SEEK_COUNT];
        for (int i = 0; i < SEEK_COUNT; i++) {
            final long number = random.nextLong(messageCount);
            numbersNs[i] = seekNumberNs(number);
            timesNs[i] = seekTimeNs(foundTimeMs, number);
        }
        System.gc();
        final long heapBytes =
                Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        return Spread.of(opensNs).median() + " " + Spread.of(numbersNs).median() + " "
                + Spread.of(timesNs).median() + " " + heapBytes;
    }

    private double openNs() throws IOException {
        close();
        final long startNs = System.nanoTime();
        writer = LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL);
        reader = LinkMessageReader.open(directory);
        Check.that(writer.recoveredCount() == messageCount, "the writer has not found the end of the journal");
        return (double) (System.nanoTime() - startNs);
    }

    private double seekNumberNs(final long number) throws IOException {
        final long startNs = System.nanoTime();
        reader.seek(number);
        Check.that(reader.poll(this::onMessage, 1) == 1 && foundNumber == number, "a seek has missed its number");
        return (double) (System.nanoTime() - startNs);
    }

    private double seekTimeNs(final long timeMs, final long numberAtThatTime) throws IOException {
        final long startNs = System.nanoTime();
        reader.seekToTime(timeMs);
        Check.that(
                reader.poll(this::onMessage, 1) == 1 && foundTimeMs == timeMs && foundNumber <= numberAtThatTime,
                "a seek has missed its time");
        return (double) (System.nanoTime() - startNs);
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        foundNumber = header.number();
        foundTimeMs = header.timeMs();
        payload.check(foundNumber, buffer, offset, length);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(reader, writer);
    }
}
