package io.venation.aeron.internal.socket;

import io.venation.aeron.internal.socket.SocketOwners.Transport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Decides which users of this machine a driver or a listener serves without keys and logins: its own user and root, or all if it is open.
 * The owner of the peer's socket counts. Any thread.
 *
 * <p>Servers admit root, so a client of root must accept their answers. It trusts the first owner that it finds at the port of its server.
 * A driver that also listens makes no such exception.
 */
public final class LocalUsers {
    /** The system property that opens a driver. */
    public static final String OPEN_PROPERTY = "venation.open";

    /** For the sockets of a driver. */
    public static final String REMEDY = "Give --keys DIR or --open to both ends. In Java, use keys or set isOpen";

    private static final int ROOT = 0;
    /** One account can have thousands of subordinate ids. */
    private static final int REPORT_LIMIT = 100;

    private final String remedy;
    private final Consumer<String> log;
    private final Set<Integer> reported = ConcurrentHashMap.newKeySet();
    private final Map<InetSocketAddress, Integer> serversOfRoot = new ConcurrentHashMap<>();

    /** Null for those of the system, which load only if a peer needs them. */
    private volatile SocketOwners owners;

    private volatile boolean isOpen;
    private volatile boolean listens;

    /**
     * Creates the rule for one driver or listener.
     *
     * @param remedy ends each refusal.
     * @param log    receives the first refusal of each user.
     */
    public LocalUsers(final boolean isOpen, final String remedy, final Consumer<String> log) {
        this.isOpen = isOpen;
        this.remedy = remedy;
        this.log = log;
    }

    public boolean isOpen() {
        return isOpen;
    }

    public void isOpen(final boolean value) {
        isOpen = value;
    }

    /** Replaces the system, for a test. Call this method before the first peer arrives. */
    public void owners(final SocketOwners value) {
        owners = value;
    }

    private SocketOwners owners() {
        return owners == null ? SocketDiag.INSTANCE : owners;
    }

    /** Notes that the driver has a server or is that of a plane. */
    public void onListener() {
        listens = true;
    }

    /** Checks the client of a TCP connection. Returns the reason and the remedy if it is refused, otherwise null. */
    public String refusalOfClient(final InetSocketAddress local, final InetSocketAddress client) {
        if (isOpen) {
            return null;
        }
        final int user = owners().lookup(Transport.TCP, local, client).getAsInt();
        if (admits(user)) {
            return null;
        }
        report(client, user);
        return refusal(client, user);
    }

    /**
     * Checks the UDP port of a server, so that a client need not wait for a timeout.
     *
     * @return the reason and the remedy if the port belongs to another user, otherwise null.
     */
    public String refusalOfServer(final InetSocketAddress server) {
        final int user = ownerOf(server);
        if (user == SocketOwners.NONE || user == owners().self()) {
            return null;
        }
        if (!isOpen && !listens && owners().self() == ROOT) {
            serversOfRoot.putIfAbsent(server, user);
        }
        return isOpen || Integer.valueOf(user).equals(serversOfRoot.get(server)) ? null : refusal(server, user);
    }

    /** Returns why a server on loopback may be silent, as the end of a list of causes. It is empty if users play no part. */
    public String doubtAbout(final InetSocketAddress server) {
        final int user = ownerOf(server);
        if (user == SocketOwners.NONE) {
            return isOpen ? "" : "its port is forwarded, which needs --keys or --open at both ends, or ";
        }
        return user == owners().self() ? "" : "it serves only its own user " + name(user) + " without --open, or ";
    }

    private int ownerOf(final InetSocketAddress server) {
        return udp(new InetSocketAddress(server.getAddress(), 0), server).getAsInt();
    }

    IntSupplier udp(final InetSocketAddress local, final InetSocketAddress peer) {
        return owners().lookup(Transport.UDP, local, peer);
    }

    boolean admits(final int user) {
        return user == ROOT || user == owners().self() || (!listens && serversOfRoot.containsValue(user));
    }

    void report(final InetSocketAddress peer, final int user) {
        if (reported.size() < REPORT_LIMIT && reported.add(user)) {
            log.accept("refused a peer: " + refusal(peer, user));
        }
    }

    private String refusal(final InetSocketAddress peer, final int user) {
        final InetAddress host = peer.getAddress();
        return "port " + peer.getPort() + " of " + host.getHostAddress()
                + (user == SocketOwners.NONE
                        ? " has no owner that this system shows, as after forwarding from a container. "
                        : " belongs to user " + name(user) + ", not to user " + name(owners().self()) + ". ")
                + remedy;
    }

    private static String name(final int user) {
        return Integer.toUnsignedString(user);
    }
}
