package io.venation.ledger.internal;

import io.venation.ledger.LedgerState;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeReader;
import io.venation.tree.TypedValue;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The head of the ledger in the first state of a day that its members sign. It depends on secret tokens of the clients, so a stranger
 * cannot know it before. Proofs of work contain it: see {@code io.venation.guest}.
 *
 * @param day  days since 1970, by the time of the ledger.
 * @param head root of the log's Merkle tree.
 */
public record Beacon(long day, Digest head) {
    /** Number of days on which a beacon is valid, the first one included. */
    public static final int VALID_DAYS = 2;

    /** First byte of the keys in a state. */
    static final byte KEY = 'b';

    private static final int LENGTH = Long.BYTES + ReceiptLayout.DIGEST_LENGTH;

    /**
     * Returns the day of a time.
     *
     * @param timeMs since 1970.
     */
    public static long dayOf(final long timeMs) {
        return Math.floorDiv(timeMs, TimeUnit.DAYS.toMillis(1));
    }

    /** Returns the key of a day. That of an expired beacon is used again. */
    private static byte[] key(final long day) {
        return new byte[] {KEY, (byte) Math.floorMod(day, VALID_DAYS)};
    }

    void write(final TreeBatch batch) {
        final byte[] value = new byte[LENGTH];
        new UnsafeBuffer(value).putLong(0, day, ByteOrder.LITTLE_ENDIAN);
        head.write(value, Long.BYTES);
        batch.put(key(day), TypedValue.ofBytes(value));
    }

    /**
     * Reads the valid beacons.
     *
     * @param source has all frames of the state.
     * @param state  of the ledger. Its time determines which beacons have expired.
     * @return one for each day on which the ledger has changed, the latest first.
     */
    public static List<Beacon> of(final FrameSource source, final LedgerState state) {
        final TreeReader reader = new TreeReader(source);
        reader.open(state.stateRoot());
        final List<Beacon> beacons = new ArrayList<>();
        final long today = dayOf(state.logTimeMs());
        for (long day = today; day > today - VALID_DAYS; day--) {
            final byte[] value = reader.get(key(day));
            if (value != null
                    && new UnsafeBuffer(value).getLong(TypedValue.BYTES_OFFSET, ByteOrder.LITTLE_ENDIAN) == day) {
                beacons.add(new Beacon(day, Digest.read(value, TypedValue.BYTES_OFFSET + Long.BYTES)));
            }
        }
        return beacons;
    }
}
