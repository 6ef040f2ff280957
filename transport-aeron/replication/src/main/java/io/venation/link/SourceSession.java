package io.venation.link;

import io.aeron.Publication;
import io.venation.aeron.FrameBatch;
import io.venation.aeron.FramePublication;
import io.venation.aeron.LineStatus;
import io.venation.codec.link.BatchEncoder;
import io.venation.codec.link.BeatEncoder;
import io.venation.codec.link.BooleanType;
import io.venation.codec.link.DurableDecoder;
import io.venation.codec.link.FollowReplyEncoder;
import io.venation.codec.link.FollowRequestDecoder;
import io.venation.codec.link.FollowResult;
import io.venation.codec.session.FailureCode;
import io.venation.codec.session.MessageHeaderDecoder;
import io.venation.frame.OffHeap;
import io.venation.frame.PrintableText;
import io.venation.frame.SealedFrameLayout;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalGap;
import io.venation.journal.JournalReader;
import io.venation.journal.JournalRepair;
import io.venation.journal.PeerStatus;
import io.venation.journal.SegmentHeader;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.seal.FrameSealer;
import io.venation.security.Permission;
import io.venation.session.ControlText;
import io.venation.session.Session;
import io.venation.session.SessionContext;
import io.venation.session.SessionException;
import io.venation.session.SessionHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Sends a journal to one sink, and records what is durable there. It sends only frames that are durable here: after a loss
 * of power, the sink would otherwise have frames that this journal has lost.
 *
 * <p>The sink reports the head of its receipt chain with each position. The session compares it with its own journal, so a
 * reported position proves that the sink has the same frames.
 *
 * <p>One thread: that of the {@link LinkSource}.
 */
final class SourceSession implements SessionHandler {
    private static final double NS_PER_SECOND = 1e9;

    private final Session session;
    private final SessionContext context;
    private final LinkSource source;
    private final JournalControl control;
    private final FrameBatch batch = new FrameBatch();
    private final DurableDecoder durableReport = new DurableDecoder();
    private final BeatEncoder beat = new BeatEncoder();
    private final byte[] digest = new byte[ReceiptLayout.DIGEST_LENGTH];
    private final byte[] ownHead = new byte[ReceiptLayout.DIGEST_LENGTH];

    /** The request of a sink for all frames after its last one. */
    private record Request(
            boolean isEmpty, UUID streamId, long next, Digest chainHead, boolean restarts, boolean deduplicates) {}

    /** Null before the request, and after the reply. */
    private Request request;

    private FramePublication frames;
    private JournalReader sent;
    /** Reads the receipts up to the reported position. */
    private JournalReader reported;

    private RepairExchange repair;
    /** Null if the session uses no keys, and before the sink receives frames. */
    private HeadExchange heads;

    private String name = "";
    /** Null until the sink receives frames. */
    private PeerStatus status;

    /** Null if the sink wants all frames in full. */
    private RepeatedFrames repeated;

    /** Sequence after the frames that {@link #sent} has in memory. */
    private long next;

    /** First sequence of the last segment whose payloads have their original lengths. */
    private long checkedSegment = JournalControl.NOT_DAMAGED;

    /** Indexes of the frames in memory that the frame stream carries. */
    private final int[] unsent = new int[JournalReader.BATCH_LIMIT];

    private int unsentCount;
    private int unsentIndex;
    private final long[] originals = new long[JournalReader.BATCH_LIMIT];
    private final byte[] receipt = new byte[ReceiptLayout.LENGTH];
    private final BatchEncoder announcement = new BatchEncoder();

    private long beatNs;
    private long beatNext;
    private long beatLineBytes;
    private long roundTripNs = PeerStatus.UNKNOWN;
    private boolean isReplaced;

    SourceSession(final Session session, final SessionContext context, final LinkSource source) {
        this.session = session;
        this.context = context;
        this.source = source;
        control = source.control();
    }

    @Override
    public void onOpen() {
        session.requireAllowed(
                Permission.Kind.READ,
                String.valueOf(source.directory().toAbsolutePath().normalize().getFileName()));
        frames = new FramePublication(
                session.framePublication(),
                new FrameSealer(context.kernels(), control.header().suite(), true),
                context.totals());
        sent = new JournalReader(source.directory(), control, context.kernels());
        reported = new JournalReader(source.directory(), control, context.kernels());
        repair = new RepairExchange(
                session, source.directory(), control, context.kernels(), source.unproven, source::report);
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return !isReplaced && session.flush() == 1 && (heads == null || heads.isReadyFor(templateId));
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        session.progressed();
        try {
            switch (header.templateId()) {
                case FollowRequestDecoder.TEMPLATE_ID ->
                    onFollow(new FollowRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
                case DurableDecoder.TEMPLATE_ID ->
                    onDurable(durableReport.wrap(buffer, offset, header.blockLength(), header.version()));
                default -> {
                    if (!repair.onMessage(header, buffer, offset)
                            && (heads == null || !heads.onMessage(header, buffer, offset))) {
                        throw new SessionException(
                                FailureCode.PROTOCOL_VIOLATION, "message of unknown kind " + header.templateId());
                    }
                }
            }
        } catch (final IOException e) {
            throw new SessionException(describe(e), e);
        }
    }

    private void onFollow(final FollowRequestDecoder message) throws IOException {
        if (status != null || request != null) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "second request of a sink");
        }
        final byte[] streamId = new byte[2 * Long.BYTES];
        message.getStreamId(streamId, 0, streamId.length);
        message.getChainHead(digest, 0, digest.length);
        request = new Request(
                message.isEmpty() == BooleanType.T,
                SegmentHeader.streamId(streamId),
                message.next(),
                Digest.read(digest, 0),
                message.restarts() == BooleanType.T,
                message.deduplicates() == BooleanType.T);
        final String ownName = new String(
                ControlText.bytes(message.nameLength(), PeerStatus.NAME_LIMIT, message::getName),
                StandardCharsets.UTF_8);
        name = session.node() == null ? ownName : session.node();
        if (!PeerStatus.isName(name)) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, "the name of a sink must be printable, and not empty");
        }
        answer();
    }

    /** Answers the request, unless the history must be repaired before it can be compared. */
    private void answer() throws IOException {
        next = request.next;
        final FollowResult result;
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
            if (!isSame && (head != null || next == kept) && repair.findsDamage(next)) {
                reported.close(); // it remembers the head of the damaged receipts
                reported = new JournalReader(source.directory(), control, context.kernels());
                return;
            }
            if (head != null && !isSame) {
                result = FollowResult.OTHER_HISTORY;
            } else {
                result = next == kept || request.restarts ? FollowResult.STREAMING : FollowResult.NOT_KEPT;
                next = kept;
            }
        }
        reply(result);
        if (result == FollowResult.STREAMING) {
            status = source.enter(name, this);
            status.durable(next, source.nowMs());
            status.streaming(true);
            beatNext = next;
            if (session.node() != null) {
                heads = new HeadExchange(
                        session,
                        source.directory(),
                        control,
                        source.signer(),
                        context.nodes().keys(),
                        next);
            }
            if (request.deduplicates) {
                repeated = new RepeatedFrames(
                        new JournalReader(source.directory(), control, context.kernels()), control.first(), next);
            }
        }
        request = null;
    }

    private void reply(final FollowResult result) throws IOException {
        final Digest head = result == FollowResult.OTHER_HISTORY ? null : reported.chainHead(next);
        if (head == null && result != FollowResult.OTHER_HISTORY) {
            control.damaged(next); // another sink can repair the header of the segment
            throw new SessionException("the journal of the source is damaged before frame " + next);
        }
        (head == null ? SegmentHeader.NO_HEAD : head).write(digest, 0);
        session.out()
                .begin(new FollowReplyEncoder())
                .result(result)
                .segmentFrames(control.header().segmentFrames())
                .putStreamId(SegmentHeader.bytes(control.header().streamId()), 0, 2 * Long.BYTES)
                .next(next)
                .putChainHead(digest, 0, digest.length);
        session.out().end();
    }

    private void onDurable(final DurableDecoder report) throws IOException {
        final long durable = report.next();
        if (status == null || durable < status.durable() || durable > next) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "the sink reports frame " + durable + ", but " + next + " were sent");
        }
        report.getChainHead(digest, 0, digest.length);
        if (durable > status.durable() && reported.chainHead(durable, ownHead) && !Arrays.equals(ownHead, digest)) {
            throw new SessionException(
                    "the frames before " + durable + " differ between source and sink, although each is valid");
        }
        final long elapsedNs = context.clock().nanoTime() - report.timeNs();
        if (elapsedNs >= 0 && elapsedNs <= LinkProtocol.SINK_SILENCE_NS) {
            roundTripNs = elapsedNs;
        }
        status.durable(durable, source.nowMs());
    }

    @Override
    public int onTurn() throws IOException {
        if (isReplaced) {
            throw new SessionException(
                    FailureCode.INTERRUPTED,
                    "a sink with the same name has connected. If these are two sinks, give each its own "
                            + (session.node() == null ? "--name" : "key, in a directory for --keys"));
        }
        if (session.flush() == 0 || status == null) {
            if (session.flush() == 1 && request != null && repair.doWork(request.next) == 0 && !repair.hasDamage()) {
                answer();
            }
            return session.await(LinkProtocol.SINK_SILENCE_NS, "has not answered");
        }
        if (context.clock().nanoTime() - beatNs >= LinkProtocol.BEAT_NS) {
            beat();
        }
        int work = sendFrames();
        if (session.flush() == 1) {
            work += repair.doWork(status.durable());
        }
        if (session.flush() == 1 && heads != null) {
            work += heads.doWork(status.durable());
        }
        return work > 0 ? work : session.await(LinkProtocol.SINK_SILENCE_NS, "has not answered");
    }

    private void beat() {
        final long nowNs = context.clock().nanoTime();
        final LineStatus line = source.lineStatus(session.framePublication());
        status.streaming(true); // another source that starts on this journal resets it
        final boolean isMeasured = line != null && line.roundTripNs() > 0;
        // A line does not carry the unused bytes of a frame.
        final long lineBytes = line == null ? 0 : line.sentBytes();
        final long bytes = isMeasured ? lineBytes - beatLineBytes : (next - beatNext) * SealedFrameLayout.LENGTH;
        status.line(
                isMeasured ? line.roundTripNs() : roundTripNs,
                isMeasured ? line.lossPpm() : PeerStatus.UNKNOWN,
                beatNs == 0 ? 0 : (long) (bytes * NS_PER_SECOND / (nowNs - beatNs)),
                isMeasured ? line.bytesPerSecond() : PeerStatus.UNKNOWN);
        beatNs = nowNs;
        beatNext = next;
        beatLineBytes = lineBytes;
        session.out().begin(beat).timeNs(nowNs).durable(control.durable());
        session.out().end();
        session.flush();
    }

    private int sendFrames() throws IOException {
        if (repeated != null && !repeated.prepare()) {
            return 1;
        }
        if (batch.count() == 0) {
            if (unsentIndex == unsentCount && !read()) {
                return 0;
            }
            if (unsentCount == 0) { // all frames of the batch are repeats
                return 1;
            }
            final long claimed = frames.tryClaim(batch, unsentCount - unsentIndex);
            if (claimed < 0) {
                return waited(claimed);
            }
            for (int i = 0; i < batch.count(); i++) {
                OffHeap.copy(
                        address(unsent[unsentIndex + i]), batch.frame(i).sealedAddress(), SealedFrameLayout.LENGTH);
            }
            batch.markSealed();
        }
        final int count = batch.count();
        final long committed = batch.commit();
        if (committed < 0) {
            return waited(committed);
        }
        unsentIndex += count;
        return count;
    }

    private long address(final int index) {
        return sent.address() + (long) index * SealedFrameLayout.LENGTH;
    }

    private boolean read() throws IOException {
        if (repeated != null && session.flush() == 0) {
            return false;
        }
        final long segment = control.header().segmentOf(next);
        if (segment != checkedSegment && next < control.durable()) {
            checkedSegment = segment;
            if (repair.hasChangedLength(segment)) {
                control.damaged(segment);
                throw new SessionException(
                        "the length of a payload after frame " + segment + " is damaged at the source");
            }
        }
        final int count = sent.read(next, control.durable());
        if (count == JournalReader.NOT_KEPT) {
            return endAtMissing();
        }
        unsentIndex = 0;
        unsentCount = 0;
        if (repeated != null && count > 0) {
            announce(count);
        } else {
            while (unsentCount < count) {
                unsent[unsentCount] = unsentCount++;
            }
        }
        next += count;
        return count > 0;
    }

    /** Ends the session. If this journal has never received the next frames, the sink gets all frames before them first. */
    private boolean endAtMissing() throws IOException {
        final JournalGap gap = sent.nextGap(next);
        if (gap != null && gap.contains(next)) {
            if (status.durable() < next) {
                return false;
            }
            throw new SessionException("the source does not have the frames from " + next + " to " + (gap.end() - 1));
        }
        if (next >= control.first()) {
            control.damaged(next);
        }
        throw new SessionException("frame " + next + " is no longer in the journal of the source");
    }

    /** Tells the sink which frames are repeats, and selects the others. */
    private void announce(final int count) throws IOException {
        int repeatCount = 0;
        for (int i = 0; i < count; i++) {
            originals[i] = repeated.original(address(i), next + i);
            if (originals[i] == RepeatedFrames.NONE) {
                unsent[unsentCount++] = i;
            } else {
                repeatCount++;
            }
        }
        final BatchEncoder.RepeatsEncoder repeats = session.out()
                .begin(announcement)
                .first(next)
                .frameCount((short) count)
                .repeatsCount(repeatCount);
        for (int i = 0; i < count; i++) {
            if (originals[i] != RepeatedFrames.NONE) {
                OffHeap.get(address(i) + SealedFrameLayout.RECEIPT_OFFSET, receipt, 0, receipt.length);
                repeats.next().sequence(next + i).original(originals[i]).putReceipt(receipt, 0, receipt.length);
            }
        }
        session.out().end();
        session.flush();
    }

    /** Handles a negative result of the frame stream. */
    private int waited(final long code) {
        if (code == Publication.BACK_PRESSURED || code == Publication.ADMIN_ACTION) {
            return 0;
        }
        throw session.gone();
    }

    /** Ends the session in its next turn, because the sink has connected again. */
    void replace() {
        status = null;
        isReplaced = true;
    }

    @Override
    public boolean canBeClosed() {
        return true;
    }

    @Override
    public String describe(final Throwable error) {
        return error instanceof IOException
                ? source.directory() + ": " + SessionHandler.super.describe(error)
                : SessionHandler.super.describe(error);
    }

    @Override
    public void release() {
        CloseHelper.quietCloseAll(frames, sent, reported, repair, repeated);
    }

    /** Finds out whether a frame that the sink has rejected is damaged here, so that another sink can replace it. */
    private void checkRejected() {
        try (JournalRepair check = new JournalRepair(source.directory(), control, context.kernels())) {
            final long rejected = status.durable();
            final long damaged = check.nextDamaged(rejected);
            if (damaged != JournalControl.NOT_DAMAGED) {
                control.damaged(damaged);
            }
        } catch (final IOException e) {
            source.report(describe(e));
        }
    }

    @Override
    public void onEnd(final SessionException failure) {
        if (status != null && failure != null && failure.code() == FailureCode.FRAME_REJECTED) {
            checkRejected();
        }
        final String reason = failure == null ? "the sink has ended" : failure.getMessage();
        if (status != null) {
            status.streaming(false);
            status.failure(reason);
            source.leave(name, this);
        }
        source.report("sink " + PrintableText.of(name.isEmpty() ? session.address() : name) + ": " + reason);
    }

    /** Returns the name under which this site trusts the sink, or null without keys. */
    String node() {
        return session.node();
    }
}
