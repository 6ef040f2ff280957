package io.venation.journal.internal.control;

import io.venation.journal.internal.WeakTable;
import org.agrona.collections.ArrayUtil;

/**
 * Tells the threads of this process about the changes that it makes to one control file. All mappings of the file share this object. Unlike
 * a futex, it lets a thread wait for several causes, and for an interrupt. Any thread.
 */
public final class ControlSignal {
    /** Names what has changed. */
    public enum Change {
        /** The end of the frames that are durable at this site. */
        DURABLE,
        /** The position of another site, or the watermark that it has announced. */
        CONFIRMED,
        /** The role, the epoch or another part of the state. */
        STATE
    }

    /** Runs in the thread that has made a change, which can hold locks of the journal. So it may only wake other threads. */
    @FunctionalInterface
    public interface Listener {
        void onChange(Change change);
    }

    private static final WeakTable<ControlSignal> BY_FILE = new WeakTable<>(ControlSignal::new);

    /** Keeps the entry of this object in the map. */
    @SuppressWarnings("UnusedVariable")
    private final Object fileKey;

    private volatile Listener[] listeners = {};

    private ControlSignal(final Object fileKey) {
        this.fileKey = fileKey;
    }

    /** Returns the same object for a file, as long as it is reachable. */
    public static ControlSignal of(final Object fileKey) {
        return BY_FILE.of(fileKey);
    }

    public synchronized void add(final Listener listener) {
        listeners = ArrayUtil.add(listeners, listener);
    }

    public synchronized void remove(final Listener listener) {
        listeners = ArrayUtil.remove(listeners, listener);
    }

    /** Calls the listeners after a change. Allocates nothing. */
    public void send(final Change change) {
        for (final Listener listener : listeners) {
            listener.onChange(change);
        }
    }
}
