package io.venation.aeron.internal.idle;

import io.aeron.driver.MediaDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;

/** Lets a driver with one thread sleep until a datagram arrives, or another thread has given it work. Allocates nothing. */
public final class SocketWait implements AutoCloseable {
    private static final int RUNNING = 0;
    private static final int WOKEN = 1;
    private static final int SLEEPING = 2;

    private final Selector sockets;
    private final AtomicInteger state = new AtomicInteger(RUNNING);

    public SocketWait() throws IOException {
        sockets = Selector.open();
    }

    /** Wakes a driver when a datagram arrives at one of its sockets, if its idle strategy waits for that. */
    public static void watch(final DatagramChannel socket, final MediaDriver.Context context) {
        if (WorkingIdleStrategy.unwrap(context.sharedIdleStrategy()) instanceof final DriverIdleStrategy driver) {
            try {
                socket.register(driver.socketWait().sockets, SelectionKey.OP_READ);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        } else if (context.sharedIdleStrategy() instanceof NodeSleep node) {
            node.watch(socket);
        }
    }

    /** Ends {@link #watch} for a socket that Aeron is about to close. */
    public static void unwatch(final DatagramChannel socket, final MediaDriver.Context context) {
        if (WorkingIdleStrategy.unwrap(context.sharedIdleStrategy()) instanceof final DriverIdleStrategy driver) {
            final SelectionKey key = socket.keyFor(driver.socketWait().sockets);
            if (key != null) {
                key.cancel();
                release(context);
            }
        }
    }

    /** Frees the ports of a driver's closed sockets, which its selector would keep until the next sleep. */
    public static void release(final MediaDriver.Context context) {
        if (WorkingIdleStrategy.unwrap(context.sharedIdleStrategy()) instanceof final DriverIdleStrategy driver) {
            try {
                driver.socketWait().sockets.selectNow(_ -> {});
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Sleeps, unless {@link #wake} was called since the last sleep. The driver's thread calls this method. */
    void await(final long timeoutMs) {
        try {
            if (state.compareAndSet(RUNNING, SLEEPING)) {
                sockets.select(_ -> {}, timeoutMs);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            state.getAndSet(RUNNING); // the next turn sees the work of all threads that have called wake
        }
    }

    /** Ends the current sleep, or prevents the next one. Any thread. */
    public void wake() {
        if (state.getAndSet(WOKEN) == SLEEPING) {
            sockets.wakeup();
        }
    }

    /** Call this method after the driver has ended. */
    @Override
    public void close() {
        CloseHelper.quietClose(sockets);
    }
}
