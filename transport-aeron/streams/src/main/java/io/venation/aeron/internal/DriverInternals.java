package io.venation.aeron.internal;

import io.aeron.driver.Configuration;
import io.aeron.driver.DriverConductor;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.Receiver;
import io.aeron.driver.Sender;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reaches the fields of Aeron's driver that have no accessor. {@link #conductor} and {@link DataTurn} are essential. The others save time. */
public final class DriverInternals {
    private static final Logger LOGGER = LoggerFactory.getLogger(DriverInternals.class);
    private static final String UNSUPPORTED = "this version of aeron-driver is not supported. Use 1.51.0";
    private static final long MTU_OFFSET = offset(NetworkPublication.class, "mtuLength", int.class);
    private static final long HEARTBEAT_OFFSET =
            offset(NetworkPublication.class, "timeOfLastDataOrHeartbeatNs", long.class);

    private static final MethodHandle TRACK_POSITIONS = trackPositions();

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
            throw new IllegalStateException(UNSUPPORTED);
        }
        return (DriverConductorProxy) UnsafeApi.getReference(context, offset);
    }

    /** Contains the parts of a driver's turn that move data. They process no commands and no timers. */
    public record DataTurn(Sender sender, Receiver receiver, DriverConductor conductor, NanoClock clock) {
        /** Takes the agent of a driver with one thread apart. */
        public static DataTurn of(final Agent shared, final NanoClock clock) {
            final long offset = offset(CompositeAgent.class, "agents", Agent[].class);
            if (offset < 0) {
                throw new IllegalStateException(UNSUPPORTED);
            }
            final Agent[] agents = (Agent[]) UnsafeApi.getReference(shared, offset);
            return new DataTurn((Sender) agents[0], (Receiver) agents[1], (DriverConductor) agents[2], clock);
        }

        public int moveDatagrams() {
            return sender.doWork() + receiver.doWork();
        }

        public int moveWindows() {
            return trackPositions(conductor, clock.nanoTime());
        }
    }

    private static int trackPositions(final DriverConductor conductor, final long nowNs) {
        try {
            return (int) TRACK_POSITIONS.invokeExact(conductor, 0, nowNs);
        } catch (final RuntimeException | Error e) {
            throw e;
        } catch (final Throwable e) {
            throw new AssertionError(e);
        }
    }

    private static MethodHandle trackPositions() {
        try {
            return MethodHandles.privateLookupIn(DriverConductor.class, MethodHandles.lookup())
                    .findVirtual(
                            DriverConductor.class,
                            "trackStreamPositions",
                            MethodType.methodType(int.class, int.class, long.class));
        } catch (final ReflectiveOperationException e) {
            throw new IllegalStateException(UNSUPPORTED, e);
        }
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
