package io.venation.aeron.internal;

import io.aeron.Aeron;
import io.venation.frame.internal.PrintableText;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures, runs and closes Aeron clients, of any driver. */
public final class AeronClients {
    public static final long SLEEP_MS = 1;
    /** How long an ended image stays mapped. An agent can wait for the disk for that long while it uses the term buffer. */
    public static final long LINGER_NS = TimeUnit.SECONDS.toNanos(20);

    /** If Aeron itself closes a client, kernels have this time to finish before the terms are unmapped. */
    private static final long CLOSE_LINGER_NS = TimeUnit.SECONDS.toNanos(1);

    /** Users know the logger of the driver by this name. */
    public static final Logger LOGGER = LoggerFactory.getLogger("io.venation.aeron.EmbeddedDriver");

    private AeronClients() {}

    public static Aeron.Context context(final ErrorHandler errorHandler) {
        return new Aeron.Context()
                .resourceLingerDurationNs(LINGER_NS)
                .closeLingerDurationNs(CLOSE_LINGER_NS)
                .idleStrategy(new SleepingMillisIdleStrategy(SLEEP_MS))
                .threadFactory(new AeronThreads(errorHandler))
                .errorHandler(errorHandler);
    }

    /**
     * Gives the application's client the linger time of {@link #context}, if it closes under an open plane.
     *
     * @return the id for {@link Aeron#removeCloseHandler(long)}.
     */
    public static long delayUnmapping(final Aeron aeron) {
        return aeron.addCloseHandler(() -> withoutInterrupt(() -> {
            final long deadlineNs = System.nanoTime() + CLOSE_LINGER_NS;
            while (System.nanoTime() - deadlineNs < 0) {
                LockSupport.parkNanos(deadlineNs - System.nanoTime());
            }
        }));
    }

    /** Runs a client and its driver once, each only if it has no thread. Returns the work count. */
    public static int invoke(final Aeron aeron) {
        return invoke(aeron.context().driverAgentInvoker()) + invoke(aeron.conductorAgentInvoker());
    }

    private static int invoke(final AgentInvoker invoker) {
        return invoker == null ? 0 : invoker.invoke();
    }

    /** Waits for progress of the driver. The caller can be the thread that otherwise runs it. */
    public static void await(final Aeron aeron, final long pauseNs) {
        if (invoke(aeron) == 0) {
            LockSupport.parkNanos(pauseNs);
        }
    }

    /** Closes a client without the linger time. No kernel may read its streams any more. */
    public static void close(final Aeron aeron) {
        aeron.context().closeLingerDurationNs(0);
        withoutInterrupt(() -> CloseHelper.quietClose(aeron));
    }

    /**
     * Clears the interrupt status of the thread during an action. An interrupted thread does not wait for the threads that it stops. It
     * would unmap memory that they still use.
     */
    public static void withoutInterrupt(final Runnable close) {
        final boolean isInterrupted = Thread.interrupted();
        try {
            close.run();
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns the error handler for the threads of a plane. If the application's handler throws, the thread logs that and continues. */
    public static ErrorHandler forThreads(final ErrorHandler handler, final boolean usesInvoker) {
        if (usesInvoker) {
            return handler;
        }
        return error -> {
            try {
                handler.onError(error);
            } catch (final Throwable t) {
                logError(t);
            }
        };
    }

    public static void logError(final Throwable error) {
        LOGGER.warn("{}", PrintableText.of(error.toString()));
        if (LOGGER.isInfoEnabled()) {
            LOGGER.info("{}", PrintableText.stackTrace(error));
        }
    }
}
