package io.venation.link.internal.write;

/** Gets the events of a {@link JournalWriter}, on any thread. */
public interface WriterListener {
    /** Ignores all events. */
    WriterListener NONE = new WriterListener() {};

    /** The queue has room again. The calling thread holds the sender. */
    default void onWritten() {}

    /** The commit thread has made frames durable, or has ended a turn. */
    default void onCommit() {}

    /** Outcomes can have changed. The calling thread holds no lock. */
    default void onOutcomes() {}

    /**
     * Outcomes can change, but no thread waits for one. If the listener needs them, it must wake a thread that calls {@link
     * CommitTracker#update}. The calling thread can hold locks of the journal.
     */
    default void onUnawaitedNews() {}

    /** The writer has stopped after an unexpected error. */
    default void onError(final Throwable error) {}
}
