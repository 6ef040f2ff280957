package io.venation.link;

import io.aeron.Publication;
import io.venation.aeron.LineStatus;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalDirectory;
import io.venation.journal.JournalReader;
import io.venation.journal.PeerStatus;
import io.venation.journal.Retention;
import io.venation.journal.UnprovenReceipts;
import io.venation.security.TrustedNodes;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionServer;
import io.venation.store.StoreException;
import io.venation.store.StoreLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Sends a journal to up to {@value JournalControl#PEER_LIMIT} sinks. The writer of the journal can be another process. If that process has ended and
 * has left frames that are not durable, the source recovers them.
 *
 * <p>One thread drives {@link #doWork()}.
 */
public final class LinkSource implements Agent, AutoCloseable {
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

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

    final UnprovenReceipts unproven = new UnprovenReceipts();

    private final SessionContext context;
    private final Options options;
    private final JournalControl control;
    private final SessionServer server;
    private final Map<String, SourceSession> sinks = new HashMap<>();
    /** Contains all sites of the journal, also the unreachable ones. */
    private final Map<String, SinkCounters> counters = new HashMap<>();
    /** Null if the sessions use no keys. */
    private final HeadSigner signer;

    private final RefusedDatagrams refused = new RefusedDatagrams();
    private long checkedNs;
    private long checkedWritten;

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
        this.context = context;
        this.options = options;
        if (!JournalDirectory.hasJournal(options.directory())) {
            try {
                LinkWriter.journal(options.directory(), context.kernels()).close();
            } catch (final StoreException e) {
                if (!JournalDirectory.hasJournal(options.directory())) { // otherwise a writer has just created it
                    throw e;
                }
            }
        }
        control = JournalControl.open(options.directory());
        if (!control.isWritable()) {
            control.close();
            throw new StoreException(
                    options.directory(),
                    "cannot be written by this user. The source records there how far its sinks are");
        }
        control.peers().forEach(peer -> peer.streaming(false));
        recoverAtStart();
        signer = HeadSigner.of(context, options.directory(), control, options.log());
        try {
            server = new SessionServer(
                    context,
                    LinkProtocol.PROTOCOL,
                    endpoint,
                    new SessionServer.Options(
                            JournalControl.PEER_LIMIT, control.header().suite(), options.mtu()),
                    session -> new SourceSession(session, context, this));
        } catch (final RuntimeException e) {
            CloseHelper.quietCloseAll(signer, control);
            throw e;
        }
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
     *                                   cause is a {@link StoreException}, the journal was deleted or replaced.
     */
    @Override
    public int doWork() throws IOException {
        final int work = server.doWork() + (signer == null ? 0 : signer.doWork());
        final long nowNs = context.clock().nanoTime();
        if (nowNs - checkedNs >= CHECK_NS) {
            checkedNs = nowNs;
            requireInPlace(control);
            refused.record(context.aeron(), control);
            recover();
            options.retention().apply(options.directory(), control, nowMs(), TimeUnit.NANOSECONDS.toMillis(nowNs));
            updateCounters();
        }
        return work;
    }

    private void updateCounters() throws IOException {
        final Set<String> former = new HashSet<>(counters.keySet());
        for (final PeerStatus site : control.peers()) {
            final String name = site.name();
            former.remove(name);
            counters.computeIfAbsent(name, _ -> new SinkCounters(context.aeron(), name))
                    .set(
                            site,
                            Math.max(0, control.written() - site.durable()),
                            control.ageMs(options.directory(), site.durable(), nowMs()));
        }
        former.forEach(name -> counters.remove(name).close());
    }

    /** Ends the agent if its journal was deleted or replaced. */
    static void requireInPlace(final JournalControl control) throws IOException {
        try {
            control.requireInPlace();
        } catch (final StoreException e) {
            throw new AgentTerminationException(e.getMessage(), e);
        }
    }

    /** Makes the frames of a killed writer durable. */
    private void recover() throws IOException {
        final long written = control.written();
        final boolean isOld = written == checkedWritten;
        checkedWritten = written;
        if (isOld && written != control.durable()) {
            reopen();
        }
    }

    /** After a loss of power, the control file can lack durable frames. A sink that has them would seem to have another history. */
    private void recoverAtStart() throws IOException {
        try (JournalReader reader = new JournalReader(options.directory(), control, context.kernels())) {
            final long durable = control.durable();
            if (reader.read(durable, durable + 1) == 1) {
                reopen();
            }
        } catch (final IOException e) {
            control.close();
            throw e;
        }
    }

    /** Recovers the end of the journal, unless it has a writer. */
    private void reopen() throws IOException {
        if (!StoreLock.isHeld(options.directory())) {
            try {
                FrameJournal.open(options.directory(), context.kernels(), SystemEpochClock.INSTANCE, control.isCopy())
                        .close();
            } catch (final StoreException e) { // a new writer was faster, or it reports the same error
                report(e.getMessage());
            }
        }
    }

    /** Registers a sink. A former session of the same sink ends. */
    PeerStatus enter(final String name, final SourceSession session) {
        final SourceSession former = sinks.put(name, session);
        if (former != null) {
            former.replace();
        }
        report("sink " + name + ": connected");
        if (session.node() != null && !control.isCopy()) { // a site that a user has renamed must not count twice
            final TrustedNodes trusted = context.nodes().keys().trustedOrNone();
            // If the file of trusted nodes is unreadable, it lacks this sink too.
            control.peers().stream()
                    .filter(peer -> trusted.find(name) != null && trusted.find(peer.name()) == null)
                    .forEach(peer -> peer.durable(0, peer.heardMs()));
        }
        return control.peer(name);
    }

    void leave(final String name, final SourceSession session) {
        sinks.remove(name, session);
    }

    LineStatus lineStatus(final Publication publication) {
        return options.lines().apply(publication);
    }

    Path directory() {
        return options.directory();
    }

    JournalControl control() {
        return control;
    }

    HeadSigner signer() {
        return signer;
    }

    long nowMs() {
        return SystemEpochClock.INSTANCE.time();
    }

    void report(final String event) {
        options.log().accept(event);
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(counters.values());
        CloseHelper.quietCloseAll(server, signer, control);
    }
}
