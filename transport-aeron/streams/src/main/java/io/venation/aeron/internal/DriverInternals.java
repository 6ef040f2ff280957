package io.venation.aeron.internal;

import io.aeron.driver.Configuration;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reaches the fields of Aeron's driver that have no accessor. Only {@link #conductor} is essential. The others save time. */
public final class DriverInternals {
    private static final Logger LOGGER = LoggerFactory.getLogger(DriverInternals.class);
    private static final long MTU_OFFSET = offset(NetworkPublication.class, "mtuLength", int.class);
    private static final long HEARTBEAT_OFFSET =
            offset(NetworkPublication.class, "timeOfLastDataOrHeartbeatNs", long.class);

    private DriverInternals() {}

    public static boolean hasRunLength() {
        return MTU_OFFSET >= 0;
    }

    /**
     * Lets a publication pass so many bytes of frames to its endpoint at once, instead of one MTU. The fragments keep their length, because
     * clients read the MTU from the log buffer. The driver's sender calls this method.
     */
    public static void setRunLength(final NetworkPublication publication, final int length) {
        if (hasRunLength()) {
            UnsafeApi.putInt(publication, MTU_OFFSET, length);
        }
    }

    /** Lets a publication send its next heartbeat in its next turn. The driver's sender calls this method. */
    public static void hastenHeartbeat(final NetworkPublication publication, final long nowNs) {
        if (HEARTBEAT_OFFSET >= 0) {
            UnsafeApi.putLong(
                    publication, HEARTBEAT_OFFSET, nowNs - Configuration.PUBLICATION_HEARTBEAT_TIMEOUT_NS - 1);
        }
    }

    /** Returns the queue of the clients' commands in a running driver, or null if Aeron has no such field. */
    public static RingBuffer commands(final MediaDriver.Context context) {
        final long offset = offset(MediaDriver.Context.class, "toDriverCommands", RingBuffer.class);
        return offset < 0 ? null : (RingBuffer) UnsafeApi.getReference(context, offset);
    }

    /** Returns what a publication needs to process a status message. */
    public static DriverConductorProxy conductor(final MediaDriver.Context context) {
        final long offset = offset(MediaDriver.Context.class, "driverConductorProxy", DriverConductorProxy.class);
        if (offset < 0) {
            throw new IllegalStateException("this version of aeron-driver is not supported. Use 1.51.0");
        }
        return (DriverConductorProxy) UnsafeApi.getReference(context, offset);
    }

    private static long offset(final Class<?> owner, final String name, final Class<?> type) {
        try {
            final var field = owner.getDeclaredField(name);
            return field.getType() == type ? UnsafeApi.objectFieldOffset(field) : -1;
        } catch (final NoSuchFieldException e) {
            if (owner.getSuperclass() != null) { // Aeron pads its fields with superclasses
                return offset(owner.getSuperclass(), name, type);
            }
            LOGGER.debug("this version of Aeron has other fields", e);
            return -1;
        }
    }
}
