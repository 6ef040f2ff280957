package io.venation.aeron.internal.idle;

import io.aeron.driver.MediaDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.CloseHelper;

/** Lets one thread at a time sleep until a datagram arrives at a socket of a driver. Allocates nothing. */
public final class SocketWait implements AutoCloseable {
    private final Selector sockets;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private volatile boolean isReleasing;

    public SocketWait() throws IOException {
        sockets = Selector.open();
    }

    /** Wakes a driver when a datagram arrives at one of its sockets, if its idle strategy waits for that. */
    public static void watch(final DatagramChannel socket, final MediaDriver.Context context) {
        final DriverTurns turns = DriverIdleStrategy.turnsOf(context);
        if (turns != null) {
            try {
                socket.register(turns.sockets.sockets, SelectionKey.OP_READ);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Ends {@link #watch} for a socket that Aeron is about to close. */
    public static void unwatch(final DatagramChannel socket, final MediaDriver.Context context) {
        final DriverTurns turns = DriverIdleStrategy.turnsOf(context);
        if (turns != null) {
            final SelectionKey key = socket.keyFor(turns.sockets.sockets);
            if (key != null) {
                key.cancel();
                release(context);
            }
        }
    }

    /** Frees the ports of a driver's closed sockets, which its selector would keep until the next sleep. */
    public static void release(final MediaDriver.Context context) {
        final DriverTurns turns = DriverIdleStrategy.turnsOf(context);
        if (turns != null) {
            turns.sockets.release();
        }
    }

    private void release() {
        isReleasing = true;
        try {
            sockets.wakeup(); // a sleeping thread holds the lock of the selector
            sockets.selectNow(_ -> {});
            sockets.wakeup(); // that can have taken the wake-up of a thread which was about to sleep
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            isReleasing = false;
        }
    }

    /** Returns whether a thread waits for the sockets. */
    boolean isTaken() {
        return isTaken.get();
    }

    /** Ends the sleep of that thread. */
    void wake() {
        sockets.wakeup();
    }

    /** Sleeps, and returns whether a datagram has ended that. If another thread waits for the sockets, this one only parks. */
    boolean await(final Sleeper sleeper, final long timeoutNs) {
        if (!isReleasing && sockets.isOpen() && isTaken.compareAndSet(false, true)) {
            try {
                return sleeper.select(sockets, timeoutNs);
            } catch (final ClosedSelectorException _) {
                return false;
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                isTaken.set(false);
            }
        }
        sleeper.park(timeoutNs);
        return false;
    }

    /** Call this method after the driver has ended. */
    @Override
    public void close() {
        CloseHelper.quietClose(sockets);
    }
}
