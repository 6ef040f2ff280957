package io.venation.link.internal.wire;

import io.venation.journal.internal.Lineage;
import io.venation.receipt.Digest;
import java.util.UUID;

/**
 * The request of a sink for all frames after its last one. {@code link.xml} describes the fields.
 *
 * @param lineage null if the sink has no journal, or knows no epochs.
 * @param process 0 if it is unknown.
 */
public record FollowRequest(
        String name,
        String stream,
        Lineage lineage,
        SiteFacts site,
        long process,
        boolean isEmpty,
        UUID streamId,
        long next,
        Digest chainHead,
        Digest vouchedHead,
        boolean restarts,
        boolean deduplicates,
        boolean isOriginal,
        boolean hasMessages) {}
