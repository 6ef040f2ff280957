package io.venation.store;

import io.venation.receipt.Suite;
import java.util.Objects;

/**
 * Options for creating and opening a store.
 *
 * @param suite        hashes for digests and receipts. They cannot change after the store was created.
 * @param durability   when puts are forced to disk.
 * @param verifyPolicy whether {@code get} verifies frames.
 * @param segmentSlots frames in each of the first 16 segment files, a power of two in 64..65,536. Later files have 16
 *                     times as many. The value cannot change after the store was created.
 * @param sparse       whether frames of zeroes become holes in the file. This is only for measurements of indices that
 *                     are larger than the disk, with invented digests.
 * @param checked      whether opening checks all bytes of the store's files that have a checksum or a copy, and reports
 *                     damage to {@link StoreListener#onDamagedFile}. It reads 320 bytes per frame.
 *                     {@link MappedFrameStore#scrub} checks the frames.
 * @param hugePages    whether the digests of new large segments can be in huge pages of the file cache. Lookups are then faster, but
 *                     each force after a put writes 2 MiB. Switch this off for a store that forces after few frames.
 */
public record StoreOptions(
        Suite suite,
        Durability durability,
        VerifyPolicy verifyPolicy,
        int segmentSlots,
        boolean sparse,
        boolean checked,
        boolean hugePages) {
    /**
     * BLAKE3 and {@code mod96}, forced at close, {@code get} without verification. Segments have 48 MiB of frames, from
     * the 17th on 768 MiB.
     */
    public static final StoreOptions DEFAULT =
            new StoreOptions(Suite.DEFAULT, Durability.ASYNC, VerifyPolicy.NEVER, 4_096, false, false, true);

    private static final int MIN_SEGMENT_SLOTS = 64;
    private static final int MAX_SEGMENT_SLOTS = 1 << 16;

    /** Checks the values. */
    public StoreOptions {
        Objects.requireNonNull(suite, "suite");
        Objects.requireNonNull(durability, "durability");
        Objects.requireNonNull(verifyPolicy, "verifyPolicy");
        if (!isSegmentSlots(segmentSlots)) {
            throw new IllegalArgumentException("segmentSlots=" + segmentSlots + ": must be a power of two from "
                    + MIN_SEGMENT_SLOTS + " to " + MAX_SEGMENT_SLOTS);
        }
    }

    static boolean isSegmentSlots(final long slots) {
        return slots >= MIN_SEGMENT_SLOTS && slots <= MAX_SEGMENT_SLOTS && Long.bitCount(slots) == 1;
    }

    /**
     * Returns these options with another suite.
     *
     * @param value the suite.
     * @return options.
     */
    public StoreOptions withSuite(final Suite value) {
        return new StoreOptions(value, durability, verifyPolicy, segmentSlots, sparse, checked, hugePages);
    }

    /**
     * Returns these options with another durability.
     *
     * @param value the durability.
     * @return options.
     */
    public StoreOptions withDurability(final Durability value) {
        return new StoreOptions(suite, value, verifyPolicy, segmentSlots, sparse, checked, hugePages);
    }

    /**
     * Returns these options with another verification policy.
     *
     * @param value the policy.
     * @return options.
     */
    public StoreOptions withVerifyPolicy(final VerifyPolicy value) {
        return new StoreOptions(suite, durability, value, segmentSlots, sparse, checked, hugePages);
    }

    /**
     * Returns these options with another segment size.
     *
     * @param value frames per segment.
     * @return options.
     */
    public StoreOptions withSegmentSlots(final int value) {
        return new StoreOptions(suite, durability, verifyPolicy, value, sparse, checked, hugePages);
    }

    /**
     * Returns these options with or without holes.
     *
     * @param value whether frames of zeroes become holes.
     * @return options.
     */
    public StoreOptions withSparse(final boolean value) {
        return new StoreOptions(suite, durability, verifyPolicy, segmentSlots, value, checked, hugePages);
    }

    /**
     * Returns these options with or without a check of the files.
     *
     * @param value whether opening checks the store's files.
     * @return options.
     */
    public StoreOptions withChecked(final boolean value) {
        return new StoreOptions(suite, durability, verifyPolicy, segmentSlots, sparse, value, hugePages);
    }

    /**
     * Returns these options with or without huge pages.
     *
     * @param value whether digests can be in huge pages.
     * @return options.
     */
    public StoreOptions withHugePages(final boolean value) {
        return new StoreOptions(suite, durability, verifyPolicy, segmentSlots, sparse, checked, value);
    }
}
