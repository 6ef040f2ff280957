package io.venation.aeron.internal.driver;

import io.aeron.driver.CongestionControl;
import io.aeron.driver.CongestionControlSupplier;
import io.venation.aeron.internal.DriverInternals;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Tells the sender of an image the exact position of its subscribers, so that it knows at its close what has arrived. Aeron reports a
 * position only after a quarter of the window. This class reports it after 100 ms, or after any command of a client, because a subscription
 * closes its counters just before it leaves.
 *
 * <p>It has the threads of the congestion control that it wraps.
 */
final class PositionReports implements CongestionControl {
    private static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final CongestionControl control;
    /** Null if Aeron hides it. */
    private final RingBuffer commands;

    private long commandPosition;
    private long reportedPosition = -1;
    /** When the reported position was new or exact for the last time. */
    private long exactNs;

    private PositionReports(final CongestionControl control, final RingBuffer commands) {
        this.control = control;
        this.commands = commands;
    }

    static CongestionControlSupplier around(final CongestionControlSupplier controls) {
        return (id, channel, streamId, sessionId, termLength, mtu, control, source, clock, context, counters) ->
                new PositionReports(
                        controls.newInstance(
                                id,
                                channel,
                                streamId,
                                sessionId,
                                termLength,
                                mtu,
                                control,
                                source,
                                clock,
                                context,
                                counters),
                        DriverInternals.commands(context));
    }

    @Override
    public long onTrackRebuild(
            final long nowNs,
            final long position,
            final long lastSmPosition,
            final long hwmPosition,
            final long startingRebuildPosition,
            final long endingRebuildPosition,
            final boolean hasLoss) {
        final long outcome = control.onTrackRebuild(
                nowNs, position, lastSmPosition, hwmPosition, startingRebuildPosition, endingRebuildPosition, hasLoss);
        final long earlierCommands = commandPosition;
        commandPosition = commands == null ? 0 : commands.consumerPosition();
        if (position <= lastSmPosition || lastSmPosition != reportedPosition) {
            reportedPosition = lastSmPosition;
            exactNs = nowNs;
        }
        return position > lastSmPosition && (commandPosition != earlierCommands || nowNs - exactNs >= DELAY_NS)
                ? CongestionControl.packOutcome(CongestionControl.receiverWindowLength(outcome), true)
                : outcome;
    }

    @Override
    public boolean shouldMeasureRtt(final long nowNs) {
        return control.shouldMeasureRtt(nowNs);
    }

    @Override
    public void onRttMeasurementSent(final long nowNs) {
        control.onRttMeasurementSent(nowNs);
    }

    @Override
    public void onRttMeasurement(final long nowNs, final long roundTripNs, final InetSocketAddress source) {
        control.onRttMeasurement(nowNs, roundTripNs, source);
    }

    @Override
    public int initialWindowLength() {
        return control.initialWindowLength();
    }

    @Override
    public int maxWindowLength() {
        return control.maxWindowLength();
    }

    @Override
    public void close() {
        control.close();
    }
}
