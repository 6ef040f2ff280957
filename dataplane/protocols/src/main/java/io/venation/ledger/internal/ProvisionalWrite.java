package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.BooleanType;
import io.venation.internal.codec.ledger.MapCondition;
import io.venation.internal.codec.ledger.ProvisionalWriteDecoder;
import io.venation.internal.codec.ledger.ProvisionalWriteEncoder;
import io.venation.ledger.OrderedMap;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.tree.internal.TreeNodeLayout;
import java.util.Comparator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A change of an {@link OrderedMap} that a node has made without a majority. {@link MergedWrites} adds it to the map of the ledger later.
 *
 * <p>The order of these writes is the same at all nodes. A write comes after those that its writer had seen.
 */
public final class ProvisionalWrite implements Comparable<ProvisionalWrite> {
    /** Longest key, so that the key of a {@link WriteConflict} is not too long. */
    static final int KEY_LIMIT = TreeNodeLayout.MAX_KEY_LENGTH - WriteConflict.OVERHEAD;
    /** Most counters in a clock, so that the write fits into a command. */
    static final int WRITER_LIMIT = 128;

    private static final byte[] NOTHING = {};
    private static final Comparator<ProvisionalWrite> ORDER = Comparator.<ProvisionalWrite>comparingLong(
                    write -> write.sum)
            .thenComparing(ProvisionalWrite::writer)
            .thenComparingLong(ProvisionalWrite::counter);

    private final Digest writer;
    private final VectorClock clock;
    private final byte[] key;
    private final byte[] value;
    private final byte[] replaced;
    /** The counter and the sum are cached from the clock, because each comparison needs them. */
    private final long counter;

    private final long sum;

    /**
     * Creates a write.
     *
     * @param writer   id of the writer. It begins with the first half of the node's id. The rest is random for each start of the node, so a
     *                 lost counter does no harm.
     * @param clock    the write itself, and the writes that the writer had seen.
     * @param key      up to {@link #KEY_LIMIT} bytes.
     * @param value    up to 1,024 bytes; null to delete the key.
     * @param replaced value that the writer has seen before; null if the key had none.
     */
    ProvisionalWrite(
            final Digest writer, final VectorClock clock, final byte[] key, final byte[] value, final byte[] replaced) {
        if (key.length > KEY_LIMIT
                || value != null && value.length > TreeNodeLayout.MAX_VALUE_LENGTH
                || replaced != null && replaced.length > TreeNodeLayout.MAX_VALUE_LENGTH
                || clock.get(writer) == 0
                || clock.counters().size() > WRITER_LIMIT) {
            throw new IllegalArgumentException(
                    "key.length=" + key.length + ": the write is too long, or has no number");
        }
        this.writer = writer;
        this.clock = clock;
        this.key = key;
        this.value = value;
        this.replaced = replaced;
        counter = clock.get(writer);
        sum = clock.sum();
    }

    public Digest writer() {
        return writer;
    }

    VectorClock clock() {
        return clock;
    }

    public byte[] key() {
        return key;
    }

    byte[] value() {
        return value;
    }

    public byte[] replaced() {
        return replaced;
    }

    /** Returns the number of the write. The writer counts its writes from 1. */
    public long counter() {
        return counter;
    }

    @Override
    public int compareTo(final ProvisionalWrite other) {
        return ORDER.compare(this, other);
    }

    /** Encodes the write as a command for the map. */
    byte[] toBytes() {
        final byte[] clockBytes = clock.toBytes();
        final byte[] newValue = value == null ? NOTHING : value;
        final byte[] oldValue = replaced == null ? NOTHING : replaced;
        final byte[] bytes = new byte
                [ProvisionalWriteEncoder.BLOCK_LENGTH
                        + ProvisionalWriteEncoder.clockHeaderLength()
                        + clockBytes.length
                        + ProvisionalWriteEncoder.keyHeaderLength()
                        + key.length
                        + ProvisionalWriteEncoder.valueHeaderLength()
                        + newValue.length
                        + ProvisionalWriteEncoder.replacedHeaderLength()
                        + oldValue.length];
        final ProvisionalWriteEncoder encoder = new ProvisionalWriteEncoder()
                .wrap(new UnsafeBuffer(bytes), 0)
                .condition(MapCondition.PROVISIONAL)
                .isDelete(value == null ? BooleanType.T : BooleanType.F)
                .wasAbsent(replaced == null ? BooleanType.T : BooleanType.F);
        NodeTypes.put(encoder.writer(), writer);
        encoder.putClock(clockBytes, 0, clockBytes.length)
                .putKey(key, 0, key.length)
                .putValue(newValue, 0, newValue.length)
                .putReplaced(oldValue, 0, oldValue.length);
        return bytes;
    }

    /**
     * Decodes a result of {@link #toBytes}.
     *
     * @throws IllegalArgumentException  if the write is invalid.
     * @throws IndexOutOfBoundsException if it is cut off.
     */
    public static ProvisionalWrite parse(final DirectBuffer bytes) {
        final ProvisionalWriteDecoder decoder = new ProvisionalWriteDecoder()
                .wrap(bytes, 0, ProvisionalWriteDecoder.BLOCK_LENGTH, ProvisionalWriteDecoder.SCHEMA_VERSION);
        final boolean isDelete = decoder.isDelete() == BooleanType.T;
        final boolean wasAbsent = decoder.wasAbsent() == BooleanType.T;
        final Digest writer = NodeTypes.digest(decoder.writer());
        final byte[] clock = new byte[decoder.clockLength()];
        decoder.getClock(clock, 0, clock.length);
        final byte[] key = new byte[decoder.keyLength()];
        decoder.getKey(key, 0, key.length);
        final byte[] value = new byte[decoder.valueLength()];
        decoder.getValue(value, 0, value.length);
        final byte[] replaced = new byte[decoder.replacedLength()];
        decoder.getReplaced(replaced, 0, replaced.length);
        return new ProvisionalWrite(
                writer, VectorClock.parse(clock), key, isDelete ? null : value, wasAbsent ? null : replaced);
    }
}
