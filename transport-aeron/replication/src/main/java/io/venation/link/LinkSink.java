package io.venation.link;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.PeerStatus;
import io.venation.journal.Retention;
import io.venation.session.Protocol;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Copies journals from a {@link LinkSource}, over one connection. It connects again after each failure, and continues after its last
 * frame. If one stream fails, the others continue.
 *
 * <p>One thread drives {@link #doWork()}, which can wait for the disk. Up to four threads of the sink force the journals.
 * {@link LinkEnd} runs a sink on a plane.
 */
public final class LinkSink implements Agent, AutoCloseable {
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETENTION_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int FORCE_THREAD_COUNT = 4;

    /** Returns the address of the source. It is called for each connection, because addresses of hosts can change. */
    @FunctionalInterface
    public interface Source {
        /**
         * Resolves the address.
         *
         * @return the channels.
         * @throws IOException if the host is unknown or unreachable.
         */
        SessionEndpoint endpoint() throws IOException;
    }

    /**
     * Contains the settings of a sink.
     *
     * @param directory of the journal. A new or empty one becomes a journal.
     * @param name      identifies this sink at the source, 1..64 bytes of UTF-8.
     * @param restarts  if the source no longer has the next frames, continue with the first that it has.
     * @param deduplicates if a frame repeats an earlier one, the source sends only its receipt.
     * @param retention what to keep.
     * @param log       receives one line for each event.
     */
    public record Options(
            Path directory,
            String name,
            boolean restarts,
            boolean deduplicates,
            Retention retention,
            Consumer<String> log) {}

    /**
     * Describes one stream to copy.
     *
     * @param stream  its name at the source. A sink with one stream may leave it empty. It then copies the stream that its directory
     *                has already, or else the only one that it may read.
     * @param rewinds if the source has taken the stream over and lacks frames of this journal, save these frames as the journal
     *                {@code tail-N} in the directory, and continue from the last common frame. The sink does this at most once.
     * @param options directory and other settings.
     */
    public record Copy(String stream, boolean rewinds, Options options) {
        /** Checks the length of the name. */
        public Copy {
            if (stream.getBytes(StandardCharsets.UTF_8).length > LinkProtocol.TEXT_LIMIT) {
                throw new IllegalArgumentException(
                        "the name of a stream must have at most " + LinkProtocol.TEXT_LIMIT + " bytes");
            }
        }
    }

    private final SessionContext context;
    private final Source source;
    private final Protocol protocol;
    private final boolean isSole;
    private final int copyCount;
    /** The streams that the sink has not given up. */
    private final List<SinkStream> streams = new ArrayList<>();

    private final List<ForceThread> forceThreads =
            Stream.generate(ForceThread::new).limit(FORCE_THREAD_COUNT).toList();
    private final Signers signers;
    private final Retry retry;
    private final Consumer<String> log;

    /** Null between two connections. */
    private SinkSession link;

    private Consumer<Exception> onStop = _ -> {};

    private long connectedMs;
    private long checkedNs;
    private long retainedNs;

    /**
     * Opens the journal. The first {@link #doWork()} connects.
     *
     * @param context of the thread that drives this agent.
     * @param source  to copy.
     * @param options settings.
     * @throws IOException if the journal has another writer, the directory contains other files, or the disk fails.
     */
    public LinkSink(final SessionContext context, final Source source, final Options options) throws IOException {
        this(context, source, List.of(new Copy("", false, options)));
    }

    /**
     * Opens the journals of named streams. The first {@link #doWork()} connects.
     *
     * @param context of the thread that drives this agent.
     * @param source  to copy.
     * @param copies  1..1,024 streams. The log of the first also receives the events of the connection.
     * @throws IOException if a journal has another writer, a directory contains other files, or the disk fails.
     * @throws IllegalArgumentException if the number of streams is out of range, or several lack a name or a directory of their own.
     */
    public LinkSink(final SessionContext context, final Source source, final List<Copy> copies) throws IOException {
        this(context, source, copies, LinkProtocol.PROTOCOL);
    }

    LinkSink(final SessionContext context, final Source source, final List<Copy> copies, final Protocol protocol)
            throws IOException {
        requireDistinct(copies);
        this.context = context;
        this.source = source;
        this.protocol = protocol;
        copyCount = copies.size();
        isSole = copies.size() == 1;
        signers = new Signers(context);
        log = copies.getFirst().options().log();
        retry = new Retry(log);
        try {
            for (final Copy copy : copies) {
                streams.add(new SinkStream(
                        context, copy, signers, forceThreads.get(streams.size() % FORCE_THREAD_COUNT), isSole));
                streams.getLast().open();
            }
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private static void requireDistinct(final List<Copy> copies) {
        final Set<Path> directories = new HashSet<>();
        for (final Copy copy : copies) {
            final Path directory = copy.options().directory();
            if (copy.stream().isEmpty() && copies.size() > 1) {
                throw new IllegalArgumentException(
                        directory + ": has no stream. With several directories, name the stream of each");
            }
            if (!directories.add(directory.toAbsolutePath().normalize())) {
                throw new IllegalArgumentException(directory + ": is given twice. Give each stream its own directory");
            }
        }
        LinkProtocol.requireStreams(copies.stream().map(Copy::stream).toList());
    }

    @Override
    public String roleName() {
        return "venation-link-sink";
    }

    /**
     * Runs one turn.
     *
     * @return work done.
     * @throws AgentTerminationException if the Aeron client is closed, or the last stream cannot continue. If the cause is a {@link
     *                                   SessionException}, the source lacks the stream or its next frames, or has another history. If
     *                                   it is a {@link StoreException}, the journal was deleted or replaced.
     */
    @Override
    public int doWork() throws IOException {
        if (context.aeron().isClosed()) {
            throw new AgentTerminationException("the Aeron client is closed");
        }
        final long nowNs = context.clock().nanoTime();
        if (nowNs - checkedNs >= CHECK_NS) {
            check(nowNs);
        }
        final int signed = signers.doWork(nowNs);
        if (link == null) {
            return retry.tryStart(nowNs) ? connect() : signed;
        }
        final int work = signed + link.session().doWork();
        if (link.session().isEnded()) {
            final String reason = link.reason();
            disconnect();
            check(nowNs);
            retry.onFailure(reason);
        }
        return work;
    }

    /** Maintains the journals, and removes the streams that cannot continue. */
    private void check(final long nowNs) {
        checkedNs = nowNs;
        final boolean retains = nowNs - retainedNs >= RETENTION_NS;
        if (retains) {
            retainedNs = nowNs;
        }
        for (int i = streams.size() - 1; i >= 0; i--) {
            final SinkStream stream = streams.get(i);
            stream.recordRefusedDatagrams();
            if (retains) {
                stream.retain(nowNs);
            }
            final Exception failure = stream.finalFailure();
            if (failure != null) {
                if (streams.size() == 1) {
                    throw new AgentTerminationException(failure.getMessage(), failure);
                }
                if (link != null) {
                    link.remove(stream);
                }
                streams.remove(i).close();
                stream.report(failure.getMessage() + ". This stream has stopped");
                onStop.accept(failure);
            }
        }
    }

    /** Sets the handler for a stream that stops while others continue. */
    void onStop(final Consumer<Exception> handler) {
        onStop = handler;
    }

    private int connect() {
        connectedMs = SystemEpochClock.INSTANCE.time();
        try {
            link = new SinkSession(context, protocol, source.endpoint(), streams, isSole, retry, log);
        } catch (final IOException e) {
            retry.onFailure("the source cannot be reached: " + e.getMessage());
        }
        return 1;
    }

    private void disconnect() {
        if (link != null) {
            link.session().close();
            link = null;
        }
    }

    /** Returns a condition for each turn: all streams are connected, and have on disk the frames of a new report of the source. */
    BooleanSupplier catchUp() {
        // With several streams, a sign of life precedes the reports of its beat.
        final long delayMs = isSole ? 0 : TimeUnit.NANOSECONDS.toMillis(LinkProtocol.BEAT_NS);
        return new BooleanSupplier() {
            private long reportMs = Long.MAX_VALUE;

            @Override
            public boolean getAsBoolean() {
                reportMs = allStreams((_, _) -> true)
                        ? Math.min(reportMs, SystemEpochClock.INSTANCE.time() + delayMs)
                        : Long.MAX_VALUE;
                return allStreams((own, peer) -> peer.heardMs() > reportMs && own.durable() >= peer.durable());
            }
        };
    }

    /** Returns whether each stream is connected, and meets a condition on its journal and the status of its source. */
    private boolean allStreams(final BiPredicate<JournalControl, PeerStatus> condition) {
        return streams.size() == copyCount
                && streams.stream()
                        .map(SinkStream::journal)
                        .allMatch(journal -> journal != null
                                && journal.control().peers().stream()
                                        .anyMatch(peer -> isSource(peer)
                                                && peer.isStreaming()
                                                && condition.test(journal.control(), peer)));
    }

    /** The journal can also list the sinks of this site, and the state that a killed process has left. */
    private boolean isSource(final PeerStatus peer) {
        return link != null && peer.name().equals(link.session().node()) && peer.heardMs() >= connectedMs;
    }

    /** Returns the journal of the first stream, or null. */
    FrameJournal journal() {
        return streams.getFirst().journal();
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends the session, and forces the journals to disk. */
    @Override
    public void close() {
        disconnect();
        CloseHelper.quietCloseAll(forceThreads);
        CloseHelper.quietClose(signers);
        CloseHelper.quietCloseAll(streams);
    }
}
