package io.venation.link.internal;

import java.util.function.BooleanSupplier;

/** Lets other threads pass work to the thread of a link. Any thread. Allocates nothing. */
public interface Turns {
    /** Ends the sleep of that thread, or prevents its next one. */
    void wake();

    /**
     * Runs a short step in the calling thread if that of the link is between two turns, which saves a hand-over. Otherwise, or if the step
     * returns false, it wakes that thread. The step must not wait for another thread, and the next turn must be able to do its work.
     */
    void standIn(BooleanSupplier step);
}
