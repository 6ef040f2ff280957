package io.venation.ledger.internal;

import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes what an observer has seen of several independent sequences. Immutable.
 *
 * @param counters by the id of a sequence: number of its last element that the observer has seen, ≥ 1.
 */
public record VectorClock(SortedMap<Digest, Long> counters) {
    /** Of an observer that has seen nothing. */
    public static final VectorClock EMPTY = new VectorClock(Collections.emptySortedMap());

    private static final int ENTRY_LENGTH = ReceiptLayout.DIGEST_LENGTH + Long.BYTES;

    /** Copies the map. */
    public VectorClock {
        counters = Collections.unmodifiableSortedMap(new TreeMap<>(counters));
    }

    /** Returns the last element of a sequence that the observer has seen, or 0. */
    public long get(final Digest sequence) {
        return counters.getOrDefault(sequence, 0L);
    }

    /** Returns the clock of an observer that has also seen an element, and all before it. */
    public VectorClock with(final Digest sequence, final long counter) {
        final SortedMap<Digest, Long> next = new TreeMap<>(counters);
        next.merge(sequence, counter, Math::max);
        return new VectorClock(next);
    }

    /** Returns the clock of an observer that has seen what either of two has seen. */
    public VectorClock with(final VectorClock other) {
        if (covers(other)) {
            return this;
        }
        final SortedMap<Digest, Long> next = new TreeMap<>(counters);
        other.counters.forEach((sequence, counter) -> next.merge(sequence, counter, Math::max));
        return new VectorClock(next);
    }

    /** Returns whether this observer has seen everything that another one has seen. */
    public boolean covers(final VectorClock other) {
        return other.counters.entrySet().stream().allMatch(entry -> get(entry.getKey()) >= entry.getValue());
    }

    /** Returns the sum of all counters. If one clock covers another one, and they differ, its sum is greater. */
    public long sum() {
        return counters.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Encodes the clock. */
    byte[] toBytes() {
        final ByteBuffer bytes =
                ByteBuffer.allocate(counters.size() * ENTRY_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        counters.forEach((sequence, counter) -> {
            sequence.write(bytes.array(), bytes.position());
            bytes.position(bytes.position() + ReceiptLayout.DIGEST_LENGTH).putLong(counter);
        });
        return bytes.array();
    }

    /**
     * Decodes a result of {@link #toBytes}.
     *
     * @throws IllegalArgumentException if the bytes are no clock.
     */
    static VectorClock parse(final byte... bytes) {
        final ByteBuffer from = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        final SortedMap<Digest, Long> counters = new TreeMap<>();
        for (int offset = 0; offset + ENTRY_LENGTH <= bytes.length; offset += ENTRY_LENGTH) {
            counters.put(Digest.read(bytes, offset), from.getLong(offset + ReceiptLayout.DIGEST_LENGTH));
        }
        if (counters.size() * ENTRY_LENGTH != bytes.length
                || counters.values().stream().anyMatch(counter -> counter < 1)) {
            throw new IllegalArgumentException("bytes.length=" + bytes.length + ": is not a clock");
        }
        return new VectorClock(counters);
    }
}
