package io.venation.link.internal.wire;

import io.venation.codec.link.FollowResult;
import io.venation.journal.StreamContent;
import io.venation.journal.internal.Lineage;
import io.venation.receipt.Digest;
import java.util.UUID;

/**
 * The answer of a source. {@code link.xml} describes the fields.
 *
 * @param lineage null if the source is too old to record take-overs.
 */
public record FollowReply(
        FollowResult result,
        Lineage lineage,
        SiteFacts site,
        UUID streamId,
        int suite,
        int segmentFrames,
        StreamContent content,
        long first,
        long next,
        Digest chainHead,
        long durable,
        long messageCount,
        boolean isOriginal) {}
