package io.venation.peer;

import io.venation.receipt.Digest;
import io.venation.session.SessionException;
import io.venation.store.FollowedStore;
import io.venation.store.LogLimit;
import io.venation.store.LogPosition;
import io.venation.store.StoreLog;
import java.util.Map;
import java.util.UUID;

/**
 * Represents a store that another process serves, for a replica that follows it. {@link StoreClient} reads its frames.
 * The log arrives in steps of up to 160 changes per round trip.
 *
 * <p>The peer checks that log positions only increase, that changes are in order, and that all lengths are within
 * limits. A violation ends the call with a {@link SessionException}, like any failure of the source.
 *
 * <p>One thread: that of the source.
 */
public final class PeerStore implements FollowedStore {
    private final StoreClient peer;
    private final UUID storeId;

    /**
     * Requests the id of the store.
     *
     * @param peer sends all requests; the caller closes it.
     */
    public PeerStore(final StoreClient peer) {
        this.peer = peer;
        storeId = new PeerLog(peer, LogLimit.PUBLISHED).position().store();
    }

    @Override
    public UUID storeId() {
        return storeId;
    }

    @Override
    public long get(final long digest) {
        return peer.get(digest);
    }

    @Override
    public boolean keepsFrames() {
        return false;
    }

    @Override
    public void announce(final long digests, final int count) {
        peer.announce(digests, count);
    }

    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        peer.fetch(digests, count, sink);
    }

    /**
     * {@inheritDoc}
     *
     * <p>The log contains no receipts.
     */
    @Override
    public StoreLog log(final LogPosition from, final LogLimit limit) {
        return new PeerLog(peer, from, limit);
    }

    /**
     * {@inheritDoc}
     *
     * <p>The log contains no receipts.
     */
    @Override
    public StoreLog log(final LogLimit limit) {
        return new PeerLog(peer, limit);
    }

    @Override
    public LogPosition logPosition(final long sequence) {
        final LogPosition present = new PeerLog(peer, LogLimit.PUBLISHED).position();
        return new LogPosition(present.store(), present.generation(), sequence, LogPosition.NO_CHECKSUM);
    }

    @Override
    public Map<Digest, Long> roots() {
        return new PeerLog(peer, LogLimit.PUBLISHED).roots();
    }

    @Override
    public boolean mayLackRoots() {
        return new PeerLog(peer, LogLimit.PUBLISHED).mayLackRoots();
    }

    /** Does nothing, because the server has no state between two requests. */
    @Override
    public void refresh() {}
}
