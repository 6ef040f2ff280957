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

    /** Returns the inode of the file whose name is at an address and ends with a zero, or 0. The JDK would allocate for that. */
    public static native long inode(long path);
}
