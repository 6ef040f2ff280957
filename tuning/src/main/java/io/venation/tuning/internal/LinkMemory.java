package io.venation.tuning.internal;

/**
 * Calculates the memory that a stream needs to fill a long line.
 *
 * <p>At most half a term is in transit. It must hold three times the bandwidth × round trip: the data on the line, its
 * repairs, and the repairs of lost repairs. Otherwise a lost repair stops the stream.
 */
public final class LinkMemory {
    private static final int ROUND_TRIPS = 3;
    private static final int TERMS = 3;

    private LinkMemory() {}

    /**
     * Returns how much data must be in transit to fill a line, with repairs.
     *
     * @param bytesPerSecond rate of the line, ≥ 1.
     * @param roundTripNs    in nanoseconds, ≥ 0.
     * @return bytes.
     */
    public static long transitBytes(final long bytesPerSecond, final long roundTripNs) {
        return Math.round(ROUND_TRIPS * 1e-9 * bytesPerSecond * roundTripNs);
    }

    /**
     * Returns the shortest term that fills a line.
     *
     * @param bytesPerSecond rate of the line, ≥ 1.
     * @param roundTripNs    in nanoseconds, ≥ 0.
     * @return bytes, a power of two from 512 KiB to 1 GiB. The longest term may still be too short, see {@link #rate}.
     */
    public static int termLength(final long bytesPerSecond, final long roundTripNs) {
        int length = ChannelLimits.TERM_MINIMUM;
        while (length < ChannelLimits.TERM_LIMIT && length / 2 < transitBytes(bytesPerSecond, roundTripNs)) {
            length *= 2;
        }
        return length;
    }

    /**
     * Returns the highest rate for a term length.
     *
     * @param termLength  in bytes.
     * @param roundTripNs in nanoseconds, ≥ 0.
     * @return bytes per second.
     */
    public static long rate(final int termLength, final long roundTripNs) {
        return (long) (termLength / 2 * 1e9 / ROUND_TRIPS / roundTripNs);
    }

    /**
     * Returns the shared memory of a stream at each end.
     *
     * @param termLength in bytes.
     * @return three terms, in bytes.
     */
    public static long streamBytes(final int termLength) {
        return (long) TERMS * termLength;
    }
}
