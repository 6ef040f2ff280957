package io.venation.aeron.internal.idle;

import io.aeron.Aeron;
import io.venation.internal.Timers;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Lets the thread that has work run the driver, because each hand-over between two threads would delay a message. Such a thread is a
 * <i>guest</i>.
 *
 * <ul>
 *   <li>A thread that has offered data runs the driver until the data has left.
 *   <li>A thread that finds no data runs it once. If it wants to wait, it sleeps on the driver's sockets.
 *   <li>The driver's thread opens and closes streams, and serves the timers. It takes the sockets back if no guest returns to them.
 * </ul>
 *
 * <p>A driver with several threads, or one that never sleeps, admits no guests, and only wakes them. Any thread. Allocates nothing for data.
 */
public final class DriverTurns {
    /** The driver's thread does the rest. */
    private static final int TURN_LIMIT = 16;

    /** With a core of its own, the driver's thread takes over bulk data. Without one, it would only interrupt the guests. */
    private static final boolean HAS_SPARE_CORE = Runtime.getRuntime().availableProcessors() >= 4;

    /** By the directory of the driver. */
    private static final Map<String, DriverTurns> DRIVERS = new ConcurrentHashMap<>();

    /** The driver, for a thread that has the lock. */
    interface Driver {
        /** Runs turns until one has no work, but at most so many. With 0, it only moves the windows. Returns false if work is left. */
        boolean run(int turnLimit);
    }

    final SleepTimes times;
    final SocketWait sockets;
    boolean keepsTurns;

    /** The driver's thread has this lock from its start on, except while it sleeps. So no thread runs a closed driver. */
    private final AtomicBoolean isRunning = new AtomicBoolean(true);

    private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();
    private final Waiters waiters = new Waiters();
    private final Waiters services = new Waiters();

    // null unless the driver admits guests
    private volatile Sleeper own;
    private volatile Driver driver;
    /** The thread that has the lock, unless that is the driver's. Another one can read stale values, but never finds itself there. */
    private Thread guest;

    /** Whether a guest has come since the last sleep of the driver's thread. */
    private volatile boolean hasGuest;
    /** Whether data was offered after the start of the last turn. Each thread checks it after it has released the lock. */
    private volatile boolean hasOffer;
    /** Whether the thread at the sockets can be sleeping for longer than the timers allow after work. */
    private volatile boolean isResting;

    /** Whether the last turn of a guest has had work, so that the next one can have more. */
    private volatile boolean hasRest;

    private volatile boolean hasStrangers = true;

    /**
     * Creates the turns of a driver that has not started.
     *
     * @param bufferLength of its receiving sockets.
     */
    public DriverTurns(final SocketWait sockets, final NanoClock clock, final int bufferLength) {
        this.sockets = sockets;
        times = new SleepTimes(clock, HAS_SPARE_CORE ? 0 : bufferLength / 2);
    }

    /** Returns the turns of a client's driver, or null if that runs in another process. */
    public static DriverTurns of(final Aeron aeron) {
        return DRIVERS.get(aeron.context().aeronDirectoryName());
    }

    /** Lets {@link #of} find this object, until the result is closed. */
    public AutoCloseable publish(final String directory) {
        DRIVERS.put(directory, this);
        return () -> DRIVERS.remove(directory, this);
    }

    /** Makes the calling thread that of the driver. */
    void admitGuests(final Driver runningDriver) {
        own = Sleeper.current();
        driver = runningDriver;
    }

    /**
     * Leaves all turns to the driver's thread, which then wakes the agents after each burst. That is faster for the many agents of a node,
     * whose archive forces its log after each wake-up. Call this method before the driver starts.
     */
    public void keepTurns() {
        keepsTurns = true;
    }

    /** Says whether Aeron's own API can use the driver. Its calls give no signal, so the driver's thread then keeps a short timer. */
    public void hasStrangers(final boolean value) {
        hasStrangers = value;
        wake();
    }

    public boolean hasStrangers() {
        return hasStrangers;
    }

    /** Returns whether all threads can sleep until a datagram arrives or another thread wakes them. */
    public boolean isSignalled() {
        return !hasStrangers && !times.isChanging();
    }

    /** Ends a sleep of the driver's thread. */
    public void wake() {
        final Sleeper sleeper = own;
        if (sleeper != null) {
            sleeper.wake();
        }
    }

    /** Notes that a stream opens or closes, so that all threads use short timers for a while. */
    public void onChange() {
        if (times.onChange()) {
            services.wake(Waiter.ALL, null);
            waiters.wake(Waiter.ALL, null);
            wake();
        }
    }

    /** Returns true for a new waiter. It can have missed a signal, so it must look for work again. */
    public boolean add(final Waiter waiter) {
        return waiters.add(waiter);
    }

    /** Wakes the other threads that wait for one of the events of {@link Waiter}. */
    public void signal(final long events) {
        waiters.wake(events, null);
    }

    /** Returns whether the calling thread is running the driver as a guest. */
    public boolean isGuest() {
        return Thread.currentThread().equals(guest);
    }

    /** Leaves a task to the driver's thread. A guest must not block, use files, or call the application. */
    public void defer(final Runnable task) {
        deferred.add(task);
        wake();
    }

    /** Returns the next deferred task, or null. */
    Runnable takeDeferred() {
        return deferred.poll();
    }

    /** Lets guests run the driver during a sleep of its own thread. */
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

    /** Sleeps in the driver's thread until there is a signal. It leaves the sockets to the guests while they come. */
    void awaitSignal() {
        final boolean hadGuest = hasGuest;
        hasGuest = false;
        if (sockets.isTaken()) {
            own.park(Timers.ns(times.backupNs()));
        } else if (hadGuest) {
            waiters.wakeOne(Waiter.ALL);
            own.park(Math.min(times.backupNs(), Math.max(times.timerNs(), SleepTimes.SELECT_NS)));
        } else if (times.batchNs() > 0) {
            own.park(times.batchNs());
        } else {
            select(own, Timers.ns(times.timerNs()));
        }
    }

    /** Sends the data that the calling thread has offered. If another thread is running the driver, that one does it. */
    public void send() {
        if (driver != null) {
            hasOffer = true;
            if (keepsTurns || (HAS_SPARE_CORE && times.isBulk())) {
                wake();
                return;
            }
            visit();
            sendOffers();
            if (isResting) {
                isResting = false;
                sockets.wake();
            }
        }
    }

    /** Runs the driver once, for a thread that lacks data, or room for it. Returns whether that has had work. */
    public boolean receive() {
        if (driver == null) {
            return false;
        }
        visit();
        final boolean hasWorked = tryRun(1) && hasRest;
        sendOffers();
        return hasWorked;
    }

    /** Moves the windows, for a thread that lacks room in shared memory. */
    public void moveWindows() {
        if (driver != null) {
            tryRun(0);
            sendOffers();
        }
    }

    private void visit() {
        if (!hasGuest) {
            hasGuest = true;
        }
    }

    /**
     * Sleeps in a thread that is a {@link Waiter}, and receives the datagram that ends the sleep. After recent work, it also serves the timers.
     *
     * @param limitNs for the sleep, which can end earlier without a cause.
     */
    public void await(final long limitNs) {
        final Sleeper sleeper = Sleeper.current();
        final long batchNs = times.batchNs();
        final long timerNs = times.timerNs();
        if (keepsTurns) {
            sleeper.park(Timers.ns(Math.max(timerNs, 2 * SleepTimes.SELECT_NS)));
        } else if (hasRest && tryRun(TURN_LIMIT)) {
            sendOffers();
        } else if (batchNs > 0 || times.isChanging() || limitNs < SleepTimes.SELECT_NS) {
            sleeper.park(Math.min(limitNs, batchNs > 0 ? batchNs : SleepTimes.SHORT_NS));
            receive();
        } else if (driver == null) {
            sleeper.park(Math.min(limitNs, Timers.ns(timerNs)));
        } else {
            awaitDatagram(sleeper, Math.min(limitNs, Timers.ns(timerNs)), timerNs < SleepTimes.LONGEST_NS);
        }
    }

    /**
     * Does the same as {@link #await}, in a thread whose stream has been silent for a while. It serves the timers only while it has the
     * sockets. Otherwise each waiting thread would wake up for the streams of all others.
     */
    public void rest(final long limitNs) {
        final long timeNs = Math.min(limitNs, Timers.ns(SleepTimes.REST_NS));
        if (!isSignalled() || keepsTurns || limitNs < SleepTimes.SELECT_NS) {
            await(limitNs);
        } else if (driver == null || sockets.isTaken() || times.batchNs() > 0) {
            Sleeper.current().park(timeNs);
        } else if (hasRest || times.timerNs() < SleepTimes.LONGEST_NS) {
            await(limitNs);
        } else {
            awaitDatagram(Sleeper.current(), timeNs, false);
        }
    }

    private void awaitDatagram(final Sleeper sleeper, final long timeNs, final boolean servesTimers) {
        visit();
        final boolean isReady = select(sleeper, timeNs);
        if (isReady || servesTimers) {
            if (!tryRun(1) && isReady) {
                LockSupport.parkNanos(1); // the thread that has the lock may need this core
            }
            sendOffers();
        }
    }

    /** Notes that the calling thread has stopped waiting. Another one can then take the sockets. */
    public void leave() {
        if (!sockets.isTaken()) {
            waiters.wakeOne(Waiter.ALL);
        }
    }

    private boolean select(final Sleeper sleeper, final long timeNs) {
        if (timeNs > SleepTimes.SELECT_NS) {
            isResting = true;
        }
        return sockets.await(sleeper, Math.max(timeNs, SleepTimes.SELECT_NS));
    }

    private void sendOffers() {
        boolean hasRun = true;
        while (hasOffer && hasRun) {
            hasRun = tryRun(TURN_LIMIT);
        }
    }

    private boolean tryRun(final int turnLimit) {
        if (!tryLock()) {
            return false;
        }
        guest = Thread.currentThread();
        try {
            final boolean sends = turnLimit > 1;
            if (sends) {
                hasOffer = false;
            }
            final boolean isDone = driver.run(turnLimit);
            if (turnLimit > 0 && hasRest == (isDone || sends)) {
                hasRest = !hasRest;
            }
            if (!isDone && sends) {
                wake();
            }
            return true;
        } finally {
            guest = null;
            isRunning.set(false);
        }
    }

    private boolean tryLock() {
        return !isRunning.get() && isRunning.compareAndSet(false, true);
    }

    /** Sends what the calling thread has offered in the work of an agent, and wakes the other agents. The agent itself sleeps on. */
    public void onWork(final Sleeper agent) {
        times.onWork();
        if (!times.isBulk()) {
            send();
            waiters.wake(Waiter.OTHER, agent); // streams in shared memory pass no driver
        }
    }

    /**
     * Returns a strategy that never spins, for any number of agents that use Aeron's own API. They leave bulk data to the driver's thread,
     * because they hash and store it faster in long runs.
     */
    public IdleStrategy newAgentStrategy() {
        return new Sleep(waiters, () -> onWork(null), () -> {
            if (times.isBulk()) {
                Sleeper.current().park(times.batchNs());
                return;
            }
            await(Long.MAX_VALUE);
            if (!sockets.isTaken()) {
                waiters.wakeOne(~Waiter.OTHER); // another agent would pass the sockets back at once
            }
        });
    }

    /** Returns a strategy that never spins, for threads that only open and close streams. */
    public IdleStrategy newServiceStrategy(final long usualNs) {
        return new Sleep(services, () -> {}, () -> Sleeper.current().park(times.serviceNs(usualNs)));
    }

    private record Sleep(Waiters group, Runnable onWork, Runnable sleep) implements IdleStrategy {
        @Override
        public void idle(final int workCount) {
            final Sleeper sleeper = Sleeper.current();
            final boolean isNew = group.add(sleeper);
            if (workCount > 0) {
                onWork.run();
            } else if (!isNew && !sleeper.takeSecondLook()) {
                sleep.run();
            }
        }

        @Override
        public void idle() {
            idle(0);
        }

        @Override
        public void reset() {}
    }

    private static final class Waiters {
        private volatile Waiter[] all = {};

        boolean add(final Waiter added) {
            for (final Waiter waiter : all) {
                if (waiter.equals(added)) {
                    return false;
                }
            }
            synchronized (this) {
                all = ArrayUtil.add(
                        Arrays.stream(all).filter(waiter -> !waiter.isGone()).toArray(Waiter[]::new), added);
            }
            return true;
        }

        void wake(final long events, final Waiter spared) {
            for (final Waiter waiter : all) {
                if (!waiter.equals(spared)) {
                    waiter.wake(events);
                }
            }
        }

        void wakeOne(final long events) {
            for (final Waiter waiter : all) {
                if (!waiter.isGone() && waiter.wake(events)) {
                    return;
                }
            }
        }
    }
}
