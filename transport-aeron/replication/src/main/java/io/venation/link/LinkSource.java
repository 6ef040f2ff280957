package io.venation.link;

import io.aeron.Publication;
import io.venation.aeron.LineStatus;
import io.venation.internal.Closing;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.internal.aeron.AgentTurns;
import io.venation.link.internal.aeron.SourceServer;
import io.venation.link.internal.aeron.Threads;
import io.venation.link.internal.source.Source;
import io.venation.link.internal.source.SourceStream;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.session.Protocol;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Sends journals to up to {@value JournalControl#PEER_LIMIT} sinks, at one port. The writer of a journal can be another process. If that
 * process has ended and has left frames that are not durable, the source recovers them.
 *
 * <p>One thread drives {@link #doWork()}. While it sleeps, another thread sends the new durable frames of a journal, or unparks it.
 * {@link LinkEnd} runs a source on a plane.
 */
public final class LinkSource implements Agent, AutoCloseable {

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

    private final Source source;
    private final SourceServer server;
    private final AgentTurns turns;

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
        turns = new AgentTurns(context.aeron());
        source = new Source(
                Threads.environment(context, turns),
                options.stream()
                        .map(stream -> new SourceStream.Options(stream.directory(), stream.retention(), stream.log()))
                        .toList());
        try {
            server = new SourceServer(
                    context,
                    protocol,
                    endpoint,
                    source,
                    options.getFirst().mtu(),
                    options.getFirst().lines());
        } catch (final RuntimeException e) {
            source.close();
            throw e;
        }
        turns.open(() -> Closing.all(server, source));
    }

    /**
     * Returns the name under which a source serves a journal. Sinks and permissions use this name.
     *
     * @param directory of the journal.
     * @return the last part of its absolute path.
     */
    public static String streamName(final Path directory) {
        return LinkProtocol.streamName(directory);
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
        if (!turns.enter()) {
            return 0;
        }
        try {
            return server.doWork() + source.doWork();
        } finally {
            turns.leave();
        }
    }

    Source core() {
        return source;
    }

    /** Returns the control file of the first stream. */
    JournalControl control() {
        return source.streams().getFirst().control;
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        turns.close();
    }
}
