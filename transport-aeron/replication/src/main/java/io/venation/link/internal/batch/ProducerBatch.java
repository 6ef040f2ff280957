package io.venation.link.internal.batch;

/**
 * Identifies a batch of an idempotent producer.
 *
 * @param producerId    ≥ 0.
 * @param epoch         of the producer, 0..65,535. Each starts at sequence 0.
 * @param firstSequence of its first message, ≥ 0. After the highest int, sequences continue at 0.
 * @param count         of its messages.
 */
public record ProducerBatch(long producerId, int epoch, int firstSequence, int count) {
    /** Returns the first sequence of the producer's next batch. */
    public int nextSequence() {
        return (firstSequence + count) & Integer.MAX_VALUE;
    }
}
