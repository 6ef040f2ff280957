package io.venation.aeron.internal.receive;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Recognises the clients of builds before 0.1.0 at the socket of a receiver or a served store. They use other streams and no keys, so
 * they never reach the handshake that compares versions.
 *
 * <p>The driver's conductor records the subscriptions. The driver's receiver tests the datagrams.
 */
final class RetiredStreams {
    static final String REASON =
            "it comes from a build of Venation before 0.1.0, which has another protocol. Upgrade Venation there";

    private static final int RETIRED_TRANSFER = 12_289;
    private static final int RETIRED_SERVED_STORE = 12_290;
    private static final int TRANSFER = 12_322;
    private static final int SERVED_STORE = 12_324;

    private final Set<Integer> subscribed = ConcurrentHashMap.newKeySet();
    private final SetupFlyweight setup = new SetupFlyweight();

    /** Records the number of subscriptions to a stream, and returns it. */
    int onSubscriptions(final int streamId, final int count) {
        if (count > 0) {
            subscribed.add(streamId);
        } else {
            subscribed.remove(streamId);
        }
        return count;
    }

    /** Returns whether a datagram, which ends at the buffer's position, announces the control stream of such a client. */
    boolean isAnnouncedBy(final ByteBuffer datagram) {
        if (datagram.position() != SetupFlyweight.HEADER_LENGTH) {
            return false;
        }
        setup.wrap(datagram);
        final int streamId = setup.streamId();
        return setup.headerType() == HeaderFlyweight.HDR_TYPE_SETUP
                && (streamId == RETIRED_TRANSFER || streamId == RETIRED_SERVED_STORE)
                && !subscribed.contains(streamId) // an application can use this id for its own stream
                && (subscribed.contains(TRANSFER) || subscribed.contains(SERVED_STORE));
    }
}
