package io.venation.cli.internal.command.link;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.ReservedValueSupplier;
import io.aeron.logbuffer.FrameDescriptor;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Json;
import io.venation.link.LinkConsumer;
import io.venation.link.LinkMessageReader;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.MessageHeader;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Publishes the messages of a journal for {@code link read --to-aeron}. It commits only messages that the subscribers have read, and
 * repeats the others if their publication is lost.
 *
 * <p>One thread. Allocates nothing for a message.
 */
final class AeronPublishing {
    private static final int BATCH_LENGTH = 1 << 20;
    private static final long COMMIT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long NOTICE_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    /** A new frame ends this pause. */
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(16);

    private final StorageCommand command;
    private final AeronStream stream;
    private final LinkMessageReader reader;
    /** Null if the reader has no name. */
    private final LinkConsumer consumer;

    private final long endFrame;
    private final BridgePace pace = new BridgePace();
    private final ControlledMessageHandler handler = this::onMessage;
    private long number;
    private final ReservedValueSupplier numberSupplier = (_, _, _) -> number;
    private ExclusivePublication publication;
    private SubscriberWatch watch;
    private long batchEndPosition;
    private boolean isBackPressured;
    private boolean isAtEnd;
    private int obstacle;
    /** Of a message that is too long for the publication, or 0. */
    private int refusedLength;

    private boolean isExhausted;
    private long committedNs = System.nanoTime();
    private long connectedNs;
    private boolean hasNoticed;
    private long messageCount;
    private long byteCount;

    AeronPublishing(
            final StorageCommand command,
            final AeronStream stream,
            final LinkMessageReader reader,
            final LinkConsumer consumer,
            final boolean follows) {
        this.command = command;
        this.stream = stream;
        this.reader = reader;
        this.consumer = consumer;
        endFrame = follows ? Long.MAX_VALUE : StreamReading.finalEnd(reader.control(), reader.endFrame());
    }

    /** Publishes until the end or a signal. Returns 0, or the negative result of the reader's last poll. */
    int run() throws IOException {
        final long generation = reader.control().generation();
        try (DriverConnection driver = new DriverConnection(stream, command.console(), _ -> {})) {
            while (open(driver) && !publish(driver) && !pace.isStopping()) {
                CloseHelper.quietClose(publication);
                commit();
                repeatUnconfirmed();
            }
        } catch (final StoreException e) {
            if (consumer != null && reader.control().generation() != generation) {
                consumer.commit(); // otherwise a restart could continue before the fork, without the error
            }
            throw e;
        } finally {
            reportUnconfirmed();
        }
        commit();
        if (refusedLength > 0) {
            throw tooLong(refusedLength);
        }
        if (isExhausted) {
            throw new CommandFailure(stream.name()
                    + ": the publication has reached its last position. Continue at message " + confirmed());
        }
        return obstacle;
    }

    private void reportUnconfirmed() {
        if (confirmed() < reader.next()) {
            command.console()
                    .error("the messages from " + confirmed() + " to " + (reader.next() - 1)
                            + " are published, but the subscribers may not have read them");
        }
    }

    private boolean open(final DriverConnection driver) {
        publication = driver.add(aeron -> ChannelKeys.addPublication(aeron, stream.channel(), stream.id()));
        if (publication == null) {
            return false;
        }
        watch = new SubscriberWatch(driver.counters(), publication, stream, command.console());
        connectedNs = System.nanoTime();
        command.console()
                .error("publishing to " + stream.name() + " from message " + reader.next()
                        + (endFrame == Long.MAX_VALUE ? " until interrupted" : ""));
        return true;
    }

    /** Returns false if the command needs another publication. */
    private boolean publish(final DriverConnection driver) throws IOException {
        while (driver.service() && watch.update()) {
            if (System.nanoTime() - committedNs >= COMMIT_INTERVAL_NS) {
                commit();
                reader.control().requireInPlace();
                noticeAbsence();
            } else if (!isAtEnd && !pace.isStopping()) {
                publishBatch();
            } else if (watch.isDrained() || pace.isOverdue() || (pace.isStopping() && !watch.isConnected())) {
                return true;
            } else {
                pace.idle(false);
            }
        }
        return isAtEnd && watch.unconfirmedCount() == 0;
    }

    private void publishBatch() throws IOException {
        final long readable = reader.endFrame();
        isBackPressured = false;
        batchEndPosition = publication.position() + BATCH_LENGTH;
        final int count = reader.controlledPoll(handler, Integer.MAX_VALUE);
        if (count < 0 || refusedLength > 0 || isExhausted) {
            obstacle = Math.min(0, count);
            pace.stop();
        } else if (count > 0 || isBackPressured) {
            isAtEnd = reader.nextFrame() >= endFrame;
            pace.idle(count > 0);
        } else if (endFrame == Long.MAX_VALUE) {
            reader.await(readable, LONGEST_PAUSE_NS);
        } else {
            isAtEnd = true;
        }
    }

    private ControlledMessageHandler.Action onMessage(
            final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        number = header.number();
        if (length > publication.maxMessageLength()) {
            refusedLength = length;
            return ControlledMessageHandler.Action.ABORT;
        }
        long position = watch.isConnected() ? Publication.ADMIN_ACTION : Publication.NOT_CONNECTED;
        while (position == Publication.ADMIN_ACTION) {
            position = publication.offer(buffer, offset, length, numberSupplier);
        }
        if (position < 0) {
            isExhausted = position == Publication.MAX_POSITION_EXCEEDED;
            isBackPressured = true;
            return ControlledMessageHandler.Action.ABORT;
        }
        watch.onPublished(number, position);
        messageCount++;
        byteCount += length;
        return position < batchEndPosition
                ? ControlledMessageHandler.Action.CONTINUE
                : ControlledMessageHandler.Action.BREAK;
    }

    private CommandFailure tooLong(final int length) {
        return new CommandFailure("message " + number + " has " + length + " bytes, but " + stream.name()
                + " takes at most "
                + publication.maxMessageLength()
                + (length > FrameDescriptor.MAX_MESSAGE_LENGTH
                        ? ". No Aeron channel takes it. Read it with --framed, and continue at message " + (number + 1)
                        : ". Set term-length=" + BitUtil.findNextPositivePowerOfTwo(8 * length) / 1024
                                + "k in the channel, and continue at message " + confirmed()));
    }

    private void noticeAbsence() {
        if (watch.isConnected()) {
            connectedNs = System.nanoTime();
            hasNoticed = false;
        } else if (!hasNoticed && System.nanoTime() - connectedNs >= NOTICE_DELAY_NS) {
            hasNoticed = true;
            command.console().error(stream.name() + " has no subscriber. The command waits");
        }
    }

    private void repeatUnconfirmed() throws IOException {
        final long first = confirmed();
        if (first < reader.next()) {
            command.console()
                    .error("the messages from " + first + " to " + (reader.next() - 1)
                            + " will repeat, because the subscribers may not have read them");
            // A poll reports a rewind of the journal, which a seek would accept.
            reader.controlledPoll((_, _, _, _) -> ControlledMessageHandler.Action.ABORT, 1);
            reader.seek(first);
            isAtEnd = false;
        }
        watch = null;
    }

    private void commit() throws IOException {
        if (consumer != null && confirmed() == reader.next()) {
            consumer.commit();
        } else if (consumer != null) {
            consumer.commit(confirmed());
        }
        committedNs = System.nanoTime();
    }

    /** Returns the number of the first message that a subscriber may not have read. */
    long confirmed() {
        // the reader of a shared consumer can have returned to a fork
        return Math.max(0, reader.next() - (watch == null ? 0 : watch.unconfirmedCount()));
    }

    String json() {
        return json(messageCount, byteCount, reader.next() - confirmed(), confirmed());
    }

    static String json(final long messageCount, final long byteCount, final long unconfirmedCount, final long next) {
        record Published(long messages, long bytes, long unconfirmed, long next) {}
        return Json.of(new Published(messageCount, byteCount, unconfirmedCount, next));
    }
}
