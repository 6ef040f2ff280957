package io.venation.link.internal.source;

import io.venation.aeron.LineStatus;
import io.venation.codec.link.BeatEncoder;
import io.venation.codec.link.BooleanType;
import io.venation.codec.link.ChainRequestDecoder;
import io.venation.codec.link.ConsumerPositionDecoder;
import io.venation.codec.link.DurableDecoder;
import io.venation.codec.link.FollowReplyEncoder;
import io.venation.codec.link.FollowRequestDecoder;
import io.venation.codec.link.FollowResult;
import io.venation.codec.session.FailureCode;
import io.venation.codec.session.MessageHeaderDecoder;
import io.venation.frame.PrintableText;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalGap;
import io.venation.journal.JournalReader;
import io.venation.journal.PeerStatus;
import io.venation.journal.SegmentHeader;
import io.venation.journal.StreamContent;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.Epoch;
import io.venation.journal.internal.Lineage;
import io.venation.link.LinkSource;
import io.venation.link.internal.proof.HeadExchange;
import io.venation.link.internal.wire.ConsumerExchange;
import io.venation.link.internal.wire.Lane;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.RepairExchange;
import io.venation.link.internal.wire.StallWatch;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Answers the request of a sink for one stream, and records what is durable there.
 *
 * <p>The sink reports the head of its receipt chain with each position. The lane compares it with its own journal, so a
 * reported position proves that the sink has the same frames.
 *
 * <p>One thread: that of the {@link LinkSource}.
 */
final class SourceLane extends Lane {
    private static final double NS_PER_SECOND = 1e9;

    /** The request of a sink for all frames after its last one. */
    private record Request(
            boolean isEmpty,
            UUID streamId,
            long next,
            Digest chainHead,
            boolean restarts,
            boolean deduplicates,
            boolean isOriginal,
            boolean hasMessages,
            Lineage lineage) {}

    private final SourceSession source;
    private final HistoryReplies history = new HistoryReplies(this);
    private final DurableDecoder durableReport = new DurableDecoder();
    private final BeatEncoder beat = new BeatEncoder();
    /** The chain head at {@link #sinkDurable}, as the reply or the last report has named it. */
    private final byte[] digest = new byte[ReceiptLayout.DIGEST_LENGTH];

    private final byte[] ownHead = new byte[ReceiptLayout.DIGEST_LENGTH];

    private Request request;
    private String name;
    private boolean isAnswered;

    /** Whether damage here keeps the histories from being compared. The next attempt follows a repair, or some beats. */
    private boolean awaitsRepair;

    private boolean hasRepaired;
    private boolean isTrusted;

    /** Null before the request, and if no stream fits it. */
    private SourceStream stream;

    private JournalControl control;
    private long generation;

    /** The epoch in which the sink's history was compared. */
    private UUID epochId;

    /** End of the frames that the sink has on disk. */
    private long sinkDurable;

    /** Whether the sink's position counts. One that knows epochs must first report it in this epoch. */
    private boolean isConfirmed;
    /** The position that this lane has last stored. */
    private long confirmedEnd;
    /** Reads the receipts up to the reported position. */
    private JournalReader reported;

    private RepairExchange repair;
    /** Null if the session uses no keys, and before the sink receives frames. */
    private HeadExchange heads;

    /** Null until the sink receives frames. */
    private PeerStatus status;

    private ConsumerExchange consumers;
    private StallWatch watch;
    private JournalSender sender;
    private WatermarkNews watermark;
    private boolean isBeatDue = true;
    private long beatDurable;
    private long beatBytes;
    private long beatLineBytes;
    private boolean isReplaced;

    SourceLane(final SourceSession source, final int id) {
        super(source, id);
        this.source = source;
    }

    SourceStream stream() {
        return stream;
    }

    @Override
    public Path directory() {
        return stream == null ? null : stream.directory;
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return !isReplaced && (heads == null || heads.isReadyFor(templateId));
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset)
            throws IOException {
        if (header.templateId() == FollowRequestDecoder.TEMPLATE_ID) {
            onFollow(new FollowRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
            return;
        }
        if (stream == null) {
            throw LinkProtocol.violation("the sink has requested no stream");
        }
        requireSameJournal();
        switch (header.templateId()) {
            case DurableDecoder.TEMPLATE_ID ->
                onDurable(durableReport.wrap(buffer, offset, header.blockLength(), header.version()));
            case ConsumerPositionDecoder.TEMPLATE_ID -> {
                if (consumers != null) {
                    consumers.onMessage(header, buffer, offset, stream.mayPromote(name));
                }
            }
            case ChainRequestDecoder.TEMPLATE_ID ->
                history.onRequest(
                        new ChainRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
            default -> {
                if (!repair.onMessage(header, buffer, offset)
                        && (heads == null || !heads.onMessage(header, buffer, offset))) {
                    throw LinkProtocol.unknown(header);
                }
            }
        }
    }

    private void onFollow(final FollowRequestDecoder message) throws IOException {
        if (request != null) {
            throw LinkProtocol.violation("second request of a sink");
        }
        final String ownName = LinkProtocol.text(message.nameLength(), message::getName);
        name = channel().node() == null ? ownName : channel().node();
        if (!PeerStatus.isName(name)) {
            throw LinkProtocol.violation("the name of a sink must be printable, and not empty");
        }
        final String streamName = hasOldPeer() ? "" : LinkProtocol.text(message.streamLength(), message::getStream);
        request = new Request(
                message.isEmpty() == BooleanType.T,
                LinkProtocol.id(message::getStreamId),
                LinkProtocol.position(message.next()),
                LinkProtocol.digest(message::getChainHead),
                message.restarts() == BooleanType.T,
                message.deduplicates() == BooleanType.T,
                message.isOriginal() == BooleanType.T,
                message.hasMessages() == BooleanType.T,
                hasEpochs() ? LinkProtocol.lineage(message.lineageLength(), message::getLineage) : null);
        stream = source.choose(name, streamName, request.isEmpty ? null : request.streamId);
        if (stream != null) {
            control = stream.control;
            if (stream.loss() != null) {
                throw new SessionException(stream.loss().getMessage());
            }
            generation = stream.generation();
            epochId = control.state().epoch().id();
            requireSameJournal();
            requireCapablePeer();
            reported = stream.newReader();
            repair = new RepairExchange(
                    this, stream.directory, control, source.env.kernels(), stream.unproven(), stream::report);
        } else if (hasOldPeer()) {
            throw tooOld("choose one of the streams " + source.access().names());
        }
        tryAnswer();
    }

    /** Throws if the sink would misread the stream. */
    void requireCapablePeer() {
        if (!hasEpochs() && control.hasBlocks()) {
            throw tooOld("copy the compressed messages of the stream " + PrintableText.of(stream.name));
        }
        if (hasOldPeer() && control.content() == StreamContent.MESSAGES) {
            throw tooOld("copy the messages of the stream " + PrintableText.of(stream.name));
        }
        if (hasOldPeer() && request.isEmpty && !control.header().suite().equals(source.suite())) {
            throw tooOld("copy a stream with another suite than the first stream of the source");
        }
    }

    private static SessionException tooOld(final String action) {
        return new SessionException(
                FailureCode.NO_COMMON_VERSION,
                "the sink is an older release, which cannot " + action + ". Update Venation at the sink");
    }

    /** Throws if the journal is no longer the one with which the sink's history was compared. */
    void requireSameJournal() {
        if (stream.loss() != null) {
            throw new SessionException(stream.loss().getMessage());
        }
        if (control.generation() != generation) {
            throw new SessionException("the journal of the source was rewound");
        }
        if (!control.state().epoch().id().equals(epochId)) {
            throw new SessionException("the source has entered another epoch");
        }
        if (status != null) {
            requireNoFence();
        }
    }

    private void requireNoFence() {
        final Epoch fence = control.state().role().fence();
        if (fence != null) {
            throw new SessionException(
                    "another site has taken the stream over, in epoch " + fence.text() + ". Follow that site");
        }
    }

    private void tryAnswer() throws IOException {
        if (stream != null) {
            if (history.sendTakeOvers() && canSend()) {
                answer();
            }
        } else if (canSend()) {
            final byte[] names = LinkProtocol.bytes(source.access().names());
            final FollowReplyEncoder reply = begin(new FollowReplyEncoder());
            reply.buffer().setMemory(reply.offset(), FollowReplyEncoder.BLOCK_LENGTH, (byte) 0);
            reply.result(FollowResult.NO_STREAM)
                    .putStream(names, 0, names.length)
                    .putLineage(names, 0, 0);
            send();
            isAnswered = true;
        }
    }

    /** Answers the request, unless the history must be repaired before it can be compared. */
    private void answer() throws IOException {
        control.requireInPlace(); // a deleted control file does not announce a new epoch
        long next = request.next;
        final FollowResult result;
        final boolean isComparable =
                request.lineage != null && control.header().streamId().equals(request.streamId);
        final Lineage.Relation relation = isComparable ? stream.meet(name, request.lineage) : null;
        final boolean isOwnEpoch = relation == Lineage.Relation.SAME && !control.isCopy() && !request.isOriginal;
        if (isOwnEpoch && next > control.durable()) {
            stream.onLostFrames(name, new JournalControl.Position(next, request.chainHead), request.hasMessages);
        }
        final long commonEnd =
                isComparable ? Math.min(next, control.state().lineage.fork(request.lineage, Epoch::sequence)) : next;
        if (request.isEmpty) {
            result = FollowResult.STREAMING;
            next = control.first();
        } else if (!control.header().streamId().equals(request.streamId) || next > control.durable()) {
            result = FollowResult.OTHER_HISTORY;
        } else {
            final JournalGap gap = reported.nextGap(next);
            final long kept = gap != null && gap.contains(next) ? gap.end() : Math.max(next, control.first());
            final Digest head = next < control.first() ? null : reported.chainHead(next);
            final boolean isSame = head != null && head.equals(request.chainHead);
            if (!isSame && (head != null || next == kept) && repair.findsDamage(commonEnd)) {
                offerRepair(commonEnd);
                reported.close(); // it remembers the head of the damaged receipts
                reported = stream.newReader();
                awaitsRepair = true;
                return;
            }
            if (head != null && !isSame) {
                result = FollowResult.OTHER_HISTORY;
                if (isOwnEpoch) {
                    stream.alert(name, Alert.ROLLED_BACK);
                }
            } else {
                result = next == kept || request.restarts ? FollowResult.STREAMING : FollowResult.NOT_KEPT;
                next = kept;
            }
        }
        final boolean streams = result == FollowResult.STREAMING
                && relation != Lineage.Relation.NEWER; // the sink refuses an earlier epoch
        if (streams) {
            requireNoFence();
        }
        reply(result, next);
        if (streams) {
            status = stream.enter(name, this, source.pathWatch.describe());
            watch = new StallWatch(
                    status, next, source.pathWatch.path(), event -> stream.report("sink " + name + ": " + event));
            sinkDurable = next;
            offerRepair(next);
            if (!hasEpochs() || next < status.confirmed()) {
                confirm();
            }
            if (!hasEpochs()) {
                status.met(channel().version(), null);
            }
            status.streaming(true);
            consumers = new ConsumerExchange(this, source.env, control, stream::report);
            watermark = new WatermarkNews(control);
            sender = new JournalSender(this, repair, next, request.deduplicates);
            if (stream.signer() != null) {
                heads = new HeadExchange(this, stream.directory, control, stream.signer(), source.env.keys(), next);
            }
        }
    }

    private void reply(final FollowResult result, final long next) throws IOException {
        final Digest head = result == FollowResult.OTHER_HISTORY ? null : reported.chainHead(next);
        if (head == null && result != FollowResult.OTHER_HISTORY) {
            control.damaged(next); // another sink can repair the header of the segment
            throw new SessionException("the journal of the source is damaged before frame " + next);
        }
        (head == null ? SegmentHeader.NO_HEAD : head).write(digest, 0);
        final byte[] streamName = LinkProtocol.bytes(stream.name);
        final byte[] lineage = LinkProtocol.bytes(hasEpochs() ? control.state().lineage : null);
        final long messageCount = stream.messageCount();
        begin(new FollowReplyEncoder())
                .result(result)
                .segmentFrames(control.header().segmentFrames())
                .putStreamId(SegmentHeader.bytes(control.header().streamId()), 0, 2 * Long.BYTES)
                .next(next)
                .putChainHead(digest, 0, digest.length)
                .first(control.first())
                .durable(control.durable())
                .suite((short) (control.header().suite().toByte() & 0xff))
                .content(LinkProtocol.kind(control.content()))
                .messageCount(messageCount)
                .isOriginal(LinkProtocol.flag(!control.isCopy()))
                .putStream(streamName, 0, streamName.length)
                .putLineage(lineage, 0, lineage.length);
        send();
        isAnswered = true;
    }

    private void onDurable(final DurableDecoder report) throws IOException {
        final long durable = report.next();
        final long next = sender == null ? 0 : sender.next();
        if (status == null || durable < sinkDurable || durable > next) {
            throw LinkProtocol.violation("the sink reports frame " + durable + ", but " + next + " were sent");
        }
        report.getChainHead(digest, 0, digest.length);
        if (durable > sinkDurable && reported.chainHead(durable, ownHead) && !Arrays.equals(ownHead, digest)) {
            throw new SessionException(
                    "the frames before " + durable + " differ between source and sink, although each is valid");
        }
        source.onPing(report.timeNs());
        watermark.onReport(report.wantsWatermark() == BooleanType.T, report.timeNs());
        sinkDurable = durable;
        repair.peer(durable, isTrusted);
        stream.alone.onHeard(name);
        confirm();
    }

    private void confirm() {
        if (!status.isIntact()) {
            status = stream.site(name);
        }
        if (status.confirmed() < confirmedEnd) {
            requireSameHead();
        }
        if (!isConfirmed && hasEpochs()) {
            status.met(channel().version(), epochId);
            stream.alert(name, null);
        }
        isConfirmed = true;
        confirmedEnd = sinkDurable;
        status.confirm(sinkDurable, epochId, source.env.epochClock().time());
    }

    /** A repair resets the position of a site if it replaces the frames that the site has confirmed. */
    private void requireSameHead() {
        try {
            if (reported.chainHead(sinkDurable, ownHead) && !Arrays.equals(ownHead, digest)) {
                throw new SessionException(
                        "a repair has replaced frames before " + sinkDurable + ", and the sink has the former ones");
            }
        } catch (final IOException e) {
            throw new SessionException(stream.directory + ": " + source.describe(e), e);
        }
    }

    @Override
    public void onPing() {
        if (status != null && stream.loss() == null) {
            status.heard(source.env.epochClock().time());
            stream.alone.onHeard(name);
        }
    }

    @Override
    public boolean hasNews() {
        return sender != null && (isBeatDue || watermark.isDue() || hasFrames());
    }

    private boolean hasFrames() {
        return sender.hasFrames() && !watermark.holdsFrames();
    }

    @Override
    public int onTurn() throws IOException {
        if (isReplaced) {
            throw new SessionException(
                    FailureCode.INTERRUPTED,
                    "a sink with the same name has connected. If these are two sinks, give each its own "
                            + (channel().node() == null ? "--name" : "key, in a directory for --keys"));
        }
        if (stream != null) {
            requireSameJournal();
        }
        if (!isAnswered && awaitsRepair) {
            final boolean wasBusy = repair.isBusy();
            repair.doWork();
            awaitsRepair = !hasRepaired || wasBusy;
            hasRepaired = wasBusy;
        }
        if (!isAnswered && !awaitsRepair) {
            tryAnswer();
        }
        if (status == null) {
            return history.sendChainHead(reported);
        }
        if ((isBeatDue || watermark.isDue()) && canSend()) {
            final long nowNs = source.env.clock().nanoTime();
            isBeatDue = false;
            beatDurable = control.durable();
            final long messageCount = stream.messageCount();
            begin(beat)
                    .timeNs(nowNs)
                    .durable(beatDurable)
                    .messageCount(messageCount)
                    .watermark(watermark.announce(nowNs));
            send();
        }
        int work = 0;
        if (history.sendTakeOvers() && source.output().isFree() && hasFrames() && !repair.delays(sender.next())) {
            work += sender.send(source.output(), sinkDurable);
            source.goLast();
        }
        work += repair.doWork() + consumers.doWork();
        return heads == null ? work : work + heads.doWork(sinkDurable);
    }

    /** Lets the sink repair frames. One that could also replace the stream needs no proof for them. */
    private void offerRepair(final long end) {
        isTrusted = hasEpochs() && stream.mayPromote(name);
        repair.peer(end, isTrusted);
    }

    /** Returns whether the sink has confirmed frames since the last beat. */
    boolean hasAdvanced() {
        return !isEnded && status != null && watch.hasAdvanced(sinkDurable);
    }

    /** Updates the status, once a second. The line is null if the driver has not measured it. */
    void onBeat(final LineStatus line, final long roundTripNs, final long elapsedNs) {
        if (status == null) {
            if (repair != null && repair.onBeat() && !repair.isBusy()) {
                awaitsRepair = false;
            }
            return;
        }
        requireSameJournal();
        final long lineBytes = line == null ? 0 : line.sentBytes();
        final long ownBytes = sender.sentBytes() - beatBytes;
        // The bytes of a sole lane can wait for seconds in Aeron's terms, so the driver's count is better.
        final long bytes = id == SOLE && line != null ? lineBytes - beatLineBytes : ownBytes;
        status.streaming(true); // another source that starts on this journal resets it
        status.line(
                line == null ? roundTripNs : line.roundTripNs(),
                line == null ? PeerStatus.UNKNOWN : line.lossPpm(),
                (long) (bytes * NS_PER_SECOND / elapsedNs),
                line == null ? PeerStatus.UNKNOWN : line.bytesPerSecond());
        if (isConfirmed) {
            confirm(); // damage can have changed the entry
        }
        repair.onBeat();
        watch.onBeat(
                sinkDurable,
                sinkDurable < control.durable() ? source.suspect(sinkDurable < sender.next()) : null,
                source.pathWatch.path());
        beatBytes = sender.sentBytes();
        beatLineBytes = lineBytes;
        isBeatDue |= id == SOLE || !isConfirmed || control.durable() != beatDurable;
        if (id != SOLE && ownBytes == 0) {
            sender.trim();
        }
    }

    /** Ends the lane in its next turn, because the sink has connected again. */
    void replace() {
        status = null;
        isReplaced = true;
        source.wake(this);
    }

    @Override
    public void onEnd(final SessionException failure) {
        CloseHelper.quietCloseAll(consumers, sender, reported, repair);
        if (status != null) {
            if (failure != null && failure.code() == FailureCode.FRAME_REJECTED) {
                stream.checkRejected(sinkDurable);
            }
            status.streaming(false);
            status.failure(SourceSession.reason(failure));
            stream.leave(name, this);
        } else if (stream != null && failure != null && !isReplaced && stream.loss() == null) {
            stream.onRefusal(name, failure.getMessage());
        }
    }
}
