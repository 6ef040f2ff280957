package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The application of {@code venation try link}: a writer at the original, and a reader at each site. Each
 * message contains a value that no other has. A broken guarantee throws {@link CommandFailure}. One thread.
 */
final class LinkClients implements AutoCloseable {
    private static final int MESSAGE_LENGTH = 100;
    private static final int BATCH_COUNT = 20;
    private static final long BATCH_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The writer waits if so many messages are not acknowledged. */
    private static final int WINDOW_COUNT = 200;

    private static final int POLL_LIMIT = 10_000;

    /** The writer of an earlier original. The stream has only {@code count} of its messages. */
    private record Former(LinkMessageWriter writer, long count) {}

    /** From the offer of each message until its acknowledgement. */
    private final LongArrayList delaysNs = new LongArrayList();

    /** The value of each message of the stream, by its number: the time of its offer. */
    private final LongArrayList offeredNs = new LongArrayList();

    private final Map<TriedSite, LinkMessageReader> readers = new HashMap<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);

    /** Null while there is none. */
    private LinkMessageWriter writer;

    private final List<Former> formers = new ArrayList<>();
    private final Acknowledgement acknowledgement;

    private long acknowledgedNs = System.nanoTime();
    private long longestPauseNs;
    private int acknowledgedCount;
    private long lastOfferNs = System.nanoTime();
    private boolean isWriting;

    LinkClients(final Acknowledgement acknowledgement) {
        this.acknowledgement = acknowledgement;
    }

    /** Opens a writer. The previous one stays open, because it must acknowledge nothing that the new one lacks. */
    void write(final TriedSite site) throws IOException {
        final LinkMessageWriter next = LinkMessageWriter.open(site.journal, acknowledgement, Retention.ALL);
        countAcknowledged();
        final long formerCount = next.recoveredCount();
        if (writer != null) {
            formers.add(new Former(writer, formerCount));
        }
        writer = next;
        if (formerCount < acknowledgedCount || formerCount > offeredNs.size()) {
            throw new CommandFailure(site + " continues at message " + formerCount + ", but " + acknowledgedCount
                    + " were acknowledged, and " + offeredNs.size() + " were written");
        }
        while (offeredNs.size() > formerCount) {
            offeredNs.removeAt(offeredNs.size() - 1);
        }
        isWriting = true;
    }

    /** Returns whether the writers of the earlier originals have stopped, and closes those that have. */
    boolean hasFormerStopped() {
        for (final Former former : List.copyOf(formers)) {
            if (former.writer().isClosed()) {
                CloseHelper.quietClose(former.writer()); // reports that another site is the original
                countAcknowledged();
                formers.remove(former);
            }
        }
        return formers.isEmpty();
    }

    /** Returns whether a message that was offered after a time is acknowledged. */
    boolean hasAcknowledgedSince(final long timeNs) {
        return acknowledgedCount > 0 && offeredNs.getLong(acknowledgedCount - 1) - timeNs > 0;
    }

    /** Returns the longest time between two acknowledgements since the last call. */
    long takeLongestPauseNs() {
        final long pauseNs = longestPauseNs;
        longestPauseNs = 0;
        return pauseNs;
    }

    /** Ends the offers, or continues them. */
    void offer(final boolean offers) {
        isWriting = offers;
    }

    void closeWriter() throws IOException {
        writer.close();
        countAcknowledged();
        writer = null;
    }

    /** Opens a reader, unless the site has one. */
    void read(final TriedSite site, final long first) throws IOException {
        if (!readers.containsKey(site)) {
            final LinkMessageReader reader = LinkMessageReader.open(site.journal);
            readers.put(site, reader);
            reader.seek(first);
        }
    }

    void closeReader(final TriedSite site) {
        CloseHelper.close(readers.remove(site));
    }

    /** Returns whether so many messages are acknowledged, and each reader has got them. */
    boolean allHave(final long count) {
        return acknowledgedCount >= count && readers.values().stream().allMatch(reader -> reader.next() >= count);
    }

    int offeredCount() {
        return offeredNs.size();
    }

    int acknowledgedCount() {
        return acknowledgedCount;
    }

    /** Returns a quantile, 0..1, of the delays of the acknowledgements; 0 if there are none. */
    double delayMs(final double quantile) {
        final long[] sortedNs = delaysNs.toLongArray();
        Arrays.sort(sortedNs);
        return sortedNs.length == 0 ? 0 : sortedNs[(int) (quantile * (sortedNs.length - 1))] / 1e6;
    }

    /** Returns whether a message with this number and content was written. */
    boolean isWritten(final long number, final DirectBuffer buffer, final int offset, final int length) {
        return number < offeredNs.size()
                && length == MESSAGE_LENGTH
                && buffer.getLong(offset) == offeredNs.getLong((int) number);
    }

    /** Offers the messages that are due, and checks the new acknowledgements and deliveries. Returns the number of deliveries. */
    int doWork() throws IOException {
        if (writer != null && isWriting && System.nanoTime() - lastOfferNs >= BATCH_NS) {
            for (int i = 0; i < BATCH_COUNT && offeredNs.size() - acknowledgedCount < WINDOW_COUNT; i++) {
                lastOfferNs = Math.max(lastOfferNs + 1, System.nanoTime());
                message.putLong(0, lastOfferNs);
                if (writer.offer(message, 0, MESSAGE_LENGTH) >= 0) {
                    offeredNs.addLong(lastOfferNs);
                }
            }
        }
        countAcknowledged();
        int count = 0;
        for (final Map.Entry<TriedSite, LinkMessageReader> entry : readers.entrySet()) {
            count += poll(entry.getKey(), entry.getValue());
        }
        return count;
    }

    private int poll(final TriedSite site, final LinkMessageReader reader) throws IOException {
        final long first = reader.next();
        final long[] matchCount = {0};
        final int count = reader.poll(
                (buffer, offset, length, header) -> {
                    if (header.number() == first + matchCount[0]
                            && isWritten(header.number(), buffer, offset, length)) {
                        matchCount[0]++;
                    }
                },
                POLL_LIMIT);
        if (count != matchCount[0]) {
            throw new CommandFailure("the reader at " + site
                    + (count < 0 ? " cannot read message " : " has got something else instead of message ")
                    + (first + matchCount[0]));
        }
        return count;
    }

    private void countAcknowledged() {
        for (final Former former : formers) {
            if (former.writer().acknowledgedCount() > former.count()) {
                throw new CommandFailure(
                        "the former original has acknowledged message " + former.count() + ", which the new one lacks");
            }
        }
        final long count = writer == null ? 0 : writer.acknowledgedCount();
        for (final long nowNs = System.nanoTime(); acknowledgedCount < count; acknowledgedCount++) {
            delaysNs.addLong(nowNs - offeredNs.getLong(acknowledgedCount));
            longestPauseNs = Math.max(longestPauseNs, nowNs - acknowledgedNs);
            acknowledgedNs = nowNs;
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(readers.values());
        formers.forEach(former -> CloseHelper.quietClose(former.writer()));
        CloseHelper.quietClose(writer);
    }
}
