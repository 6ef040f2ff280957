package io.venation.bench.internal.measure;

import io.venation.cli.internal.process.Interruption;
import java.io.IOException;

/** Runs the rounds of a benchmark. In a round, each variant has one turn. */
public final class Rounds {
    /**
     * Does the work of one round.
     *
     * @param <E> a further checked exception of the work.
     */
    @FunctionalInterface
    public interface Round<E extends Exception> {
        /** The rounds that count have the numbers from 0. Those of the warm-up are negative, and end with −1. */
        void run(int round) throws IOException, InterruptedException, E;
    }

    private Rounds() {}

    /** Runs the rounds of the warm-up, and then those that count. Ends the benchmark after Ctrl-C. */
    public static <E extends Exception> void run(final int warmUpCount, final int count, final Round<E> work)
            throws IOException, InterruptedException, E {
        for (int round = -warmUpCount; round < count; round++) {
            Interruption.require();
            work.run(round);
        }
    }
}
