package io.venation.link.internal.aeron;

import io.venation.aeron.PlaneContext;
import io.venation.frame.internal.PrintableText;
import io.venation.hashing.Kernels;
import io.venation.internal.Loops;
import io.venation.link.internal.source.Source;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/** Runs the {@link LinkAgent} of a site on a thread of its own, because it waits for the disk. Any thread. */
public final class LinkThread implements AutoCloseable {
    /** If a member still lacks frames after this time, the stop of an original becomes an ordinary failover. */
    private static final long HANDOVER_NS = TimeUnit.SECONDS.toNanos(2);

    private final PlaneContext settings;
    private final IntSupplier invoker;
    private final IdleStrategy idle;
    private final String address;
    private final boolean hasPeers;

    /** Null if the connections are open. */
    private final NodeConnections nodes;

    private final LinkAgent link;
    private final Agent agent;

    /** The callers of {@link #awaitCaughtUp}. Only the thread of the agent may read its state. */
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Thread thread;
    private volatile String lastEvent = "none";
    private volatile Throwable failure;
    private volatile boolean isFailureThrown;
    private volatile boolean isClosed;

    /**
     * Opens the journals, and starts the thread.
     *
     * @param address names the site in errors.
     */
    public LinkThread(final SitePlan plan, final String address) throws IOException {
        this.address = address;
        settings = plan.context;
        invoker = plan.invoker;
        hasPeers = !plan.peers.isEmpty();
        idle = plan.driver.newIdleStrategy();
        final Consumer<String> log = plan.log;
        plan.log = event -> {
            lastEvent = PrintableText.of(event);
            log.accept(lastEvent);
        };
        nodes = plan.keys == null
                ? null
                : new NodeConnections(plan.driver, plan.keys, SystemNanoClock.INSTANCE, plan.tcp);
        try {
            final SessionContext context = SessionContext.of(plan.driver.aeron(), Kernels.select(), nodes);
            link = new LinkAgent(plan.countsFrames ? context.counted() : context, plan, plan.driver::lineStatus);
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietClose(nodes);
            throw e;
        }
        try {
            agent = plan.preparation.prepare(link);
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietCloseAll(link, nodes);
            throw e;
        }
        thread = Thread.ofPlatform()
                .daemon()
                .name(agent.roleName())
                .unstarted(Loops.guarded(this::run, error -> failure = error, this::release));
        thread.start();
    }

    private void run() {
        while (!isClosed) {
            turn();
            if (!waits.isEmpty()) {
                waits.forEach(waiting -> waiting.check(link.site()::catchUp));
            }
        }
        if (settings.closeTimeoutNs() > 0) {
            drain(link.source());
        }
        final long stopNs = System.nanoTime();
        while (link.site() != null && link.site().awaitsMembers() && System.nanoTime() - stopNs < HANDOVER_NS) {
            turn();
        }
        release(null);
    }

    /** Ends the thread, after an error or with null. */
    private void release(final Throwable error) {
        try {
            Throwable cause = error;
            try (nodes) {
                agent.onClose();
            } catch (final RuntimeException | Error e) {
                cause = Objects.requireNonNullElse(error, e);
            }
            if (cause != null) {
                failure = cause;
                settings.errorHandler().onError(cause);
            }
        } finally {
            stopped.complete(null);
            waits.forEach(waiting -> waiting.done.countDown());
        }
    }

    private void turn() {
        try {
            // The thread that otherwise runs the plane can be waiting for this site.
            idle.idle(agent.doWork() + (settings.usesInvoker() ? invoker.getAsInt() : 0));
        } catch (final AgentTerminationException e) {
            throw e;
        } catch (final Exception e) {
            settings.errorHandler().onError(e);
            idle.idle(0);
        }
    }

    /** Serves the connected sinks while they advance, until they have all frames that are written now. */
    private void drain(final Source source) {
        final LongSupplier backlog = source.backlog(false);
        final LongSupplier fullBacklog = source.backlog(true);
        long least = Long.MAX_VALUE;
        long progressNs = System.nanoTime();
        while (least > 0 && System.nanoTime() - progressNs < settings.closeTimeoutNs()) {
            turn();
            final long frameCount = backlog.getAsLong();
            if (frameCount < least) {
                least = frameCount;
                progressNs = System.nanoTime();
            }
        }
        if (hasPeers ? fullBacklog.getAsLong() > 0 : least > 0) {
            settings.errorHandler()
                    .onError(
                            new IOException(
                                    address
                                            + ": closed before all data was replicated. It stays in the journal, and the site sends it after its next start"));
        }
    }

    /** Waits until each stream of a whole site is connected and has caught up. */
    public void awaitCaughtUp(final Duration timeout) throws IOException, InterruptedException {
        final Wait waiting = new Wait();
        waits.add(waiting);
        try {
            requireOpen();
            final boolean isDone = waiting.done.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            requireOpen();
            if (!isDone) {
                throw new IOException(address + ": the link has not caught up in " + timeout.toMillis()
                        + " ms. It waits for " + waiting.awaited + ". Last event: " + lastEvent);
            }
        } finally {
            waits.remove(waiting);
        }
    }

    /** Throws if the site is closed or cannot continue. An absent peer is no failure. */
    public void requireOpen() throws IOException {
        if (failure != null) {
            isFailureThrown = true;
            throw new IOException(
                    failure instanceof Error
                            ? address + ": the link has stopped after " + failure
                            : failure.getMessage(),
                    failure);
        }
        if (isClosed) {
            throw new IOException(address + ": the link is closed");
        }
    }

    /**
     * Waits until the connected copies have all written frames, or have not advanced for {@link PlaneContext#closeTimeoutNs()}, and stops. Idempotent.
     *
     * @throws IOException if the site has failed, and no other method has thrown that failure.
     */
    @Override
    public void close() throws IOException {
        isClosed = true;
        if (!Thread.currentThread().equals(thread)) { // the error handler can close the site
            stopped.join();
        }
        if (failure != null && !isFailureThrown) {
            requireOpen();
        }
    }

    private static final class Wait {
        private final CountDownLatch done = new CountDownLatch(1);
        private Supplier<Optional<String>> lagging;
        private volatile String awaited = "its own thread";

        void check(final Supplier<Supplier<Optional<String>>> catchUp) {
            if (lagging == null) {
                lagging = catchUp.get();
            }
            lagging.get().ifPresentOrElse(stream -> awaited = stream, done::countDown);
        }
    }
}
