package io.venation.cli.internal.option;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.file.FileTreeException;
import io.venation.hashing.FrameKernels;
import io.venation.object.ObjectDamageException;
import io.venation.snapshot.SnapshotException;
import io.venation.store.FrameSourceException;
import io.venation.tree.TreeDamageException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Opens stores for the commands that extend this class, and turns errors into messages. */
public abstract class StorageCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    private Console console;
    private FrameKernels kernels;
    private StoreOpener stores;

    /** Does the work of the command and returns its exit code. */
    protected abstract int run() throws IOException;

    @Override
    public final Integer call() throws IOException {
        console = Console.of(spec);
        kernels = KernelName.select("auto");
        stores = new StoreOpener(console, kernels, damageListener());
        try {
            return run();
        } catch (final FrameSourceException
                | FileTreeException
                | ObjectDamageException
                | SnapshotException
                | TreeDamageException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    /** Returns the receiver of reports about damage that the command finds in a store. */
    protected StoreOpener.DamageListener damageListener() {
        return StoreOpener.printing(console);
    }

    protected final CommandSpec spec() {
        return spec;
    }

    public final Console console() {
        return console;
    }

    public final FrameKernels kernels() {
        return kernels;
    }

    public final boolean json() {
        return json;
    }

    public final StoreOpener stores() {
        return stores;
    }
}
