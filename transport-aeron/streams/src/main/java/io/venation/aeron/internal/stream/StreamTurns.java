package io.venation.aeron.internal.stream;

import io.aeron.CommonContext;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.aeron.internal.idle.Sleeper;
import io.venation.aeron.internal.idle.Waiter;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/** Lets the thread of one stream run the driver, and sleep until the stream has data. Allocates nothing for data. */
public final class StreamTurns implements Waiter {
    /** Without a signal, a thread sleeps for this part of the time that it has waited. */
    private static final int PAUSE_DIVISOR = 8;

    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** After this time without data, the thread leaves the driver to the threads of busier streams. */
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(8);

    /** Null if the driver has no thread in this process. */
    private final DriverTurns turns;

    private final IntSupplier invoker;
    private final boolean isUdp;
    private final long bit;

    /** Null unless a thread waits for the stream. */
    private volatile Sleeper sleeper;

    private volatile boolean isClosed;
    private boolean hasSlept;

    StreamTurns(final DriverTurns turns, final IntSupplier invoker, final String channel, final int streamId) {
        this.turns = turns;
        this.invoker = invoker;
        isUdp = channel.startsWith(CommonContext.UDP_CHANNEL);
        bit = Waiter.bitOf(streamId);
    }

    /** Sends the frames that the calling thread has published, and wakes their readers in this process. */
    public void onOffer() {
        if (turns != null) {
            VarHandle.fullFence(); // a reader announces its sleep before it looks for frames
            if (isUdp) {
                turns.send();
            }
            turns.signal(bit);
        }
    }

    /** Lets the driver move the window, after an offer has found no room. */
    public void onBackPressure() {
        if (turns != null && isUdp) {
            turns.receive();
        } else if (turns != null) {
            turns.moveWindows();
        }
    }

    /** Receives the datagrams that wait in the driver's sockets. Returns whether the stream can have new data. */
    public boolean receive() {
        return turns != null && isUdp && turns.receive();
    }

    /** Begins a wait of the calling thread, which must then look for data before it {@linkplain #sleep sleeps}. */
    public void beginWait() {
        sleeper = Sleeper.current();
        hasSlept = false;
        if (turns != null) {
            turns.add(this);
        }
    }

    /**
     * Sleeps until the stream can have data. It can return early.
     *
     * @param waitedNs    since {@link #beginWait}.
     * @param leftNs      until the timeout.
     * @param isSignalled whether the caller needs only data, and no result of another thread.
     */
    public void sleep(final long waitedNs, final long leftNs, final boolean isSignalled) {
        final long pauseNs = Math.min(leftNs, Math.clamp(waitedNs / PAUSE_DIVISOR, 1, LONGEST_PAUSE_NS));
        if (turns != null) {
            hasSlept = true;
            if (!isSignalled || (!isUdp && turns.hasStrangers())) {
                turns.await(pauseNs);
            } else if (waitedNs < SILENCE_NS) {
                turns.await(leftNs);
            } else {
                turns.rest(leftNs);
            }
        } else if (invoker.getAsInt() == 0) {
            LockSupport.parkNanos(pauseNs);
        }
    }

    public void endWait() {
        sleeper = null;
        if (hasSlept) {
            turns.leave();
        }
    }

    @Override
    public boolean wake(final long events) {
        final Sleeper waiting = sleeper;
        final boolean isAwaited = waiting != null && (events & bit) != 0;
        if (isAwaited) {
            waiting.wake(); // also the calling thread, which can have looked for data before its turn
        }
        return isAwaited;
    }

    @Override
    public boolean isGone() {
        return isClosed;
    }

    /** Ends a sleep. Any thread. */
    public void close() {
        isClosed = true;
        wake(ALL);
    }
}
