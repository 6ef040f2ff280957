package io.venation.ledger.internal;

import io.venation.ledger.LedgerState;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.RootedStore;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The states since the one before the last certified one, by height. The store keeps them. One thread, that of the store. */
final class PinnedStates {
    private final RootedStore store;
    private final NavigableMap<Long, LedgerState> states = new TreeMap<>();
    private final MemorySegment root = Arena.ofAuto().allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES);

    PinnedStates(final RootedStore store) {
        this.store = store;
    }

    void add(final LedgerState state) {
        store.pin(address(state));
        states.put(state.height(), state);
    }

    private long address(final LedgerState state) {
        state.stateRoot().write(root.address());
        return root.address();
    }

    Collection<LedgerState> all() {
        return states.values();
    }

    /** Returns the state at a height, or null. */
    LedgerState get(final long height) {
        return states.get(height);
    }

    /** Returns the latest state, or null. */
    LedgerState last() {
        return states.isEmpty() ? null : states.lastEntry().getValue();
    }

    /** Unpins the oldest states until only some are left. */
    void limit(final int count) {
        while (states.size() > count) {
            store.unpin(address(states.pollFirstEntry().getValue()));
        }
    }

    /** Unpins the states before the one that precedes a height. */
    void forgetBefore(final long height) {
        final Long before = states.lowerKey(height);
        while (before != null && states.firstKey() < before) {
            store.unpin(address(states.pollFirstEntry().getValue()));
        }
    }
}
