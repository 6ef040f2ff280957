package io.venation.host.internal.ledger;

import io.venation.host.internal.connection.NodeCounters;
import io.venation.ledger.Ledger;
import io.venation.ledger.Outcome;
import io.venation.ledger.internal.LedgerClient;
import io.venation.ledger.internal.LedgerNode;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/** Passes the commands of any thread to the thread of the ledger, and limits the number of those without an outcome. */
final class CommandQueue implements Ledger {
    /** A command of the application. */
    private final class Submitted implements Consumer<Outcome> {
        private final byte[] command;
        private final boolean withReceipt;
        private final Consumer<Outcome> then;

        Submitted(final byte[] command, final boolean withReceipt, final Consumer<Outcome> then) {
            this.command = command;
            this.withReceipt = withReceipt;
            this.then = then;
        }

        /** Passes the command to the node. Returns false if the node is full. */
        boolean pass(final LedgerNode node) {
            return node.submit(new UnsafeBuffer(command), 0, command.length, withReceipt, this) != BACK_PRESSURED;
        }

        @Override
        public void accept(final Outcome outcome) {
            waitingCount.decrementAndGet();
            try {
                then.accept(outcome);
            } catch (final RuntimeException | Error e) { // the ledger continues
                errors.onError(e);
            }
        }
    }

    private final Runnable onSubmit;
    private final NodeCounters counters;
    private final ErrorHandler errors;
    /**
     * Commands that the node does not have yet, in order. The node can be full before {@link #waitingCount} reaches its limit, because it
     * keeps finished commands until all earlier ones are finished.
     */
    private final Queue<Submitted> submitted = new ConcurrentLinkedQueue<>();

    /** Number of commands without an outcome, and of all commands. */
    private final AtomicInteger waitingCount = new AtomicInteger();

    private long submittedCount;

    CommandQueue(final Runnable onSubmit, final NodeCounters counters, final ErrorHandler errors) {
        this.onSubmit = onSubmit;
        this.counters = counters;
        this.errors = errors;
    }

    @Override
    public synchronized long submit(
            final DirectBuffer command,
            final int offset,
            final int length,
            final boolean withReceipt,
            final Consumer<Outcome> then) {
        if (length > COMMAND_LIMIT) {
            throw new IllegalArgumentException("length=" + length + " not in 0.." + COMMAND_LIMIT);
        }
        if (waitingCount.get() == LedgerClient.COMMAND_COUNT_LIMIT) {
            counters.backPressure.increment();
            return BACK_PRESSURED;
        }
        waitingCount.incrementAndGet();
        final byte[] copy = new byte[length];
        command.getBytes(offset, copy);
        submitted.add(new Submitted(copy, withReceipt, then));
        onSubmit.run();
        return submittedCount++;
    }

    /** Passes commands to the node until it is full. The thread of the ledger. */
    void passTo(final LedgerNode node) {
        while (!submitted.isEmpty() && submitted.peek().pass(node)) {
            submitted.remove();
        }
    }

    int waitingCount() {
        return waitingCount.get();
    }
}
