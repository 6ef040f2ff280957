package io.venation.nativehash.internal;

/**
 * Computes parity with vector instructions. A loop in Java reaches that speed only seconds after the start of a process. Check {@code
 * NativeLibrary.isAvailable()} first. <b>The caller checks the addresses.</b> Any thread.
 */
public final class Xor {
    private Xor() {}

    /** Combines bytes of a source into a target. They must not overlap. */
    public static native void into(long target, long source, int length);
}
