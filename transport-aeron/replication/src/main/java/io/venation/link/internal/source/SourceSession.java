package io.venation.link.internal.source;

import io.venation.aeron.internal.path.LineStatus;
import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.StallCause;
import io.venation.link.internal.Environment;
import io.venation.link.internal.wire.Channel;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.LinkSession;
import io.venation.link.internal.wire.ReportExchange;
import io.venation.session.SessionException;
import io.venation.session.internal.FrameOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Serves one sink process. All its lanes share one frame stream, and so one congestion controller. One thread: that of the source. */
final class SourceSession extends LinkSession<SourceLane> {
    /** Aeron's terms hold the bytes of 1/50 s, which is longer than any sleep of this thread. */
    private static final int QUEUES_PER_SECOND = 50;

    private static final int SHORTEST_QUEUE = 65_536;

    /** New lanes that a sink may open at once, and then in each beat. Both suffice if all its streams fail again and again. */
    private static final int LANE_BURST = 8 * LinkProtocol.STREAM_LIMIT;

    private static final int LANES_PER_BEAT = LinkProtocol.STREAM_LIMIT / 4;
    /** A sink must not fill the log. The status of each stream still has its last failure. */
    private static final int EVENTS_PER_BEAT = 16;

    private final Channel channel;
    private final List<SourceStream> streams;
    private final Consumer<String> log;
    private final ReportExchange.Reporter reporter;
    private StreamAccess access;

    /** Null until the sink sends a report. */
    private ReportExchange reports;

    private FrameOutput output;
    private Channel.Delivery delivery;
    /** Null if the driver measures nothing. */
    private LineStatus line;

    private int laneBudget = LANE_BURST;
    private int eventCount;
    /** Whether the sink's position of any lane has advanced in the last beat. */
    private boolean hasAdvanced;

    private long beatNs;
    private long roundTripNs = PeerStatus.UNKNOWN;
    /** Empty before the first request. */
    private String name = "";

    SourceSession(
            final Channel channel,
            final Environment env,
            final List<SourceStream> streams,
            final ReportExchange.Reporter reporter,
            final Consumer<String> log) {
        super(env);
        this.channel = channel;
        this.streams = streams;
        this.reporter = reporter;
        this.log = log;
    }

    @Override
    public Channel channel() {
        return channel;
    }

    StreamAccess access() {
        return access;
    }

    @Override
    public ReportExchange reports() {
        if (reports == null) {
            reports = new ReportExchange(this, reporter, access::allows);
        }
        return reports;
    }

    /** Ends the lanes of a stream that is about to be closed. */
    void remove(final SourceStream stream) {
        for (final SourceLane lane : lanes) {
            if (!lane.isEnded && stream.equals(lane.stream())) {
                fail(lane, new SessionException(stream.directory + ": is opened again"));
            }
        }
    }

    FrameOutput output() {
        return output;
    }

    @Override
    public void onOpen() {
        access = new StreamAccess(streams, reporter, env, channel.node());
        output = new FrameOutput(channel, env.totals());

        line = channel.line();
        beatNs = env.clock().nanoTime();
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return channel.flush() == 1 && super.isReadyFor(templateId);
    }

    @Override
    public SourceLane accept(final int id) {
        if (lanes.size() >= 2 * LinkProtocol.STREAM_LIMIT) { // each stream can have an ended lane too
            throw LinkProtocol.violation("the sink requests too many streams");
        }
        if (--laneBudget < 0) {
            throw LinkProtocol.violation("the sink requests streams too often");
        }
        return new SourceLane(this, id);
    }

    /** Returns the stream for a request, see {@link StreamAccess#choose}. */
    SourceStream choose(final String sink, final String streamName, final UUID streamId) {
        name = sink;
        final SourceStream stream = access.choose(streamName, streamId);
        if (stream != null && lanes.stream().anyMatch(lane -> !lane.isEnded && lane.stream() == stream)) {
            throw LinkProtocol.violation("second request for one stream");
        }
        return stream;
    }

    @Override
    public void onPing(final long timeNs) {
        final long elapsedNs = env.clock().nanoTime() - timeNs;
        if (elapsedNs >= 0 && elapsedNs <= LinkProtocol.SINK_SILENCE_NS) {
            roundTripNs = elapsedNs;
        }
    }

    private boolean isMeasured() {
        return line != null && line.roundTripNs() > 0;
    }

    @Override
    public int onTurn() {
        final long nowNs = env.clock().nanoTime();
        if (nowNs - beatNs >= LinkProtocol.BEAT_NS) {
            beat(nowNs);
        }
        if (isMeasured()) {
            output.queueLimit(Math.max(SHORTEST_QUEUE, line.bytesPerSecond() / QUEUES_PER_SECOND));
        }
        final int work = output.flush() + runLanes(nowNs) + (reports == null ? 0 : reports.doWork());
        return work > 0 ? work : channel.await(LinkProtocol.SINK_SILENCE_NS, "has not answered");
    }

    private void beat(final long nowNs) {
        line = channel.line();
        final boolean hasNewPermissions = access.refresh();
        pathWatch.onBeat();
        delivery = channel.delivery(isMeasured() ? line : null);
        hasAdvanced = false;
        for (int i = 0; i < lanes.size(); i++) {
            hasAdvanced |= lanes.get(i).hasAdvanced();
        }
        boolean hasStream = false;
        for (int i = 0; i < lanes.size(); i++) {
            final SourceLane lane = lanes.get(i);
            if (!lane.isEnded && lane.stream() != null) {
                try {
                    if (hasNewPermissions) {
                        access.requireStill(lane.stream());
                    }
                    lane.onBeat(isMeasured() ? line : null, roundTripNs, nowNs - beatNs);
                    hasStream = true;
                } catch (final IOException | UncheckedIOException | SessionException e) {
                    fail(lane, e);
                }
            }
        }
        if (!hasStream) {
            access.requireAny();
        }
        if (reports != null && hasNewPermissions) {
            reports.refresh();
        }
        tryPing(nowNs);
        laneBudget = Math.min(LANE_BURST, laneBudget + LANES_PER_BEAT);
        eventCount = 0;
        beatNs = nowNs;
    }

    /**
     * Returns the likely cause if frames of a lane wait, or null if they only wait for their turn on a working path.
     *
     * @param hasSent whether the lane has sent frames that the sink has not confirmed.
     */
    StallCause suspect(final boolean hasSent) {
        if (hasAdvanced) {
            return hasSent && delivery == Channel.Delivery.CLEAR ? StallCause.SINK_DISK : null;
        }
        if (pathWatch.fault() != null) {
            return pathWatch.fault();
        }
        if (delivery == Channel.Delivery.FAILING) {
            return StallCause.FRAMES_LOST;
        }
        if (delivery == Channel.Delivery.CRAWLING) {
            return null;
        }
        return hasSent ? StallCause.SINK_DISK : StallCause.NOT_SENT;
    }

    @Override
    public void onPathChange(final String event) {
        log.accept(named(event));
    }

    @Override
    public boolean canBeClosed() {
        return true;
    }

    @Override
    public void release() {
        CloseHelper.quietClose(output);
        channel.closeFrames();
    }

    @Override
    public void onLaneEnd(final SourceLane lane, final SessionException failure) {
        if (++eventCount > EVENTS_PER_BEAT) {
            return;
        }
        if (lane.stream() == null) {
            log.accept(event(failure));
        } else if (lane.hasStreamed()) {
            lane.stream().report(event(failure));
        } else {
            lane.stream().reportLasting(event(failure));
        }
    }

    @Override
    public void onEnd(final SessionException failure) {
        if (reports != null) {
            reports.close();
        }
        super.onEnd(failure);
        log.accept(event(failure));
    }

    private String event(final SessionException failure) {
        return named(reason(failure));
    }

    private String named(final String event) {
        return "sink " + PrintableText.of(name.isEmpty() ? channel.address() : name) + ": " + event;
    }

    static String reason(final SessionException failure) {
        return failure == null ? "the sink has ended" : failure.getMessage();
    }
}
