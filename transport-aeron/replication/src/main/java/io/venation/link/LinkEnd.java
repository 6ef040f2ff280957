package io.venation.link;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.frame.PrintableText;
import io.venation.hashing.Kernels;
import io.venation.internal.Loops;
import io.venation.journal.Retention;
import io.venation.link.internal.source.Source;
import io.venation.security.CipherWarmUp;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.NodeAddress;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link LinkSite}, the {@link LinkSource} or the {@link LinkSink} of an encrypted link in an application, as the commands
 * {@code venation link run}, {@code source} and {@code sink} do. It has a thread of its own, because it waits for the disk. It logs its events through SLF4J.
 *
 * <p>Any thread. Close the writers, then this object, then its plane.
 */
public final class LinkEnd implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LinkEnd.class);
    /** With keys, a source uses the name under which it trusts the sink instead. */
    private static final String SINK_NAME = "sink";

    private final LatticePlane plane;
    private final NodeConnections nodes;
    private final SessionContext context;
    private final PlaneContext settings;
    private final IdleStrategy idle;
    private final String address;
    /** The callers of {@link #awaitCaughtUp}. Only the thread of the agent may read its state. */
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile Thread thread;
    private volatile String lastEvent = "none";
    private volatile Throwable failure;
    private volatile boolean isFailureThrown;
    private volatile boolean isClosed;

    private LinkEnd(final LatticePlane plane, final KeyDirectory keys, final String address) throws IOException {
        this.plane = plane;
        this.address = address;
        CipherWarmUp.start();
        keys.key(); // a sink would only log this failure
        settings = plane.context();
        idle = plane.driver().newIdleStrategy();
        nodes = new NodeConnections(plane.driver(), keys, SystemNanoClock.INSTANCE);
        context = SessionContext.of(plane.aeron(), Kernels.select(), nodes);
    }

    /**
     * Starts a site, which serves and follows its streams in their present roles. {@link LinkSite#promote} makes it the original. Each peer
     * needs the permissions {@code read:NAME} and {@code promote:NAME}.
     *
     * @param plane   from {@link LatticePlane#launch}.
     * @param keys    the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param address {@code HOST:PORT} of this machine, for TCP and UDP.
     * @param peers   the other sites: {@code NAME} or {@code NAME:PORT} of trusted nodes with an address.
     * @param options the streams and their settings.
     * @return the running site.
     * @throws IOException              if the port is in use, the key cannot be read, or another site runs on a directory.
     * @throws IllegalArgumentException if an address is invalid, or two streams have the same name.
     * @throws IllegalStateException    if the plane has an external driver.
     */
    public static LinkEnd site(
            final LatticePlane plane,
            final KeyDirectory keys,
            final String address,
            final List<String> peers,
            final LinkSite.Options options)
            throws IOException {
        return site(plane, keys, address, peers, options, null);
    }

    /**
     * Starts a site, as above, that fails over by itself.
     *
     * @param failover the same arbiter at all sites; null for none.
     * @return the running site.
     * @throws IOException as above.
     */
    public static LinkEnd site(
            final LatticePlane plane,
            final KeyDirectory keys,
            final String address,
            final List<String> peers,
            final LinkSite.Options options,
            final Failover failover)
            throws IOException {
        final LinkEnd end = new LinkEnd(plane, keys, address);
        final NodeAddress local = NodeAddress.toListen(address, plane::doWork);
        final SequencedMap<String, LinkSink.Source> sources = new LinkedHashMap<>();
        for (final String peer : peers) {
            final NodeAddress remote = NodeAddress.ofPeer(peer, keys);
            sources.put(
                    Objects.requireNonNullElse(remote.node(), peer),
                    () -> SessionEndpoint.to(remote.host(), remote.port(), end.settings.mtuLength())
                            .of(remote.node()));
        }
        try {
            final LinkSite site = new LinkSite(
                    end.context,
                    new LinkSite.Network(
                            SINK_NAME,
                            SessionEndpoint.at(local.host(), local.port()),
                            sources,
                            end.settings.mtuLength(),
                            plane.driver()::lineStatus,
                            end::log),
                    options,
                    failover);
            return end.start(site, () -> end.drain(site, site.core().source(), !peers.isEmpty()), site.core()::catchUp);
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Starts to send journals, and deletes nothing of them. A sink needs the permission {@code read:NAME}.
     *
     * @param plane       from {@link LatticePlane#launch}.
     * @param keys        the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param address     {@code HOST:PORT} of this machine, for TCP and UDP.
     * @param directories of 1..1,024 journals. The last part of each is the name of its stream. A new or empty one becomes a journal.
     * @return the running source.
     * @throws IOException              if the port is in use, or the key or a journal cannot be opened.
     * @throws IllegalArgumentException if the address is invalid, or two streams have the same name.
     * @throws IllegalStateException    if the plane has an external driver.
     */
    public static LinkEnd source(
            final LatticePlane plane, final KeyDirectory keys, final String address, final Path... directories)
            throws IOException {
        return source(plane, keys, address, Retention.ALL, directories);
    }

    /**
     * Starts to send journals, as above.
     *
     * @param retention what to keep of each journal.
     * @return the running source.
     * @throws IOException as above.
     */
    public static LinkEnd source(
            final LatticePlane plane,
            final KeyDirectory keys,
            final String address,
            final Retention retention,
            final Path... directories)
            throws IOException {
        final LinkEnd end = new LinkEnd(plane, keys, address);
        final NodeAddress local = NodeAddress.toListen(address, plane::doWork);
        final List<LinkSource.Options> streams = Stream.of(directories)
                .map(directory -> new LinkSource.Options(
                        directory, retention, end.settings.mtuLength(), plane.driver()::lineStatus, end::log))
                .toList();
        try {
            final LinkSource source =
                    new LinkSource(end.context, SessionEndpoint.at(local.host(), local.port()), streams);
            return end.start(source, () -> end.drain(source, source.core(), true), source.core()::catchUp);
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Starts to copy journals, and returns at once. The sink connects again after each failure, also if the source refuses this node.
     *
     * @param plane       from {@link LatticePlane#launch}.
     * @param keys        the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param source      {@code NAME} or {@code NAME:PORT} of a trusted node with an address, or {@code HOST:PORT} for any trusted node.
     * @param directories of 1..1,024 journals. A single one gets the stream that it has already, or the only one that this node may
     *                    read. If there are several, the last part of each is the name of its stream.
     * @return the running sink.
     * @throws IOException              if the key or a journal cannot be opened, or a journal has another writer.
     * @throws IllegalArgumentException if the address is invalid, or two streams have the same name.
     * @throws IllegalStateException    if the plane has an external driver.
     */
    public static LinkEnd sink(
            final LatticePlane plane, final KeyDirectory keys, final String source, final Path... directories)
            throws IOException {
        return sink(plane, keys, source, copies(false, directories));
    }

    /**
     * Starts a sink, as above.
     *
     * @param copies the name, the retention and the other settings of each stream.
     * @return the running sink.
     * @throws IOException as above.
     */
    public static LinkEnd sink(
            final LatticePlane plane, final KeyDirectory keys, final String source, final List<LinkSink.Copy> copies)
            throws IOException {
        final NodeAddress remote = NodeAddress.ofPeer(source, keys);
        final LinkEnd end = new LinkEnd(plane, keys, source);
        final LinkSink sink = new LinkSink(
                end.context,
                () -> SessionEndpoint.to(remote.host(), remote.port(), end.settings.mtuLength())
                        .of(remote.node()),
                copies.stream().map(end::logged).toList());
        sink.core().onStop(end::fail);
        return end.start(sink, () -> {}, sink.core()::catchUp);
    }

    /**
     * Starts a sink, as above, at a site that returns after a failover. It moves the frames that the new source lacks to the journal
     * {@code tail-N} in each directory, see {@link LinkSink.Copy}.
     *
     * @return the running sink.
     * @throws IOException as above.
     */
    public static LinkEnd rewindingSink(
            final LatticePlane plane, final KeyDirectory keys, final String source, final Path... directories)
            throws IOException {
        return sink(plane, keys, source, copies(true, directories));
    }

    private static List<LinkSink.Copy> copies(final boolean rewinds, final Path... directories) {
        return Stream.of(directories)
                .map(directory -> new LinkSink.Copy(
                        directories.length == 1 ? "" : LinkSource.streamName(directory),
                        rewinds,
                        new LinkSink.Options(directory, SINK_NAME, false, false, Retention.ALL, _ -> {})))
                .toList();
    }

    private LinkSink.Copy logged(final LinkSink.Copy copy) {
        final LinkSink.Options own = copy.options();
        return new LinkSink.Copy(
                copy.stream(),
                copy.rewinds(),
                new LinkSink.Options(
                        own.directory(),
                        own.name(),
                        own.restarts(),
                        own.deduplicates(),
                        own.retention(),
                        own.log().andThen(this::log)));
    }

    /** Records the end of the link, or of one of its streams. */
    private void fail(final Throwable cause) {
        failure = cause;
        waits.forEach(waiting -> waiting.done.countDown());
        settings.errorHandler().onError(cause);
    }

    private void log(final String event) {
        lastEvent = PrintableText.of(event);
        LOGGER.info("{}", lastEvent);
    }

    private LinkEnd start(final Agent agent, final Runnable lastTurns, final Supplier<BooleanSupplier> catchUp) {
        final Runnable run = () -> {
            thread = Thread.currentThread();
            while (!isClosed) {
                turn(agent);
                if (!waits.isEmpty()) {
                    waits.forEach(waiting -> waiting.check(catchUp));
                }
            }
            lastTurns.run();
            release(agent, null);
        };
        Thread.ofPlatform()
                .daemon()
                .name(agent.roleName())
                .start(Loops.guarded(run, error -> failure = error, error -> release(agent, error)));
        return this;
    }

    /** Ends the thread, after an error or with null. */
    private void release(final Agent agent, final Throwable error) {
        try {
            Throwable cause = error;
            try (nodes) {
                agent.onClose();
            } catch (final RuntimeException | Error e) {
                cause = Objects.requireNonNullElse(error, e);
            }
            if (cause != null) {
                fail(cause);
            }
        } finally {
            stopped.complete(null);
            waits.forEach(waiting -> waiting.done.countDown());
        }
    }

    private void turn(final Agent agent) {
        try {
            // The thread that otherwise runs the plane can be waiting for this end.
            idle.idle(agent.doWork() + (settings.usesInvoker() ? plane.doWork() : 0));
        } catch (final AgentTerminationException e) {
            throw e;
        } catch (final Exception e) {
            settings.errorHandler().onError(e);
            idle.idle(0);
        }
    }

    /** Serves the connected sinks while they advance, until they have all frames that are written now. */
    private void drain(final Agent agent, final Source source, final boolean expectsSink) {
        final LongSupplier backlog = source.backlog(false);
        final LongSupplier fullBacklog = source.backlog(true);
        long least = Long.MAX_VALUE;
        long progressNs = System.nanoTime();
        while (least > 0 && System.nanoTime() - progressNs < settings.closeTimeoutNs()) {
            turn(agent);
            final long frameCount = backlog.getAsLong();
            if (frameCount < least) {
                least = frameCount;
                progressNs = System.nanoTime();
            }
        }
        if (expectsSink ? fullBacklog.getAsLong() > 0 : least > 0) {
            settings.errorHandler()
                    .onError(
                            new IOException(
                                    address
                                            + ": closed before all data was replicated. It stays in the journal, and the next source sends it"));
        }
    }

    /**
     * Waits until each stream is connected and has caught up. At a source, the connected sinks then have on disk all frames that were
     * written before the call. A sink waits for a new report of the source, which comes every second, and for all frames of that report.
     *
     * @param timeout of the wait. The link continues after it.
     * @throws IOException          if the time is over, with the last event of the link; or as {@link #requireOpen()} does.
     * @throws InterruptedException if the thread is interrupted.
     */
    public void awaitCaughtUp(final Duration timeout) throws IOException, InterruptedException {
        final Wait waiting = new Wait();
        waits.add(waiting);
        try {
            requireOpen();
            final boolean isDone = waiting.done.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            requireOpen();
            if (!isDone) {
                throw new IOException(address + ": the link has not caught up in " + timeout.toMillis()
                        + " ms. Last event: " + lastEvent);
            }
        } finally {
            waits.remove(waiting);
        }
    }

    /**
     * Checks that this end still runs. An absent peer is no failure.
     *
     * @throws IOException if it is closed or cannot continue, for example because the source has another history.
     */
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
     * Stops this end. A source first waits until its connected sinks have all written frames, or have not advanced for {@link
     * PlaneContext#closeTimeoutNs()}. If a sink still lacks frames, they stay in the journal, and {@link PlaneContext#errorHandler()}
     * learns of that. Closing twice has no effect.
     *
     * @throws IOException if this end has failed, and no other method has thrown that failure.
     */
    @Override
    public void close() throws IOException {
        isClosed = true;
        if (!Thread.currentThread().equals(thread)) { // the error handler can close this end
            stopped.join();
        }
        if (failure != null && !isFailureThrown) {
            requireOpen();
        }
    }

    private static final class Wait {
        private final CountDownLatch done = new CountDownLatch(1);
        private BooleanSupplier condition;

        void check(final Supplier<BooleanSupplier> catchUp) {
            if (condition == null) {
                condition = catchUp.get();
            }
            if (condition.getAsBoolean()) {
                done.countDown();
            }
        }
    }
}
