package io.venation.host.internal.ledger;

import io.venation.host.internal.runtime.NodeThread;
import io.venation.ledger.internal.LedgerNode;
import io.venation.store.MappedFrameStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;

/** The protocol of a ledger and the store of its states, with the thread that owns both. */
final class LedgerReplica {
    private final NodeThread thread;
    private MappedFrameStore store;
    private volatile LedgerNode node;

    LedgerReplica(final ErrorHandler errors) {
        thread = new NodeThread("ledger", this::releaseStore, errors);
    }

    /** Takes over an open store, and creates the protocol for it. The thread of the ledger. */
    void open(final MappedFrameStore opened, final Function<MappedFrameStore, LedgerNode> protocol) {
        store = opened;
        node = protocol.apply(opened);
    }

    /** The next action can run on the thread of a {@code LedgerService}. */
    private void releaseStore() {
        if (store != null) {
            store.releaseWriter();
        }
    }

    NodeThread thread() {
        return thread;
    }

    /** Returns the store, or null before {@link #open}. The thread of the ledger. */
    MappedFrameStore store() {
        return store;
    }

    /** Returns the protocol, or null before {@link #open}. Other threads may only read its history. */
    LedgerNode node() {
        return node;
    }

    /** Runs an action on the thread of the ledger, and waits for it. */
    <T> T call(final Supplier<T> action) {
        final CompletableFuture<T> result = thread.call(action);
        return result.join();
    }
}
