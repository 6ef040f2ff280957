package io.venation.ledger.internal;

import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A set of provisional writes that the ledger has not merged yet. If two nodes exchange their writes, both have the union, so the order of
 * the exchange does not matter. One thread.
 */
final class Branch {
    private final NavigableSet<ProvisionalWrite> writes = new TreeSet<>();
    private final NavigableMap<byte[], NavigableSet<ProvisionalWrite>> writesByKey =
            new TreeMap<>(Arrays::compareUnsigned);
    private VectorClock clock = VectorClock.EMPTY;

    /** Adds a write. The branch contains all that its writer had seen, or the ledger has merged them. */
    void add(final ProvisionalWrite write) {
        writes.add(write);
        writesByKey.computeIfAbsent(write.key(), key -> new TreeSet<>()).add(write);
        clock = clock.with(write.clock());
    }

    /**
     * Removes the writes that the ledger has merged.
     *
     * @param merged returns the number of the last merged write of a writer.
     * @return the removed writes.
     */
    List<ProvisionalWrite> removeMerged(final ToLongFunction<Digest> merged) {
        final List<ProvisionalWrite> removed = writes.stream()
                .filter(write -> write.counter() <= merged.applyAsLong(write.writer()))
                .toList();
        for (final ProvisionalWrite write : removed) {
            writes.remove(write);
            writesByKey.get(write.key()).remove(write);
            if (writesByKey.get(write.key()).isEmpty()) {
                writesByKey.remove(write.key());
            }
        }
        if (writes.isEmpty()) {
            clock = VectorClock.EMPTY; // otherwise it would grow with each start of a node
        }
        return removed;
    }

    /** Returns a clock that covers all writes, and those that their writers had seen. */
    VectorClock clock() {
        return clock;
    }

    int size() {
        return writes.size();
    }

    /** Returns the writes that another clock does not cover, in their order. */
    Stream<ProvisionalWrite> after(final VectorClock known) {
        return writes.stream().filter(write -> write.counter() > known.get(write.writer()));
    }

    /** Returns the changed keys that begin with a prefix, in ascending order by unsigned bytes. */
    List<byte[]> keys(final byte[] prefix) {
        return writesByKey.tailMap(prefix).keySet().stream()
                .takeWhile(key -> Bytes.startsWith(key, prefix))
                .toList();
    }

    /** Returns the value that a key would have if the ledger merged all writes now. */
    byte[] value(final byte[] key, final byte[] inLedger) {
        byte[] value = inLedger;
        for (final ProvisionalWrite write : writesByKey.getOrDefault(key, new TreeSet<>())) {
            value = MergedWrites.replaces(write, value) ? write.value() : value;
        }
        return value;
    }
}
