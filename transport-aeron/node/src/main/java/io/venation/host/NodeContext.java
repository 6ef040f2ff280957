package io.venation.host;

import io.venation.cam.ShardMap;
import io.venation.guest.internal.ProofOfWork;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.ledger.Epoch;
import io.venation.ledger.StateMachine;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import io.venation.security.internal.HostAddresses;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.ErrorHandler;

/** Contains the settings of a {@link VenationNode}. One thread, until the node is launched. */
public final class NodeContext {
    /** The address at which a node listens by default. */
    public static final String DEFAULT_ADDRESS = "127.0.0.1:40920";

    final NodeFiles directory;
    String listen = DEFAULT_ADDRESS;
    String address;
    String zone = "";
    Invitation invitation;
    Consumer<Broadcast> onBroadcast = broadcast -> {};
    Function<NodeStatus, String> statusFormat = NodeStatus::toString;
    Function<RootedStore, StateMachine> applications;
    boolean choosesLedgerMembers = true;
    Epoch.Trust ledgerTrust = Epoch.Trust.MEMBERS;
    boolean usesLedger;
    boolean usesStore;
    boolean admitsGuests;
    int proofBits = ProofOfWork.ZERO_BITS;
    long graceMs = TimeUnit.MINUTES.toMillis(10);
    OptionalInt copies = OptionalInt.empty();
    long connectMs = 20_000;
    ErrorHandler errors = error -> System.getLogger("io.venation.host").log(System.Logger.Level.WARNING, "", error);

    /**
     * A message that a node has received.
     *
     * @param origin node that has sent it.
     * @param id     of the message.
     * @param data   up to 12,288 bytes.
     */
    public record Broadcast(Digest origin, Digest id, byte[] data) {}

    /**
     * Creates the settings of a node with default values.
     *
     * @param directory contains what the node must remember.
     */
    public NodeContext(final NodeDirectory directory) {
        this.directory = directory.files();
    }

    /**
     * Sets the address at which the node listens.
     *
     * @param hostPort {@code HOST:PORT}; port 0 lets the system choose one.
     * @return this.
     */
    public NodeContext listen(final String hostPort) {
        listen = hostPort;
        return this;
    }

    /** Returns the address at which the node listens. */
    InetSocketAddress listenAddress() throws IOException {
        final InetSocketAddress address = HostAddresses.parse(listen);
        return new InetSocketAddress(InetAddress.getByName(address.getHostString()), address.getPort());
    }

    /**
     * Returns the address from which the node connects to others, or null for any. It is the one at which the node listens, so
     * firewalls can allow it.
     */
    static InetAddress sourceAddress(final InetSocketAddress listen) {
        return listen.getAddress().isAnyLocalAddress() ? null : listen.getAddress();
    }

    /**
     * Sets the address at which other nodes reach this one, if it differs from that of {@link #listen}.
     *
     * @param hostPort {@code HOST:PORT}.
     * @return this.
     */
    public NodeContext address(final String hostPort) {
        address = hostPort;
        return this;
    }

    /**
     * Sets the place of the node.
     *
     * @param name of the place that it shares with others, for example a data centre: up to {@link Member#ZONE_LIMIT}
     *             printable ASCII characters.
     * @return this.
     */
    public NodeContext zone(final String name) {
        zone = name;
        return this;
    }

    /**
     * Lets the node join a network. Without an invitation, a new node founds one. At a restart, the node ignores the
     * invitation with which it has joined, and refuses all others.
     *
     * @param joinLine of a member.
     * @return this.
     */
    public NodeContext invitation(final Invitation joinLine) {
        invitation = joinLine;
        return this;
    }

    /**
     * Sets the receiver of all messages that nodes broadcast, those of this node included.
     *
     * @param listener called on the thread of the node. It must not block.
     * @return this.
     */
    public NodeContext onBroadcast(final Consumer<Broadcast> listener) {
        onBroadcast = listener;
        return this;
    }

    /**
     * Sets the format in which {@link NodeClient#status} returns the status. {@code venation node status} reads only that of
     * {@code venation node start}.
     *
     * @param format returns a text.
     * @return this.
     */
    public NodeContext statusFormat(final Function<NodeStatus, String> format) {
        statusFormat = format;
        return this;
    }

    /**
     * Lets the node use the ledger of the network (this needs the library {@code io.aeron:aeron-cluster}), copy its state, and keep it if it is a member of the ledger. The node then also uses the
     * UDP port with the number of its TCP port, and the next four. {@link VenationNode#ledger} returns the ledger.
     *
     * @param applications creates a state machine with an empty state, which it writes to a store. All nodes need the same
     *                     one, for example {@link io.venation.ledger.OrderedMap}.
     * @return this.
     */
    public NodeContext ledger(final Function<RootedStore, StateMachine> applications) {
        this.applications = applications;
        return this;
    }

    /**
     * Does the same with the state machine of {@code venation node start}: a {@link io.venation.cam.internal.StoreLedger}, which contains the map of
     * the users and the places of the stored frames. The node then also runs the named ledgers, see {@link VenationNode#createLedger}.
     *
     * @return this.
     */
    public NodeContext ledger() {
        usesLedger = true;
        return this;
    }

    /**
     * Lets the node use the store of the network, and keep frames of others on its disk. {@link VenationNode#cam} returns the store.
     * Includes {@link #ledger()}.
     *
     * @return this.
     */
    public NodeContext store() {
        usesStore = true;
        return ledger();
    }

    /**
     * Admits strangers without an invitation as guests of this node. Each day, they must show a new proof of work. They may read the ledger and
     * the store. Needs {@link #ledger()} or {@link #store()}.
     *
     * @return this.
     */
    public NodeContext admitGuests() {
        admitsGuests = true;
        return this;
    }

    /** Changes the work of guests. For tests. */
    NodeContext proofBits(final int zeroBits) {
        proofBits = zeroBits;
        return this;
    }

    /** Changes how long a node waits after its start for the other holders of a frame. For tests. */
    NodeContext connect(final long durationMs) {
        connectMs = durationMs;
        return this;
    }

    /**
     * Sets how long a node may be gone before others replace it. If it returns earlier, it receives only the frames that it has missed. Use
     * the same at all nodes.
     *
     * @param durationMs 10 minutes by default.
     * @return this.
     */
    public NodeContext grace(final long durationMs) {
        graceMs = durationMs;
        return this;
    }

    /**
     * Sets how many nodes should store each frame. The ledger remembers this for the whole network, so one node is enough. The network
     * can add copies at any time, but it cannot drop existing ones.
     *
     * @param count 1 to {@value ShardMap#COPY_LIMIT}. A new network has 3.
     * @return this.
     */
    public NodeContext copies(final int count) {
        if (count < 1 || count > ShardMap.COPY_LIMIT) {
            throw new IllegalArgumentException("copies=" + count + ": must be from 1 to " + ShardMap.COPY_LIMIT);
        }
        copies = OptionalInt.of(count);
        return this;
    }

    /**
     * Lets the node replace the members of the ledger when it leads them. As soon as three nodes with a ledger run, three keep
     * it, in different zones if possible. Another node replaces a member that has been gone for ten minutes. This is the
     * default. Use the same setting at all nodes.
     *
     * @return this.
     */
    public NodeContext chooseLedgerMembers() {
        choosesLedgerMembers = true;
        return this;
    }

    /**
     * Lets only {@link ClusterLedger#replaceMembers} change the members. Until that call, each command is only on the founder's disk.
     *
     * @return this.
     */
    public NodeContext manualLedgerMembers() {
        choosesLedgerMembers = false;
        return this;
    }

    /**
     * Sets whom the members that {@link #chooseLedgerMembers} finds trust. With {@link Epoch.Trust#NOBODY}, the founder keeps the ledger
     * alone until four nodes with a ledger run. From then on, these four agree although one of them may lie. Another node replaces a member
     * that has lied, or has been gone for ten minutes. Each other change needs {@link ClusterLedger#replaceMembers} at three members.
     *
     * @param trust {@link Epoch.Trust#MEMBERS} by default.
     * @return this.
     */
    public NodeContext ledgerTrust(final Epoch.Trust trust) {
        ledgerTrust = trust;
        return this;
    }

    /**
     * Sets the receiver of errors after which the node continues, for example a full disk.
     *
     * @param handler called on any thread.
     * @return this.
     */
    public NodeContext onError(final ErrorHandler handler) {
        errors = handler;
        return this;
    }
}
