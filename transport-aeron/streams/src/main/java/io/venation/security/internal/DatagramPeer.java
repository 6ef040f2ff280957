package io.venation.security.internal;

/**
 * Identifies a process at the other end of a connection, and contains the keys under which this process sends to it.
 * {@link DatagramKeys} creates and changes it. Thread-safe.
 */
public final class DatagramPeer {
    private final int id;
    private final boolean isServer;
    private final boolean isForNodes;
    private volatile String node;

    /** The driver's sender and its receiver each use one key. */
    private volatile SendKey senderKey;

    private volatile SendKey receiverKey;

    /** Numbers for receiving: of the handshake whose keys this process sends under, of the one before, and of the next. */
    KeyNumbers current;

    KeyNumbers previous;
    KeyNumbers next;

    /** The next handshake until it is complete, otherwise null, because all later keys follow from its secret. */
    ConnectionKeys handshake;

    DatagramPeer(final int id, final boolean isServer, final boolean isForNodes) {
        this.id = id;
        this.isServer = isServer;
        this.isForNodes = isForNodes;
    }

    /**
     * Returns the id that a channel contains.
     *
     * @return unique in its {@link DatagramKeys}.
     */
    public int id() {
        return id;
    }

    /**
     * Returns the node that the peer runs as.
     *
     * @return {@link ConnectionKeys#peer()} of its handshakes, or null before the first one.
     */
    public String node() {
        return node;
    }

    /**
     * Returns whether the streams of this peer are also those of another one.
     *
     * @param other a peer, or null.
     * @return true if it is the same peer, or if both run as the same node and have keys of {@link DatagramKeys#ofNodes}.
     */
    public boolean sharesStreams(final DatagramPeer other) {
        return this == other || isForNodes && other != null && other.isForNodes && node.equals(other.node);
    }

    void node(final String value) {
        node = value;
    }

    /** Returns whether the peer has accepted the connection, so this process is its client. */
    boolean isServer() {
        return isServer;
    }

    /** Returns the key of the sending or the receiving endpoints, or null if this process may not send. */
    SendKey sendKey(final boolean isSender) {
        return isSender ? senderKey : receiverKey;
    }

    void sendUnder(final SendKey forSender, final SendKey forReceiver) {
        senderKey = forSender;
        receiverKey = forReceiver;
    }
}
