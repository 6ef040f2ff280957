package io.venation.aeron.internal.idle;

import io.aeron.AeronCounters;
import io.aeron.Subscription;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.status.CountersReader;

/**
 * Finds out whether a driver has streams of an application. An offer to them neither runs nor wakes the driver, and their datagrams must
 * not wait for an agent. The driver's counters list all streams, also those of other clients. Any thread.
 */
final class SilentStreams {
    private static final int SENDING = AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID;
    private static final int RECEIVING = AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID;

    private final CountersReader counters;
    /** The registration ids of the publications of agents. Their counters outlast them. */
    private final LongHashSet publications = new LongHashSet();

    private final List<Subscription> subscriptions = new ArrayList<>();

    SilentStreams(final CountersReader counters) {
        this.counters = counters;
    }

    /** Notes a publication whose thread runs the driver after each offer. */
    synchronized void exempt(final long registrationId) {
        publications.removeIfLong(
                id -> counters.findByTypeIdAndRegistrationId(SENDING, id) == CountersReader.NULL_COUNTER_ID);
        publications.add(registrationId);
    }

    synchronized void exempt(final Subscription subscription) {
        subscriptions.removeIf(Subscription::isClosed);
        subscriptions.add(subscription);
    }

    /** Returns whether there is another stream. Allocates nothing. */
    synchronized boolean exist() {
        for (int id = 0;
                id <= counters.maxCounterId() && counters.getCounterState(id) != CountersReader.RECORD_UNUSED;
                id++) {
            if (counters.getCounterState(id) == CountersReader.RECORD_ALLOCATED
                    && isSilent(counters.getCounterTypeId(id), counters.getCounterRegistrationId(id))) {
                return true;
            }
        }
        return false;
    }

    private boolean isSilent(final int typeId, final long registrationId) {
        for (int i = 0; i < subscriptions.size() && typeId == RECEIVING; i++) {
            if (subscriptions.get(i).registrationId() == registrationId) {
                return false;
            }
        }
        return typeId == RECEIVING || (typeId == SENDING && !publications.contains(registrationId));
    }
}
