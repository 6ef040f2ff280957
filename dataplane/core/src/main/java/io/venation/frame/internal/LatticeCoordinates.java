package io.venation.frame.internal;

import static io.venation.frame.LatticeFrame.LENGTH;
import static io.venation.frame.LatticeFrame.PAGE_COUNT;
import static io.venation.frame.LatticeFrame.PAGE_LENGTH;

/**
 * Computes positions and distances on the torus Z/48 × Z/256, and the placement slot of a digest (lattice model §1, §3,
 * §4).
 *
 * <p>Any thread; allocates nothing.
 */
public final class LatticeCoordinates {
    /** The largest distance between two sites: 256·24 + 128. */
    public static final int MAX_DISTANCE = 6_272;

    static {
        Relation.holds(
                MAX_DISTANCE == PAGE_LENGTH * (PAGE_COUNT / 2) + PAGE_LENGTH / 2,
                "MAX_DISTANCE == 256·ring48 maximum + ring256 maximum");
    }

    private LatticeCoordinates() {}

    /**
     * Returns the linear index of a site.
     *
     * @param page       row, 0..47.
     * @param byteInPage column, 0..255.
     * @return 0..12,287.
     */
    public static int index(final int page, final int byteInPage) {
        return page * PAGE_LENGTH + byteInPage;
    }

    /**
     * Returns the row of a site.
     *
     * @param index 0..12,287.
     * @return 0..47.
     */
    public static int page(final int index) {
        return index / PAGE_LENGTH;
    }

    /**
     * Returns the column of a site.
     *
     * @param index 0..12,287.
     * @return 0..255.
     */
    public static int byteInPage(final int index) {
        return index % PAGE_LENGTH;
    }

    /**
     * Returns the distance between two sites: {@code 256·ring48(Δpage) + ring256(Δbyte)}. This is a metric in which the
     * page distance decides first.
     *
     * @param index      0..12,287.
     * @param otherIndex 0..12,287.
     * @return 0..{@link #MAX_DISTANCE}.
     */
    public static int distance(final int index, final int otherIndex) {
        return PAGE_LENGTH * ring(page(index) - page(otherIndex), PAGE_COUNT)
                + ring(byteInPage(index) - byteInPage(otherIndex), PAGE_LENGTH);
    }

    /**
     * Returns the placement slot of a digest: the 32 bytes, read as a big-endian integer, mod 12,288. Many digests
     * share a slot, so never use it as an identity.
     *
     * @param digest absolute address of the digest, 32 bytes.
     * @return linear index, 0..12,287.
     */
    public static int placementSlot(final long digest) {
        return placementSlot(
                OffHeap.getU64(digest),
                OffHeap.getU64(digest + 8),
                OffHeap.getU64(digest + 16),
                OffHeap.getU64(digest + 24));
    }

    /**
     * Returns the placement slot of a digest.
     *
     * @param word0 bytes 0..7, little-endian.
     * @param word1 bytes 8..15, little-endian.
     * @param word2 bytes 16..23, little-endian.
     * @param word3 bytes 24..31, little-endian.
     * @return linear index, 0..12,287.
     */
    public static int placementSlot(final long word0, final long word1, final long word2, final long word3) {
        // 12,288 = 3 · 2^12 and 256 ≡ 1 mod 3: the low 12 bits fix the slot mod 4,096, the byte sum mod 3
        final int low12 = (int) (word3 >>> 48 & 15) << 8 | (int) (word3 >>> 56);
        final int byteSum = byteSum(word0) + byteSum(word1) + byteSum(word2) + byteSum(word3);
        return low12 + LENGTH / 3 * Math.floorMod(byteSum - low12, 3);
    }

    private static int byteSum(final long word) {
        final long pairs = (word & 0x00FF00FF00FF00FFL) + (word >>> 8 & 0x00FF00FF00FF00FFL);
        return (int) (pairs * 0x0001000100010001L >>> 48);
    }

    private static int ring(final int delta, final int length) {
        final int distance = Math.abs(delta);
        return Math.min(distance, length - distance);
    }
}
