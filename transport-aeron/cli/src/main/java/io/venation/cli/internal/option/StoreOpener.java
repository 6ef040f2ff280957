package io.venation.cli.internal.option;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.R96Rule;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.store.Durability;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreException;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.store.StoreReader;
import io.venation.store.VerifyPolicy;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Opens stores for commands, and reports recovery and damage. */
public final class StoreOpener {
    private final Console console;
    private final FrameKernels kernels;
    private final DamageListener damage;

    /** Receives reports about damage that a store has found. */
    public interface DamageListener {
        /** Reports a damaged frame. */
        void onDamaged(Digest digest, boolean isRepaired);

        /** Reports damage in a file of the store, which the store has repaired. Only {@link #openChecked} finds it. */
        default void onDamagedFile(final Path file, final String what, final Optional<Digest> frame) {}
    }

    /** Reads from an open store and returns an exit code. */
    public interface Reading {
        int run(StoreReader source, Suite suite) throws IOException;
    }

    StoreOpener(final Console console, final FrameKernels kernels, final DamageListener damage) {
        this.console = console;
        this.kernels = kernels;
        this.damage = damage;
    }

    /** Prints damaged frames on the console. */
    public StoreOpener(final Console console, final FrameKernels kernels) {
        this(console, kernels, printing(console));
    }

    /** Returns a listener that prints damaged frames on the console. */
    public static DamageListener printing(final Console console) {
        return (digest, isRepaired) ->
                console.error("frame " + digest + ": damaged" + (isRepaired ? ", repaired" : ""));
    }

    /** Returns the suite of an existing store. */
    public static Suite suite(final Path directory) throws IOException {
        return MappedFrameStore.suite(directory)
                .orElseThrow(() -> new CommandFailure(directory + ": no store. Create one with 'venation store put'"));
    }

    /** Returns the suite of a store, or the suite that a new store gets. {@code wanted} and {@code rule} may be null. */
    public static Suite suite(final Path directory, final DigestAlgorithm wanted, final R96Rule rule)
            throws IOException {
        final Suite suite = MappedFrameStore.suite(directory)
                .orElse(new Suite(
                        rule == null ? Suite.DEFAULT.rule() : rule,
                        wanted == null ? Suite.DEFAULT.digestAlgorithm() : wanted));
        if (wanted != null && suite.digestAlgorithm() != wanted) {
            throw new CommandFailure(directory + ": the store's suite is " + suite.label() + ". Omit --suite");
        }
        return suite;
    }

    /** Opens a store for writing, and creates it if it is missing. Only one process can write to a store at a time. */
    public MappedFrameStore open(final Path directory, final Suite suite) throws IOException {
        return open(directory, options(suite));
    }

    /** Checks all files of the store, then opens it for writing. */
    public MappedFrameStore openChecked(final Path directory, final Suite suite) throws IOException {
        return open(directory, options(suite).withChecked(true));
    }

    private static StoreOptions options(final Suite suite) {
        return StoreOptions.DEFAULT.withSuite(suite).withDurability(Durability.ASYNC);
    }

    private MappedFrameStore open(final Path directory, final StoreOptions options) throws IOException {
        Signals.defer();
        return MappedFrameStore.open(directory, kernels, options, new StoreListener() {
            @Override
            public void onRecovered(final String what) {
                console.error(directory + ": " + what);
            }

            @Override
            public void onDamagedFile(final Path file, final String what, final Optional<Digest> frame) {
                damage.onDamagedFile(file, what, frame);
            }

            @Override
            public void onDamaged(final Digest digest, final long slot, final boolean isRepaired) {
                damage.onDamaged(digest, isRepaired);
            }
        });
    }

    /**
     * Reads a store to which another process may write. If the last writer did not close the store, it is recovered in
     * memory.
     */
    public int read(final Path directory, final Reading reading) throws IOException {
        final Suite suite = suite(directory);
        try (StoreReader reader = reader(directory)) {
            return reading.run(reader, suite);
        }
    }

    /** Opens a reader as for {@link #read}. */
    public StoreReader reader(final Path directory) throws IOException {
        try {
            return new StoreReader(directory, kernels, VerifyPolicy.NEVER);
        } catch (final StoreException | NoSuchFileException _) {
            try {
                return StoreReader.recover(directory, kernels, VerifyPolicy.NEVER);
            } catch (final StoreException _) {
                return recoveredReader(directory);
            }
        }
    }

    /**
     * Opens a reader that also sees the changes of later writers. If the last writer did not close the store, the
     * method first opens it for writing, which recovers it.
     */
    public StoreReader recoveredReader(final Path directory) throws IOException {
        try {
            return new StoreReader(directory, kernels, VerifyPolicy.NEVER);
        } catch (final StoreException e) {
            open(directory, suite(directory)).close(); // recovers the store, or throws the reason
            return new StoreReader(directory, kernels, VerifyPolicy.NEVER);
        }
    }
}
