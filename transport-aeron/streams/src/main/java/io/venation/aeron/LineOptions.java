package io.venation.aeron;

import io.venation.aeron.internal.DriverLimits;
import org.agrona.SystemUtil;

/**
 * Settings for streams to other machines.
 *
 * @param bytesPerSecond highest rate of each stream, ≥ 1,000. By default a stream finds the rate of its line.
 * @param parity         datagrams for each parity datagram, 1..64, 0 for none, or
 *     {@link #PARITY_AUTO}. With parity, the receiver rebuilds one
 *     lost datagram of each group without a round trip. Datagrams above 2,048 bytes have no parity.
 */
public record LineOptions(long bytesPerSecond, int parity) {
    /** System property of {@link #bytesPerSecond()}. */
    public static final String RATE_PROPERTY = "venation.line.rate";
    /** System property of {@link #parity()}. */
    public static final String PARITY_PROPERTY = "venation.line.parity";

    /** System property, true or false: treats loopback as a line too, to test with an emulated one. */
    public static final String LOOPBACK_PROPERTY = "venation.line.loopback";

    /** The rate of a stream that only its line limits. */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    /** The parity of a stream that has it only while a WAN loses packets and has spare capacity. Its property is {@code auto}. */
    public static final int PARITY_AUTO = Integer.MAX_VALUE;

    private static final long RATE_MINIMUM = 1_000;

    /**
     * Checks the settings.
     *
     * @throws IllegalArgumentException if one is out of range.
     */
    public LineOptions {
        if (bytesPerSecond < RATE_MINIMUM) {
            throw new IllegalArgumentException(
                    RATE_PROPERTY + "=" + bytesPerSecond + ": must be at least " + RATE_MINIMUM + " bytes per second");
        }
        if (parity < 0 || (parity > DriverLimits.PARITY_LIMIT && parity != PARITY_AUTO)) {
            throw new IllegalArgumentException(
                    PARITY_PROPERTY + "=" + parity + ": must be from 0 to " + DriverLimits.PARITY_LIMIT + ", or auto");
        }
    }

    /**
     * Returns the settings of the system properties. The default is no limit and {@link #PARITY_AUTO}.
     *
     * @return the settings.
     * @throws IllegalArgumentException if a property is out of range.
     */
    public static LineOptions ofProperties() {
        return new LineOptions(
                SystemUtil.getSizeAsLong(RATE_PROPERTY, NO_LIMIT),
                "auto".equalsIgnoreCase(System.getProperty(PARITY_PROPERTY, "auto"))
                        ? PARITY_AUTO
                        : SystemUtil.getSizeAsInt(PARITY_PROPERTY, 0));
    }
}
