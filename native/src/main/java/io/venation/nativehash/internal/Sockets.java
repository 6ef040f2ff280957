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
}
