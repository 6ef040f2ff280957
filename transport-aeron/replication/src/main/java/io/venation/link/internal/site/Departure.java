package io.venation.link.internal.site;

import io.venation.link.internal.arbiter.Arbiter;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.RecordClient;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the arbiter that a site has stopped, so that no other site waits for its silence.
 *
 * @param owner   the tag with which the site gives up the ownership, or {@link ArbiterRecord#NO_OWNER}.
 * @param members by stream: the tag with which it leaves the set.
 */
record Departure(long owner, Map<String, Long> members) {
    static final Departure NONE = new Departure(ArbiterRecord.NO_OWNER, Map.of());

    /** The connections of the site must have ended, because the original would admit it again. */
    CompletableFuture<?> announce(final Arbiter arbiter) {
        return equals(NONE) ? CompletableFuture.completedFuture(null) : RecordClient.change(arbiter, this::apply);
    }

    private ArbiterRecord apply(final ArbiterRecord record) {
        final Map<String, Row> rows = new HashMap<>(record.rows());
        members.forEach((name, tag) -> rows.computeIfPresent(
                name,
                (_, row) -> row.original() == tag || !row.members().contains(tag)
                        ? row
                        : new Row(
                                row.stream(), row.generation() + 1, row.epochId(), row.position(), row.without(tag))));
        return new ArbiterRecord(
                record.owner() == owner ? ArbiterRecord.NO_OWNER : record.owner(),
                record.isPaused(),
                rows,
                record.deleted());
    }
}
