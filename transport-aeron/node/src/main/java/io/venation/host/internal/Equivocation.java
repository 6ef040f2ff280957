package io.venation.host.internal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Lets the members in this process sign conflicting votes, for a trial. Only a call enables this: no option, property or file does,
 * because such votes are evidence against the key for ever. Any thread.
 */
public final class Equivocation {
    private static volatile Path trigger;

    private Equivocation() {}

    /**
     * Lets the ledgers that open from now on equivocate.
     *
     * @param file they equivocate while it exists.
     */
    public static void enable(final Path file) {
        trigger = file;
    }

    /** Makes the ledgers that open from now on honest. */
    public static void disable() {
        trigger = null;
    }

    /**
     * Returns when a ledger that opens now must equivocate.
     *
     * @return the condition; empty outside a trial.
     */
    public static Optional<BooleanSupplier> condition() {
        return Optional.ofNullable(trigger).map(file -> () -> Files.exists(file));
    }
}
