package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.cli.internal.process.Interruption;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.replica.internal.StoreReconciliation;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures how a store gets the frames that it lacks from another store: {@code venation bench sync}. */
@Command(
        name = "sync",
        description = "Measure a sync between two stores that differ in some frames and have no common root.",
        footer = {
            "",
            "Each frame uses 12,448 bytes of disk in each store. Half of the differing frames are only in the source, half "
                    + "only in the target. A sync copies the frames that the target lacks. The time includes verifying and "
                    + "storing them, but neither opening the stores nor an fsync. After each round, a second sync makes the "
                    + "stores equal again."
        })
public final class BenchSyncCommand extends RoundsCommand {
    private static final Operation SYNC = new Operation("sync", "reconcile", 1, 0);

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the files (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--frames",
            paramLabel = "N",
            defaultValue = "20000",
            description = "Number of frames that both stores have (default ${DEFAULT-VALUE}).")
    private int frameCount;

    @Option(
            names = "--differing",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of frames that only one store has, an even number (default ${DEFAULT-VALUE}).")
    private int differing;

    private final Figures<Operation> figures = new Figures<>();
    /** The result of the last round. */
    private StoreReconciliation.Result result;

    /** The length of a list of all digests in that round. */
    private long listLength;

    /** Called by picocli. */
    public BenchSyncCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        if (frameCount < 1 || differing < 2 || differing % 2 != 0 || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--frames and --rounds must be at least 1, --differing even and at least 2");
        }
        final FrameKernels kernels = Kernels.select();
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(directory);
                SyncStores stores = new SyncStores(folder.path(), kernels)) {
            stores.putInBoth(frameCount);
            figures.measure(1, rounds, _ -> measure(stores));
        }
        report();
    }

    private void measure(final SyncStores stores) {
        stores.putInEach(differing / 2);
        listLength = stores.frameCount() * StoreFrames.KEY_LENGTH;
        final long startNs = System.nanoTime();
        result = stores.sync();
        final long elapsedNs = System.nanoTime() - startNs;
        Check.that(result.frames().fetched() == differing / 2, "the sync copied the wrong number of frames");
        stores.syncBack();
        figures.add(SYNC, (double) elapsedNs);
        figures.add(SYNC, Operation.ALLOCATED, 0);
    }

    private void report() {
        record Frames(long frames, long framesDiffering, long framesMoved, long bytesMoved) {}
        record Messages(int messages, long messageBytes, double percentOfList) {}
        final long moved = result.frames().fetched();
        final double percent = 100.0 * result.messageBytes() / listLength;
        final Frames frames = new Frames(frameCount, differing, moved, moved * LatticeFrame.LENGTH);
        final Messages messages = new Messages(result.messages(), result.messageBytes(), percent);
        output.row(SYNC.what(), SYNC.variant(), SYNC.fields(figures), frames, messages);
        final Figure ns = figures.get(SYNC);
        output.line("%s", Machine.describe());
        output.line(
                "%,d common frames, %d that differ, %d rounds: copied %d frames (%,d bytes)",
                frameCount, differing, rounds, moved, frames.bytesMoved);
        output.line(
                "%d messages, %,d bytes, %.3f %% of a list of all digests; %.3f s (%.3f..%.3f)",
                messages.messages, messages.messageBytes, percent, ns.median() / 1e9, ns.min() / 1e9, ns.max() / 1e9);
    }
}
