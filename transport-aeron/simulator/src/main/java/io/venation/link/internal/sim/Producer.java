package io.venation.link.internal.sim;

import io.venation.link.internal.batch.BatchWriter;
import io.venation.link.internal.batch.ProducerBatch;
import io.venation.link.internal.batch.RefusedBatch;
import io.venation.link.internal.sim.Messages.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** An idempotent client that outlives the writers. It repeats batches at random, and checks each answer against the true stream. */
final class Producer {
    private static final int REMEMBERED_COUNT = 5;

    private final LinkWorld world;
    private final long id;
    private final List<ProducerBatch> sent = new ArrayList<>();

    /** What the site remembers of the present connection. */
    RefusedBatch<Long> line = new RefusedBatch<>();

    /** The first batch that the present writer has had no room for, until it is repeated; or null. */
    private ProducerBatch waiting;

    private int epoch;
    private int sequence;

    Producer(final LinkWorld world, final long id) {
        this.world = world;
        this.id = id;
    }

    void reconnect() {
        line = new RefusedBatch<>();
        waiting = null;
    }

    /** Returns one of the last batches or a new one. */
    ProducerBatch choose(final boolean mayRepeat) {
        if (waiting != null && world.chance(50)) {
            return waiting;
        }
        if (mayRepeat && !sent.isEmpty() && world.chance(40)) {
            return sent.get(sent.size() - 1 - world.random.nextInt(Math.min(sent.size(), REMEMBERED_COUNT + 1)));
        }
        sent.add(new ProducerBatch(id, epoch, sequence, 1 + world.random.nextInt(3)));
        sequence = sent.getLast().nextSequence();
        return sent.getLast();
    }

    /** Checks the answer of a writer whose stream ends with a message, and whose next number is given. */
    void onAnswer(final ProducerBatch batch, final long answer, final Message last, final long next) {
        final boolean isRefused = answer <= BatchWriter.OUT_OF_ORDER;
        final boolean overtakes =
                waiting != null && waiting.epoch() == batch.epoch() && waiting.firstSequence() < batch.firstSequence();
        final long expected = expected(batch, last, next);
        final long told = Objects.requireNonNullElse(
                line.answer(batch, answer < 0 ? answer : null, BatchWriter.OUT_OF_ORDER), answer);
        if (!overtakes) {
            waiting = told < 0 && told > BatchWriter.OUT_OF_ORDER ? batch : null;
        } else if (told == BatchWriter.OUT_OF_ORDER) {
            world.fail(batch + " is out of order only because " + waiting + " must be repeated");
        }
        if (told <= BatchWriter.OUT_OF_ORDER
                && batch.equals(sent.getLast())) { // a failover or a kill has lost an earlier batch
            epoch++;
            sequence = 0;
        }
        if ((answer >= 0 || isRefused) && answer != expected && !world.audit.hasGap && !world.roles.isRolledBack()) {
            world.fail(batch + " gets the answer " + answer + " instead of " + expected);
        }
    }

    private long expected(final ProducerBatch batch, final Message last, final long next) {
        ProducerBatch latest = null;
        int age = 0;
        for (Message message = last; message != null && age < REMEMBERED_COUNT; message = message.previous) {
            if (message.begins != null && message.begins.producerId() == id) {
                latest = latest == null ? message.begins : latest;
                if (message.begins.equals(batch) && batch.epoch() == latest.epoch()) {
                    return message.number;
                }
                age++;
            }
        }
        if (latest == null) {
            return line.before(batch) == null ? next : BatchWriter.OUT_OF_ORDER;
        }
        if (batch.epoch() < latest.epoch()) {
            return BatchWriter.OLD_EPOCH;
        }
        final int sequenceAfter = batch.epoch() == latest.epoch() ? latest.nextSequence() : 0;
        return batch.firstSequence() == sequenceAfter ? next : BatchWriter.OUT_OF_ORDER;
    }
}
