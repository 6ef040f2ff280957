package io.venation.aeron.internal.path;

import io.venation.aeron.internal.socket.Destination;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * One UDP address of a peer. Until the peer has returned the token from there, the address can be forged. It then gets at most three
 * times the bytes of its probes (RFC 9000, section 8). Thread-safe.
 */
final class Route {
    private static final int AMPLIFICATION = 3;
    private static final int IPV4_HEADERS = 28;
    private static final int IPV6_HEADERS = 48;

    private final InetSocketAddress address;
    private final long token;
    private volatile Destination destination;
    private volatile boolean isValidated;
    private long creditBytes;

    Route(final InetSocketAddress address, final long token, final boolean isValidated) {
        this.address = address;
        destination = new Destination(address, null);
        this.token = token;
        this.isValidated = isValidated;
    }

    InetSocketAddress address() {
        return address;
    }

    Destination destination() {
        return destination;
    }

    /** Sends all further datagrams from the own address that the peer uses. Null changes nothing. For the driver's receiver. */
    void answerFrom(final InetAddress source) {
        if (source != null && !source.equals(destination.source()) && !source.isLinkLocalAddress()) {
            destination = new Destination(address, source);
        }
    }

    /** Returns the random number in the probes to this address. */
    long token() {
        return token;
    }

    /** Returns the bytes of the IP and UDP headers. */
    int headerLength() {
        return address.getAddress() instanceof Inet4Address ? IPV4_HEADERS : IPV6_HEADERS;
    }

    boolean isValidated() {
        return isValidated;
    }

    void validate() {
        isValidated = true;
    }

    synchronized void onReceived(final int length) {
        creditBytes += (long) AMPLIFICATION * length;
    }

    /** Returns whether a datagram may leave, and some bytes then remain for others. */
    boolean trySpend(final int length, final int reservedBytes) {
        return isValidated || spend(length, reservedBytes);
    }

    private synchronized boolean spend(final int length, final int reservedBytes) {
        if (creditBytes < length + reservedBytes) {
            return false;
        }
        creditBytes -= length;
        return true;
    }
}
