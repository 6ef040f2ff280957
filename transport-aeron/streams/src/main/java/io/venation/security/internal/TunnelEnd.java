package io.venation.security.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.agrona.DirectBuffer;

/** A handler of a TLS connection that negotiates a network path, and can carry its datagrams. Threads of the connection call it. */
public interface TunnelEnd {
    /** Feature: all datagrams use one socket of each end. The end answers probes, and joins pieces. */
    int PATH = 1;
    /** Feature: the datagrams of sessions may travel over the TLS connection. */
    int TCP_ALLOWED = 2;
    /** Feature: they must do that. */
    int TCP_FORCED = 4;

    /** Sends datagrams over one TLS connection. */
    @FunctionalInterface
    interface Output {
        /** The first datagram of a message is at this offset, after the length and the header. */
        int OFFSET = 10;
        /** Most bytes of a message with its length. */
        int LIMIT = 65_537;

        /** Completes a message that has datagrams from {@link #OFFSET} to its end, and sends it. Waits if the other end is slow. */
        void send(byte[] message, int end) throws IOException;
    }

    /** Returns the features of this end, for its greeting. */
    int features();

    /** Receives the features of the other end, and its TCP address, before this end sends datagrams. */
    void onFeatures(int features, InetSocketAddress address);

    /** Receives the output of a new connection, when this end has keys for sending. */
    void onTunnel(Output output);

    /**
     * Receives datagrams, each after its length as a uint16. Can wait.
     *
     * @throws IOException if they are malformed.
     */
    void onDatagrams(DirectBuffer message, int offset, int length) throws IOException;

    /** Reports to a client that the other end has closed the connection and accepts no new one, as after a kill. */
    default void onClosedByPeer(final long nowNs) {}

    /** Returns whether the streams of at least one end use the connection. */
    boolean carriesStreams();

    /** Answers a client that asks whether it may use this server. */
    void onAccessRequest() throws IOException;

    /** Receives that answer, from its header at offset 0. */
    void onAccessReply(DirectBuffer message, int length) throws IOException;
}
