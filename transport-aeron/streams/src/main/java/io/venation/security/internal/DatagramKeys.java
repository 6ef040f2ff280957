package io.venation.security.internal;

import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Contains the keys of a media driver. Any thread can change them while the driver runs.
 *
 * <p>For each TLS handshake with a peer, call {@link #accept}, send its result to the peer, receive the peer's, and
 * call {@link #sendUnder}. From then on, datagrams leave under the new keys. Those under the keys of the last handshake
 * are accepted until the next one.
 */
public final class DatagramKeys {
    private static final long KEY_LIFE_NS = TimeUnit.HOURS.toNanos(1);

    private final long keyLifeNs;
    private final boolean isForNodes;
    private final Map<Integer, DatagramPeer> peers = new HashMap<>();
    /** The peers to which this process can send, by node. If a node has several, see {@link #prefer}. */
    private final Map<String, DatagramPeer> nodes = new ConcurrentHashMap<>();

    private int lastPeerId;
    private int lastNumber;

    /** The keys by number. A change replaces the map, because the driver's threads read it. */
    private volatile Int2ObjectHashMap<ReceiveKey> receiveKeys = new Int2ObjectHashMap<>();

    /** Creates an object without keys. Each key serves for an hour, then the next one is derived from it. */
    public DatagramKeys() {
        this(KEY_LIFE_NS);
    }

    /**
     * Creates an object without keys.
     *
     * @param keyLifeNs time after which the next key of a chain applies.
     */
    public DatagramKeys(final long keyLifeNs) {
        this(keyLifeNs, false);
    }

    private DatagramKeys(final long keyLifeNs, final boolean isForNodes) {
        AesGcm.checkProperty();
        this.keyLifeNs = keyLifeNs;
        this.isForNodes = isForNodes;
    }

    /**
     * Creates an object for the streams between the nodes of a network. Such a stream belongs to a node. It continues when
     * another connection to the node replaces the last one.
     *
     * @return an object without keys.
     */
    public static DatagramKeys ofNodes() {
        return new DatagramKeys(KEY_LIFE_NS, true);
    }

    /**
     * Adds a peer without keys. Datagrams to it are dropped until {@link #sendUnder}.
     *
     * @param isServer whether the peer has accepted the connection, so this process is its client.
     * @return the peer, for channels to it.
     */
    public synchronized DatagramPeer add(final boolean isServer) {
        final DatagramPeer peer = new DatagramPeer(++lastPeerId, isServer, isForNodes);
        peers.put(peer.id(), peer);
        return peer;
    }

    /**
     * Returns a peer.
     *
     * @param id from {@link DatagramPeer#id}.
     * @return null if there is none.
     */
    public synchronized DatagramPeer peer(final int id) {
        return peers.get(id);
    }

    /**
     * Returns the peer to which datagrams for a node go.
     *
     * @param node {@link ConnectionKeys#peer()} of its last handshake.
     * @return null if there is none.
     */
    public DatagramPeer peer(final String node) {
        return nodes.get(node);
    }

    /**
     * Returns the peer for the answers to a stream. Between nodes, a stream outlives the connection under whose keys it has begun.
     *
     * @param first the peer that began the stream, or null.
     * @return null if there is none.
     */
    DatagramPeer current(final DatagramPeer first) {
        return isForNodes && first != null ? nodes.get(first.node()) : first;
    }

    /**
     * Lets this process send datagrams to itself.
     *
     * @param node name of this node.
     */
    public synchronized void addSelf(final String node) {
        final SecureRandom random = new SecureRandom();
        final Map<Integer, byte[]> secrets = new HashMap<>();
        final ConnectionKeys keys = new ConnectionKeys() {
            @Override
            public byte[] key(final boolean isFromClient, final int keyNumber) {
                return secrets.computeIfAbsent(keyNumber, ignored -> {
                    final byte[] secret = new byte[DatagramLayout.KEY_LENGTH];
                    random.nextBytes(secret);
                    return secret;
                });
            }

            @Override
            public String peer() {
                return node;
            }
        };
        final DatagramPeer self = add(true);
        sendUnder(self, keys, accept(self, keys));
    }

    /**
     * Accepts datagrams that a peer sends under the keys of a new handshake.
     *
     * @param peer from {@link #add}.
     * @param keys of the handshake.
     * @return the numbers to send to the peer.
     * @throws IllegalArgumentException if the handshake is with another node than the last one of this peer.
     * @throws IllegalStateException    if the peer was removed.
     */
    public synchronized KeyNumbers accept(final DatagramPeer peer, final ConnectionKeys keys) {
        requirePresent(peer);
        if (peer.node() != null && !peer.node().equals(keys.peer())) {
            throw new IllegalArgumentException("peer=" + keys.peer() + ": must be " + peer.node());
        }
        peer.node(keys.peer());
        final Int2ObjectHashMap<ReceiveKey> changed = new Int2ObjectHashMap<>(receiveKeys);
        remove(peer.next, changed);
        final KeyNumbers numbers = new KeyNumbers(nextNumber(changed), nextNumber(changed));
        final boolean isFromClient = !peer.isServer();
        changed.put(numbers.sender(), new ReceiveKey(peer, false, keys.key(isFromClient, numbers.sender())));
        changed.put(numbers.receiver(), new ReceiveKey(peer, true, keys.key(isFromClient, numbers.receiver())));
        peer.next = numbers;
        peer.handshake = keys;
        receiveKeys = changed;
        return numbers;
    }

    private int nextNumber(final Int2ObjectHashMap<ReceiveKey> used) {
        do {
            lastNumber++;
        } while (used.containsKey(lastNumber));
        return lastNumber;
    }

    /**
     * Sends to a peer under the keys of a handshake. The peer must have accepted them.
     *
     * @param peer    from {@link #add}.
     * @param keys    of the handshake, as in the last call of {@link #accept}.
     * @param numbers that the peer has sent.
     * @throws IllegalStateException if the peer was removed, or the keys are not those of the last {@link #accept}.
     *     Calling this method twice would use the same nonces twice.
     */
    public synchronized void sendUnder(final DatagramPeer peer, final ConnectionKeys keys, final KeyNumbers numbers) {
        requirePresent(peer);
        if (peer.handshake != keys) {
            throw new IllegalStateException("these keys are already in use, or not accepted");
        }
        final boolean isFromClient = peer.isServer();
        peer.sendUnder(
                new SendKey(numbers.sender(), keys.key(isFromClient, numbers.sender()), keyLifeNs),
                new SendKey(numbers.receiver(), keys.key(isFromClient, numbers.receiver()), keyLifeNs));
        final Int2ObjectHashMap<ReceiveKey> changed = new Int2ObjectHashMap<>(receiveKeys);
        remove(peer.previous, changed);
        receiveKeys = changed;
        peer.previous = peer.current;
        peer.current = peer.next;
        peer.next = null;
        peer.handshake = null;
        nodes.put(peer.node(), peer);
    }

    /**
     * Sends the datagrams for a node under the keys of this peer, until another peer of the node connects or is preferred. The
     * other node can have dropped the keys of a closed connection.
     *
     * @param peer from {@link #add}. If it has no keys, nothing changes.
     */
    public void prefer(final DatagramPeer peer) {
        if (peer.sendKey(true) != null && nodes.get(peer.node()) != peer) {
            synchronized (this) {
                if (peer.sendKey(true) != null) { // it was not removed in the meantime
                    nodes.put(peer.node(), peer);
                }
            }
        }
    }

    /**
     * Removes a peer and its keys. From now on, datagrams from and to it are dropped.
     *
     * @param peer from {@link #add}.
     */
    public synchronized void remove(final DatagramPeer peer) {
        peers.remove(peer.id());
        peer.sendUnder(null, null);
        if (peer.node() != null && nodes.remove(peer.node(), peer)) {
            for (final DatagramPeer other : peers.values()) {
                if (other.sendKey(true) != null && peer.node().equals(other.node())) {
                    nodes.put(other.node(), other);
                }
            }
        }
        final Int2ObjectHashMap<ReceiveKey> changed = new Int2ObjectHashMap<>(receiveKeys);
        remove(peer.previous, changed);
        remove(peer.current, changed);
        remove(peer.next, changed);
        receiveKeys = changed;
        peer.handshake = null;
    }

    /**
     * Removes all peers that run as a node.
     *
     * @param node {@link DatagramPeer#node()} of the peers.
     */
    public synchronized void remove(final String node) {
        for (final DatagramPeer peer : List.copyOf(peers.values())) {
            if (node.equals(peer.node())) {
                remove(peer);
            }
        }
    }

    private static void remove(final KeyNumbers numbers, final Int2ObjectHashMap<ReceiveKey> keys) {
        if (numbers != null) {
            keys.remove(numbers.sender());
            keys.remove(numbers.receiver());
        }
    }

    private void requirePresent(final DatagramPeer peer) {
        if (peers.get(peer.id()) != peer) {
            throw new IllegalStateException("peer " + peer.id() + " was removed");
        }
    }

    /** Returns the key with a number, or null. Called by the driver's threads. */
    ReceiveKey receiveKey(final int number) {
        return receiveKeys.get(number);
    }
}
