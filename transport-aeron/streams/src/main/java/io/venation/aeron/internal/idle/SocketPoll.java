package io.venation.aeron.internal.idle;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Reads a socket for the driver. The driver reads all its sockets for each datagram that it sends or receives, and most of them
 * are empty. On a line, it therefore skips an empty socket for a time that is shorter than its sleep, unless a
 * datagram would end that sleep.
 *
 * <p>One thread: the driver's sender or its receiver.
 */
public final class SocketPoll implements Function<ByteBuffer, InetSocketAddress> {
    private static final long PAUSE_NS = DriverIdleStrategy.LINE_SLEEP_NS / 2;

    private final Function<ByteBuffer, InetSocketAddress> socket;
    private final NanoClock clock;
    /** Null if the driver waits in another way. */
    private final DriverIdleStrategy idle;

    private long emptyNs;

    /**
     * Creates a poll that has read nothing.
     *
     * @param socket receives a datagram, and returns its source or null.
     * @param clock  cached by the thread.
     * @param idle   of the driver's shared thread, or null.
     */
    public SocketPoll(
            final Function<ByteBuffer, InetSocketAddress> socket, final NanoClock clock, final IdleStrategy idle) {
        this.socket = socket;
        this.clock = clock;
        this.idle = WorkingIdleStrategy.unwrap(idle) instanceof final DriverIdleStrategy driver ? driver : null;
        emptyNs = clock.nanoTime() - PAUSE_NS;
    }

    /** Returns whether the driver has one thread, which sleeps between the datagrams of lines. That of a node never does. */
    public boolean driverSleeps() {
        return idle != null && idle.sleeps();
    }

    @Override
    public InetSocketAddress apply(final ByteBuffer buffer) {
        final long nowNs = clock.nanoTime();
        if (driverSleeps() && !idle.awaitsEvents() && nowNs - emptyNs < PAUSE_NS) {
            return null;
        }
        final InetSocketAddress source = socket.apply(buffer);
        if (source == null) {
            emptyNs = nowNs;
        }
        return source;
    }
}
