package io.venation.link.internal.batch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Keeps the last batches of the producers that have written most recently, and decides about their next ones. One thread at a time. */
final class Producers {
    /** Means that a batch continues the sequence of its producer. */
    static final long NEXT = Long.MIN_VALUE;

    static final int LIMIT = 4_096;

    /** A producer can have so many batches without an answer. */
    private static final int BATCH_COUNT = 5;

    /** A client stops repeating a batch after this time. Until then, a new producer cannot replace it. */
    private static final long PROTECTED_NS = TimeUnit.MINUTES.toNanos(5);

    private static final class Producer {
        /** By the number of their first message. */
        final NavigableMap<Long, ProducerBatch> batches = new TreeMap<>();

        long writtenNs;

        ProducerBatch last() {
            return batches.lastEntry().getValue();
        }
    }

    /** The one that has written last is the last. */
    private final SequencedMap<Long, Producer> byId = new LinkedHashMap<>();

    /** Returns {@link #NEXT}, the first number of a batch that the stream has already, or a code of {@link BatchWriter}. */
    long check(final ProducerBatch batch, final boolean followsRefusal, final long nowNs) {
        final Producer producer = byId.get(batch.producerId());
        if (producer == null) {
            if (followsRefusal) {
                return BatchWriter.OUT_OF_ORDER;
            }
            return byId.size() >= LIMIT && nowNs - byId.firstEntry().getValue().writtenNs < PROTECTED_NS
                    ? BatchWriter.TOO_MANY_PRODUCERS
                    : NEXT;
        }
        for (final Map.Entry<Long, ProducerBatch> known : producer.batches.entrySet()) {
            if (known.getValue().equals(batch)) {
                return known.getKey();
            }
        }
        final ProducerBatch last = producer.last();
        if (batch.epoch() < last.epoch()) {
            return BatchWriter.OLD_EPOCH;
        }
        return batch.firstSequence() == (batch.epoch() == last.epoch() ? last.nextSequence() : 0)
                ? NEXT
                : BatchWriter.OUT_OF_ORDER;
    }

    /** Adds a batch of the stream. Batches can repeat, and come in any order. */
    void add(final ProducerBatch batch, final long firstNumber, final long nowNs) {
        final Producer producer = byId.computeIfAbsent(batch.producerId(), _ -> new Producer());
        producer.batches.put(firstNumber, batch);
        final int epoch = producer.last().epoch();
        while (producer.batches.size() > BATCH_COUNT
                || producer.batches.firstEntry().getValue().epoch() != epoch) {
            producer.batches.pollFirstEntry();
        }
        producer.writtenNs = nowNs;
        byId.putLast(batch.producerId(), producer);
        if (byId.size() > LIMIT) {
            byId.pollFirstEntry();
        }
    }

    /** Annotates all batches, in an order that {@link #add} restores. */
    void repeatIn(final Annotations annotations) {
        byId.values()
                .forEach(producer ->
                        producer.batches.forEach((number, batch) -> annotations.addEarlierBatch(batch, number)));
    }
}
