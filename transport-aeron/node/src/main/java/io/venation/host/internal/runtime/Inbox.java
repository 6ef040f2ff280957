package io.venation.host.internal.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes the messages of other nodes on to a thread. If too many messages of a node wait there, later ones are lost, so no
 * node can fill the memory. Thread-safe.
 */
public final class Inbox {
    /** Bytes of one node that can wait, if its messages take little time. */
    public static final int LIMIT = 4 << 20;
    /** Memory of a message in addition to its bytes. */
    private static final int OVERHEAD = 256;

    private final NodeThread thread;
    private final int limit;
    /** By sender: bytes that wait. */
    private final Map<Object, Integer> waiting = new ConcurrentHashMap<>();

    /**
     * Creates an inbox.
     *
     * @param thread handles the messages.
     * @param limit  bytes of one node that can wait.
     */
    public Inbox(final NodeThread thread, final int limit) {
        this.thread = thread;
        this.limit = limit;
    }

    /**
     * Adds a message.
     *
     * @param from   node that has sent it, or its connection.
     * @param length in bytes.
     * @param action handles the message on the thread.
     */
    public void add(final Object from, final int length, final Runnable action) {
        final int added = length + OVERHEAD;
        if (waiting.merge(from, added, Integer::sum) > limit) {
            remove(from, added);
            return;
        }
        thread.run(() -> {
            remove(from, added);
            action.run();
        });
    }

    private void remove(final Object from, final int removed) {
        waiting.computeIfPresent(from, (node, length) -> length == removed ? null : length - removed);
    }
}
