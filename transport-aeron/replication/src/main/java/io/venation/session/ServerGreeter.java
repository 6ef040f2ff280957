package io.venation.session;

import io.aeron.Subscription;
import io.venation.aeron.internal.connection.Access;
import io.venation.aeron.internal.connection.PeerConnection;
import io.venation.aeron.internal.path.NetworkPath;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.security.TrustedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Serves the clients of a {@link SessionServer} before they have a session. Thread-safe. */
final class ServerGreeter implements PeerConnection.Server {
    private record Requirement(String permission, Predicate<TrustedNode> isAllowed) {}

    private final SessionContext context;
    private final String command;
    /** Null if the driver has none. */
    private final NetworkPaths paths;
    /** The paths of clients that have connected before the UDP socket was open. */
    private final List<NetworkPath> early = new ArrayList<>();

    private Subscription socket;
    private volatile Requirement requirement = new Requirement("", _ -> true);

    ServerGreeter(final SessionContext context, final String command) {
        this.context = context;
        this.command = command;
        paths = NetworkPaths.of(context.aeron());
        if (paths != null) {
            paths.localUsers().onListener();
        }
    }

    /** Lets paths use the socket of a subscription, those without keys too if it is open. */
    synchronized void open(final Subscription subscription, final boolean isOpen) {
        socket = subscription;
        early.forEach(this::attach);
        early.clear();
        if (isOpen && paths != null) {
            paths.listen(subscription);
        }
    }

    void requires(final String permission, final Predicate<TrustedNode> isAllowed) {
        requirement = new Requirement(permission, isAllowed);
    }

    @Override
    public synchronized void attach(final NetworkPath path) {
        if (socket == null) {
            early.add(path);
        } else {
            paths.attach(path, socket);
        }
    }

    @Override
    public Access access(final String node) {
        final Requirement current = requirement;
        final TrustedNode trusted = context.nodes().keys().trustedOrNone().find(node);
        return new Access(command, trusted != null && current.isAllowed.test(trusted) ? "" : current.permission);
    }
}
