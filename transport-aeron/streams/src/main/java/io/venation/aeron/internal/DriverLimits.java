package io.venation.aeron.internal;

/** Contains the limits that the public settings check, and that the driver applies too. */
public final class DriverLimits {
    /** The most datagrams for one parity datagram. */
    public static final int PARITY_LIMIT = 64;
    /** The least shared memory for streams from the network, in bytes. */
    public static final long MEMORY_MINIMUM = 1024 * 1024;

    private DriverLimits() {}
}
