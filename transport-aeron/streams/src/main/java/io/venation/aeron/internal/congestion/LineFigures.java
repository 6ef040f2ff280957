package io.venation.aeron.internal.congestion;

/** Contains the values of a {@code LineStatus}. The driver's sender writes them. */
public final class LineFigures {
    public volatile long sentBytes;
    public volatile long roundTripNs;
    public volatile long bytesPerSecond;
    public volatile long lossPpm;

    public void update(final long totalBytes, final long measuredNs, final long rate, final long repairedPpm) {
        sentBytes = totalBytes;
        roundTripNs = measuredNs;
        bytesPerSecond = rate;
        lossPpm = repairedPpm;
    }
}
