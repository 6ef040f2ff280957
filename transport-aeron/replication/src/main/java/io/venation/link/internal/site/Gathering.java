package io.venation.link.internal.site;

import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Reply;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** Moves the remaining streams to their owner, each in a switchover. So the promotion of one stream moves them all. */
final class Gathering {
    /** The time between two attempts. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    // Each by the name of its stream.
    private final Map<String, Reply> promotions = new HashMap<>();
    private final Map<String, Long> failedNs = new HashMap<>();

    /** Takes the next step. A stream is wanted if this site is the owner, and hears another original of it. */
    void pull(final SiteStream stream, final boolean isWanted, final boolean isForced, final long nowNs)
            throws IOException {
        final String name = stream.name;
        final boolean isOperated = !promotions.containsKey(name) && stream.isBeingPromoted();

        if (!isWanted) {
            CloseHelper.close(promotions.remove(name));
        } else if (promotions.containsKey(name)) {
            final Optional<Answer> answer = promotions.get(name).poll();
            answer.ifPresent(_ -> promotions.remove(name).close());
            if (answer.orElse(null) instanceof Answer.Refused(String reason)) {
                failedNs.put(name, nowNs);
                throw new StoreException(stream.directory, reason);
            }
        } else if (!isOperated && !(failedNs.containsKey(name) && nowNs - failedNs.get(name) < RETRY_NS)) {
            promotions.put(name, stream.promote(isForced));
        }
    }

    void stop(final String name) {
        CloseHelper.close(promotions.remove(name));
        failedNs.remove(name);
    }
}
