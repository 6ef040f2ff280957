package io.venation.link.internal.sink;

import io.venation.frame.internal.PrintableText;
import io.venation.internal.codec.link.BatchDecoder;
import io.venation.internal.codec.link.BeatDecoder;
import io.venation.internal.codec.link.ChainReplyDecoder;
import io.venation.internal.codec.link.ConsumerCheckDecoder;
import io.venation.internal.codec.link.ConsumerPositionDecoder;
import io.venation.internal.codec.link.ContentDecoder;
import io.venation.internal.codec.link.ContentKind;
import io.venation.internal.codec.link.DurableEncoder;
import io.venation.internal.codec.link.FollowReplyDecoder;
import io.venation.internal.codec.link.FollowRequestEncoder;
import io.venation.internal.codec.link.FollowResult;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Watermark;
import io.venation.link.StallCause;
import io.venation.link.internal.Environment;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.peer.OwnSite;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.proof.HeadExchange;
import io.venation.link.internal.wire.ConsumerExchange;
import io.venation.link.internal.wire.FollowReply;
import io.venation.link.internal.wire.Lane;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.Provenance;
import io.venation.link.internal.wire.RepairExchange;
import io.venation.link.internal.wire.SiteFacts;
import io.venation.link.internal.wire.StallWatch;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.session.SessionException;
import io.venation.session.internal.FrameInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Receives one stream from a source: verifies the frames, appends them, and reports the durable position.
 *
 * <p>One thread: that of the sink.
 */
final class SinkLane extends Lane {
    private static final int BACKLOG_FRAMES = 256;
    /** During a backlog, frames wait at most this long for a full run, and again for a force. */
    private static final long BACKLOG_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private enum State {
        /** The reply has not arrived. The source can first ask for a repair. */
        REQUESTED,
        /** The source has another history, and the lane searches for the first frame that differs. */
        SEARCHING,
        /** The journal follows the source, which has not named the content of its frames yet. */
        ACCEPTED,
        STREAMING
    }

    final SinkStream stream;

    private final SinkSession sink;
    private final Environment env;
    private final BeatDecoder beat = new BeatDecoder();
    private final BatchDecoder batch = new BatchDecoder();
    private final DurableEncoder durable = new DurableEncoder();
    private final byte[] digest = new byte[ReceiptLayout.DIGEST_LENGTH];

    private State state = State.REQUESTED;

    /** Whether the request has allowed a gap. */
    private boolean restarts;

    // from the reply on
    private String name;
    private FollowReply reply;
    private Failback failback;
    private Peer source;

    /** Whether the source may repair frames for which no proof is left. */
    private boolean isTrusted;

    private FrameVerifier verifier;
    /** Null if the source sends all frames in full. */
    private RepeatedInput repeats;

    private RepairExchange repair;
    /** Null if the session uses no keys, and before the source sends frames. */
    private HeadExchange heads;

    private ConsumerExchange consumers;
    private StallWatch watch;

    private long firstSequence;

    /** End of the frames that the source has announced. */
    private long sourceDurable;

    private long sourceMessageCount = PeerStatus.UNKNOWN;

    private long reportedNext;
    /** Time of the last Beat, 0 if it is answered. */
    private long beatTimeNs;

    /** Time of the last run during a backlog. */
    private long backlogRunNs;
    /** Time of the last request for a force during a backlog. */
    private long backlogForceNs;

    SinkLane(final SinkSession sink, final int id, final SinkStream stream) {
        super(sink, id);
        this.sink = sink;
        this.stream = stream;
        env = sink.env;
        backlogRunNs = env.clock().nanoTime();
        backlogForceNs = backlogRunNs;
    }

    private FrameJournal journal() {
        return stream.journal();
    }

    @Override
    public Path directory() {
        return stream.directory;
    }

    /** Describes the stream and its source, for the user. */
    String origin() {
        return "the stream " + name + " of " + channel().peer();
    }

    /** Sends the request. The session has switched to this lane. */
    void request() throws IOException {
        stream.open(); // its disk can have been mounted meanwhile
        final FrameJournal journal = journal();
        final byte[] ownName = stream.options.name().getBytes(StandardCharsets.UTF_8);
        if (journal != null) {
            stream.force(); // the source counts the frames before the requested one as durable
            openRepair(); // the source may need a frame before it can compare the history
        }
        (journal == null ? SegmentHeader.NO_HEAD : journal.chainHead()).write(digest, 0);
        final byte[] streamId = journal == null
                ? new byte[2 * Long.BYTES]
                : SegmentHeader.bytes(journal.control().state().streamId());
        final byte[] streamName = LinkProtocol.bytes(stream.name);
        final byte[] lineage =
                LinkProtocol.bytes(journal == null ? null : journal.control().state().lineage);
        final SiteFacts facts = stream.facts();
        final byte[] site = Fields.encode(facts::write);
        final byte[] vouchedHead = vouchedHead(facts.provenance().end()).toBytes();
        restarts = stream.restarts();
        begin(new FollowRequestEncoder())
                .process(env.processId())
                .putVouchedHead(vouchedHead, 0, vouchedHead.length)
                .next(journal == null ? 0 : journal.next())
                .putChainHead(digest, 0, digest.length)
                .isEmpty(LinkProtocol.flag(journal == null))
                .restarts(LinkProtocol.flag(restarts))
                .deduplicates(LinkProtocol.flag(stream.deduplicates()))
                .isOriginal(
                        LinkProtocol.flag(journal != null && !journal.control().isCopy()))
                .hasMessages(
                        LinkProtocol.flag(journal != null && journal.control().content() == StreamContent.MESSAGES))
                .putStreamId(streamId, 0, streamId.length)
                .putName(ownName, 0, ownName.length)
                .putStream(streamName, 0, streamName.length)
                .putLineage(lineage, 0, lineage.length)
                .putSite(site, 0, site.length);
        send();
    }

    /** Returns the chain head after the frames for which the journal vouches, if others follow them. */
    private Digest vouchedHead(final long end) throws IOException {
        if (journal() == null
                || end < journal().control().first()
                || end >= journal().next()) {
            return SegmentHeader.NO_HEAD;
        }
        try (JournalReader reader =
                new JournalReader(stream.directory, journal().control(), env.kernels())) {
            return Objects.requireNonNullElse(reader.chainHead(end), SegmentHeader.NO_HEAD);
        }
    }

    private boolean follows() {
        return state == State.ACCEPTED || state == State.STREAMING;
    }

    /** Returns the provenance that the frames of the source have here. */
    Provenance provenance() {
        return source.provenance(reply.site(), reply.isOriginal());
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return (templateId != BatchDecoder.TEMPLATE_ID || repeats == null || repeats.isComplete())
                && (heads == null || heads.isReadyFor(templateId));
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset)
            throws IOException {
        final int length = header.blockLength();
        final int version = header.version();
        switch (header.templateId()) {
            case FollowReplyDecoder.TEMPLATE_ID ->
                onReply(new FollowReplyDecoder().wrap(buffer, offset, length, version));
            case ContentDecoder.TEMPLATE_ID ->
                onContent(new ContentDecoder()
                        .wrap(buffer, offset, length, version)
                        .content());
            case BatchDecoder.TEMPLATE_ID -> {
                if (repeats == null || state != State.STREAMING) {
                    throw LinkProtocol.violation("the source announces frames that were not requested");
                }
                repeats.begin(batch.wrap(buffer, offset, length, version));
            }
            case BeatDecoder.TEMPLATE_ID -> {
                sourceDurable = LinkProtocol.position(
                        beat.wrap(buffer, offset, length, version).durable());
                sourceMessageCount = Math.max(PeerStatus.UNKNOWN, beat.messageCount());
                if (follows()) {
                    onWatermark(beat.watermark());
                }
                heard();
                beatTimeNs = beat.timeNs();
            }
            case ConsumerPositionDecoder.TEMPLATE_ID, ConsumerCheckDecoder.TEMPLATE_ID -> {
                if (follows()) {
                    consumers.onMessage(header, buffer, offset, source.mayPromote());
                }
            }
            case ChainReplyDecoder.TEMPLATE_ID -> {
                if (state != State.SEARCHING) {
                    throw LinkProtocol.violation("the source sends a chain head that was not requested");
                }
                failback.onChainHead(new ChainReplyDecoder().wrap(buffer, offset, length, version));
            }
            default -> {
                if ((repair == null || !repair.onMessage(header, buffer, offset))
                        && (heads == null || !heads.onMessage(header, buffer, offset))) {
                    throw LinkProtocol.unknown(header);
                }
            }
        }
    }

    private void heard() {
        if (follows()) {
            source.entry().streaming(true); // a source that starts on this journal marks all peers as unreachable
            announce(env.epochClock().time());
        }
    }

    private void onWatermark(final long sequence) throws IOException {
        Watermark.onAnnounced(
                journal().control(),
                sequence,
                journal().control().state().epoch().id());
    }

    private void announce(final long nowMs) {
        if (!stream.heals()) { // an original shows what its peers have confirmed
            source.entry().announce(sourceDurable, sourceMessageCount, nowMs);
        }
    }

    @Override
    public void onPing() {
        heard();
    }

    private void onContent(final ContentKind kind) throws IOException {
        if (state != State.ACCEPTED) {
            throw LinkProtocol.violation("the source names the content at the wrong time");
        }
        journal().declare(LinkProtocol.content(kind));
        state = State.STREAMING;
    }

    private void onReply(final FollowReplyDecoder message) throws IOException {
        if (state != State.REQUESTED) {
            throw LinkProtocol.violation("second reply of the source");
        }
        final String text = LinkProtocol.text(message.streamLength(), message::getStream);
        name = PrintableText.of(text);
        if (message.result() == FollowResult.NO_STREAM) {
            throw noStream(name);
        }
        if (!stream.name.isEmpty() && !stream.name.equals(text)) {
            throw LinkProtocol.violation("the source sends the stream " + name + ", which was not requested");
        }
        reply = FollowReply.of(message);
        if (journal() == null) {
            create();
        }
        source = stream.source(sink.peerName(), text);
        failback = new Failback(this, stream, reply, env.kernels());
        sourceDurable = Math.max(reply.next(), reply.durable());
        sourceMessageCount = reply.messageCount();
        switch (reply.result()) {
            case STREAMING -> {
                try {
                    position();
                } catch (final IOException e) {
                    announce(env.epochClock().time()); // the status then shows the error with this source
                    throw e;
                }
                follow();
                onWatermark(0); // frames can overtake the first beat
            }
            case OTHER_HISTORY -> {
                repair.close();
                repair = null;
                failback.begin();
                state = State.SEARCHING;
            }
            case NOT_KEPT -> {
                // A take-over must name what this site lacks.
                source.entry()
                        .announce(
                                sourceDurable,
                                sourceMessageCount,
                                env.epochClock().time());
                source.entry().met(failback.epochId());
                source.entry().alert(Alert.OVERTAKEN);
                stream.keptFrom = reply.next();
                throw stream.giveUp(origin() + " no longer has the frames from "
                        + journal().next() + " to " + (reply.next() - 1) + ". To continue without them, add --restart");
            }
            default -> throw LinkProtocol.violation("reply of unknown kind");
        }
    }

    private SessionException noStream(final String names) {
        if (stream.name.isEmpty()) {
            return stream.giveUp(channel().peer() + " has several streams. Choose one with --stream: " + names);
        }
        final String reason = channel().peer() + " has no stream " + PrintableText.of(stream.name)
                + ". Add its directory to `link " + (sink.reports == null ? "source" : "run") + "` there"
                + (names.isEmpty() ? "" : ", or choose one with --stream: " + names);
        return journal() == null ? stream.giveUp(reason) : new SessionException(reason); // a former stream can return
    }

    private void create() throws IOException {
        if (reply.result() != FollowResult.STREAMING) {
            throw LinkProtocol.violation("the source refuses an empty journal");
        }
        if (!Suite.isByte(reply.suite())) {
            throw new SessionException(origin() + " has the unknown suite " + reply.suite() + ". Update Venation here");
        }
        stream.create(
                new SegmentHeader(
                        reply.streamId(),
                        Suite.ofByte(reply.suite()),
                        reply.segmentFrames(),
                        reply.next(),
                        reply.chainHead()),
                reply.lineage());
        openRepair();
    }

    /** Prepares the journal for the first frame that the source will send. */
    private void position() throws IOException {
        if (reply.next() != journal().next()) {
            failback.requireNoFork();
        }
        failback.follow();
        stream.adopt(reply.gaps());
        final OwnSite own = stream.peers().own;
        own.follow(source, reply.site(), reply.isOriginal());
        // A repair without a proof must not change frames for which this site vouches.
        isTrusted = own.provenance().end()
                <= Math.max(provenance().end(), journal().control().first());
        if (!journal().control().isContentDecided()) {
            journal().declare(reply.content());
        }
        if (reply.next() != journal().next()) {
            restart(reply.next(), reply.chainHead());
        }
    }

    private void restart(final long next, final Digest head) throws IOException {
        if (!restarts || next < journal().next()) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "the source continues at " + next + ", not at " + journal().next());
        }
        final long end = journal().next();
        final Path saved = stream.restart(next, head);
        stream.report(
                "the frames from " + end + " to " + (next - 1) + " are missing here: the source no longer has them"
                        + (saved == null ? "" : ". The earlier ones are now in the journal " + saved));
    }

    private void follow() throws IOException {
        final JournalControl control = journal().control();

        firstSequence = journal().next();
        reportedNext = firstSequence;
        verifier = sink.verifier(journal().suite());
        repeats = stream.deduplicates() ? new RepeatedInput(stream, verifier, env.kernels()) : null;
        if (stream.signer() != null) {
            heads = new HeadExchange(this, stream.directory, control, stream.signer(), env.keys(), firstSequence);
        }
        consumers = new ConsumerExchange(
                this,
                reply.isOriginal() ? ConsumerExchange.Sender.ORIGINAL : ConsumerExchange.Sender.COPY,
                env,
                control,
                stream::report);
        final String pathText = sink.pathWatch.describe();

        watch = new StallWatch(source.entry(), firstSequence, sink.pathWatch.path(), stream::report);
        source.entry().met(failback.epochId());
        source.entry().alert(null);
        stream.lane = this;
        state = State.ACCEPTED;
        heard();
        sink.retry.onConnected();
        stream.retry.onConnected();
        stream.options.log().accept("connected to " + origin() + ", continuing at frame " + firstSequence + pathText);
    }

    /** Shows a failure before the first frame in the status of the journal, because the process continues with its other streams. */
    void recordRefusal(final SessionException failure) {
        if (!follows() && journal() != null) {
            try {
                final PeerStatus entry = stream.peers().named(sink.peerName()).entry();
                entry.streaming(false);
                entry.failure(failure.getMessage());
            } catch (final UncheckedIOException e) {
                stream.report(FileErrors.describe(stream.directory, e));
            }
        }
    }

    private void openRepair() {
        repair = new RepairExchange(
                this, stream.directory, journal().control(), env.kernels(), env.epochClock(), stream::report);
    }

    /** Verifies and appends frames of a {@link FrameInput}. Returns their number; 0 if they are not announced yet, or must wait. */
    int onFrames(final long address, final int available) {
        final int count = repeats == null ? available : Math.min(available, repeats.expectedCount());
        if (state != State.STREAMING || count == 0 || awaitsFullRun(count)) {
            return 0;
        }
        final int taken = stream.heals() ? vouchedCount(count) : count;
        return stream.offer(verifier, address, taken, repeats == null) ? taken : 0;
    }

    /** Returns how many of the next frames an original may take back. */
    private int vouchedCount(final int count) {
        final long left = reply.site().provenance().endFor(env.trust()) - takenEnd();
        if (left <= 0) {
            throw stream.giveUp(origin() + " has its further frames from a site that may not promote the stream");
        }
        return (int) Math.min(count, left);
    }

    /** Returns the sequence after the frames that have arrived. */
    private long takenEnd() {
        return stream.pipeline().takenEnd();
    }

    @Override
    public boolean hasNews() {
        return follows() && (reportedNext != takenEnd() || stream.pipeline().hasFailed() || consumers.hasNews());
    }

    @Override
    public int onTurn() throws IOException {
        if (stream.isAvoided()) {
            throw new SessionException(stream.directory + ": the disk does not respond");
        }
        if (state == State.SEARCHING) {
            return failback.search();
        }
        if (!follows()) {
            return repair == null ? 0 : repair.doWork();
        }
        stream.pipeline().requireNoFailure();
        int work = repeats == null ? 0 : repeats.restore();

        requestForce();
        if ((journal().control().durable() != reportedNext || beatTimeNs != 0) && canSend()) {
            report();
            work++;
        }
        repair.peer(sourceDurable, isTrusted ? Long.MAX_VALUE : 0);
        work += repair.doWork() + consumers.doWork();
        return heads == null ? work : work + heads.doWork(sourceDurable);
    }

    /** Updates the status, once a second. If the session receives frames, those of this lane can be waiting for their turn. */
    void onBeat(final boolean isReceiving) {
        if (follows() && !isEnded) {
            repair.onBeat();
            final long ownDurable = journal().control().durable();
            watch.onBeat(ownDurable, suspect(ownDurable, isReceiving), sink.pathWatch.path());
        }
    }

    private StallCause suspect(final long ownDurable, final boolean isReceiving) {
        if (ownDurable < takenEnd()) {
            return StallCause.SINK_DISK;
        }
        if (ownDurable >= sourceDurable || isReceiving) {
            return null;
        }
        return Objects.requireNonNullElse(sink.pathWatch.fault(), StallCause.FRAMES_LOST);
    }

    /** Returns whether the source has many more frames. They delay new frames anyway, so the lane can work in larger batches. */
    private boolean hasBacklog() {
        return sourceDurable - takenEnd() > BACKLOG_FRAMES;
    }

    /** Returns whether to wait for a full run, which costs less for each frame. The frames of other lanes would wait too. */
    private boolean awaitsFullRun(final int count) {
        if (sink.lanes.size() > 1 || repeats != null || !hasBacklog()) {
            return false;
        }
        final long nowNs = env.clock().nanoTime();
        if (count < JournalReader.BATCH_LIMIT && nowNs - backlogRunNs < BACKLOG_DELAY_NS) {
            return true;
        }
        backlogRunNs = nowNs;
        return false;
    }

    /** Each force costs both ends a wake-up and a report. */
    private void requestForce() throws IOException {
        if (hasBacklog()) {
            final long nowNs = env.clock().nanoTime();
            if (nowNs - backlogForceNs < BACKLOG_DELAY_NS) {
                return;
            }
            backlogForceNs = nowNs;
        }
        stream.requestForce();
    }

    boolean isReported() {
        return reportedNext == takenEnd();
    }

    /** Reports the end of a force, and starts the next one. Returns false if the lane needs a turn. */
    boolean reportNow() {
        try {
            if (stream.heals() || !canSend()) {
                return false;
            }
            report();
            requestForce();
            return !hasBacklog();
        } catch (final IOException | SessionException _) { // the turn meets it again, and ends the lane
            return false;
        }
    }

    private void report() {
        final long next = journal().control().copyDurable(digest);
        if (next >= 0) { // otherwise a force is changing the position
            begin(durable).next(next).putChainHead(digest, 0, digest.length).timeNs(beatTimeNs);
            send();
            reportedNext = next;
            beatTimeNs = 0;
        }
    }

    @Override
    public void onEnd(final SessionException failure) {
        CloseHelper.quietCloseAll(consumers, repair, repeats);
        stream.lane = null;
        if (failure != null && failure.getCause() instanceof RepeatedInput.MissingOriginalException) {
            stream.stopDeduplication();
        }
        if (!follows() || !source.hasEntry()) {
            return;
        }
        final long writtenEnd = stream.pipeline().writtenEnd();
        if (writtenEnd > firstSequence) {
            // The source sends only durable frames, and some can have followed its last report.
            sourceDurable = Math.max(sourceDurable, writtenEnd);
            announce(source.entry().heardMs());
            sink.retry.onProgress();
            stream.retry.onProgress();
        }
        source.entry().streaming(false);
        source.entry().failure(failure == null ? "" : failure.getMessage());
    }
}
