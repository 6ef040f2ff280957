package io.venation.host;

import io.venation.host.internal.connection.RequestConnection;
import io.venation.host.internal.runtime.Founding;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.node.internal.Message;
import io.venation.overlay.Member;
import io.venation.overlay.internal.Overlay;
import io.venation.receipt.Digest;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Lets a new node found a network, or join one, before it runs. */
final class FirstStart {
    /** End of a message that begins with the directory of the node. */
    static final String NEW_KEY =
            " has a new key, so the network does not know this node. Join again: venation node start --join FILE";

    /** Time to reach the member that has invited a new node. */
    private static final long JOIN_NS = TimeUnit.SECONDS.toNanos(30);

    private FirstStart() {}

    /**
     * Returns how the network of a node began. Founds or joins one if the node is new. A service or a container starts with the
     * same options each time, so a node ignores the lines with which it has joined. It accepts a new line of its own network.
     */
    static Founding foundOrJoin(final NodeContext context) throws IOException {
        final NodeFiles directory = context.directory;
        final Founding known = directory.founding();
        if (known != null) {
            if (context.invitation != null
                    && (!directory.hasJoinedWith(context.invitation) || hasLostMembers(directory))) {
                joinAgain(context, known);
            }
            return known;
        }
        if (directory.hasOldNetwork()) {
            final String ifLost = ". If the old key was lost, restore "
                    + directory.keys().path().resolve("key.p12") + " from a copy instead";
            if (Files.exists(directory.frames().resolve(NodeFiles.FRAMES_MARKER))) {
                throw new IOException(directory.path()
                        + " contains the frames of the old key, which a new node would delete. Join in another"
                        + " directory. Keep this one until `venation store verify` finds all files" + ifLost);
            }
            if (context.invitation == null) {
                throw new IOException(directory.path() + NEW_KEY + ifLost);
            }
            directory.forgetInvitations();
        }
        final Founding founding;
        if (context.invitation == null || context.invitation.isForGuests()) {
            founding = requireNoOtherLedger(
                    directory, Founding.by(directory.keys().key().id().digest()));
            if (context.invitation != null) { // the guest is alone in a network of its own
                ask(context, List.of(), RequestConnection::work);
                directory.entry(context.invitation);
            }
            if (directory.lastAddress() != null) { // a node of another network has run here
                knowOnly(directory, List.of());
            }
        } else {
            founding = ask(
                    context,
                    List.of(Permission.MEMBER),
                    client -> requireNoOtherLedger(directory, join(client, context)));
            directory.forgetEntry();
            knowOnly(directory, List.of(inviter(context)));
        }
        final Path marker = directory.frames().resolve(NodeFiles.FRAMES_MARKER);
        if (Files.exists(marker)) { // its sweep is one of another ledger
            StoreFiles.PLAIN.replace(marker, ByteBuffer.allocate(0));
        }
        directory.joinedWith(context.invitation);
        directory.founding(founding); // last, so that a failed attempt can be repeated
        return founding;
    }

    private static boolean hasLostMembers(final NodeFiles directory) throws IOException {
        return directory.entry() == null && directory.overlayState() == null;
    }

    /** Lets a node return to its network with a new line, for example after the others have forgotten it. */
    private static void joinAgain(final NodeContext context, final Founding known) throws IOException {
        final NodeFiles directory = context.directory;
        final IOException refusal =
                new IOException(directory.path() + " contains a node that already belongs to a network. Start it"
                        + " without --join, or choose another directory for a new node");
        if (directory.entry() != null
                || context.invitation.isForGuests()
                || context.invitation.node().equals(directory.keys().key().id())) {
            throw refusal;
        }
        ask(context, List.of(Permission.MEMBER), client -> {
            if (!join(client, context).equals(known)) {
                throw new IOException(refusal.getMessage() + ". If "
                        + directory.path().resolve("network") + " is damaged, restore it from a copy");
            }
            return known;
        });
        final Message state = directory.overlayState();
        directory.overlayState(
                state == null
                        ? Overlay.stateOf(List.of(inviter(context)))
                        : Overlay.stateWith(state, inviter(context)));
        directory.joinedAgainWith(context.invitation);
    }

    private static Founding join(final RequestConnection client, final NodeContext context) throws IOException {
        return client.join(context.invitation.secret(), context.usesStore, context.ledgerTrust);
    }

    /** The node would take its old epochs and its provisional writes into the new network. */
    private static Founding requireNoOtherLedger(final NodeFiles directory, final Founding founding)
            throws IOException {
        if (directory.hasLedgerOfAnother(founding)) {
            throw new IOException(
                    directory.path() + " contains the ledger of another network. Choose another directory with --dir");
        }
        return founding;
    }

    private static Member inviter(final NodeContext context) {
        return Member.at(context.invitation.node().digest(), context.invitation.address());
    }

    /** Replaces the known members. Those of an earlier network must not become members of this one. */
    private static void knowOnly(final NodeFiles directory, final List<Member> members) throws IOException {
        final List<Digest> ids = members.stream().map(Member::node).toList();
        directory.keys().changeTrusted(nodes -> {
            TrustedNodes changed = nodes;
            for (final TrustedNode node : nodes.nodes()) {
                if (node.permissions().contains(Permission.MEMBER)
                        && !ids.contains(node.id().digest())) {
                    changed = withoutMember(changed, node);
                }
            }
            return changed;
        });
        directory.overlayState(Overlay.stateOf(members));
    }

    /** Keeps the name and the other permissions that a user has given to a node. */
    private static TrustedNodes withoutMember(final TrustedNodes nodes, final TrustedNode node) {
        final List<Permission> others = node.permissions().stream()
                .filter(permission -> !permission.equals(Permission.MEMBER))
                .toList();
        return others.isEmpty() && node.name().equals(node.id().name())
                ? nodes.without(node.name())
                : nodes.with(new TrustedNode(node.name(), node.id(), others, node.address()));
    }

    /** A request to the node that has made the join line. */
    private interface Request<T> {
        T run(RequestConnection client) throws IOException;
    }

    private static <T> T ask(final NodeContext context, final List<Permission> permissions, final Request<T> request)
            throws IOException {
        final NodeFiles directory = context.directory;
        final Invitation invitation = context.invitation;
        final InetAddress source = invitation.isForGuests() // nobody connects to a guest, so it can listen on loopback
                ? null
                : NodeContext.sourceAddress(context.listenAddress());
        final TrustedNode member = TrustedNode.unnamed(invitation.node(), permissions, invitation.address());
        if (directory.keys().trusted().isRefused(member.id())) {
            throw new IOException(
                    "the join line is from a node that was removed here. To trust it again: venation keys trust NAME "
                            + member.id() + directory.keys().option());
        }
        directory.keys().trustMembers(() -> List.of(member)); // only in memory, because the request can fail
        final String name = directory.entryName(invitation);
        final long startNs = System.nanoTime();
        while (true) {
            try (RequestConnection client =
                    new RequestConnection(source, invitation.address(), name, directory.keys())) {
                final T answer = request.run(client);
                directory.keys().changeTrusted(nodes -> nodes.find(member.id()) == null ? nodes.with(member) : nodes);
                return answer;
            } catch (final RequestConnection.UnreachableException e) { // the member may be starting too
                if (System.nanoTime() - startNs > JOIN_NS) {
                    throw e;
                }
            }
        }
    }
}
