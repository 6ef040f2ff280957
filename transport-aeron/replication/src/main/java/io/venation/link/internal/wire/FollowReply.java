package io.venation.link.internal.wire;

import io.venation.internal.codec.link.BooleanType;
import io.venation.internal.codec.link.FollowReplyDecoder;
import io.venation.internal.codec.link.FollowResult;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.RecordedGaps;
import io.venation.journal.internal.StreamContent;
import io.venation.receipt.Digest;
import java.util.UUID;

/** The answer of a source. {@code link.xml} describes the fields. */
public record FollowReply(
        FollowResult result,
        Lineage lineage,
        SiteFacts site,
        RecordedGaps gaps,
        UUID streamId,
        int suite,
        int segmentFrames,
        StreamContent content,
        long first,
        long next,
        Digest chainHead,
        long durable,
        long messageCount,
        boolean isOriginal,
        long firstNumber) {
    /** Decodes a reply. The caller has read the name of the stream, which precedes the lineage. */
    public static FollowReply of(final FollowReplyDecoder message) {
        return new FollowReply(
                message.result(),
                LinkProtocol.decode(message.lineageLength(), message::getLineage, Lineage::read),
                LinkProtocol.decode(message.siteLength(), message::getSite, SiteFacts::read),
                LinkProtocol.decode(message.gapsLength(), message::getGaps, RecordedGaps::read),
                LinkProtocol.id(message::getStreamId),
                message.suite(),
                (int) message.segmentFrames(),
                LinkProtocol.content(message.content()),
                LinkProtocol.position(message.first()),
                LinkProtocol.position(message.next()),
                LinkProtocol.digest(message::getChainHead),
                LinkProtocol.position(message.durable()),
                Math.max(PeerStatus.UNKNOWN, message.messageCount()),
                message.isOriginal() == BooleanType.T,
                message.firstNumber());
    }
}
