package io.venation.ledger.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.ledger.LedgerState;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeReader;
import io.venation.tree.TypedValue;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The evidence against members that have lied. All later states of the ledger contain it, so each node knows it. One thread.
 *
 * <pre>
 *   'e' liar part        up to 1,023 bytes of the evidence
 * </pre>
 */
final class KnownLiars {
    static final byte LIE = 'e';

    private static final int PART_OFFSET = 1 + ReceiptLayout.DIGEST_LENGTH;

    private final Map<Digest, byte[]> evidence = new LinkedHashMap<>();
    private final List<Digest> unwritten = new ArrayList<>();

    /** Adds evidence. Returns false if there is some against the same node. */
    boolean add(final Digest liar, final byte... proof) {
        if (evidence.putIfAbsent(liar, proof) != null) {
            return false;
        }
        unwritten.add(liar);
        return true;
    }

    /** Writes the new evidence to a state. */
    void write(final TreeBatch batch) {
        for (final Digest liar : unwritten) {
            final byte[] proof = evidence.get(liar);
            for (int from = 0, part = 0; from < proof.length; from += TypedValue.MAX_BYTES_LENGTH, part++) {
                final byte[] key = new byte[PART_OFFSET + 1];
                key[0] = LIE;
                liar.write(key, 1);
                key[PART_OFFSET] = (byte) part;
                final int to = Math.min(proof.length, from + TypedValue.MAX_BYTES_LENGTH);
                batch.put(key, TypedValue.ofBytes(Arrays.copyOfRange(proof, from, to)));
            }
        }
        unwritten.clear();
    }

    /** Reads an entry of a state. The parts arrive in their order. */
    void read(final DirectBuffer key, final DirectBuffer value) {
        final byte[] liar = new byte[ReceiptLayout.DIGEST_LENGTH];
        key.getBytes(1, liar);
        final byte[] part = new byte[value.capacity()];
        value.getBytes(0, part);
        evidence.merge(Digest.read(liar, 0), part, Bytes::concat);
    }

    /** Returns the evidence in a state of the ledger, by liar. */
    static Map<Digest, byte[]> of(final FrameSource source, final LedgerState state) {
        final KnownLiars liars = new KnownLiars();
        final TreeReader reader = new TreeReader(source);
        reader.open(state.stateRoot());
        final UnsafeBuffer entryKey = new UnsafeBuffer(0, 0);
        final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
        try (Arena arena = Arena.ofConfined()) {
            final long range = arena.allocate(2).address();
            OffHeap.put(range, new byte[] {LIE, LIE + 1}, 0, 2);
            reader.scan(range, 1, range + 1, 1, Long.MAX_VALUE, (key, keyLength, value, valueLength) -> {
                entryKey.wrap(key, keyLength);
                entry.wrap(value + TypedValue.BYTES_OFFSET, valueLength - TypedValue.BYTES_OFFSET);
                liars.read(entryKey, entry);
            });
        }
        return liars.evidence;
    }
}
