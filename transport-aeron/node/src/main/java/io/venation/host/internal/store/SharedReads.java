package io.venation.host.internal.store;

import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Lets concurrent readers of a frame share one search among its holders. One thread, that of the {@link NetworkStore}. */
final class SharedReads {
    /** Asks the holders for a frame. */
    interface Search {
        /** Begins the search. The receiver gets null if no holder provides the frame. */
        void run(Consumer<byte[]> then);
    }

    private record Reader(Search search, Consumer<byte[]> then) {}

    /** By frame with a running search: the readers that have come after its start. */
    private final Map<Digest, List<Reader>> later = new HashMap<>();

    /**
     * Reads a frame.
     *
     * @param search runs only if no other search provides the frame.
     * @param then   receives the frame, or null.
     */
    void read(final Digest frame, final Search search, final Consumer<byte[]> then) {
        read(frame, List.of(new Reader(search, then)));
    }

    private void read(final Digest frame, final List<Reader> readers) {
        if (later.containsKey(frame)) {
            later.get(frame).addAll(readers);
            return;
        }
        later.put(frame, new ArrayList<>());
        readers.getLast().search.run(bytes -> {
            final List<Reader> others = later.remove(frame);
            readers.forEach(reader -> reader.then.accept(bytes));
            if (bytes != null) {
                others.forEach(reader -> reader.then.accept(bytes));
            } else if (!others.isEmpty()) {
                read(frame, others); // a put can have ended after the start of the search, and before their requests
            }
        });
    }
}
