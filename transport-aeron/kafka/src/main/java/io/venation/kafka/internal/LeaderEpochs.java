package io.venation.kafka.internal;

import io.venation.journal.internal.Epoch;
import io.venation.journal.internal.Lineage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Shows the epochs of a stream as Kafka's leader epochs, so that a client notices a rewind. */
record LeaderEpochs(Lineage lineage) {
    static final int NONE = RecordBatch.NO_PARTITION_LEADER_EPOCH;

    int current() {
        return number(lineage.last());
    }

    private static int number(final Epoch epoch) {
        return (int) Math.min(Integer.MAX_VALUE, epoch.number());
    }

    /** Returns the first offset that a later epoch has written, or {@link Long#MAX_VALUE}. */
    long endOf(final int epoch) {
        return lineage.epochs().stream()
                .filter(later -> number(later) > epoch)
                .mapToLong(Epoch::firstNumber)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the epoch in which an offset was written. The lineage is limited, so the oldest offsets share one epoch. */
    int of(final long offset) {
        return lineage.epochs().stream()
                .filter(epoch -> epoch.firstNumber() <= offset)
                .mapToInt(LeaderEpochs::number)
                .max()
                .orElse(Math.max(0, number(lineage.epochs().getFirst()) - 1));
    }

    /** Throws if a client names another epoch than the current one. */
    void require(final int epoch) {
        if (epoch != NONE && epoch != current()) {
            throw (epoch < current() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH).exception();
        }
    }
}
