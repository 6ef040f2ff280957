package io.venation.link;

import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.link.internal.aeron.AgentTurns;
import io.venation.link.internal.aeron.SessionChannel;
import io.venation.link.internal.aeron.Threads;
import io.venation.link.internal.sink.Sink;
import io.venation.link.internal.sink.SinkStream;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.session.Protocol;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Copies journals from a {@link LinkSource}, over one connection. It connects again after each failure, and continues after its last
 * frame. If one stream fails, the others continue.
 *
 * <p>One thread drives {@link #doWork()}, which can wait for the disk. Workers of the sink force the journals. With four or more
 * cores, or with several disks, they also verify and append.
 * {@link LinkEnd} runs a sink on a plane.
 */
public final class LinkSink implements Agent, AutoCloseable {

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

        SinkStream.Options flatten() {
            return new SinkStream.Options(
                    stream,
                    rewinds,
                    options.directory(),
                    options.name(),
                    options.restarts(),
                    options.deduplicates(),
                    options.retention(),
                    options.log());
        }
    }

    private final SessionContext context;
    private final Sink sink;
    private final AgentTurns turns;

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
        this.context = context;
        turns = new AgentTurns(context.aeron());
        sink = new Sink(
                Threads.environment(context, turns),
                SessionChannel.dialer(context, protocol, source::endpoint),
                copies.stream().map(Copy::flatten).toList());
        turns.open(sink::close);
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
        if (!turns.enter()) {
            return 0;
        }
        try {
            return sink.doWork();
        } finally {
            turns.leave();
        }
    }

    Sink core() {
        return sink;
    }

    /** Returns the journal of the first stream, or null. */
    FrameJournal journal() {
        return sink.journal();
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends the session, and forces the journals to disk. */
    @Override
    public void close() {
        turns.close();
    }
}
