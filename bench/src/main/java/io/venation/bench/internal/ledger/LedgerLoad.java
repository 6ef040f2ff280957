package io.venation.bench.internal.ledger;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Submits commands of 100 bytes to a ledger. One thread. */
final class LedgerLoad {
    private static final int COMMAND_LENGTH = 100;
    /** The peers do not repeat commands that a change of the leader has lost. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(30);

    /** Writes the next command to {@link #command}, and returns its length. */
    @FunctionalInterface
    interface Commands {
        int next();
    }

    private final SplittableRandom random;
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
    private final IdleStrategy idle = new BackoffIdleStrategy(10, 20, 1_000, 50_000);

    LedgerLoad(final SplittableRandom random) {
        this.random = random;
    }

    UnsafeBuffer command() {
        return command;
    }

    private int nextRandom() {
        for (int i = 0; i < COMMAND_LENGTH - Long.BYTES; i += Long.BYTES) {
            command.putLong(i, random.nextLong());
        }
        return COMMAND_LENGTH;
    }

    /** Does the same as the next method, with random commands. */
    double run(final MeasuredLedger ledger, final int window, final double duration, final Histogram times) {
        return run(ledger, this::nextRandom, window, duration, times);
    }

    /**
     * Submits commands for some time, and waits for all answers.
     *
     * @param window   most commands without an answer.
     * @param duration in seconds.
     * @param times    receives the time of each command in µs, if there is one at a time; or null.
     * @return commands per second.
     */
    double run(
            final MeasuredLedger ledger,
            final Commands commands,
            final int window,
            final double duration,
            final Histogram times) {
        final long before = ledger.answerCount();
        final long startNs = System.nanoTime();
        final long endNs = startNs + (long) (duration * TimeUnit.SECONDS.toNanos(1));
        long submittedCount = before;
        long answeredCount = before;
        long submittedNs = 0;
        long answeredNs = startNs;
        int length = commands.next();
        while (System.nanoTime() - endNs < 0 || answeredCount < submittedCount) {
            final long last = answeredCount;
            answeredCount = ledger.answerCount();
            if (answeredCount > last) {
                answeredNs = System.nanoTime();
                if (times != null) {
                    times.recordValue((answeredNs - submittedNs) / 1_000);
                }
            } else {
                requireAnswer(answeredNs);
            }
            int work = (int) (answeredCount - last);
            final long nowNs = System.nanoTime();
            while (submittedCount - answeredCount < window && nowNs - endNs < 0 && ledger.submit(command, length)) {
                submittedNs = nowNs;
                submittedCount++;
                work++;
                length = commands.next();
            }
            idle.idle(work);
        }
        return (answeredCount - before) * 1e9 / (System.nanoTime() - startNs);
    }

    private static void requireAnswer(final long sinceNs) {
        Interruption.require();
        if (System.nanoTime() - sinceNs > SILENCE_NS) {
            throw new CommandFailure("the ledger does not answer. Try again on a quieter machine");
        }
    }

    /** Submits a random command, and returns the ms until its answer. */
    double write(final MeasuredLedger ledger) {
        return write(ledger, this::nextRandom);
    }

    /** Submits a command, and returns the ms until its answer. */
    double write(final MeasuredLedger ledger, final Commands commands) {
        final long startNs = System.nanoTime();
        final long next = ledger.answerCount() + 1;
        while (!ledger.submit(command, commands.next())) {
            requireAnswer(startNs);
            idle.idle();
        }
        while (ledger.answerCount() < next) {
            requireAnswer(startNs);
            idle.idle();
        }
        idle.reset();
        return (System.nanoTime() - startNs) / 1e6;
    }
}
