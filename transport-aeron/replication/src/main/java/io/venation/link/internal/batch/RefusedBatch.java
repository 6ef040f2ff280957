package io.venation.link.internal.batch;

/**
 * Remembers the earliest refused batch of one producer's connection to one stream. A client sends further batches before it has that
 * answer. They must not overtake the refused one, and their answer must not suggest that the stream has lost a batch: the client would then
 * start a new epoch, and write those batches again whose outcome is still open. One thread.
 *
 * @param <T> the answers to the client.
 */
public final class RefusedBatch<T> {
    private ProducerBatch refused;
    private T answer;

    /**
     * Notes the result for a batch, and returns the answer for the client.
     *
     * @param refusal    null if the stream has the batch.
     * @param outOfOrder the refusal of a batch that does not continue its sequence.
     */
    public T answer(final ProducerBatch batch, final T refusal, final T outOfOrder) {
        final T earlier = before(batch);
        if (earlier != null) {
            return outOfOrder.equals(refusal) ? earlier : refusal;
        }
        refused = refusal == null || outOfOrder.equals(refusal) ? null : batch;
        answer = refusal;
        return refusal;
    }

    /** Returns the answer to an earlier batch of the same producer that is still refused, or null. */
    public T before(final ProducerBatch batch) {
        if (refused == null || refused.producerId() != batch.producerId() || refused.epoch() != batch.epoch()) {
            return null;
        }
        final int distance = (batch.firstSequence() - refused.firstSequence()) & Integer.MAX_VALUE;
        return distance > 0 && distance < Integer.MAX_VALUE / 2 ? answer : null;
    }
}
