package io.venation.transfer;

import io.venation.aeron.FrameBatch;
import io.venation.aeron.VerifyPool;
import io.venation.aeron.internal.AgentGate;
import io.venation.aeron.internal.ClientGates;
import io.venation.file.internal.target.TemporaryFiles;
import io.venation.internal.CallGate;
import io.venation.internal.Closing;
import io.venation.receipt.Suite;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.session.SessionServer;
import io.venation.store.MappedFrameStore;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.NanoClock;

/** Receives transfers on one endpoint. One thread drives {@link #doWork()}. */
public final class ReceiveAgent implements Agent, AutoCloseable {
    /** Time for the last sender to receive its error, after the store has failed. */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(2);

    /** The receiver refuses more simultaneous senders. */
    private static final int SENDER_LIMIT = 256;

    /**
     * Each turn ends by waking other threads, which costs as much as a small file. So a turn repeats rounds that have read a few messages and
     * frames. A single unit of work can be a long step on the disk.
     */
    private static final int ROUND_LIMIT = 64;

    private final VerifyPool pool;
    private final SessionServer server;
    private final StoreSpace space;
    private final NanoClock clock;
    private final AgentGate gate;

    /** The workers read the client's memory between the turns, so it stays mapped until this agent is released. */
    private final AutoCloseable clientMemory;

    /** The last time at which the store worked, or a transfer used it. */
    private long usableNs;
    /** Whether the store has failed, and its transfers have ended. */
    private boolean isOver;

    /**
     * Opens the subscriptions.
     *
     * @param context  of the thread that drives this agent.
     * @param endpoint address and port on which to listen.
     * @param options  accepted transfers and their target.
     * @param pool     verifies ahead of that thread; this agent closes it. Null if the thread itself verifies.
     */
    public ReceiveAgent(
            final SessionContext context,
            final SessionEndpoint endpoint,
            final ReceiveOptions options,
            final VerifyPool pool) {
        this(context, endpoint, options, ReceivePolicy.DEFAULT, pool);
    }

    /**
     * Opens the subscriptions of a receiver with a policy.
     *
     * @param context  of the thread that drives this agent.
     * @param endpoint address and port on which to listen.
     * @param options  accepted transfers and their target.
     * @param policy   for the features that senders request.
     * @param pool     verifies ahead of that thread; this agent closes it. Null if the thread itself verifies.
     */
    public ReceiveAgent(
            final SessionContext context,
            final SessionEndpoint endpoint,
            final ReceiveOptions options,
            final ReceivePolicy policy,
            final VerifyPool pool) {
        gate = new AgentGate(context.aeron(), this::release);
        this.pool = pool;
        if (!policy.isPreviewOnly()) {
            switch (options.target()) {
                case final ReceiveOptions.Folder folder -> TemporaryFiles.removeAbandoned(folder.root());
                case final ReceiveOptions.Inbox inbox -> TemporaryFiles.removeAbandoned(inbox.root());
                case ReceiveOptions.Store _ -> {}
            }
        }
        final HeapBudget heap = new HeapBudget(Runtime.getRuntime().maxMemory() / 2);
        clock = context.clock();
        space = new StoreSpace(
                options.target() instanceof ReceiveOptions.Store(MappedFrameStore store, Suite _) ? store : null);
        try {
            server = new SessionServer(
                    context,
                    TransferProtocol.PROTOCOL,
                    endpoint,
                    new SessionServer.Options(SENDER_LIMIT, null, 0),
                    session -> new InboundTransfer(session, context, options, policy, heap, pool, space));
        } catch (final Throwable e) {
            CloseHelper.quietClose(pool);
            throw e;
        }
        server.requires(
                options.target() instanceof ReceiveOptions.Store ? "store-write" : "send:DIR",
                node -> maySend(node, options.target()));
        final CallGate client = ClientGates.of(context.aeron());
        clientMemory = client.enter() ? client::leave : null;
    }

    private static boolean maySend(final TrustedNode node, final ReceiveOptions.Target target) {
        return switch (target) {
            case final ReceiveOptions.Folder folder ->
                node.allows(Permission.Kind.SEND, folder.root().toString());
            case final ReceiveOptions.Inbox inbox ->
                node.allows(Permission.Kind.SEND, inbox.root().toString())
                        || node.permissions().stream()
                                .anyMatch(permission -> permission.kind() == Permission.Kind.SEND
                                        && Path.of(permission.object())
                                                .normalize()
                                                .startsWith(inbox.root().normalize()));
            case ReceiveOptions.Store _ -> node.allows(Permission.Kind.STORE_WRITE, "");
        };
    }

    @Override
    public String roleName() {
        return "venation-receive";
    }

    /**
     * Runs one turn of all transfers.
     *
     * @return work done; 0 after {@link #close}.
     * @throws AgentTerminationException if the Aeron client is closed, because no sender can reach this agent any more. Also if
     *     the store has failed; the cause is then a {@link SessionException}.
     */
    @Override
    public int doWork() {
        if (!gate.enter()) {
            return 0;
        }
        try {
            return turn();
        } finally {
            gate.leave();
        }
    }

    private int turn() {
        if (!isOver) { // later senders must not delay the end
            isOver = space.isOver();
            usableNs = clock.nanoTime();
        } else if (clock.nanoTime() - usableNs > LINGER_NS) {
            final SessionException failure =
                    new SessionException("a write to the store has failed. Start the command again");
            throw new AgentTerminationException(failure.getMessage(), failure);
        }
        int total = 0;
        int work;
        int rounds = 0;
        do {
            work = server.doWork();
            total += work;
        } while (work > 1 && work < FrameBatch.LIMIT && ++rounds < ROUND_LIMIT);
        return total;
    }

    @Override
    public void onClose() {
        close();
    }

    /** Ends all transfers and removes their temporary files. Any thread; a running turn does this at its end. */
    @Override
    public void close() {
        gate.close();
    }

    private void release() {
        Closing.all(server, pool, clientMemory);
    }
}
