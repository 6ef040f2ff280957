package io.venation.link;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalDirectory;
import io.venation.journal.Retention;
import io.venation.journal.UnprovenReceipts;
import io.venation.session.ClientSession;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Copies a journal from a {@link LinkSource}. It connects again after each failure, and continues after its last frame.
 *
 * <p>One thread drives {@link #doWork()}, which waits for the disk.
 */
public final class LinkSink implements Agent, AutoCloseable {
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETENTION_NS = TimeUnit.SECONDS.toNanos(10);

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

    final UnprovenReceipts unproven = new UnprovenReceipts();

    private final SessionContext context;
    private final Source source;
    private final Options options;
    private final RefusedDatagrams refused = new RefusedDatagrams();

    /** Null before the first connection of a new sink. */
    private FrameJournal journal;
    /** Null between two connections. */
    private ClientSession session;

    /** Null without a journal, and if the sessions use no keys. */
    private HeadSigner signer;

    private SinkSession handler;
    private long startedNs;
    /** From the start of a connection to that of the next one. */
    private long pauseNs;

    private long retainedNs;
    private String reported = "";
    /** Whether the source has named an original that this journal no longer has. */
    private boolean lacksOriginals;

    /**
     * Opens the journal. The first {@link #doWork()} connects.
     *
     * @param context of the thread that drives this agent.
     * @param source  to copy.
     * @param options settings.
     * @throws IOException if the journal has another writer, the directory contains other files, or the disk fails.
     */
    public LinkSink(final SessionContext context, final Source source, final Options options) throws IOException {
        this.context = context;
        this.source = source;
        this.options = options;
        openJournal();
    }

    private void openJournal() throws IOException {
        if (JournalDirectory.hasJournal(options.directory())) {
            journal(FrameJournal.open(options.directory(), context.kernels(), SystemEpochClock.INSTANCE, true));
        }
    }

    @Override
    public String roleName() {
        return "venation-link-sink";
    }

    /**
     * Runs one turn.
     *
     * @return work done.
     * @throws AgentTerminationException if the Aeron client is closed. If the cause is a {@link SessionException}, the source
     *                                   has another history or no longer has the next frames, so a new connection would not
     *                                   help. If it is a {@link StoreException}, the journal was deleted or replaced.
     */
    @Override
    public int doWork() throws IOException {
        if (context.aeron().isClosed()) {
            throw new AgentTerminationException("the Aeron client is closed");
        }
        final long nowNs = context.clock().nanoTime();
        if (journal != null && nowNs - retainedNs >= RETENTION_NS) {
            retainedNs = nowNs;
            LinkSource.requireInPlace(journal.control());
            journal.retain(options.retention(), TimeUnit.NANOSECONDS.toMillis(nowNs));
        }
        final int signed = signer == null ? 0 : signer.doWork();
        if (journal != null) {
            refused.record(context.aeron(), journal.control());
        }
        if (session == null) {
            return nowNs - startedNs >= pauseNs ? connect() : signed;
        }
        final int work = signed + session.doWork();
        if (session.isEnded()) {
            session.close();
            session = null;
            lacksOriginals |= handler.failure() != null
                    && handler.failure().getCause() instanceof RepeatedInput.MissingOriginalException;
            if (handler.isFinal()) {
                throw new AgentTerminationException(handler.failure().getMessage(), handler.failure());
            }
            ended(handler.failure(), handler.hasProgressed());
        }
        return work;
    }

    private int connect() {
        startedNs = context.clock().nanoTime();
        try {
            if (journal == null) { // its disk can have been mounted meanwhile
                openJournal();
            }
        } catch (final IOException e) {
            ended(new SessionException(e.getMessage(), e), false);
            return 1;
        }
        try {
            final SessionEndpoint endpoint = source.endpoint();
            handler = new SinkSession(context, this, endpoint.name(), options.deduplicates() && !lacksOriginals);
            session = new ClientSession(context, LinkProtocol.PROTOCOL, endpoint, null, handler);
            handler.begin(session);
        } catch (final IOException e) {
            ended(new SessionException("the source cannot be reached: " + e.getMessage(), e), false);
        }
        return 1;
    }

    private void ended(final SessionException failure, final boolean hasProgressed) {
        pauseNs = hasProgressed ? FIRST_PAUSE_NS : Math.clamp(2 * pauseNs, FIRST_PAUSE_NS, LONGEST_PAUSE_NS);
        final String reason = failure == null ? "the session has ended" : failure.getMessage();
        if (!reason.equals(reported)) { // a source can be unreachable for days
            report(reason + "; connecting again");
            reported = reason;
        }
    }

    void connected(final String event) {
        reported = "";
        report(event);
    }

    FrameJournal journal() {
        return journal;
    }

    void journal(final FrameJournal opened) {
        journal = opened;
        signer = HeadSigner.of(context, options.directory(), journal.control(), options.log());
    }

    HeadSigner signer() {
        return signer;
    }

    Options options() {
        return options;
    }

    void report(final String event) {
        options.log().accept(event);
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends the session, and forces the journal to disk. */
    @Override
    public void close() {
        if (session != null) {
            session.close();
            session = null;
        }
        CloseHelper.quietCloseAll(signer, journal);
    }
}
