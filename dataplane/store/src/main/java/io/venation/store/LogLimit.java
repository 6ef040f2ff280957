package io.venation.store;

/** Determines how much of a store's log a follower sees. */
public enum LogLimit {
    /**
     * Changes that survive a loss of power. A follower therefore never has data that the store itself has lost. It
     * waits until the writer forces the store.
     */
    DURABLE,
    /** All published changes. After a loss of power, a follower may have data that the store has lost. */
    PUBLISHED
}
