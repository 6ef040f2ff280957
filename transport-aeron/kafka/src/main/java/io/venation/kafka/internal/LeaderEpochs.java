package io.venation.kafka.internal;

import io.venation.journal.internal.Conflict;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.StreamEpoch;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Shows the epochs of a stream as Kafka's leader epochs, so that a client notices a rewind. Two sites that have both taken over can use the
 * same numbers. So each conflict raises all leader epochs, and a client that still has an earlier one returns to its fork.
 *
 * <p>Some clients send 0 instead of {@link #NONE} if they know no epoch. So the numbers begin at {@link #FIRST}, and 0 is never an epoch.
 */
record LeaderEpochs(Lineage lineage, List<Conflict> conflicts) {
    static final int NONE = RecordBatch.NO_PARTITION_LEADER_EPOCH;

    /** The leader epoch of a new stream. An epoch of another system is almost always lower. */
    static final int FIRST = 1_000_000;

    /** What a conflict adds. */
    private static final int STEP = 1 << 22;

    int current() {
        return number(lineage.last());
    }

    private int number(final StreamEpoch epoch) {
        return shift() + (int) Math.min(FIRST - 1, epoch.number());
    }

    private int shift() {
        return FIRST + Math.min(conflicts.size(), Integer.MAX_VALUE / STEP) * STEP;
    }

    /** Returns the first offset that can differ from what a client has read in a leader epoch, or {@link Long#MAX_VALUE}. */
    long endOf(final int epoch) {
        return endOf(epoch, _ -> true);
    }

    /** Returns whether a failover can have removed a record before an offset that a client has reached in a leader epoch. */
    boolean isDoubtful(final long offset, final int epoch) {
        return epoch >= FIRST && offset > endOf(epoch, later -> later.cause() != StreamEpoch.Cause.SWITCHOVER);
    }

    private long endOf(final int epoch, final Predicate<StreamEpoch> counts) {
        final int number = epoch % STEP % FIRST;
        return LongStream.concat(
                        lineage.epochs().stream()
                                .filter(later -> later.number() > number && counts.test(later))
                                .mapToLong(StreamEpoch::firstNumber),
                        conflicts.stream()
                                .skip(Math.max(0, epoch / STEP))
                                .filter(conflict -> conflict.epochNumber() == number)
                                .mapToLong(Conflict::firstNumber))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the epoch in which an offset was written. The lineage is limited, so the oldest offsets share one epoch. */
    int of(final long offset) {
        return lineage.epochs().stream()
                .filter(epoch -> epoch.firstNumber() <= offset)
                .mapToInt(this::number)
                .max()
                .orElse(Math.max(shift(), number(lineage.epochs().getFirst()) - 1));
    }

    /** Throws if a client names another epoch than the current one. */
    void require(final int epoch) {
        if (epoch > 0 && epoch != current()) {
            throw (epoch < current() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH).exception();
        }
    }
}
