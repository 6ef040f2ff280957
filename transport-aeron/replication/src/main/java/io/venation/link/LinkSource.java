package io.venation.link;

import io.aeron.Publication;
import io.venation.aeron.LineStatus;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalWatch;
import io.venation.journal.PeerStatus;
import io.venation.journal.Retention;
import io.venation.security.Permission;
import io.venation.session.Protocol;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionServer;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Sends journals to up to {@value JournalControl#PEER_LIMIT} sinks, at one port. The writer of a journal can be another process. If that
 * process has ended and has left frames that are not durable, the source recovers them.
 *
 * <p>One thread drives {@link #doWork()}. If it is parked, another thread of the source wakes it when a journal has new durable frames.
 * {@link LinkEnd} runs a source on a plane.
 */
public final class LinkSource implements Agent, AutoCloseable {
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);
    /** Streams without new frames that one check includes. */
    private static final int IDLE_CHECK_COUNT = 10;

    /**
     * Contains the settings of a source.
     *
     * @param directory of the journal. A new or empty one becomes a journal.
     * @param retention what to keep.
     * @param mtu       bytes of a datagram, 0 to choose it by the sink's host.
     * @param lines     returns what the driver has measured on the line of a publication, or null if nothing.
     * @param log       receives one line for each event.
     */
    public record Options(
            Path directory,
            Retention retention,
            int mtu,
            Function<Publication, LineStatus> lines,
            Consumer<String> log) {}

    private final SessionContext context;
    private final List<SourceStream> streams = new ArrayList<>();
    private final Signers signers;
    private final SinkCounters counters;
    private final SessionServer server;
    private final List<WatchThread> watches = new ArrayList<>();
    /** The last thread that has called {@link #doWork()}. */
    private volatile Thread agentThread;

    private volatile boolean hasNews;
    /** Turns until the sessions have asked all their lanes for the last news. */
    private int scanTurns;

    private long checkedNs;
    private int checkIndex;
    private int lostCount;

    /**
     * Opens the journal and the subscription.
     *
     * @param context  of the thread that drives this agent.
     * @param endpoint address and port on which to listen.
     * @param options  settings.
     * @throws IOException if the directory contains other files, or the disk fails.
     */
    public LinkSource(final SessionContext context, final SessionEndpoint endpoint, final Options options)
            throws IOException {
        this(context, endpoint, List.of(options));
    }

    /**
     * Opens several journals and the subscription. Each stream has the {@linkplain #streamName name} of its directory.
     *
     * @param context  of the thread that drives this agent.
     * @param endpoint address and port on which to listen.
     * @param streams  settings of 1..1,024 streams. The connections use the MTU, the lines and the log of the first.
     * @throws IOException if a directory contains other files, or the disk fails.
     * @throws IllegalArgumentException if the number of streams is out of range, or two have the same name.
     */
    public LinkSource(final SessionContext context, final SessionEndpoint endpoint, final List<Options> streams)
            throws IOException {
        this(context, endpoint, streams, LinkProtocol.PROTOCOL);
    }

    LinkSource(
            final SessionContext context,
            final SessionEndpoint endpoint,
            final List<Options> options,
            final Protocol protocol)
            throws IOException {
        LinkProtocol.requireStreams(
                options.stream().map(stream -> streamName(stream.directory())).toList());
        this.context = context;
        signers = new Signers(context);
        counters = new SinkCounters(context.aeron());
        final Options first = options.getFirst();
        try {
            for (final Options stream : options) {
                streams.add(new SourceStream(context, stream, signers, options.size() == 1));
            }
            streams.stream()
                    .map(stream -> stream.control)
                    .gather(Gatherers.windowFixed(JournalWatch.JOURNAL_LIMIT))
                    .forEach(journals -> watches.add(new WatchThread(journals, this::onNews)));
            server = new SessionServer(
                    context,
                    protocol,
                    endpoint,
                    new SessionServer.Options(
                            JournalControl.PEER_LIMIT, control().header().suite(), first.mtu()),
                    session -> new SourceSession(session, context, streams, first));
            final List<String> names =
                    streams.stream().map(stream -> stream.name).toList();
            server.requires(
                    "read:STREAM", node -> names.stream().anyMatch(name -> node.allows(Permission.Kind.READ, name)));
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Returns the name under which a source serves a journal. Sinks and permissions use this name.
     *
     * @param directory of the journal.
     * @return the last part of its absolute path.
     */
    public static String streamName(final Path directory) {
        return String.valueOf(directory.toAbsolutePath().normalize().getFileName());
    }

    @Override
    public String roleName() {
        return "venation-link-source";
    }

    /**
     * Runs one turn of all sinks.
     *
     * @return work done.
     * @throws AgentTerminationException if the Aeron client is closed, because no sink can reach this agent any more. If the
     *                                   cause is a {@link StoreException}, each journal was deleted or replaced.
     */
    @Override
    public int doWork() throws IOException {
        final long nowNs = context.clock().nanoTime();
        final int work = takeNews() + server.doWork() + signers.doWork(nowNs);
        if (nowNs - checkedNs >= CHECK_NS) {
            checkedNs = nowNs;
            checkIndex = checkIndex + IDLE_CHECK_COUNT < streams.size() ? checkIndex + IDLE_CHECK_COUNT : 0;
            for (int i = 0; i < streams.size(); i++) {
                final SourceStream stream = streams.get(i);
                if (stream.loss() == null
                        && (stream.isActive() || (i >= checkIndex && i < checkIndex + IDLE_CHECK_COUNT))) {
                    check(stream, nowNs);
                }
            }
            counters.update(streams);
        }
        return work;
    }

    private void onNews() {
        hasNews = true;
        LockSupport.unpark(agentThread);
    }

    /** Returns 1 if the thread must take another turn. */
    private int takeNews() {
        if (!Thread.currentThread().equals(agentThread)) {
            agentThread = Thread.currentThread();
        }
        if (hasNews) {
            hasNews = false;
            scanTurns = Math.ceilDiv(streams.size(), LinkSession.SCAN_COUNT);
        }
        scanTurns = Math.max(0, scanTurns - 1);
        return Math.min(scanTurns, 1);
    }

    private void check(final SourceStream stream, final long nowNs) {
        stream.check(nowNs);
        final StoreException loss = stream.loss();
        if (loss != null) {
            if (++lostCount == streams.size()) {
                throw new AgentTerminationException(loss.getMessage(), loss);
            }
            stream.report(loss.getMessage() + ". The other streams continue");
        }
    }

    /** Returns a condition: each stream has a connected sink, and these sinks have on disk the frames that are written now. */
    BooleanSupplier catchUp() {
        final LongSupplier backlog = backlog(false);
        return () -> backlog.getAsLong() == 0
                && streams.stream()
                        .allMatch(stream -> stream.control.peers().stream().anyMatch(stream::streamsTo));
    }

    /** Returns a function that counts how many of the frames written so far are missing at the connected sinks, or at all sinks. */
    LongSupplier backlog(final boolean includesAbsent) {
        final long[] ends =
                streams.stream().mapToLong(stream -> stream.control.written()).toArray();
        return () -> {
            long frameCount = 0;
            for (int i = 0; i < ends.length; i++) {
                final List<PeerStatus> sinks = streams.get(i).control.peers();
                if (includesAbsent && sinks.isEmpty()) { // no sink has ever connected
                    frameCount += ends[i];
                }
                for (final PeerStatus sink : sinks) {
                    if (includesAbsent || streams.get(i).streamsTo(sink)) {
                        frameCount += Math.clamp(ends[i] - sink.durable(), 0, ends[i]);
                    }
                }
            }
            return frameCount;
        };
    }

    /** Returns the control file of the first stream. */
    JournalControl control() {
        return streams.getFirst().control;
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(watches);
        CloseHelper.quietCloseAll(counters, server, signers);
        CloseHelper.quietCloseAll(streams);
    }
}
