package io.venation.link.internal.batch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/** Keeps the last batches of the producers that have written most recently, and decides about their next ones. One thread at a time. */
final class Producers {
    /** Means that a batch continues the sequence of its producer. */
    static final long NEXT = Long.MIN_VALUE;

    static final long OUT_OF_ORDER = -101;
    static final long OLD_EPOCH = -103;
    static final long TOO_MANY_PRODUCERS = -104;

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

    /** Returns {@link #NEXT}, the first number of a batch that the stream has already, or the code of a refusal. */
    long check(final ProducerBatch batch, final boolean followsRefusal, final long nowNs) {
        final Producer producer = byId.get(batch.producerId());
        if (producer == null) {
            if (followsRefusal) {
                return OUT_OF_ORDER;
            }
            return byId.size() >= LIMIT && nowNs - byId.firstEntry().getValue().writtenNs < PROTECTED_NS
                    ? TOO_MANY_PRODUCERS
                    : NEXT;
        }
        for (final Map.Entry<Long, ProducerBatch> known : producer.batches.entrySet()) {
            if (known.getValue().equals(batch)) {
                return known.getKey();
            }
        }
        final ProducerBatch last = producer.last();
        if (batch.epoch() < last.epoch()) {
            return OLD_EPOCH;
        }
        return batch.firstSequence() == (batch.epoch() == last.epoch() ? last.nextSequence() : 0) ? NEXT : OUT_OF_ORDER;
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

    /** Passes each batch with the number of its first message, in an order that {@link #add} restores. */
    void forEach(final ObjLongConsumer<ProducerBatch> handler) {
        byId.values().forEach(producer -> producer.batches.forEach((number, batch) -> handler.accept(batch, number)));
    }
}
