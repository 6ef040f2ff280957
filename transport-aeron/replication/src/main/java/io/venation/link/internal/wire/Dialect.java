package io.venation.link.internal.wire;

import io.venation.codec.link.BeatDecoder;
import io.venation.codec.link.BooleanType;
import io.venation.codec.link.ChainReplyDecoder;
import io.venation.codec.link.ConsumerCheckDecoder;
import io.venation.codec.link.ConsumerPositionDecoder;
import io.venation.codec.link.FollowReplyDecoder;
import io.venation.codec.link.FollowRequestDecoder;
import io.venation.codec.link.SignedHeadDecoder;
import io.venation.codec.session.FailureCode;
import io.venation.frame.PrintableText;
import io.venation.journal.JournalControl;
import io.venation.journal.PeerStatus;
import io.venation.journal.SegmentHeader;
import io.venation.journal.StreamContent;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Watermark;
import io.venation.session.SessionException;
import java.util.UUID;

/** Adapts the versions of the protocol: completes the messages of earlier releases, and tells what those releases cannot do. */
public enum Dialect {
    /** Release 0.1.0 copies one stream of bytes. */
    ONE_STREAM(1, SignedHeadDecoder.TEMPLATE_ID),
    /** Release 0.1.1 adds lanes, short frames, names of streams, messages and failback. */
    LANES(2, ChainReplyDecoder.TEMPLATE_ID),
    /** Release 0.2.0 adds epochs, reports and shared consumers. */
    EPOCHS(3, ConsumerPositionDecoder.TEMPLATE_ID),
    /** This release adds {@link SiteFacts}, the questions and fetches of a promotion, and the check of shared positions. */
    IDENTITIES(4, ConsumerCheckDecoder.TEMPLATE_ID);

    private static final Dialect[] ALL = values();

    public final int version;
    private final int lastTemplateId;

    Dialect(final int version, final int lastTemplateId) {
        this.version = version;
        this.lastTemplateId = lastTemplateId;
    }

    public static Dialect of(final int version) {
        return ALL[Math.clamp(version, 1, ALL.length) - 1];
    }

    public boolean hasLanes() {
        return version >= LANES.version;
    }

    public boolean hasEpochs() {
        return version >= EPOCHS.version;
    }

    public boolean hasIdentities() {
        return version >= IDENTITIES.version;
    }

    boolean knows(final int templateId) {
        return templateId <= lastTemplateId;
    }

    public FollowRequest request(final FollowRequestDecoder message) {
        return new FollowRequest(
                LinkProtocol.text(message.nameLength(), message::getName),
                hasLanes() ? LinkProtocol.text(message.streamLength(), message::getStream) : "",
                hasEpochs()
                        ? LinkProtocol.decode(message.lineageLength(), message::getLineage, Lineage::read, null)
                        : null,
                hasIdentities()
                        ? LinkProtocol.decode(
                                message.siteLength(), message::getSite, SiteFacts::read, SiteFacts.UNKNOWN)
                        : SiteFacts.UNKNOWN,
                hasIdentities() ? message.process() : 0,
                message.isEmpty() == BooleanType.T,
                LinkProtocol.id(message::getStreamId),
                LinkProtocol.position(message.next()),
                LinkProtocol.digest(message::getChainHead),
                hasIdentities() ? LinkProtocol.digest(message::getVouchedHead) : SegmentHeader.NO_HEAD,
                message.restarts() == BooleanType.T,
                message.deduplicates() == BooleanType.T,
                message.isOriginal() == BooleanType.T,
                message.hasMessages() == BooleanType.T);
    }

    /** Returns the name of the stream in a reply. Call it before {@link #reply}. */
    public String stream(final FollowReplyDecoder message, final String requested) {
        return hasLanes() ? LinkProtocol.text(message.streamLength(), message::getStream) : requested;
    }

    /** Decodes a reply. The records stand for the epochs of a source that has none. */
    public FollowReply reply(final FollowReplyDecoder message, final Channel channel, final TakeOverRecords records) {
        final UUID streamId = LinkProtocol.id(message::getStreamId);
        final long next = LinkProtocol.position(message.next());
        final Lineage lineage = hasEpochs()
                ? LinkProtocol.decode(message.lineageLength(), message::getLineage, Lineage::read, null)
                : null;
        return new FollowReply(
                message.result(),
                lineage == null && hasLanes() ? records.lineage(streamId) : lineage,
                hasIdentities()
                        ? LinkProtocol.decode(
                                message.siteLength(), message::getSite, SiteFacts::read, SiteFacts.UNKNOWN)
                        : SiteFacts.UNKNOWN,
                streamId,
                hasLanes() ? message.suite() : channel.peerSuite().toByte() & 0xff,
                (int) message.segmentFrames(),
                hasLanes() ? LinkProtocol.content(message.content()) : StreamContent.BYTES,
                hasLanes() ? LinkProtocol.position(message.first()) : 0,
                next,
                LinkProtocol.digest(message::getChainHead),
                hasLanes() ? LinkProtocol.position(message.durable()) : next,
                Math.max(PeerStatus.UNKNOWN, message.messageCount()),
                hasEpochs() && message.isOriginal() == BooleanType.T);
    }

    public long watermark(final BeatDecoder beat) {
        return hasEpochs() ? beat.watermark() : Watermark.ALL;
    }

    /** Throws if a sink would misread a stream. */
    public void requireReadable(final JournalControl control, final String stream) {
        if (!hasEpochs() && control.hasBlocks()) {
            throw tooOld("copy the compressed messages of the stream " + PrintableText.of(stream));
        }
        if (!hasLanes() && control.content() == StreamContent.MESSAGES) {
            throw tooOld("copy the messages of the stream " + PrintableText.of(stream));
        }
    }

    /** Throws if a sink has only one stream, and so cannot take an action. */
    public void requireLanes(final String action) {
        if (!hasLanes()) {
            throw tooOld(action);
        }
    }

    private static SessionException tooOld(final String action) {
        return new SessionException(
                FailureCode.NO_COMMON_VERSION,
                "the sink is an older release, which cannot " + action + ". Update Venation at the sink");
    }

    /** Names the rules that a peer cannot keep. Returns an empty text if it keeps all. */
    public static String lacks(final PeerStatus entry) {
        final Dialect dialect = of(entry.protocol());
        if (dialect.hasIdentities() || (entry.heardMs() == 0 && entry.protocol() == 0)) {
            return "";
        }
        if (entry.protocol() == 0) {
            return "an earlier release at this site has made the last connection to " + entry.name()
                    + ". It neither checks its own state, nor stops after a take-over elsewhere. Start the link with this release";
        }
        return entry.name() + " runs an earlier release. "
                + (dialect.hasEpochs()
                        ? ""
                        : "It neither checks its own state, nor stops acknowledging for a former original. ")
                + "It can count for frames that it never had, count twice under a new name, pass on data of read-only sites, give up frames that a peer has, and move a consumer back. Update Venation there";
    }
}
