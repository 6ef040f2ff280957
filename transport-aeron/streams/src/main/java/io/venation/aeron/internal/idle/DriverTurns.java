package io.venation.aeron.internal.idle;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets other threads run a driver while its own thread sleeps. Each hand-over between two threads would delay a message.
 *
 * <ul>
 *   <li>A thread that has offered data runs the driver until the data has left.
 *   <li>An idle agent sleeps on the driver's sockets, and runs the driver when a datagram arrives.
 *   <li>The driver's thread only serves the slow timers. It takes the sockets back if no agent returns to them, for example because a disk hangs.
 * </ul>
 *
 * <p>Any thread. Allocates nothing.
 */
public final class DriverTurns {
    private static final long SHORTEST_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** So long the driver's thread sleeps while an agent has the sockets. Aeron's heartbeats have an interval of 100 ms. */
    private static final long BACKUP_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The driver's thread does the rest. */
    private static final int TURN_LIMIT = 16;

    /** The driver, for a thread that has the lock. */
    interface Driver {
        /** Runs turns until one has no work, but at most so many. Returns false if work is left. */
        boolean run(int turnLimit);
    }

    private final SocketWait sockets;
    /** The driver's thread has this lock from its start on, except while it sleeps. So no thread runs a closed driver. */
    private final AtomicBoolean isRunning = new AtomicBoolean(true);
    /** Whether an agent has asked for the sockets since the last sleep of the driver's thread. */
    private final AtomicBoolean hasAgent = new AtomicBoolean();

    // null before the first sleep of the driver's thread
    private volatile Sleeper own;
    private volatile Driver driver;
    /** Whether data was offered after the start of the last turn. Each thread checks it after it has released the lock. */
    private volatile boolean hasOffer;
    /** Whether the thread at the sockets can be sleeping for longer than the pacer can wait. */
    private volatile boolean isResting;

    public DriverTurns(final SocketWait sockets) {
        this.sockets = sockets;
    }

    SocketWait sockets() {
        return sockets;
    }

    /** Makes the calling thread that of the driver. */
    void start(final Driver runningDriver) {
        driver = runningDriver;
        own = Sleeper.current();
    }

    /** Ends a sleep of the driver's thread that waits for signals. */
    public void wake() {
        final Sleeper sleeper = own;
        if (sleeper != null) {
            sleeper.wake();
        }
    }

    /** Lets other threads run the driver during a pause of its own thread. */
    void pause(final Runnable sleep) {
        isRunning.set(false);
        try {
            if (!hasOffer) {
                sleep.run();
            }
        } finally {
            while (!tryLock()) {
                LockSupport.parkNanos(1);
            }
            hasOffer = false;
        }
    }

    /** Sleeps in the driver's thread until there is a signal. It calls the agents to the sockets if they have left them only just. */
    void awaitSignal(final long timeoutNs, final Runnable wakeAgents) {
        if (sockets.isTaken()) {
            own.park(BACKUP_SLEEP_NS);
        } else if (hasAgent.getAndSet(false)) {
            wakeAgents.run();
            own.park(SHORTEST_SLEEP_NS);
        } else {
            await(own, timeoutNs);
        }
    }

    /** Sleeps in the thread of an agent, and receives the datagram that ends the sleep. After recent work, it also serves the timers. */
    void awaitDatagram(final Sleeper agent, final long timeoutNs) {
        hasAgent.set(true);
        final boolean isReady = await(agent, timeoutNs);
        if (isReady || timeoutNs < LineLoad.LONGEST_SLEEP_NS) {
            if (!tryRun() && isReady) {
                LockSupport.parkNanos(1); // the thread that has the lock may need this core
            }
            sendOffers();
        }
    }

    private boolean await(final Sleeper sleeper, final long timeoutNs) {
        if (timeoutNs > SHORTEST_SLEEP_NS) {
            isResting = true;
        }
        return sockets.await(sleeper, timeoutNs);
    }

    /** Sends the data that the calling thread has offered. If another thread is running the driver, that one does it. */
    void send() {
        hasOffer = true;
        sendOffers();
        if (isResting) {
            isResting = false;
            sockets.wake();
        }
    }

    private void sendOffers() {
        boolean hasRun = true;
        while (hasOffer && hasRun) {
            hasRun = tryRun();
        }
    }

    private boolean tryRun() {
        if (Thread.currentThread().isInterrupted()) { // the driver's files would close
            wake();
            return false;
        }
        if (!tryLock()) {
            return false;
        }
        try {
            final boolean sends = hasOffer;
            if (sends) {
                hasOffer = false;
            }
            if (!driver.run(sends ? TURN_LIMIT : 1) && sends) {
                wake();
            }
            return true;
        } finally {
            isRunning.set(false);
        }
    }

    private boolean tryLock() {
        return !isRunning.get() && isRunning.compareAndSet(false, true);
    }
}
