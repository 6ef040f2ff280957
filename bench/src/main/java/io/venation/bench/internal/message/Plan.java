package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Rounds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * Contains the settings that the parts of the benchmark share.
 *
 * @param lengths   of the messages, in bytes.
 * @param rounds    that count.
 * @param turnNs    for which one variant runs.
 * @param warmUpNs  for which rounds run without counting.
 * @param byteLimit of the payload that a turn writes to a disk.
 * @param folder    for files. It is empty at the start of a part.
 */
record Plan(List<Integer> lengths, int rounds, long turnNs, long warmUpNs, long byteLimit, Path folder) {
    /** Gives each variant one turn. */
    @FunctionalInterface
    interface Round {
        void run(RatioTable figures) throws IOException, InterruptedException, ExecutionException;
    }

    Plan longer(final int turnFactor, final int warmUpFactor) {
        return new Plan(lengths, rounds, turnFactor * turnNs, warmUpFactor * warmUpNs, byteLimit, folder);
    }

    /** Warms up, and returns the figures of the rounds after that. */
    RatioTable repeat(final Round round) throws IOException, InterruptedException, ExecutionException {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < warmUpNs) {
            round.run(new RatioTable());
        }
        final RatioTable figures = new RatioTable();
        Rounds.run(0, rounds, _ -> round.run(figures));
        return figures;
    }
}
