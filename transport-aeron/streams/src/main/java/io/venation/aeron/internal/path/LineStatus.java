package io.venation.aeron.internal.path;

import io.venation.aeron.internal.congestion.LineFigures;

/** Measurements of the line that a stream uses. The driver's sender writes them, and any thread can read them. */
public final class LineStatus {
    private final LineFigures figures;

    public LineStatus(final LineFigures figures) {
        this.figures = figures;
    }

    /**
     * Returns how much the stream has sent on the line.
     *
     * @return bytes of whole packets, with repairs and parity, up to the last report of the receiver.
     */
    public long sentBytes() {
        return figures.sentBytes;
    }

    /**
     * Returns the shortest round trip of the last seconds.
     *
     * @return nanoseconds, 0 if the stream is not measured, for example on loopback.
     */
    public long roundTripNs() {
        return figures.roundTripNs;
    }

    /**
     * Returns the rate that the line carries, as far as the stream has needed it.
     *
     * @return bytes per second.
     */
    public long bytesPerSecond() {
        return figures.bytesPerSecond;
    }

    /**
     * Returns the share of the data that had to be repaired.
     *
     * @return bytes in a million, since the start of the stream.
     */
    public long lossPpm() {
        return figures.lossPpm;
    }
}
