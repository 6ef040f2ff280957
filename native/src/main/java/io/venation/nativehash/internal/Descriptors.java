package io.venation.nativehash.internal;

/** Does with files what the JDK cannot do. Check {@code NativeLibrary.isAvailable()} first. Any thread. */
public final class Descriptors {
    public static final int SHARED = 0;
    public static final int EXCLUSIVE = 1;
    public static final int UNLOCKED = 2;

    private Descriptors() {}

    /**
     * Sets the lock of some bytes of a file to one of the three kinds. A length of 0 has no end.
     *
     * @return 1 if it is set, 0 if another holder prevents it, or -1 if the file system cannot do it.
     */
    public static native int lock(int descriptor, int kind, boolean waits, long offset, long length);

    /**
     * Writes the inode and the length of a file to an address, as two longs. It does not request the times. If they are requested, Linux
     * updates them at the next write, and the next fsync can then have to write the inode.
     *
     * @param path address of the name, which ends with a zero.
     * @return false if there is no such file, or the system cannot do that.
     */
    public static native boolean identify(long path, long target);
}
