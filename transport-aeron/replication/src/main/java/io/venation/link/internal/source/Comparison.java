package io.venation.link.internal.source;

import io.venation.internal.codec.link.ChainReplyEncoder;
import io.venation.internal.codec.link.ChainRequestDecoder;
import io.venation.internal.codec.link.FollowReplyEncoder;
import io.venation.internal.codec.link.FollowResult;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.RecordedGaps;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.Environment;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.wire.FollowRequest;
import io.venation.link.internal.wire.Lane;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.RepairExchange;
import io.venation.link.internal.wire.SiteFacts;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.SessionException;
import java.io.IOException;
import java.util.UUID;
import org.agrona.CloseHelper;

/**
 * Compares the history of a sink with a journal in its present epoch, and answers the request. After a refusal, it sends the chain heads
 * with which the sink finds the first frame that differs. One thread: that of the source.
 */
final class Comparison implements AutoCloseable {
    private static final long NONE = -1;

    /** Enough for a binary search over all sequences. Each request can read a segment. */
    private static final int REQUEST_LIMIT = Long.SIZE;

    /** The answer to a sink, and whether frames follow it. */
    record Verdict(FollowResult result, long next, Digest chainHead, boolean streams) {}

    final SourceStream stream;
    final FollowRequest request;
    final Peer peer;
    final UUID epochId;
    final RepairExchange repair;

    private final Lane lane;
    private final JournalControl control;
    private final long generation;
    private final RecordedGaps gaps;
    private final SiteFacts own;
    private JournalReader reader;
    private long requested = NONE;
    private int requestCount;

    Comparison(
            final Lane lane,
            final Environment env,
            final SourceStream stream,
            final String name,
            final FollowRequest request)
            throws IOException {
        this.lane = lane;
        this.stream = stream;
        this.request = request;
        control = stream.control;
        peer = stream.peers.named(name);
        generation = stream.generation();
        gaps = control.state().gaps;
        epochId = control.state().epoch().id();
        own = stream.peers.own.facts();
        reader = stream.newReader();
        repair = new RepairExchange(lane, stream.directory, control, env.kernels(), env.epochClock(), stream::report);
    }

    /** Returns the reader of the receipts up to the sink's position. */
    JournalReader reader() {
        return reader;
    }

    /** Throws if the journal is no longer the one with which the sink's history is compared. */
    void requireSameJournal() {
        stream.requireInPlace();
        if (control.generation() != generation) {
            throw new SessionException("the journal of the source was rewound");
        }
        if (!control.state().epoch().id().equals(epochId)) {
            throw new SessionException("the source has entered another epoch");
        }
        if (!control.state().gaps.equals(gaps)) {
            throw new SessionException("the gaps of the source have changed");
        }
    }

    /** Throws unless the sink may get the frames that the journal has now. */
    void requireStreamable() throws IOException {
        requireSameJournal();
        final StreamEpoch fence = control.state().role().fence();
        if (fence != null) {
            throw new SessionException(
                    "another site has taken the stream over, in epoch " + fence.text() + ". Follow that site");
        }
        if (!stream.peers.own.provenance().equals(own.provenance())) {
            throw new SessionException("the source now follows a site with other permissions");
        }
    }

    /** Returns null if damage here must be repaired before the histories can be compared. */
    Verdict compare() throws IOException {
        control.requireInPlace(); // a deleted control file does not announce a new epoch
        final long next = request.next();
        final boolean isSameStream = control.state().streamId().equals(request.streamId());
        final Lineage.Relation relation =
                !request.isEmpty() && isSameStream ? peer.meet(request.lineage(), request.site()) : null;
        final boolean isOwnEpoch = relation == Lineage.Relation.SAME && !control.isCopy() && !request.isOriginal();
        if (isOwnEpoch && next > control.durable()) {
            onLostFrames();
        }
        if (request.isEmpty()) {
            return verdict(FollowResult.STREAMING, control.first(), relation);
        }
        final Verdict differs = new Verdict(FollowResult.OTHER_HISTORY, next, SegmentHeader.NO_HEAD, false);
        if (!isSameStream || next > control.durable()) {
            return differs;
        }
        final long commonEnd = Math.min(next, control.state().lineage.fork(request.lineage(), StreamEpoch::sequence));

        final long kept = Math.max(next, control.first());
        final Digest head = next < control.first() ? null : reader.chainHead(next);
        final boolean isSame = request.chainHead().equals(head);
        if (isSame
                ? repair.findsBreak(firstUnconfirmed(), commonEnd)
                : (head != null || next == kept) && repair.findsDamage(commonEnd)) {
            repair.peer(commonEnd, peer.vouchedEnd(request.site()));
            reader.close(); // it remembers the head of the damaged receipts
            reader = stream.newReader();
            return null;
        }
        // If damage hides the head after the fork, the sink must still rewind, because it can have the damaged frames
        // before the fork.
        if (head == null ? next == kept && commonEnd < next : !isSame) {
            if (isOwnEpoch && !gaps.reaches(next - 1)) {
                peer.alert(Alert.ROLLED_BACK);
            }
            return differs;
        }
        return verdict(
                next == kept || request.restarts() ? FollowResult.STREAMING : FollowResult.NOT_KEPT, kept, relation);
    }

    /** Returns the first frame that still waits for its acknowledgement, and that the sink has not confirmed. */
    private long firstUnconfirmed() {
        return Math.max(
                Math.max(control.first(), Watermark.firstAwaited(control)),
                peer.entry().confirmed());
    }

    private Verdict verdict(final FollowResult result, final long next, final Lineage.Relation relation)
            throws IOException {
        // The sink refuses an earlier epoch.
        final boolean streams = result == FollowResult.STREAMING && relation != Lineage.Relation.NEWER;
        if (streams) {
            requireStreamable();
        }
        final Digest head = reader.chainHead(next);
        if (head == null) {
            control.damaged(next); // another sink can repair the header of the segment
            throw new SessionException("the journal of the source is damaged before frame " + next);
        }
        return new Verdict(result, next, head, streams);
    }

    /** The sink has frames of this epoch that this original lacks. It takes back those for which the sink vouches. */
    private void onLostFrames() throws IOException {
        if (request.next() > control.expectedEnd()
                || control.state().hasEndOfPeer) { // otherwise the own end can prove the frames
            peer.alert(Alert.ROLLED_BACK);
        }
        final long end = Math.min(request.next(), peer.vouchedEnd(request.site()));
        final Digest head = end == request.next() ? request.chainHead() : request.vouchedHead();
        if (end > control.durable() && end <= Fields.SEQUENCE_LIMIT && !head.equals(SegmentHeader.NO_HEAD)) {
            stream.expectFrames(new ChainPosition(end, head), request.hasMessages());
        }
        if (request.next() > control.durable() && request.next() <= control.expectedEnd()) {
            // Its end is lower while it fetches them. After a refusal, the sink would not repair earlier damage.
            throw new SessionException("the source is fetching frames that it has lost");
        }
    }

    void reply(final Verdict verdict) throws IOException {
        final byte[] streamName = LinkProtocol.bytes(stream.name);
        final byte[] lineage = LinkProtocol.bytes(control.state().lineage);
        final byte[] site = Fields.encode(own::write);
        final byte[] lost = Fields.encode(gaps::write);
        final long messageCount = stream.messageCount();
        final long firstNumber =
                !request.isEmpty() && verdict.next() > request.next() ? stream.firstNumber() : PeerStatus.UNKNOWN;
        lane.begin(new FollowReplyEncoder())
                .result(verdict.result())
                .segmentFrames(control.header().segmentFrames())
                .putStreamId(SegmentHeader.bytes(control.header().streamId()), 0, 2 * Long.BYTES)
                .next(verdict.next())
                .putChainHead(verdict.chainHead().toBytes(), 0, ReceiptLayout.DIGEST_LENGTH)
                .first(control.first())
                .durable(control.durable())
                .suite((short) (control.header().suite().toByte() & 0xff))
                .content(LinkProtocol.kind(control.content()))
                .messageCount(messageCount)
                .isOriginal(LinkProtocol.flag(!control.isCopy()))
                .firstNumber(firstNumber)
                .putStream(streamName, 0, streamName.length)
                .putLineage(lineage, 0, lineage.length)
                .putSite(site, 0, site.length)
                .putGaps(lost, 0, lost.length);
        lane.send();
    }

    void onChainRequest(final ChainRequestDecoder message) {
        if (++requestCount > REQUEST_LIMIT) {
            throw LinkProtocol.violation("the sink requests too many chain heads");
        }
        requested = LinkProtocol.position(message.sequence());
    }

    /** Answers the last request. Returns the work done. */
    int sendChainHead() throws IOException {
        if (requested == NONE || !lane.canSend()) {
            return 0;
        }
        final Digest head = requested > control.durable() ? null : reader.chainHead(requested);
        lane.begin(new ChainReplyEncoder())
                .sequence(requested)
                .putChainHead((head == null ? SegmentHeader.NO_HEAD : head).toBytes(), 0, ReceiptLayout.DIGEST_LENGTH)
                .isKept(LinkProtocol.flag(head != null));
        lane.send();
        requested = NONE;
        return 1;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(reader, repair);
    }
}
