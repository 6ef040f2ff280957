package io.venation.aeron.internal.stream;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.Image;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.internal.CallGate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.LangUtil;
import org.agrona.concurrent.status.CountersReader;

/**
 * Shares the Aeron client of a plane among its streams. It keeps the client's memory mapped while a stream uses it, and keeps the interrupts
 * of their threads away from the client. Any thread.
 */
public final class PlaneClient {
    /** For a stream whose client belongs to the caller. */
    public static final PlaneClient NONE = new PlaneClient(null, new CallGate(() -> {}), null, () -> 0);

    /** Each stream of frames stays inside until it is released. */
    public final CallGate gate;

    private final Aeron aeron;
    private final DriverTurns turns;
    private final IntSupplier invoker;

    /** Whether a thread can still write into a claim that another thread has aborted. */
    private volatile boolean hasStrayClaim;

    /**
     * Creates the client of a plane.
     *
     * @param turns   of its driver; null unless that has a thread in this process.
     * @param invoker runs the parts of the plane that have no thread.
     */
    public PlaneClient(final Aeron aeron, final CallGate gate, final DriverTurns turns, final IntSupplier invoker) {
        this.aeron = aeron;
        this.gate = gate;
        this.turns = turns;
        this.invoker = invoker;
    }

    public StreamTurns turnsOf(final String channel, final int streamId) {
        return new StreamTurns(turns, invoker, channel, streamId);
    }

    /** Notes that the application can use Aeron's own API. */
    public void onStranger() {
        if (turns != null && !turns.hasStrangers()) {
            turns.hasStrangers(true);
        }
    }

    /** Reads the memory of a stream. Returns false if it is gone. */
    public boolean test(final BooleanSupplier reading) {
        if (!gate.enter()) {
            return false;
        }
        try {
            return reading.getAsBoolean();
        } finally {
            gate.leave();
        }
    }

    /**
     * Runs a call that waits for the driver. Aeron closes the whole client if such a call is interrupted, so it runs on a thread of its
     * own. The caller keeps its interrupt status.
     */
    public <T> T call(final Supplier<T> request) {
        if (turns != null) {
            turns.onChange();
        }
        final CompletableFuture<T> result = new CompletableFuture<>();
        if (mustStayOnThread()) {
            AeronClients.withoutInterrupt(() -> result.completeAsync(request, Runnable::run));
        } else {
            result.completeAsync(
                    request,
                    task -> Thread.ofPlatform()
                            .name("venation-request")
                            .daemon()
                            .start(task));
        }
        try {
            return result.join();
        } catch (final CompletionException e) {
            LangUtil.rethrowUnchecked(e.getCause());
            throw e;
        }
    }

    public void run(final Runnable request) {
        call(() -> {
            request.run();
            return null;
        });
    }

    /** A client without threads gets none, and a callback of the client holds its lock. */
    private boolean mustStayOnThread() {
        return aeron == null
                || aeron.conductorAgentInvoker() != null
                || !(aeron.context().clientLock() instanceof final ReentrantLock lock)
                || lock.isHeldByCurrentThread();
    }

    /** Returns up to which position the driver knows that an ended image had data. The caller is inside the gate. */
    public long announcedPosition(final Image image) {
        final long endPosition = image.endOfStreamPosition();
        if (endPosition != Long.MAX_VALUE) {
            return endPosition;
        }
        if (aeron.isClosed()) {
            return 0;
        }
        final CountersReader counters = aeron.countersReader();
        final int counterId = counters.findByTypeIdAndRegistrationId(
                AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID, image.correlationId());
        return counterId == CountersReader.NULL_COUNTER_ID ? 0 : counters.getCounterValue(counterId);
    }

    public void onStrayClaim() {
        hasStrayClaim = true;
    }

    public boolean hasStrayClaim() {
        return hasStrayClaim;
    }
}
