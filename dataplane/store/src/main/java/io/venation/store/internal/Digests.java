package io.venation.store.internal;

import io.venation.frame.internal.OffHeap;

/** Compares and copies 32-byte digests in memory. */
public final class Digests {
    public static final int LENGTH = 32;

    private Digests() {}

    public static boolean same(final long digest, final long otherDigest) {
        return OffHeap.getU64(digest) == OffHeap.getU64(otherDigest)
                && OffHeap.getU64(digest + 8) == OffHeap.getU64(otherDigest + 8)
                && OffHeap.getU64(digest + 16) == OffHeap.getU64(otherDigest + 16)
                && OffHeap.getU64(digest + 24) == OffHeap.getU64(otherDigest + 24);
    }

    public static void copy(final long digest, final long target) {
        OffHeap.putU64(target, OffHeap.getU64(digest));
        OffHeap.putU64(target + 8, OffHeap.getU64(digest + 8));
        OffHeap.putU64(target + 16, OffHeap.getU64(digest + 16));
        OffHeap.putU64(target + 24, OffHeap.getU64(digest + 24));
    }
}
