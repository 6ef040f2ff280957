package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.DefaultStore;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.option.StoreOpener;
import io.venation.host.DistributedCAM;
import io.venation.receipt.Suite;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import io.venation.store.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Provides {@code --store}, and access to that store, for the commands on one store. */
abstract class SingleStoreCommand extends StorageCommand {
    @Option(
            names = "--store",
            paramLabel = "DIR|HOST:PORT",
            description = "Directory of the store, or address of a node that runs with --store. `store serve`"
                    + " needs a directory (default: $" + DefaultStore.VARIABLE + ").")
    private Path location;

    @Mixin
    private NodeKeyOption nodeKey;

    /** Reads from an open store and returns an exit code. */
    interface Reading {
        int run(StoreView source, Suite suite) throws IOException;
    }

    /** Returns the value of {@code --store}. */
    final Path location() {
        if (location == null) {
            location = DefaultStore.directory()
                    .orElseThrow(() -> new ParameterException(
                            spec().commandLine(), "Missing --store DIR, and " + DefaultStore.VARIABLE + " is not set"));
        }
        if (spec().commandLine().getParseResult().hasMatchedOption("--dir") && !NodeKeyOption.isAddress(location)) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--dir applies only to the store of a network: omit it, or give --store HOST:PORT");
        }
        return location;
    }

    /** Returns whether the store is that of a network. */
    final boolean isNetwork() {
        return NodeKeyOption.isAddress(location());
    }

    /** Returns the directory of the store. Fails if the store is that of a network. */
    final Path directory() {
        if (isNetwork()) {
            throw new ParameterException(
                    spec().commandLine(), "--store=" + location() + ": this command needs the directory of a store");
        }
        return location();
    }

    /** Returns the suite of the store, which must exist. */
    final Suite suite() throws IOException {
        return isNetwork() ? Suite.DEFAULT : StoreOpener.suite(directory());
    }

    /** Opens an existing store for writing. Only one process can write to a store at a time. */
    final MappedFrameStore open() throws IOException {
        return stores().open(directory(), suite());
    }

    /** Connects to the store of a network. */
    final DistributedCAM connect() throws IOException {
        return nodeKey.connect(console(), location().toString());
    }

    /** Opens an existing store in a directory or in a network, for changes of its roots. */
    final RootedStore openRoots() throws IOException {
        return isNetwork() ? connect() : open();
    }

    /** Reads the store; see {@link StoreOpener#read}. */
    final int read(final Reading reading) throws IOException {
        if (isNetwork()) {
            try (DistributedCAM store = connect()) {
                return reading.run(store, Suite.DEFAULT);
            }
        }
        return stores().read(directory(), reading::run);
    }
}
