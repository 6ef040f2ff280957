package io.venation.link.internal.aeron;

import io.aeron.Publication;
import io.venation.aeron.internal.path.LineStatus;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalWatch;
import io.venation.link.internal.source.Source;
import io.venation.link.internal.source.SourceStream;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.LinkSession;
import io.venation.receipt.Suite;
import io.venation.security.Permission;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionServer;
import io.venation.session.internal.Protocol;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.agrona.CloseHelper;

/** Accepts the sinks of a source at one port, wakes its thread for new frames, and shows its sites as counters. One thread. */
public final class SourceServer implements AutoCloseable {
    private final SessionContext context;
    private final Source source;
    private final SinkCounters counters;
    private final SessionServer server;
    private final List<WatchThread> watches = new ArrayList<>();

    /** Whether a journal has had new frames since the last turn. */
    private volatile boolean hasNews;

    /** Turns until the sessions have asked all their lanes for the last news. */
    private int scanTurns;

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

    private void watch(final List<SourceStream> streams) {
        CloseHelper.quietCloseAll(watches);
        watches.clear();
        streams.stream()
                .gather(Gatherers.windowFixed(JournalWatch.JOURNAL_LIMIT))
                .forEach(journals -> watches.add(new WatchThread(journals, this::standIn)));
    }

    /** Runs one turn of all sessions, and returns the work done. */
    public int doWork() throws IOException {
        final int work = takeNews() + server.doWork();
        final long nowNs = context.clock().nanoTime();
        if (nowNs - countedNs >= LinkProtocol.BEAT_NS) {
            countedNs = nowNs;
            counters.update(source.streams());
        }
        return work;
    }

    private void standIn(final BooleanSupplier step) {
        hasNews = true;
        source.turns().standIn(step);
    }

    /** Returns 1 if the thread must take another turn. */
    private int takeNews() {
        if (hasNews) {
            hasNews = false;
            scanTurns = Math.ceilDiv(source.streams().size(), LinkSession.SCAN_COUNT);
        }
        scanTurns = Math.max(0, scanTurns - 1);
        return Math.min(scanTurns, 1);
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        source.onChange(_ -> {});
        CloseHelper.quietCloseAll(watches);
        CloseHelper.quietCloseAll(counters, server);
    }
}
