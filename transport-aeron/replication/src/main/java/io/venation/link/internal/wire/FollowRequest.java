package io.venation.link.internal.wire;

import io.venation.internal.codec.link.BooleanType;
import io.venation.internal.codec.link.FollowRequestDecoder;
import io.venation.journal.internal.Lineage;
import io.venation.receipt.Digest;
import java.util.UUID;

/**
 * The request of a sink for all frames after its last one. {@code link.xml} describes the fields.
 *
 * @param lineage null if the sink has no journal.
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
        boolean hasMessages) {
    public static FollowRequest of(final FollowRequestDecoder message) {
        final boolean isEmpty = message.isEmpty() == BooleanType.T;
        return new FollowRequest(
                LinkProtocol.text(message.nameLength(), message::getName),
                LinkProtocol.text(message.streamLength(), message::getStream),
                LinkProtocol.decode(
                        message.lineageLength(), message::getLineage, in -> isEmpty ? null : Lineage.read(in)),
                LinkProtocol.decode(message.siteLength(), message::getSite, SiteFacts::read),
                message.process(),
                isEmpty,
                LinkProtocol.id(message::getStreamId),
                LinkProtocol.position(message.next()),
                LinkProtocol.digest(message::getChainHead),
                LinkProtocol.digest(message::getVouchedHead),
                message.restarts() == BooleanType.T,
                message.deduplicates() == BooleanType.T,
                message.isOriginal() == BooleanType.T,
                message.hasMessages() == BooleanType.T);
    }
}
