package io.venation.bench.internal.measure;

import io.venation.cli.internal.process.CommandFailure;

/** Ends a benchmark whose work has a wrong result. */
public final class Check {
    private Check() {}

    public static void that(final boolean holds, final String otherwise) {
        if (!holds) {
            throw new CommandFailure(otherwise);
        }
    }
}
