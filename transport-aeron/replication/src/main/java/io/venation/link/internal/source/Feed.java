package io.venation.link.internal.source;

import io.venation.aeron.internal.path.LineStatus;
import io.venation.internal.codec.link.BeatEncoder;
import io.venation.internal.codec.link.ConsumerCheckDecoder;
import io.venation.internal.codec.link.ConsumerPositionDecoder;
import io.venation.internal.codec.link.DurableDecoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.peer.Follower;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.proof.HeadExchange;
import io.venation.link.internal.wire.ConsumerExchange;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.PositionChecks;
import io.venation.link.internal.wire.RepairExchange;
import io.venation.link.internal.wire.StallWatch;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.SessionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Streams a journal to a sink, and checks its reports. Each has the head of the sink's receipt chain, so a position proves that the sink
 * has the same frames. One thread: that of the source.
 */
final class Feed {
    private static final double NS_PER_SECOND = 1e9;
    private static final long UNCONFIRMED = -1;

    final Follower follower;

    private final SourceLane lane;
    private final SourceSession source;
    private final Comparison comparison;
    private final SourceStream stream;
    private final JournalControl control;
    private final Peer peer;
    private final RepairExchange repair;
    private final ConsumerExchange consumers;
    private final StallWatch watch;
    private final JournalSender sender;
    private final WatermarkNews watermark;
    private final DurableDecoder report = new DurableDecoder();
    private final BeatEncoder beat = new BeatEncoder();
    private final byte[] sinkHead = new byte[ReceiptLayout.DIGEST_LENGTH];
    private final byte[] ownHead = new byte[ReceiptLayout.DIGEST_LENGTH];

    /** A sink that could also replace the stream needs no proof for the frames that it repairs. */
    private final boolean isTrusted;

    /** Null if the session uses no keys. */
    private HeadExchange heads;

    /** End of the frames that the sink has on disk. */
    private long sinkDurable;

    /** The position that was last stored. A sink must first report one in this epoch. */
    private long confirmedEnd = UNCONFIRMED;

    private boolean isBeatDue = true;
    private long beatDurable;
    private long beatBytes;

    /** Registers the sink. Call {@link #end} after any later failure. */
    Feed(final SourceLane lane, final SourceSession source, final Comparison comparison, final Comparison.Verdict start)
            throws IOException {
        this.lane = lane;
        this.source = source;
        this.comparison = comparison;
        stream = comparison.stream;
        control = stream.control;
        peer = comparison.peer;
        repair = comparison.repair;
        sinkDurable = start.next();
        start.chainHead().write(sinkHead, 0);
        isTrusted = peer.mayPromote();
        follower = stream.peers.enter(peer, comparison.request, sinkDurable);
        stream.report("sink " + peer.name + ": connected" + source.pathWatch.describe());
        watch = new StallWatch(
                peer.entry(),
                sinkDurable,
                source.pathWatch.path(),
                event -> stream.report("sink " + peer.name + ": " + event));
        consumers = new ConsumerExchange(lane, ConsumerExchange.Sender.SINK, source.env, control, stream::report);
        watermark = new WatermarkNews(control, comparison.request.site().tag());
        sender = new JournalSender(lane, comparison, sinkDurable);
    }

    /** Shows the sink as connected, after the reply. */
    void start() throws IOException {
        repair.peer(sinkDurable, isTrusted ? Long.MAX_VALUE : 0);
        if (sinkDurable < peer.entry().confirmed()) {
            follower.lower(sinkDurable, comparison.epochId);
        }
        peer.entry().streaming(true);
        stream.add(this);
        consumers.check(new PositionChecks.Sink(
                peer.name, comparison.request.site().tag(), comparison.epochId, source.env.turns()::wake));
        if (stream.signer() != null) {
            heads = new HeadExchange(lane, stream.directory, control, stream.signer(), source.env.keys(), sinkDurable);
        }
    }

    boolean isReadyFor(final int templateId) {
        return heads == null || heads.isReadyFor(templateId);
    }

    /** Returns whether the message is one of a streaming lane. */
    boolean onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset)
            throws IOException {
        comparison.requireStreamable();
        switch (header.templateId()) {
            case DurableDecoder.TEMPLATE_ID ->
                onDurable(report.wrap(buffer, offset, header.blockLength(), header.version())
                        .next());
            case ConsumerPositionDecoder.TEMPLATE_ID, ConsumerCheckDecoder.TEMPLATE_ID ->
                consumers.onMessage(header, buffer, offset, peer.mayPromote());
            default -> {
                return heads != null && heads.onMessage(header, buffer, offset);
            }
        }
        return true;
    }

    private void onDurable(final long durable) throws IOException {
        if (durable < sinkDurable || durable > sender.next()) {
            throw LinkProtocol.violation("the sink reports frame " + durable + ", but " + sender.next() + " were sent");
        }
        report.getChainHead(sinkHead, 0, sinkHead.length);
        if (durable > sinkDurable && differsBefore(durable)) {
            throw new SessionException(
                    "the frames before " + durable + " differ between source and sink, although each is valid");
        }
        source.onPing(report.timeNs());
        watermark.onReport(report.timeNs());
        sinkDurable = durable;
        repair.peer(durable, isTrusted ? Long.MAX_VALUE : 0);
        onHeard();
        confirm();
        stream.timeCommits();
    }

    private boolean differsBefore(final long sequence) throws IOException {
        return comparison.reader().chainHead(sequence, ownHead) && !Arrays.equals(ownHead, sinkHead);
    }

    private void confirm() throws IOException {
        // A repair resets the position of a site if it replaces the frames that the site has confirmed.
        if (peer.entry().confirmed() < confirmedEnd && differsBefore(sinkDurable)) {
            throw new SessionException(
                    "a repair has replaced frames before " + sinkDurable + ", and the sink has the former ones");
        }
        if (confirmedEnd == UNCONFIRMED) {
            peer.entry().met(comparison.epochId);
            peer.alert(null);
        }
        confirmedEnd = follower.confirm(sinkDurable, comparison.epochId);
    }

    void onHeard() {
        if (peer.hasEntry()) {
            peer.entry().heard(source.env.epochClock().time());
        }
        stream.alone.onHeard(peer.name);
    }

    boolean hasNews() {
        return isBeatDue || watermark.isDue() || hasFrames() || consumers.hasNews();
    }

    private boolean hasFrames() {
        return sender.hasFrames() && !watermark.holdsFrames();
    }

    int onTurn() throws IOException {
        comparison.requireStreamable();
        if ((isBeatDue || watermark.isDue()) && lane.canSend()) {
            final long nowNs = source.env.clock().nanoTime();
            isBeatDue = false;
            beatDurable = control.durable();
            final long messageCount = stream.messageCount();
            lane.begin(beat)
                    .timeNs(nowNs)
                    .durable(beatDurable)
                    .messageCount(messageCount)
                    .watermark(watermark.announce(nowNs));
            lane.send();
        }
        final int work = sendFrames() + repair.doWork() + consumers.doWork();
        return heads == null ? work : work + heads.doWork(sinkDurable);
    }

    private int sendFrames() throws IOException {
        if (!source.output().isFree() || !hasFrames() || repair.delays(sender.next())) {
            return 0;
        }
        final int work = sender.send(source.output(), sinkDurable);
        source.goLast();
        return work;
    }

    /** Sends the new frames between two turns, if they are one batch. Returns false if the lane needs a turn. */
    boolean sendNow() {
        if (follower.isReplaced()
                || watermark.isDue()
                || control.durable() - sender.next() > JournalReader.BATCH_LIMIT) {
            return false;
        }
        try {
            if (sender.hasFrames()) {
                comparison.requireStreamable();
                sendFrames();
            }
            return !sender.hasFrames() && !source.output().hasRest();
        } catch (final IOException
                | UncheckedIOException
                | SessionException _) { // the turn meets it again, and ends the lane
            return false;
        }
    }

    boolean hasAdvanced() {
        return watch.hasAdvanced(sinkDurable);
    }

    void onBeat(final LineStatus line, final long roundTripNs, final long elapsedNs) throws IOException {
        comparison.requireStreamable();
        final long bytes = sender.sentBytes() - beatBytes;
        peer.entry().streaming(true); // another source that starts on this journal resets it
        peer.entry()
                .line(
                        line == null ? roundTripNs : line.roundTripNs(),
                        line == null ? PeerStatus.UNKNOWN : line.lossPpm(),
                        (long) (bytes * NS_PER_SECOND / elapsedNs),
                        line == null ? PeerStatus.UNKNOWN : line.bytesPerSecond());
        if (confirmedEnd != UNCONFIRMED) {
            confirm(); // damage can have changed the entry
        }
        repair.onBeat();
        watch.onBeat(
                sinkDurable,
                sinkDurable < control.durable() ? source.suspect(sinkDurable < sender.next()) : null,
                source.pathWatch.path());
        beatBytes = sender.sentBytes();
        isBeatDue |= confirmedEnd == UNCONFIRMED || control.durable() != beatDurable;
        if (bytes == 0) {
            sender.trim();
        }
    }

    void end(final SessionException failure) {
        CloseHelper.quietCloseAll(consumers, sender);
        stream.remove(this);
        stream.peers.leave(follower);
        if (failure != null && failure.code() == FailureCode.FRAME_REJECTED) {
            stream.checkRejected(sinkDurable);
        }
        if (!follower.isReplaced() && peer.hasEntry()) {
            peer.entry().streaming(false);
            peer.entry().failure(SourceSession.reason(failure));
        }
    }
}
