package io.venation.cli.internal.command.transfer;

import io.venation.cli.internal.option.KernelName;
import io.venation.cli.internal.option.SuiteName;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.R96Rule;
import io.venation.receipt.Suite;
import io.venation.store.MappedFrameStore;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Defines the common options of {@code send} and {@code replicate}. */
public final class TransferOptions {
    @Option(
            names = "--suite",
            paramLabel = "blake3|sha3",
            converter = SuiteName.class,
            description = "Hash function for frame digests (default: that of the store if there is one, else blake3).")
    private DigestAlgorithm digestAlgorithm;

    @Option(
            names = "--r96",
            paramLabel = "mod96|mix17|algebraic",
            converter = RuleName.class,
            description = "Rule of the R96 digests (default: that of the store if there is one, else mod96).")
    private R96Rule rule;

    @Option(
            names = "--kernel",
            paramLabel = "auto|native|vector|scalar",
            defaultValue = "auto",
            converter = KernelName.class,
            description = "Hash kernels (default ${DEFAULT-VALUE}).")
    private String kernel;

    @Option(names = "--json", description = "Print one JSON object instead of text.")
    private boolean json;

    public Suite suite() {
        return chosen(Suite.DEFAULT);
    }

    /** Returns the suite for frames that are sent from or to a store. */
    public Suite suite(final Path directory, final Suite store) {
        final Suite chosen = chosen(store);
        if (chosen.digestAlgorithm() != store.digestAlgorithm()) {
            throw new CommandFailure(directory + ": the store's suite is " + store.label() + ". Omit --suite");
        }
        return chosen;
    }

    private Suite chosen(final Suite otherwise) {
        return new Suite(
                rule == null ? otherwise.rule() : rule,
                digestAlgorithm == null ? otherwise.digestAlgorithm() : digestAlgorithm);
    }

    /** Returns the suite of a store, or the suite that a new store gets. */
    public Suite suiteAt(final Path directory) throws IOException {
        return MappedFrameStore.suite(directory).orElse(suite());
    }

    public FrameKernels kernels() {
        return KernelName.select(kernel);
    }

    public boolean json() {
        return json;
    }
}
