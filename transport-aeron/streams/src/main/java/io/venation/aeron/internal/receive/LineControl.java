package io.venation.aeron.internal.receive;

import io.aeron.driver.CongestionControl;
import java.net.InetSocketAddress;

/**
 * Lets the sender use half a term, whatever the socket buffer holds: the sender follows the rate of the line, so its
 * datagrams do not arrive all at once.
 *
 * <p>The driver's conductor calls {@link #onTrackRebuild}, and its receiver the methods for round trips.
 *
 * @param line         of the image.
 * @param windowLength bytes.
 */
record LineControl(ImageLine line, int windowLength) implements CongestionControl {
    @Override
    public long onTrackRebuild(
            final long nowNs,
            final long newConsumptionPosition,
            final long lastSmPosition,
            final long hwmPosition,
            final long startingRebuildPosition,
            final long endingRebuildPosition,
            final boolean lossOccurred) {
        return CongestionControl.packOutcome(windowLength, line.isReportDue(hwmPosition, nowNs));
    }

    /** The driver's receiver calls this in each turn, so the line does its regular work here. */
    @Override
    public boolean shouldMeasureRtt(final long nowNs) {
        return line.onTurn(nowNs);
    }

    @Override
    public void onRttMeasurementSent(final long nowNs) {}

    @Override
    public void onRttMeasurement(final long nowNs, final long roundTripNs, final InetSocketAddress source) {
        line.onRoundTrip(roundTripNs);
    }

    @Override
    public int initialWindowLength() {
        return windowLength;
    }

    @Override
    public int maxWindowLength() {
        return windowLength;
    }

    @Override
    public void close() {}
}
