package io.venation.aeron.internal.path;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.driver.Configuration;
import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.internal.CallGate;
import io.venation.security.internal.DatagramCipher;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.slf4j.LoggerFactory;

/** Contains the paths of one embedded driver. Sessions find it through their client. Thread-safe, except as the methods state. */
public final class NetworkPaths implements AutoCloseable {
    /** Parameter of a publication's channel: the id of its path. Other drivers ignore it. */
    public static final String PATH_PARAMETER = "venation-path";
    /** Parameter of a publication's channel: its MTU is only a default, so a datagram may grow to that of the path. */
    public static final String GROWTH_PARAMETER = "venation-grow";
    /** Parameter of a subscription's channel: its tag only lets it share the socket of a path. */
    public static final String SHARED_PARAMETER = "venation-shared";

    /** No answer of Aeron is longer. */
    public static final int ANSWER_LIMIT = 256;

    private static final int ANSWERS_CAPACITY = 256 * 1024;
    /** By the directory of the driver. */
    private static final Map<String, NetworkPaths> DRIVERS = new ConcurrentHashMap<>();

    private final String directory;
    private final NanoClock clock;
    private final Runnable wake;
    /** By the id of the counter that has the status of the channel. */
    private final Map<Integer, PathSocket> sockets = new ConcurrentHashMap<>();

    private final LocalUsers localUsers = new LocalUsers(
            Boolean.getBoolean(LocalUsers.OPEN_PROPERTY),
            LocalUsers.REMEDY,
            LoggerFactory.getLogger(LocalUsers.class)::warn);

    /** Lets a socket wait until no path uses its memory. */
    private final Object turn = new Object();

    private volatile NetworkPath[] paths = {};
    /** Carries the answers to publications from the driver's receiver to its sender. The type is the id of the path. */
    private volatile RingBuffer answers;

    private final CallGate gate = new CallGate(() -> Tunnel.free(answers));

    /**
     * Creates the paths of a driver.
     *
     * @param wake ends the sleep of the driver.
     */
    public NetworkPaths(final String directory, final NanoClock clock, final Runnable wake) {
        this.directory = directory;
        this.clock = clock;
        this.wake = wake;
    }

    /** Returns a channel whose datagrams may grow to the MTU of their path, unless the user has chosen an MTU or the peer is on loopback. */
    public static String growing(final String channel, final int chosenMtu, final InetAddress remote) {
        return chosenMtu != 0 || remote.isLoopbackAddress() ? channel : channel + "|" + GROWTH_PARAMETER + "=true";
    }

    /** Lets sessions find these paths. The driver must call {@link #onReceiverTurn} and {@link #pollAnswers}. */
    public void publish() {
        DRIVERS.put(directory, this);
    }

    /** Returns the paths of a client's driver, or null if that driver has none. */
    public static NetworkPaths of(final Aeron aeron) {
        return DRIVERS.get(aeron.context().aeronDirectoryName());
    }

    /** Returns the users of this machine with whom the driver exchanges datagrams without keys. */
    public LocalUsers localUsers() {
        return localUsers;
    }

    /**
     * Adds the socket of a receiving endpoint.
     *
     * @param cipher        null if the socket is not encrypted.
     * @param subscriptions processes a datagram that has arrived over TCP.
     */
    public PathSocket add(
            final int statusId,
            final DatagramChannel channel,
            final DatagramCipher cipher,
            final BiConsumer<ByteBuffer, InetSocketAddress> subscriptions) {
        final PathSocket socket = new PathSocket(this, statusId, channel, cipher, subscriptions);
        sockets.put(statusId, socket);
        return socket;
    }

    void remove(final int statusId, final PathSocket socket) {
        synchronized (turn) {
            sockets.remove(statusId, socket);
        }
    }

    /** Lets a path with keys use the socket of a subscription. Returns false if that has no single socket. */
    public boolean attach(final NetworkPath path, final Subscription subscription) {
        final PathSocket socket = sockets.get(subscription.channelStatusId());
        if (socket != null) {
            path.attach(socket);
        }
        return socket != null;
    }

    /** Returns the path without keys from the socket of a subscription to a server, or null. The caller releases it. */
    public NetworkPath connect(final Subscription subscription, final InetSocketAddress server) {
        final PathSocket socket = sockets.get(subscription.channelStatusId());
        if (socket == null) {
            return null;
        }
        final NetworkPath known = socket.path(server);
        return known != null && known.retain() ? known : addOpen(socket, server, true);
    }

    /** Lets clients without keys begin paths at the socket of a subscription. */
    public void listen(final Subscription subscription) {
        final PathSocket socket = sockets.get(subscription.channelStatusId());
        if (socket != null) {
            socket.acceptStrangers();
        }
    }

    /** Returns the path without keys on which an image arrives, or null if its client has sent no probe. The caller releases it. */
    public NetworkPath accept(final Image image) {
        final PathSocket socket = sockets.get(image.subscription().channelStatusId());
        if (socket != null) {
            for (final NetworkPath path : socket.paths()) {
                if (Configuration.sourceIdentity(path.openAddress()).equals(image.sourceIdentity()) && path.retain()) {
                    return path;
                }
            }
        }
        return null;
    }

    NetworkPath addOpen(final PathSocket socket, final InetSocketAddress address, final boolean isClient) {
        final NetworkPath path = NetworkPath.withoutKeys(address, isClient);
        path.attach(socket);
        return path;
    }

    /** Returns a path, or null if it has ended. */
    public NetworkPath find(final int id) {
        for (final NetworkPath path : paths) {
            if (path.id() == id) {
                return path;
            }
        }
        return null;
    }

    synchronized void add(final NetworkPath path) {
        paths = ArrayUtil.add(ArrayUtil.remove(paths, path), path);
    }

    synchronized void remove(final NetworkPath path) {
        paths = ArrayUtil.remove(paths, path);
    }

    /** Sends the probes that are due, and reads the tunnels. Returns the work done. For the driver's receiver. */
    public int onReceiverTurn() {
        final NetworkPath[] current = paths;
        if (current.length == 0) {
            return 0;
        }
        final long nowNs = clock.nanoTime();
        int work = 0;
        synchronized (turn) {
            for (final NetworkPath path : current) {
                work += path.onTurn(nowNs);
            }
        }
        return work;
    }

    /** Passes an answer to the driver's sender, or drops it if too many wait. For the driver's receiver. */
    void addAnswer(final int pathId, final DirectBuffer answer, final int length) {
        if (!gate.enter()) {
            return;
        }
        try {
            if (answers == null) {
                answers = Tunnel.newRing(ANSWERS_CAPACITY);
            }
            answers.write(pathId, answer, 0, Math.min(length, ANSWER_LIMIT));
        } finally {
            gate.leave();
        }
    }

    /** Reads the answers to publications, whose type is the id of their path. Returns their number. For the driver's sender. */
    public int pollAnswers(final MessageHandler handler) {
        if (answers == null || !gate.enter()) {
            return 0;
        }
        try {
            return Tunnel.read(answers, handler);
        } finally {
            gate.leave();
        }
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    void wake() {
        wake.run();
    }

    /** Ends all paths. Call this method after the driver has ended. */
    @Override
    public void close() {
        DRIVERS.remove(directory, this);
        for (final NetworkPath path : paths) {
            path.close();
        }
        gate.close();
    }
}
