package io.venation.link.internal.site;

import io.venation.store.StoreException;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** Moves the remaining streams to their owner, each in a switchover. So the promotion of one stream moves them all. */
final class Gathering {
    /** Leaves the lock of a promotion to the operator between two attempts. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final Map<SiteStream, Promotion> promotions = new HashMap<>();
    private final Map<SiteStream, Long> failedNs = new HashMap<>();
    private final Set<SiteStream> pulled = new HashSet<>();

    /** Returns whether this class has asked for a stream, and not the operator. */
    boolean hasPulled(final SiteStream stream) {
        return pulled.contains(stream);
    }

    /** Takes the next step. {@code isWanted} is true if this site is the owner, and hears another original of the stream. */
    void pull(final SiteStream stream, final boolean hasArrived, final boolean isWanted, final long nowNs)
            throws IOException {
        if (hasArrived
                || (pulled.contains(stream)
                        && !promotions.containsKey(stream)
                        && SiteLocks.isHeld(stream.directory, SiteLocks.PROMOTE))) {
            pulled.remove(stream);
        }
        if (!isWanted) {
            CloseHelper.quietClose(promotions.remove(stream));
            return;
        }
        if (!promotions.containsKey(stream)) {
            if ((failedNs.containsKey(stream) && nowNs - failedNs.get(stream) < RETRY_NS)
                    || SiteLocks.isHeld(stream.directory, SiteLocks.PROMOTE)) {
                return;
            }
            promotions.put(
                    stream,
                    new Promotion(stream.directory, false, stream.site.env.kernels(), stream.site.env.epochClock()));
            pulled.add(stream);
        }
        try {
            promotions.get(stream).poll();
        } catch (final StoreException e) {
            failedNs.put(stream, nowNs);
            CloseHelper.quietClose(promotions.remove(stream));
            throw e;
        }
    }

    void stop(final SiteStream stream) {
        CloseHelper.quietClose(promotions.remove(stream));
        failedNs.remove(stream);
        pulled.remove(stream);
    }
}
