package io.venation.cli.internal.command.link;

import io.aeron.AeronCounters;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.driver.status.StreamCounter;
import io.venation.cli.internal.process.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.status.CountersReader;

/**
 * Finds out which messages of one publication its subscribers have read, from the counters of the media driver.
 *
 * <p>A subscriber of another driver has no counter here. Its window is at most half a term, so it has read what lies that far behind
 * the sender.
 *
 * <p>One thread. Allocates only for a new subscriber, and when more messages are unread than ever before.
 */
final class SubscriberWatch {
    private static final long SCAN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final CountersReader counters;
    private final ExclusivePublication publication;
    private final AeronStream stream;
    private final Console console;
    private final List<Subscriber> subscribers = new ArrayList<>();
    /** The end position of each message from {@link #confirmed} on. */
    private final LongArrayQueue ends = new LongArrayQueue();

    private int senderCounterId = CountersReader.NULL_COUNTER_ID;
    private long confirmed;
    private long confirmedPosition;
    /** Of the subscribers that have left. */
    private long furthestPosition;

    private long scannedNs = System.nanoTime();
    private boolean isConnected;
    private boolean hadSubscribers;

    SubscriberWatch(
            final CountersReader counters,
            final ExclusivePublication publication,
            final AeronStream stream,
            final Console console) {
        this.counters = counters;
        this.publication = publication;
        this.stream = stream;
        this.console = console;
        confirmedPosition = publication.position();
    }

    void onPublished(final long number, final long endPosition) {
        if (ends.isEmpty()) {
            confirmed = number;
        }
        ends.offerLong(endPosition);
    }

    /** Returns how many of the last published messages a subscriber may not have read. */
    int unconfirmedCount() {
        return ends.size();
    }

    /** Returns whether the last {@link #update} has found a subscriber. */
    boolean isConnected() {
        return isConnected;
    }

    /** Returns whether waiting cannot confirm more messages. */
    boolean isDrained() {
        return ends.isEmpty() || (isRemote() && senderPosition() >= publication.position());
    }

    private boolean isRemote() {
        return stream.usesNetwork() && !hadSubscribers;
    }

    private long senderPosition() {
        return senderCounterId == CountersReader.NULL_COUNTER_ID ? 0 : counters.getCounterValue(senderCounterId);
    }

    /** Reads the counters. Returns false if a later subscriber would miss a message, unless a new publication repeats it. */
    boolean update() {
        final boolean hasReceiver = publication.isConnected();
        if ((hasReceiver && !isConnected) || System.nanoTime() - scannedNs >= SCAN_NS) {
            scan();
        }
        long slowest = Long.MAX_VALUE;
        for (int i = 0; i < subscribers.size(); i++) {
            slowest = Math.min(slowest, subscribers.get(i).refresh());
        }
        if (!subscribers.isEmpty()) {
            confirm(slowest);
        } else if (isRemote() && hasReceiver) {
            confirm(senderPosition() - publication.termBufferLength() / 2);
        }
        for (int i = subscribers.size() - 1; i >= 0; i--) {
            if (subscribers.get(i).hasLeft && !canContinueWithout(subscribers.remove(i))) {
                return false;
            }
        }
        final boolean wasConnected = isConnected;
        isConnected = hasReceiver && (isRemote() || !subscribers.isEmpty());
        return isConnected || !wasConnected || !stream.usesNetwork();
    }

    private void confirm(final long position) {
        while (!ends.isEmpty() && ends.peekLong() <= position) {
            confirmedPosition = ends.pollLong();
            confirmed++;
        }
    }

    /** Over IPC, a subscriber starts at the slowest one, or else at the furthest that has left. It drops a message that it enters. */
    private boolean canContinueWithout(final Subscriber gone) {
        furthestPosition = Math.max(furthestPosition, gone.position);
        long number = confirmed;
        long start = confirmedPosition;
        for (final LongArrayQueue.LongIterator i = ends.iterator(); i.hasNext(); number++) {
            final long end = i.nextValue();
            if (end > gone.position) {
                console.error("a subscriber of " + stream.name() + " has left before message " + number);
                final boolean isBetweenMessages =
                        gone.position == start || gone.position % publication.termBufferLength() == 0;
                final boolean isNextStart =
                        !stream.usesNetwork() && (!subscribers.isEmpty() || gone.position == furthestPosition);
                return (isBetweenMessages && isNextStart) || hasSubscriberSince(start);
            }
            start = end;
        }
        return true;
    }

    private boolean hasSubscriberSince(final long position) {
        return subscribers.stream().anyMatch(other -> !other.hasLeft && other.firstPosition <= position);
    }

    private void scan() {
        scannedNs = System.nanoTime();
        for (int id = 0;
                id <= counters.maxCounterId() && counters.getCounterState(id) != CountersReader.RECORD_UNUSED;
                id++) {
            if (isOfPublication(id, AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID)) {
                senderCounterId = id;
            } else if (isOfPublication(id, AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID)
                    && counters.getCounterRegistrationId(id)
                            != CountersReader.DEFAULT_REGISTRATION_ID // the driver sets it last
                    && !isKnown(id)
                    && !isSpy(id)) {
                subscribers.add(new Subscriber(id));
                hadSubscribers = true;
            }
        }
    }

    private boolean isOfPublication(final int id, final int typeId) {
        final int key = CountersReader.metaDataOffset(id) + CountersReader.KEY_OFFSET;
        return counters.getCounterState(id) == CountersReader.RECORD_ALLOCATED
                && counters.getCounterTypeId(id) == typeId
                && counters.metaDataBuffer().getInt(key + StreamCounter.SESSION_ID_OFFSET) == publication.sessionId()
                && counters.metaDataBuffer().getInt(key + StreamCounter.STREAM_ID_OFFSET) == stream.id();
    }

    /** A spy tells nothing about the receivers of the channel. */
    private boolean isSpy(final int id) {
        return counters.getCounterLabel(id).contains(CommonContext.SPY_PREFIX);
    }

    private boolean isKnown(final int id) {
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).counterId == id) {
                return true;
            }
        }
        return false;
    }

    private final class Subscriber {
        final int counterId;
        final long registrationId;
        /** The subscriber has joined here or earlier. */
        final long firstPosition;

        long position;
        boolean hasLeft;

        Subscriber(final int counterId) {
            this.counterId = counterId;
            registrationId = counters.getCounterRegistrationId(counterId);
            firstPosition = counters.getCounterValue(counterId);
            position = firstPosition;
        }

        /** Returns the position. A freed counter keeps its last value until the driver reuses it. */
        long refresh() {
            final boolean isFreed = counters.getCounterState(counterId) == CountersReader.RECORD_RECLAIMED;
            final long value = counters.getCounterValue(counterId);
            final boolean isSame = counters.getCounterRegistrationId(counterId) == registrationId
                    && (isOfPublication(counterId, AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID)
                            || counters.getCounterState(counterId) == CountersReader.RECORD_RECLAIMED);
            if (isSame) {
                position = Math.max(position, value);
            }
            hasLeft = isFreed || !isSame;
            return position;
        }
    }
}
