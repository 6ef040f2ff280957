package io.venation.link.internal.site;

import io.venation.link.internal.arbiter.Arbiter;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import io.venation.link.internal.arbiter.RecordClient;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the arbiter that a site has stopped, so that no other site waits for its silence.
 *
 * @param site     its tag.
 * @param releases whether it lets a member take over, if it is the original.
 * @param leaves   whether it leaves the set, if it is a copy.
 */
record Departure(long site, boolean releases, boolean leaves) {
    static final Departure NONE = new Departure(0, false, false);

    /** The connections of the site must have ended, because the original would admit it again. */
    CompletableFuture<?> announce(final Arbiter arbiter) {
        return releases || leaves ? RecordClient.change(arbiter, this::apply) : CompletableFuture.completedFuture(null);
    }

    private ArbiterRecord apply(final ArbiterRecord record) {
        final Row row = record.row();
        if (row == null || !row.members().contains(site)) {
            return record;
        }
        final boolean isOriginal = row.original() == site;
        return new ArbiterRecord(
                record.isPaused(),
                record.isReleased() || (isOriginal && releases),
                !isOriginal && leaves
                        ? new Row(
                                row.link(),
                                Generations.next(row.generation(), row.epochId(), row.without(site)),
                                row.epochId(),
                                row.position(),
                                row.without(site))
                        : row,
                null);
    }
}
