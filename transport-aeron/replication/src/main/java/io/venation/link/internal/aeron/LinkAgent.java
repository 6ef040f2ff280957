package io.venation.link.internal.aeron;

import io.aeron.Publication;
import io.venation.aeron.internal.path.LineStatus;
import io.venation.internal.Closing;
import io.venation.journal.FrameJournal;
import io.venation.link.Failover;
import io.venation.link.internal.CredentialWatch;
import io.venation.link.internal.Environment;
import io.venation.link.internal.arbiter.EtcdArbiter;
import io.venation.link.internal.request.UnixSockets;
import io.venation.link.internal.sink.Sink;
import io.venation.link.internal.sink.SinkStream;
import io.venation.link.internal.site.ArbiterSettings;
import io.venation.link.internal.site.SiteOptions;
import io.venation.link.internal.site.SiteStreams;
import io.venation.link.internal.source.Source;
import io.venation.link.internal.source.SourceStream;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.session.SessionContext;
import io.venation.session.internal.Protocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;

/** Runs the streams of a {@link SitePlan} on Aeron. One thread drives {@link #doWork()}, which can wait for the disk. */
public final class LinkAgent implements Agent, AutoCloseable {
    private static final long LEAVE_MS = 2_000;

    private final SessionContext context;
    private final SitePlan plan;
    private final AgentTurns turns;

    // Each is null if the plan does not need it.
    private EtcdArbiter arbiter;
    private CredentialWatch credentials;
    private SiteStreams site;
    private Source source;
    private Sink sink;
    private SourceServer server;

    /**
     * Opens the journals, and starts to listen.
     *
     * @param context of the thread that drives this agent.
     * @param lines   returns what the driver has measured on the line of a publication, or null if nothing.
     * @throws IOException              if a required directory contains other files, or another site runs on it.
     * @throws IllegalArgumentException if the name is invalid, or two streams have the same name.
     */
    public LinkAgent(final SessionContext context, final SitePlan plan, final Function<Publication, LineStatus> lines)
            throws IOException {
        this.context = context;
        this.plan = plan;
        turns = new AgentTurns(context.aeron());
        final Environment env = Threads.environment(
                context, turns, () -> plan.failover == null || site == null ? List.of() : site.names());
        try {
            switch (plan.part) {
                case WHOLE -> openSite(env);
                case SOURCE -> openSource(env);
                case SINK -> openSink(env);
            }
            if (plan.endpoint != null) {
                server = new SourceServer(context, protocol(), plan.endpoint, source, plan.mtu, lines);
            }
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietCloseAll(credentials, streams(), arbiter);
            throw e;
        }
        turns.open(() -> Closing.all(
                this::prepareToLeave,
                () -> CloseHelper.closeAll(credentials, server),
                streams(),
                this::leave,
                () -> CloseHelper.close(arbiter)));
    }

    private Protocol protocol() {
        return plan.part == SitePlan.Part.WHOLE ? LinkProtocol.SITE_PROTOCOL : LinkProtocol.PROTOCOL;
    }

    private AutoCloseable streams() {
        return switch (plan.part) {
            case WHOLE -> site;
            case SOURCE -> source;
            case SINK -> sink;
        };
    }

    private void openSite(final Environment env) throws IOException {
        final Failover failover = plan.failover;
        final PeerList peers = new PeerList(plan);
        plan.peers.keySet().stream()
                .filter(peers::isOwnAddress)
                .forEach(peer -> plan.log.accept(SiteStreams.ownAddress(peer)));
        arbiter = failover == null ? null : new EtcdArbiter(failover);
        site = new SiteStreams(
                env,
                new SiteOptions(
                        plan.siteName(),
                        plan.directories,
                        new UnixSockets(),
                        plan.endpoint != null,
                        plan.creates,
                        plan.rewinds,
                        plan.restarts,
                        plan.retention,
                        FrameJournal.SEGMENT_FRAMES,
                        failover == null
                                ? null
                                : new ArbiterSettings(
                                        arbiter,
                                        failover.arbiter().getPath().hashCode() | 1,
                                        peers.minInSync(),
                                        failover.silence().toNanos()),
                        plan.log),
                plan.peers.keySet().stream()
                        .filter(peer -> !peers.isOwnAddress(peer))
                        .map(peer -> new SiteStreams.Peer(
                                peer, new SessionDialer(context, protocol(), plan.peers.get(peer))))
                        .toList());
        source = site.source();
        credentials = new CredentialWatch(plan.directories, plan.log);
        if (arbiter != null) {
            arbiter.addTo(credentials);
        }
    }

    private void openSource(final Environment env) throws IOException {
        source = new Source(
                env,
                plan.directories.list().stream()
                        .map(directory -> new SourceStream.Options(directory, plan.retention, plan.log))
                        .toList());
    }

    private void openSink(final Environment env) throws IOException {
        final List<Path> directories = plan.directories.list();
        final List<String> names = plan.streamNames(directories);
        final List<SinkStream.Options> copies = new ArrayList<>();
        for (int i = 0; i < directories.size(); i++) {
            copies.add(new SinkStream.Options(
                    names.get(i),
                    plan.rewinds,
                    directories.get(i),
                    plan.siteName(),
                    plan.restarts,
                    plan.deduplicates,
                    plan.retention,
                    plan.log));
        }
        sink = new Sink(
                env,
                new SessionDialer(context, protocol(), plan.peers.firstEntry().getValue()),
                copies);
    }

    private void prepareToLeave() {
        if (site != null) {
            site.prepareDeparture();
        }
    }

    /** If this fails, the other sites act after the silence of this one. */
    private void leave() {
        if (site != null) {
            site.depart()
                    .handle((_, _) -> null)
                    .completeOnTimeout(null, LEAVE_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Returns null for a half. */
    public CredentialWatch credentials() {
        return credentials;
    }

    /** Returns the class that decides on the roles, or null for a half. */
    public SiteStreams site() {
        return site;
    }

    /** Returns null for a sink. */
    public Source source() {
        return source;
    }

    /** Returns null unless this agent is only a sink. */
    public Sink sink() {
        return sink;
    }

    @Override
    public String roleName() {
        return "venation-link-site";
    }

    /**
     * Runs one turn.
     *
     * @return work done.
     * @throws AgentTerminationException if the Aeron client is closed, or the last stream of a half cannot continue. The cause then has the reason.
     */
    @Override
    public int doWork() throws IOException {
        if (!turns.enter()) { // first, because it knows why a driver has failed
            return 0;
        }
        try {
            if (context.aeron().isClosed()) {
                throw new AgentTerminationException("the Aeron client is closed");
            }
            final int inboundWork = server == null ? 0 : server.doWork();
            return switch (plan.part) {
                case WHOLE -> site.doWork(inboundWork);
                case SOURCE -> inboundWork + source.doWork();
                case SINK -> sink.doWork();
            };
        } catch (final InternalError e) { // the JVM reports so that a mapped file was truncated
            if (site == null || !site.restoreControlFiles()) {
                throw e;
            }
            return 1;
        } finally {
            turns.leave();
        }
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends all sessions, and forces the journals to disk. */
    @Override
    public void close() {
        turns.close();
    }
}
