package io.venation.nativehash.internal;

/** Calls socket functions of 64-bit Linux that the JDK lacks. Check {@code NativeLibrary.isAvailable()} first. Any thread. */
public final class Sockets {
    private Sockets() {}

    /**
     * Calls {@code recvmmsg}, which does not wait.
     *
     * @param headers address of {@code count} times {@code struct mmsghdr}.
     * @return the number of filled headers, or -1 if it has received nothing.
     */
    public static native int receive(int descriptor, long headers, int count);

    /**
     * Sends a datagram from one of the addresses of this machine, and does not wait. Each address is two words with the 16 bytes of IPv6, in
     * the order of memory. An address of IPv4 is mapped.
     *
     * @param isIpv6 the family of the socket.
     * @return the length; 0 if the socket is full; or the negative {@code errno}.
     */
    public static native int send(
            int descriptor,
            boolean isIpv6,
            long data,
            int length,
            long toFirst,
            long toSecond,
            int port,
            long fromFirst,
            long fromSecond);
}
