package io.venation.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reaches the fields of Aeron's driver that have no accessor. Without them, the driver works too, but takes more processor time. */
final class DriverInternals {
    private static final Logger LOGGER = LoggerFactory.getLogger(DriverInternals.class);
    private static final long MTU_OFFSET = offset(NetworkPublication.class, "mtuLength", int.class);

    private DriverInternals() {}

    static boolean hasRunLength() {
        return MTU_OFFSET >= 0;
    }

    /**
     * Lets a publication pass so many bytes of frames to its endpoint at once, instead of one MTU. The fragments keep their length, because
     * clients read the MTU from the log buffer. The driver's sender calls this method.
     */
    static void setRunLength(final NetworkPublication publication, final int length) {
        if (hasRunLength()) {
            UnsafeApi.putInt(publication, MTU_OFFSET, length);
        }
    }

    /** Returns the queue of the clients' commands in a running driver, or null if Aeron has no such field. */
    static RingBuffer commands(final MediaDriver.Context context) {
        final long offset = offset(MediaDriver.Context.class, "toDriverCommands", RingBuffer.class);
        return offset < 0 ? null : (RingBuffer) UnsafeApi.getReference(context, offset);
    }

    private static long offset(final Class<?> owner, final String name, final Class<?> type) {
        try {
            final var field = owner.getDeclaredField(name);
            return field.getType() == type ? UnsafeApi.objectFieldOffset(field) : -1;
        } catch (final NoSuchFieldException e) {
            LOGGER.debug("this version of Aeron has other fields", e);
            return -1;
        }
    }
}
