package io.venation.link.internal.sink;

import io.venation.link.internal.Environment;
import io.venation.link.internal.wire.Channel;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.LinkSession;
import io.venation.link.internal.wire.ReportExchange;
import io.venation.receipt.Suite;
import io.venation.seal.FrameVerifier;
import io.venation.session.SessionException;
import io.venation.session.internal.FrameInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** One connection of a sink. It opens a lane for each stream, and passes the frames to the lanes. One thread: that of the sink. */
final class SinkSession extends LinkSession<SinkLane> {
    private static final int RUNS_PER_TURN = 4;

    /** Of the connection. */
    final Retry retry;

    private final Channel channel;

    /** Null unless the sink belongs to a site. */
    final ReportExchange reports;

    private final Consumer<String> log;
    /** The streams without a lane. */
    private final List<SinkStream> waiting;

    private final Map<Suite, FrameVerifier> verifiers = new HashMap<>();
    /** Null before the first turn. */
    private FrameInput input;

    /** Time of the last Ping, 0 if it is answered. */
    private long pingNs;

    /** When the last Ping has arrived, by this site's clock; 0 before the first. */
    long pingedNs;

    private long beatNs;
    /** Position of the frame stream at the last beat. */
    private long beatPosition;

    /** The name that the source has reported in an earlier session, or null. The reply to a request can precede its next report. */
    String formerName;

    private String reason = "the session has ended";

    SinkSession(
            final Environment env,
            final Channel.Dialer dialer,
            final List<SinkStream> streams,
            final Retry retry,
            final ReportExchange.Reporter site,
            final Consumer<String> log)
            throws IOException {
        super(env);
        this.log = log;
        this.retry = retry;
        waiting = new ArrayList<>(streams);
        reports = site == null ? null : new ReportExchange(this, site, null);
        channel = dialer.connect(this);
    }

    @Override
    public Channel channel() {
        return channel;
    }

    FrameVerifier verifier(final Suite suite) {
        return verifiers.computeIfAbsent(suite, _ -> new FrameVerifier(env.kernels(), suite));
    }

    private void open(final SinkStream stream, final int id) {
        final SinkLane lane = new SinkLane(this, id, stream);
        add(lane);
        try {
            lane.request();
        } catch (final IOException | UncheckedIOException e) {
            fail(lane, e);
        }
    }

    /** Opens at most one lane, because its journal can need a force. */
    private int openNext(final long nowNs) {
        final int id = lastId() + 1;
        for (int i = 0; i < waiting.size(); i++) {
            if (waiting.get(i).finalFailure() == null
                    && waiting.get(i).isAtRest()
                    && waiting.get(i).retry.tryStart(nowNs)
                    && switchTo(id)) {
                open(waiting.remove(i), id);
                return 1;
            }
        }
        return 0;
    }

    void add(final SinkStream stream) {
        waiting.add(stream);
    }

    /** Stops copying a stream. */
    void remove(final SinkStream stream, final Exception reason) {
        for (final SinkLane lane : lanes) {
            if (lane.stream.equals(stream) && !lane.isEnded) {
                fail(lane, reason);
            }
        }
        waiting.remove(stream);
    }

    @Override
    public ReportExchange reports() {
        if (reports == null) {
            throw LinkProtocol.violation("the source sends a report that was not requested");
        }
        return reports;
    }

    /** Returns the name of the source in the status of a journal. */
    String peerName() {
        if (reports != null && reports.peer() != null) {
            return reports.peer();
        }
        if (channel.node() != null) {
            return channel.node();
        }
        return formerName == null ? channel.address() : formerName;
    }

    @Override
    public SinkLane accept(final int id) {
        throw LinkProtocol.violation("lane " + id + " was not requested");
    }

    @Override
    public void onPing(final long timeNs) {
        pingNs = timeNs;
        pingedNs = env.clock().nanoTime();
        if (reports != null) { // the source ends the session of a site without a permission before its first ping
            retry.onConnected();
            retry.onProgress();
        }
    }

    @Override
    public int onTurn() {
        if (input == null) {
            input = new FrameInput(channel);
            beatNs = env.clock().nanoTime();
        }
        if (pingNs != 0 && tryPing(pingNs)) {
            pingNs = 0;
        }
        final long nowNs = env.clock().nanoTime();
        int work = 0;
        while (work < RUNS_PER_TURN && receive()) {
            channel.progressed();
            work++;
        }
        work += runLanes(nowNs);
        if (reports != null) {
            work += reports.doWork();
        }
        if (nowNs - beatNs >= LinkProtocol.BEAT_NS) {
            beat(nowNs);
        }
        if (!waiting.isEmpty() && !hasEndedLanes()) { // the source must learn of an end before the stream's next lane
            work += openNext(nowNs);
        }
        if (work > 0) {
            return work;
        }
        if (channel.areFramesClosed()) {
            throw channel.gone();
        }
        return channel.await(LinkProtocol.SOURCE_SILENCE_NS, "has sent nothing");
    }

    private void beat(final long nowNs) {
        final long position = channel.framePosition();
        pathWatch.onBeat();
        for (int i = 0; i < lanes.size(); i++) {
            lanes.get(i).onBeat(position != beatPosition);
        }
        beatPosition = position;
        beatNs = nowNs;
    }

    @Override
    public void onPathChange(final String event) {
        log.accept(channel.peer() + ": " + event);
    }

    /** Passes a run of frames to its lane. Returns false if there is none, or it must wait for a control message. */
    private boolean receive() {
        int count = input.poll();
        if (count == 0) {
            return false;
        }
        final SinkLane lane = input.lane() > lastId() ? accept(input.lane()) : lane(input.lane());
        if (lane != null) { // the frames of an ended lane are dropped, so that they block no other lane
            wake(lane);
            try {
                count = lane.onFrames(input.address(), count);
            } catch (final SessionException | UncheckedIOException e) {
                fail(lane, e);
            }
        }
        input.remove(count);
        return count > 0;
    }

    @Override
    public void onLaneEnd(final SinkLane lane, final SessionException failure) {
        lane.recordRefusal(failure);
        if (lane.stream.finalFailure() == null) {
            lane.stream.retry.onFailure(failure.getMessage());
            waiting.add(lane.stream);
        }
    }

    @Override
    public void release() {
        CloseHelper.quietClose(input);
        verifiers.values().forEach(FrameVerifier::trim);
    }

    @Override
    public void onEnd(final SessionException failure) {
        if (failure != null) {
            reason = failure.getMessage();
        }
        if (reports != null) {
            reports.close();
        }
        super.onEnd(failure);
    }

    /** Returns the reason for the end of the session. */
    String reason() {
        return reason;
    }
}
