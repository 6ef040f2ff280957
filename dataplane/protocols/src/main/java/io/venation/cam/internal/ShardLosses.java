package io.venation.cam.internal;

import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The shards that can have lost acknowledged frames, because a majority of their holders was lost for good. The {@link StoreLedger} has an
 * entry for each of them, until a sweep has found all wanted frames.
 */
public final class ShardLosses {
    private static final char KIND = 'd';

    private ShardLosses() {}

    /**
     * Returns all entries.
     *
     * @param ledger certified state of the ledger.
     * @return by number of the shard: when this happened the last time, in ms since 1970.
     */
    public static SortedMap<Integer, Long> all(final CertifiedMap ledger) {
        final SortedMap<Integer, Long> losses = new TreeMap<>();
        ledger.scan(
                StoreLedger.key(KIND),
                (key, value) -> losses.put(
                        key[key.length - 1] & 0xFF, ByteBuffer.wrap(value).getLong()));
        return losses;
    }

    /**
     * Notes a loss.
     *
     * @param sweep number of the latest sweep. No upload that can have lost frames has a higher one.
     */
    static void add(final OrderedMap entries, final int shard, final long timeMs, final long sweep) {
        entries.set(
                StoreLedger.key(KIND, shard),
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(timeMs)
                        .putLong(sweep)
                        .array());
    }

    /** Notes the losses of a shard for the new one that has a part of its frames. */
    static void split(final OrderedMap entries, final int shard, final int added) {
        entries.set(StoreLedger.key(KIND, added), entries.get(StoreLedger.key(KIND, shard)));
    }

    /**
     * Removes the entries after a sweep that has found all wanted frames.
     *
     * @param limit of the sweep. Uploads with this number or a higher one can still get a root, so their losses remain.
     */
    static void removeBelow(final OrderedMap entries, final long limit) {
        entries.scan(StoreLedger.key(KIND), Integer.MAX_VALUE).forEach((key, value) -> {
            if (ByteBuffer.wrap(value).getLong(value.length - Long.BYTES) < limit) {
                entries.set(key, null);
            }
        });
    }
}
