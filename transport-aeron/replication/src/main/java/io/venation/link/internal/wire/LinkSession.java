package io.venation.link.internal.wire;

import io.venation.frame.internal.PrintableText;
import io.venation.internal.codec.link.BooleanType;
import io.venation.internal.codec.link.FetchPartDecoder;
import io.venation.internal.codec.link.FetchRequestDecoder;
import io.venation.internal.codec.link.LaneEndDecoder;
import io.venation.internal.codec.link.LaneEndEncoder;
import io.venation.internal.codec.link.LaneSwitchDecoder;
import io.venation.internal.codec.link.LaneSwitchEncoder;
import io.venation.internal.codec.link.PingDecoder;
import io.venation.internal.codec.link.PingEncoder;
import io.venation.internal.codec.link.SiteReportDecoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.link.internal.Environment;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.Worker;
import io.venation.session.SessionException;
import io.venation.session.internal.SessionHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Runs the {@link Lane}s of one session: passes each message to its lane, gives the lanes their turns, and confines a failure to
 * its lane. Only a violation of the protocol ends all lanes.
 *
 * <p>One thread. Allocates only when a lane begins or ends.
 *
 * @param <L> the lanes of this end.
 */
public abstract class LinkSession<L extends Lane> implements SessionHandler {
    /** A lane is idle after this time without work. It then gets one turn in this interval. */
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Idle lanes that one turn asks for news. Each of them reads another page of memory. */
    public static final int SCAN_COUNT = 32;

    public final Environment env;
    /** Contains an ended lane until the peer is told. */
    public final List<L> lanes = new ArrayList<>();

    @SuppressWarnings("this-escape") // the watch calls these methods only in later turns
    public final PathWatch pathWatch = new PathWatch(() -> channel().path(), this::onPathChange);

    private final Int2ObjectHashMap<L> openLanes = new Int2ObjectHashMap<>();
    private final LaneSwitchEncoder switchEncoder = new LaneSwitchEncoder();
    private final LaneSwitchDecoder switchDecoder = new LaneSwitchDecoder();
    private final PingEncoder pingEncoder = new PingEncoder();
    private final PingDecoder pingDecoder = new PingDecoder();

    // lanes count from 1
    private int sendingId;
    private int receivingId;
    private int lastId;

    private int firstIndex;
    private int turnIndex;
    private int scanIndex;
    private long idleTurnNs;
    private boolean hasEndedLanes;
    private Worker storer;

    public LinkSession(final Environment env) {
        this.env = env;
    }

    public abstract Channel channel();

    /** Returns the lane for a message with a new id, or throws. */
    public abstract L accept(int id);

    public abstract void onPing(long timeNs);

    /** Returns the exchange for a report of the peer, or throws. */
    public abstract ReportExchange reports();

    /** Reports that a lane has ended, while the session continues. */
    public abstract void onLaneEnd(L lane, SessionException failure);

    /** Logs a change of the network path. */
    public abstract void onPathChange(String event);

    /** Returns the worker that stores the shared positions of all lanes. */
    Worker storer() {
        storer = storer == null ? env.workers().apply("link-consumers") : storer;
        return storer;
    }

    /** Returns the id of the latest lane, or 0. */
    public final int lastId() {
        return lastId;
    }

    /** Returns an open lane, or null. */
    public final L lane(final int id) {
        return openLanes.get(id);
    }

    public final void add(final L lane) {
        lastId = lane.id;
        lanes.add(lane);
        openLanes.put(lane.id, lane);
        wake(lane);
    }

    public final void wake(final Lane lane) {
        lane.activeNs = env.clock().nanoTime();
    }

    /** Returns whether a message of a lane can begin now. */
    public final boolean switchTo(final int id) {
        if (id != sendingId) {
            if (channel().flush() == 0) {
                return false;
            }
            channel().begin(switchEncoder).lane(id);
            channel().end();
            sendingId = id;
        }
        return channel().flush() == 1;
    }

    public final void send() {
        channel().end();
        channel().flush();
    }

    public final boolean tryPing(final long timeNs) {
        if (channel().flush() == 0) {
            return false;
        }
        channel().begin(pingEncoder).timeNs(timeNs);
        send();
        return true;
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        final L lane = lane(receivingId);
        return lane == null || templateId == SiteReportDecoder.TEMPLATE_ID || lane.isReadyFor(templateId);
    }

    @Override
    public final void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        channel().progressed();
        pathWatch.onHeard();
        switch (header.templateId()) {
            case LaneSwitchDecoder.TEMPLATE_ID -> {
                receivingId = switchDecoder
                        .wrap(buffer, offset, header.blockLength(), header.version())
                        .lane();
                if (receivingId < 1) {
                    throw LinkProtocol.violation("lane " + receivingId + " is out of range");
                }
            }
            case PingDecoder.TEMPLATE_ID -> {
                onPing(pingDecoder
                        .wrap(buffer, offset, header.blockLength(), header.version())
                        .timeNs());
                for (final L lane : openLanes.values()) {
                    lane.onPing();
                }
            }
            case SiteReportDecoder.TEMPLATE_ID ->
                reports()
                        .onMessage(
                                new SiteReportDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
            case FetchRequestDecoder.TEMPLATE_ID, FetchPartDecoder.TEMPLATE_ID ->
                reports().fetch.onMessage(header, buffer, offset);
            default -> deliver(header, buffer, offset);
        }
    }

    private void deliver(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (receivingId == 0) {
            throw LinkProtocol.violation("message of kind " + header.templateId() + " outside all lanes");
        }
        if (receivingId > lastId) {
            add(accept(receivingId));
        }
        final L lane = lane(receivingId);
        if (lane == null) { // the peer does not know yet that the lane has ended
            return;
        }
        wake(lane);
        if (header.templateId() == LaneEndDecoder.TEMPLATE_ID) {
            final LaneEndDecoder end =
                    new LaneEndDecoder().wrap(buffer, offset, header.blockLength(), header.version());
            fail(
                    lane,
                    new SessionException(
                            end.isRejected() == BooleanType.T ? FailureCode.FRAME_REJECTED : FailureCode.FAILED,
                            channel().peer() + " reported: "
                                    + PrintableText.of(LinkProtocol.text(end.textLength(), end::getText))));
            lane.unreported = null;
            return;
        }
        try {
            lane.onMessage(header, buffer, offset);
        } catch (final IOException | UncheckedIOException | SessionException e) {
            fail(lane, e);
        }
    }

    /** Ends a lane, or throws if the session must end. */
    public final void fail(final L lane, final Exception error) {
        final SessionException failure = error instanceof final SessionException own
                ? own
                : new SessionException(FileErrors.describe(lane.directory(), error), error);
        if (failure.code() == FailureCode.PROTOCOL_VIOLATION) {
            throw failure;
        }
        openLanes.remove(lane.id);
        lane.isEnded = true;
        lane.unreported = failure;
        hasEndedLanes = true;
        lane.onEnd(failure);
        onLaneEnd(lane, failure);
    }

    /** Gives a turn to the lanes that can have work. Returns the work done. */
    public final int runLanes(final long nowNs) {
        channel().flush();
        if (hasEndedLanes && !removeEndedLanes()) {
            return 0;
        }
        final boolean isIdleTurn = nowNs - idleTurnNs >= IDLE_NS;
        if (isIdleTurn) {
            idleTurnNs = nowNs;
        }
        final int count = lanes.size();
        scanIndex = scanIndex + SCAN_COUNT < count ? scanIndex + SCAN_COUNT : 0;
        int work = 0;
        turnIndex = firstIndex;
        for (int i = 0; i < count; i++, turnIndex++) {
            turnIndex = turnIndex < count ? turnIndex : 0;
            final L lane = lanes.get(turnIndex);
            if (turnIndex >= scanIndex && turnIndex < scanIndex + SCAN_COUNT && lane.hasNews()) {
                lane.activeNs = nowNs;
            }
            if (isIdleTurn || nowNs - lane.activeNs < IDLE_NS) {
                work += run(lane, nowNs);
            }
        }
        return work;
    }

    private int run(final L lane, final long nowNs) {
        try {
            final int work = lane.onTurn();
            if (work > 0) {
                lane.activeNs = nowNs;
            }
            return work;
        } catch (final IOException | UncheckedIOException | SessionException e) {
            fail(lane, e);
            return 1;
        }
    }

    /** Makes the running lane the last one of the next turn. */
    public final void goLast() {
        firstIndex = turnIndex + 1;
    }

    /** Returns whether the peer may not have been told of an ended lane. */
    public final boolean hasEndedLanes() {
        return hasEndedLanes;
    }

    private boolean removeEndedLanes() {
        for (final L lane : lanes) {
            if (lane.unreported != null) {
                if (!lane.canSend()) {
                    return false;
                }
                final byte[] text = LinkProtocol.bytes(lane.unreported.peerMessage());
                lane.begin(new LaneEndEncoder())
                        .isRejected(LinkProtocol.flag(lane.unreported.code() == FailureCode.FRAME_REJECTED))
                        .putText(text, 0, text.length);
                send();
                lane.unreported = null;
            }
        }
        lanes.removeIf(lane -> lane.isEnded);
        hasEndedLanes = false;
        return true;
    }

    @Override
    public void onEnd(final SessionException failure) {
        for (final L lane : lanes) {
            if (!lane.isEnded) {
                lane.isEnded = true;
                lane.onEnd(failure);
            }
        }
        CloseHelper.close(storer);
    }
}
