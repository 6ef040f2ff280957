package io.venation.link.internal.aeron;

import io.aeron.Publication;
import io.venation.aeron.internal.path.LineStatus;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalWatch;
import io.venation.link.internal.source.Source;
import io.venation.link.internal.source.SourceStream;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.receipt.Suite;
import io.venation.security.Permission;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionServer;
import io.venation.session.internal.Protocol;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.agrona.CloseHelper;

/** Accepts the sinks of a source at one port, wakes its thread for new frames, and shows its sites as counters. One thread. */
public final class SourceServer implements AutoCloseable {
    private final SessionContext context;
    private final Source source;
    private final SinkCounters counters;
    private final SessionServer server;
    private final Map<List<SourceStream>, WatchThread> watches = new HashMap<>();

    private long countedNs;

    /** Starts to listen. An MTU of 0 depends on the sink's host. The lines are null if the driver has measured nothing. */
    public SourceServer(
            final SessionContext context,
            final Protocol protocol,
            final SessionEndpoint endpoint,
            final Source source,
            final int mtu,
            final Function<Publication, LineStatus> lines) {
        this.context = context;
        this.source = source;
        counters = new SinkCounters(context.aeron());
        server = new SessionServer(
                context,
                protocol,
                endpoint,
                new SessionServer.Options(JournalControl.PEER_LIMIT, Suite.DEFAULT, mtu),
                session -> source.accept(new SessionChannel(session, context, lines)));
        server.requires(
                "read:STREAM",
                node -> source.names().stream().anyMatch(name -> node.allows(Permission.Kind.READ, name)));
        source.onChange(this::watch);
    }

    /** Keeps the threads whose streams have not changed, because a site adds its streams one by one. */
    private void watch(final List<SourceStream> streams) {
        final List<List<SourceStream>> parts = streams.stream()
                .gather(Gatherers.windowFixed(JournalWatch.JOURNAL_LIMIT))
                .toList();
        for (final List<SourceStream> former : List.copyOf(watches.keySet())) {
            if (!parts.contains(former)) {
                watches.remove(former).close();
            }
        }
        parts.forEach(part -> watches.computeIfAbsent(part, _ -> new WatchThread(part, source.turns()::standIn)));
    }

    /** Runs one turn of all sessions, and returns the work done. */
    public int doWork() throws IOException {
        final int work = server.doWork();
        final long nowNs = context.clock().nanoTime();
        if (nowNs - countedNs >= LinkProtocol.BEAT_NS) {
            countedNs = nowNs;
            counters.update(source.streams());
        }
        return work;
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        source.onChange(_ -> {});
        CloseHelper.quietCloseAll(watches.values());
        CloseHelper.quietCloseAll(counters, server);
    }
}
