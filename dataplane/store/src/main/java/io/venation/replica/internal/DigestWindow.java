package io.venation.replica.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.graph.internal.DigestSet;
import io.venation.internal.DirectMemory;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lists the digests of one request, and finds the position of a digest among them.
 *
 * <p>The first 12 bits of a digest select a digital search tree, and each further bit selects a branch. A lookup usually compares one or two
 * digests. A hostile node can name any digests, but cannot make a lookup compare more than 245.
 *
 * <p>One thread. Allocates nothing after construction.
 */
final class DigestWindow {
    static final int ABSENT = -1;

    private static final int DIGEST_LENGTH = DigestSet.DIGEST_LENGTH;
    private static final int ROOT_BITS = 12;
    private static final int ROOT_COUNT = 1 << ROOT_BITS;

    private final UnsafeBuffer digests;
    /** The roots, then two branches for each digest. A link contains a position or {@link #ABSENT}. */
    private final int[] links;

    private int count;

    DigestWindow(final int capacity) {
        digests = DirectMemory.allocate(capacity * DIGEST_LENGTH);
        links = new int[ROOT_COUNT + 2 * capacity];
        Arrays.fill(links, ABSENT);
    }

    int count() {
        return count;
    }

    /** Returns the absolute address of a digest. The digests are contiguous, and valid while this object is reachable. */
    long digest(final int position) {
        return digests.addressOffset() + (long) position * DIGEST_LENGTH;
    }

    /** Appends a digest that the window lacks, and returns its position. There must be room. */
    int add(final long digest) {
        final int position = count;
        links[ROOT_COUNT + 2 * position] = ABSENT;
        links[ROOT_COUNT + 2 * position + 1] = ABSENT;
        links[link(digest)] = position;
        OffHeap.copy(digest, digest(position), DIGEST_LENGTH);
        count++;
        return position;
    }

    /** Returns the position of a digest, or {@link #ABSENT}. */
    int positionOf(final long digest) {
        return links[link(digest)];
    }

    void clear() {
        for (int position = 0; position < count; position++) {
            links[root(digest(position))] = ABSENT;
        }
        count = 0;
    }

    /** Returns the link to a digest, or the empty link at which it belongs. */
    private int link(final long digest) {
        int link = root(digest);
        for (int bit = ROOT_BITS; links[link] != ABSENT && DigestSet.compare(digest(links[link]), digest) != 0; bit++) {
            link = ROOT_COUNT + 2 * links[link] + (OffHeap.getU8(digest + bit / Byte.SIZE) >>> bit % Byte.SIZE & 1);
        }
        return link;
    }

    private static int root(final long digest) {
        return OffHeap.getU16(digest) & (ROOT_COUNT - 1);
    }

    void free() {
        DirectMemory.free(digests);
    }
}
