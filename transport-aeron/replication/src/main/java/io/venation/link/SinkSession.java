package io.venation.link;

import io.venation.aeron.FrameBlock;
import io.venation.aeron.FrameBlockHandler;
import io.venation.aeron.FrameImage;
import io.venation.codec.link.BatchDecoder;
import io.venation.codec.link.BeatDecoder;
import io.venation.codec.link.BooleanType;
import io.venation.codec.link.DurableEncoder;
import io.venation.codec.link.FollowReplyDecoder;
import io.venation.codec.link.FollowRequestEncoder;
import io.venation.codec.link.FollowResult;
import io.venation.codec.session.FailureCode;
import io.venation.codec.session.MessageHeaderDecoder;
import io.venation.frame.SealedFrameLayout;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.PeerStatus;
import io.venation.journal.SegmentHeader;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.seal.RejectReason;
import io.venation.seal.ResultCode;
import io.venation.session.ClientSession;
import io.venation.session.SessionContext;
import io.venation.session.SessionException;
import io.venation.session.SessionHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Receives a journal from a source: verifies the frames, appends them, forces them to disk, and reports the durable
 * position. Frames that arrive during a force share the next one.
 *
 * <p>One thread: that of the {@link LinkSink}.
 */
final class SinkSession implements SessionHandler, FrameBlockHandler {
    /** At most this many frames share a force: 25 MB. */
    private static final int FORCE_LIMIT = 2_048;

    private final SessionContext context;
    private final LinkSink sink;
    private final String sourceName;
    private final BeatDecoder beat = new BeatDecoder();
    private final BatchDecoder batch = new BatchDecoder();
    private final DurableEncoder durable = new DurableEncoder();
    private final byte[] digest = new byte[ReceiptLayout.DIGEST_LENGTH];

    private final boolean deduplicates;

    private ClientSession session;
    /** Null until the source sends frames. */
    private FrameImage frames;

    /** Null if the source sends all frames in full. */
    private RepeatedInput repeats;

    private RepairExchange repair;
    /** Null if the session uses no keys, and before the source sends frames. */
    private HeadExchange heads;

    private PeerStatus status;
    private long reportedNext;
    /** Time of the last Beat, 0 if it is answered. */
    private long beatTimeNs;

    private SessionException failure;
    private boolean isFinal;
    private boolean hasProgressed;

    SinkSession(
            final SessionContext context, final LinkSink sink, final String sourceName, final boolean deduplicates) {
        this.deduplicates = deduplicates;
        this.context = context;
        this.sink = sink;
        this.sourceName = sourceName;
    }

    void begin(final ClientSession opened) {
        session = opened;
    }

    private FrameJournal journal() {
        return sink.journal();
    }

    @Override
    public void onOpen() throws IOException {
        final FrameJournal journal = journal();
        final byte[] name = sink.options().name().getBytes(StandardCharsets.UTF_8);
        if (journal != null) {
            journal.force(); // the source counts the frames before the requested one as durable
            openRepair(); // the source may need a frame before it can compare the history
        }
        (journal == null ? SegmentHeader.NO_HEAD : journal.chainHead()).write(digest, 0);
        final byte[] streamId = journal == null
                ? new byte[2 * Long.BYTES]
                : SegmentHeader.bytes(journal.control().header().streamId());
        session.out()
                .begin(new FollowRequestEncoder())
                .next(journal == null ? 0 : journal.next())
                .putChainHead(digest, 0, digest.length)
                .isEmpty(journal == null ? BooleanType.T : BooleanType.F)
                .restarts(sink.options().restarts() ? BooleanType.T : BooleanType.F)
                .deduplicates(deduplicates ? BooleanType.T : BooleanType.F)
                .putStreamId(streamId, 0, streamId.length)
                .putName(name, 0, name.length);
        session.out().end();
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return (templateId != BatchDecoder.TEMPLATE_ID || repeats != null && repeats.isComplete())
                && (heads == null || heads.isReadyFor(templateId));
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        session.progressed();
        try {
            switch (header.templateId()) {
                case FollowReplyDecoder.TEMPLATE_ID ->
                    onReply(new FollowReplyDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
                case BatchDecoder.TEMPLATE_ID ->
                    repeats.begin(batch.wrap(buffer, offset, header.blockLength(), header.version()));
                case BeatDecoder.TEMPLATE_ID ->
                    onBeat(beat.wrap(buffer, offset, header.blockLength(), header.version()));
                default -> {
                    if ((repair == null || !repair.onMessage(header, buffer, offset))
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

    private void onBeat(final BeatDecoder message) {
        if (message.durable() < 0) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "a position is out of range");
        }
        beatTimeNs = message.timeNs();
        if (status != null) {
            status.streaming(true); // a source that starts on this journal marks all peers as unreachable
            status.durable(message.durable(), SystemEpochClock.INSTANCE.time());
        }
    }

    private void onReply(final FollowReplyDecoder reply) throws IOException {
        if (frames != null) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "second reply of the source");
        }
        reply.getChainHead(digest, 0, digest.length);
        final Digest head = Digest.read(digest, 0);
        final long next = reply.next();
        if (journal() == null && reply.result() != FollowResult.STREAMING) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the source refuses an empty journal");
        }
        switch (reply.result()) {
            case STREAMING -> {
                if (journal() == null) {
                    create(reply, head);
                } else if (next != journal().next()) {
                    restart(next, head);
                }
            }
            case OTHER_HISTORY -> {
                isFinal = true;
                throw new SessionException(sink.options().directory() + " has another history than " + session.peer()
                        + ": it belongs to another stream, or both have been written to. Nothing was changed. To copy"
                        + " the source, choose a new directory");
            }
            case NOT_KEPT -> {
                isFinal = true;
                throw new SessionException(session.peer() + " no longer has the frames from "
                        + journal().next() + " to " + (next - 1) + ". To continue without them, add --restart");
            }
            default -> throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "reply of unknown kind");
        }
        frames = new FrameImage(
                session.frameImage(),
                () -> new FrameVerifier(context.kernels(), journal().suite()),
                journal().next(),
                null,
                context.totals());
        repeats = deduplicates ? new RepeatedInput(sink.options().directory(), journal(), context.kernels()) : null;
        reportedNext = journal().control().durable();
        if (repair == null) {
            openRepair();
        }
        if (session.node() != null) {
            heads = new HeadExchange(
                    session,
                    sink.options().directory(),
                    journal().control(),
                    sink.signer(),
                    context.nodes().keys(),
                    journal().next());
        }
        status = journal().control().peer(session.node() == null ? sourceName : session.node());
        status.streaming(true);
        status.durable(next, SystemEpochClock.INSTANCE.time());
        sink.connected("connected to " + session.peer() + ", continuing at frame " + next);
    }

    private void openRepair() {
        repair = new RepairExchange(
                session,
                sink.options().directory(),
                journal().control(),
                context.kernels(),
                sink.unproven,
                sink::report);
    }

    private void create(final FollowReplyDecoder reply, final Digest head) throws IOException {
        final byte[] streamId = new byte[2 * Long.BYTES];
        reply.getStreamId(streamId, 0, streamId.length);
        sink.journal(FrameJournal.create(
                sink.options().directory(),
                new SegmentHeader(
                        SegmentHeader.streamId(streamId),
                        session.peerSuite(),
                        (int) reply.segmentFrames(),
                        reply.next(),
                        head),
                context.kernels(),
                SystemEpochClock.INSTANCE,
                true));
    }

    private void restart(final long next, final Digest head) throws IOException {
        if (!sink.options().restarts() || next < journal().next()) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "the source continues at " + next + ", not at " + journal().next());
        }
        sink.report("the frames from " + journal().next() + " to " + (next - 1)
                + " are missing here: the source no longer has them");
        journal().restart(next, head);
    }

    @Override
    public int onTurn() throws IOException {
        if (session.flush() == 0 || frames == null) {
            if (session.flush() == 1 && repair != null) {
                repair.doWork(0);
            }
            return session.await(LinkProtocol.SOURCE_SILENCE_NS, "has not answered");
        }
        final int work = repeats == null ? frames.blockPoll(this, FrameImage.BATCH_LIMIT) : repeats.poll(frames, this);
        if (failure != null) {
            throw failure;
        }
        final JournalControl control = journal().control();
        final long unforced = control.written() - control.durable();
        if (unforced > 0 && (work == 0 || unforced >= FORCE_LIMIT)) {
            journal().force();
        }
        if (control.durable() != reportedNext || beatTimeNs != 0) {
            report(control);
        }
        if (session.flush() == 1) {
            repair.doWork(status.durable());
        }
        if (session.flush() == 1 && heads != null) {
            heads.doWork(status.durable());
        }
        if (work > 0) {
            session.progressed();
            return work;
        }
        if (frames.isClosed()) {
            throw session.gone();
        }
        return session.await(LinkProtocol.SOURCE_SILENCE_NS, "has sent nothing");
    }

    private void report(final JournalControl control) {
        reportedNext = control.copyDurable(digest);
        session.out()
                .begin(durable)
                .next(reportedNext)
                .putChainHead(digest, 0, digest.length)
                .timeNs(beatTimeNs);
        session.out().end();
        session.flush();
        beatTimeNs = 0;
    }

    @Override
    public void onBlock(final FrameBlock block) {
        if (failure != null) {
            return;
        }
        journal().becomeCopy();
        final long before = journal().next();
        final long result = journal().append(block.frame(0).sealedAddress(), SealedFrameLayout.STRIDE, block.count());
        hasProgressed |= journal().next() > before;
        if (result < 0) {
            failure = new SessionException(sink.options().directory()
                    + (result == ResultCode.DISK_FULL ? ": the disk is full" : ": the disk has failed"));
        }
    }

    @Override
    public void onRejected(final long position, final RejectReason reason) {
        if (failure == null) {
            failure = new SessionException(
                    FailureCode.FRAME_REJECTED, "frame " + journal().next() + " does not verify: " + reason.sentence());
        }
    }

    @Override
    public String describe(final Throwable error) {
        return error instanceof IOException
                ? sink.options().directory() + ": " + SessionHandler.super.describe(error)
                : SessionHandler.super.describe(error);
    }

    @Override
    public void release() {
        if (frames != null) {
            frames.close();
        }
        CloseHelper.quietCloseAll(repair, repeats);
    }

    @Override
    public void onEnd(final SessionException reason) {
        failure = reason;
        if (status != null) {
            if (hasProgressed) { // the source sends only durable frames, and some can have followed its last report
                status.durable(Math.max(status.durable(), journal().next()), status.heardMs());
            }
            status.streaming(false);
            status.failure(reason == null ? "" : reason.getMessage());
        }
    }

    /** Returns the reason for the end of the session. */
    SessionException failure() {
        return failure;
    }

    /** Returns whether a new connection would end for the same reason. */
    boolean isFinal() {
        return isFinal;
    }

    /** Returns whether this session has appended frames. */
    boolean hasProgressed() {
        return hasProgressed;
    }
}
