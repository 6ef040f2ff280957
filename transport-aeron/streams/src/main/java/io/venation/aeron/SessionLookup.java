package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;

/** Finds the objects of an Aeron session through the counters of the driver. Unlike a counter, they keep their last position. Any thread. */
final class SessionLookup {
    /** Key of a stream counter: registration id i64, session id i32, stream id i32, channel. */
    private static final int SESSION_ID_OFFSET = Long.BYTES;

    private static final int STREAM_ID_OFFSET = SESSION_ID_OFFSET + Integer.BYTES;

    private SessionLookup() {}

    /** Returns the open publication of a session, or null. */
    static ExclusivePublication publication(final Aeron aeron, final int streamId, final int sessionId) {
        return find(
                aeron,
                AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID,
                streamId,
                sessionId,
                aeron::getExclusivePublication);
    }

    /** Returns the image of a session in the subscription with this channel, or null. */
    static Image image(final Aeron aeron, final String channel, final int streamId, final int sessionId) {
        return find(aeron, AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, streamId, sessionId, id -> {
            final Subscription subscription = aeron.getSubscription(id);
            return subscription != null && subscription.channel().equals(channel)
                    ? subscription.imageBySessionId(sessionId)
                    : null;
        });
    }

    private static <T> T find(
            final Aeron aeron,
            final int counterType,
            final int streamId,
            final int sessionId,
            final LongFunction<T> byRegistration) {
        final List<T> found = new ArrayList<>();
        if (!aeron.isClosed()) {
            aeron.countersReader().forEach((_, typeId, key, _) -> {
                if (typeId == counterType
                        && key.getInt(SESSION_ID_OFFSET) == sessionId
                        && key.getInt(STREAM_ID_OFFSET) == streamId) {
                    found.add(byRegistration.apply(key.getLong(0)));
                }
            });
        }
        return found.stream().filter(Objects::nonNull).findFirst().orElse(null);
    }
}
