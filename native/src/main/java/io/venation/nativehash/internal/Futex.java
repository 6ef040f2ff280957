package io.venation.nativehash.internal;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;

/**
 * Sleeps until a thread of any process changes one of some words in a mapped file, and calls {@link #wake}. A word has 32 bits. The
 * system checks each address, so a wrong one does no harm.
 *
 * <p>One thread for each object. Allocates nothing after construction.
 */
public final class Futex {
    /** The largest number of words for one thread. */
    public static final int WORD_LIMIT = 128;

    /** Longs of {@code struct futex_word} in futex.h. */
    private static final long WORD_LONGS = 3;

    private final MemorySegment words;
    private final int count;

    /** Creates a futex for the words at 1..{@value #WORD_LIMIT} addresses. */
    public Futex(final long... addresses) {
        count = addresses.length;
        if (count < 1 || count > WORD_LIMIT) {
            throw new IllegalArgumentException("count=" + count + ": must be 1.." + WORD_LIMIT);
        }
        words = Arena.ofAuto().allocate(ValueLayout.JAVA_LONG, WORD_LONGS * count);
        for (int i = 0; i < count; i++) {
            words.setAtIndex(ValueLayout.JAVA_LONG, WORD_LONGS * i + 1, addresses[i]);
        }
    }

    /** Sets the value that the caller has last read from a word. */
    public void expect(final int index, final int value) {
        words.setAtIndex(ValueLayout.JAVA_LONG, WORD_LONGS * index, value);
    }

    /**
     * Sleeps until a word is woken or the time is over. Returns at once if a word differs from its expected value. An interrupt does not
     * end the sleep.
     *
     * @return false if this system cannot do that. It needs the native library, and Linux 5.16 for more than one word.
     */
    public boolean await(final long timeoutNs) {
        try {
            return NativeLibrary.isAvailable() && awaitWords(words.address(), count, timeoutNs);
        } finally {
            Reference.reachabilityFence(words);
        }
    }

    /**
     * Sleeps as {@link #await(long)} does, for one word. Any thread.
     *
     * @return false also on a virtual thread, whose sleep would block its carrier.
     */
    public static boolean await(final long address, final int expected, final long timeoutNs) {
        return NativeLibrary.isAvailable()
                && !Thread.currentThread().isVirtual()
                && awaitWord(address, expected, timeoutNs);
    }

    /** Does the same for two words. Before Linux 5.16, it only watches the first one. */
    public static boolean await(
            final long address,
            final int expected,
            final long otherAddress,
            final int otherExpected,
            final long timeoutNs) {
        return NativeLibrary.isAvailable()
                && !Thread.currentThread().isVirtual()
                && (awaitPair(address, expected, otherAddress, otherExpected, timeoutNs)
                        || awaitWord(address, expected, timeoutNs));
    }

    /** Wakes all threads that wait for a word. Does nothing without the native library. Any thread. */
    public static void wake(final long address) {
        if (NativeLibrary.isAvailable()) {
            wakeWord(address);
        }
    }

    private static native boolean awaitWords(long words, int count, long timeoutNs);

    private static native boolean awaitWord(long address, int expected, long timeoutNs);

    private static native boolean awaitPair(long address, int expected, long other, int otherExpected, long timeoutNs);

    private static native void wakeWord(long address);
}
