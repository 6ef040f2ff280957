package io.venation.peer;

import io.venation.security.Permission;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionServer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Serves a store to peers, read-only. The peers get turns of at most 16 frames, and the agent waits for none of them.
 * One thread drives {@link #doWork()}.
 */
public final class ServeAgent implements Agent, AutoCloseable {
    private final StoreQueries queries;
    private final SessionServer server;

    /**
     * Opens the subscription.
     *
     * @param context  of the thread that drives this agent.
     * @param endpoint address and port on which to listen.
     * @param options  the store and its limits.
     */
    public ServeAgent(final SessionContext context, final SessionEndpoint endpoint, final ServeOptions options) {
        queries = new StoreQueries(options.directory());
        server = new SessionServer(
                context,
                PeerProtocol.PROTOCOL,
                endpoint,
                new SessionServer.Options(options.peerLimit(), options.suite(), options.mtu()),
                session -> new StoreServerSession(session, context, options, queries));
        server.requires("store-read", node -> node.allows(Permission.Kind.STORE_READ, ""));
    }

    @Override
    public String roleName() {
        return "venation-serve";
    }

    /**
     * Runs one turn of all peers.
     *
     * @return work done.
     * @throws AgentTerminationException if the Aeron client is closed, because no peer can reach this agent any more.
     */
    @Override
    public int doWork() {
        return server.doWork();
    }

    StoreQueries queries() {
        return queries;
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(server, queries);
    }
}
