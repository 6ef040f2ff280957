package io.venation.bench.internal.ledger;

import org.agrona.DirectBuffer;

/** A ledger with three members in processes of their own, as its client in this process uses it. One thread. */
interface MeasuredLedger extends AutoCloseable {
    /**
     * Submits a command.
     *
     * @param command contains the command from index 0. The method copies it.
     * @return false if the caller must try again later.
     */
    boolean submit(DirectBuffer command, int length);

    /** Receives answers, and returns the number of all answers so far. */
    long answerCount();

    @Override
    void close();
}
