package io.venation.ledger.internal;

import io.venation.ledger.OrderedMap;
import io.venation.receipt.Digest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Merges provisional writes into the map of a ledger. If the key still has the value that a write replaces, it gets the new one. Otherwise
 * the write becomes a {@link WriteConflict}. So values in the ledger stay, and no provisional write is lost.
 *
 * <p>The map stores the number of the last merged write of each writer. So several nodes can merge the same writes, and late copies
 * change nothing.
 *
 * <pre>
 *   entry 0, w, writer   number of its last merged write, 8 bytes
 *   entry 0, w           exists after a recovery of the ledger: it can have lost merged writes
 * </pre>
 */
public final class MergedWrites {
    private static final byte[] RECOVERED = {0, 'w'};

    private MergedWrites() {}

    /** Returns whether an entry is one of these. */
    public static boolean isOwn(final byte... key) {
        return Bytes.startsWith(key, RECOVERED);
    }

    private static byte[] key(final Digest writer) {
        return Bytes.concat(RECOVERED, writer.toBytes());
    }

    /**
     * Returns the number of the last merged write of a writer.
     *
     * @param get returns the value of an entry.
     */
    public static long last(final UnaryOperator<byte[]> get, final Digest writer) {
        final byte[] counter = get.apply(key(writer));
        return counter == null ? 0 : ByteBuffer.wrap(counter).getLong();
    }

    /** Returns whether a value is the one that a write replaces. */
    static boolean replaces(final ProvisionalWrite write, final byte[] current) {
        return Arrays.equals(write.replaced(), current);
    }

    /**
     * Merges a write.
     *
     * @param isLocked whether a transaction has locked its key. The write then waits. If the ledger has ever been recovered, the write
     *     becomes a conflict instead. Otherwise the map would merge later writes first, and then refuse this one.
     * @return {@link OrderedMap#DONE}, {@link OrderedMap#LOCKED}, or {@link OrderedMap#CONDITION_FAILED} if the write was merged before or
     *     the map lacks one that its writer had seen.
     */
    public static int merge(final OrderedMap map, final ProvisionalWrite write, final boolean isLocked) {
        if (isLocked && map.get(RECOVERED) == null) {
            return OrderedMap.LOCKED;
        }
        if (write.counter() <= last(map::get, write.writer())
                || !hasPredecessors(map, write) && map.get(RECOVERED) == null) {
            return OrderedMap.CONDITION_FAILED;
        }
        if (!isLocked && replaces(write, map.get(write.key()))) {
            map.set(write.key(), write.value());
        } else {
            map.set(WriteConflict.of(write).entryKey(), write.value() == null ? new byte[0] : write.value());
        }
        map.set(
                key(write.writer()),
                ByteBuffer.allocate(Long.BYTES).putLong(write.counter()).array());
        return OrderedMap.DONE;
    }

    private static boolean hasPredecessors(final OrderedMap map, final ProvisionalWrite write) {
        return write.clock().counters().entrySet().stream()
                .allMatch(seen -> last(map::get, seen.getKey())
                        >= seen.getValue() - (seen.getKey().equals(write.writer()) ? 1 : 0));
    }

    /** Accepts later writes although the ledger has lost earlier ones. */
    public static void recover(final OrderedMap map) {
        map.set(RECOVERED, new byte[0]);
    }
}
