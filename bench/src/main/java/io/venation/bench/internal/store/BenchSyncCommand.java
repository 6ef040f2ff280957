package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Machine;
import io.venation.cli.Console;
import io.venation.cli.Interruption;
import io.venation.cli.Json;
import io.venation.cli.VenationCommand;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.nativehash.ProcessDirectory;
import io.venation.replica.StoreReconciliation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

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
public final class BenchSyncCommand implements VenationCommand {
    @Spec
    private CommandSpec spec;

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

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Rounds (default ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--json", description = "Print a JSON array instead of text.")
    private boolean json;

    /** Called by picocli. */
    public BenchSyncCommand() {}

    @Override
    public Integer call() throws IOException {
        if (frameCount < 1 || differing < 2 || differing % 2 != 0 || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--frames and --rounds must be at least 1, --differing even and at least 2");
        }
        final FrameKernels kernels = Kernels.select();
        final StoreFigure figure = new StoreFigure("sync", "reconcile", 1, 0, rounds);
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(directory);
                SyncStores stores = new SyncStores(folder.path(), kernels)) {
            stores.putInBoth(frameCount);
            for (int round = -1; round < rounds; round++) {
                measure(round, stores, figure);
            }
        }
        report(Console.of(spec), figure.toMap());
        return 0;
    }

    /** Runs one sync. Round −1 only warms up. */
    private void measure(final int round, final SyncStores stores, final StoreFigure figure) {
        Interruption.require();
        stores.putInEach(differing / 2);
        final long listLength = stores.frameCount() * StoreFrames.KEY_LENGTH;
        final long startNs = System.nanoTime();
        final StoreReconciliation.Result result = stores.sync();
        final long elapsedNs = System.nanoTime() - startNs;
        Check.that(result.frames().fetched() == differing / 2, "the sync copied the wrong number of frames");
        stores.syncBack();
        if (round >= 0) {
            figure.set(round, elapsedNs, 0);
            figure.add("frames", frameCount)
                    .add("frames_differing", differing)
                    .add("frames_moved", result.frames().fetched())
                    .add("bytes_moved", result.frames().fetched() * (long) LatticeFrame.LENGTH)
                    .add("messages", result.messages())
                    .add("message_bytes", result.messageBytes())
                    .add("percent_of_list", 100.0 * result.messageBytes() / listLength);
        }
    }

    private void report(final Console console, final Map<String, Object> row) {
        if (json) {
            console.line(Json.of(List.of(row)));
            return;
        }
        console.line(Machine.describe());
        console.line(String.format(
                Locale.ROOT,
                "%,d common frames, %d that differ, %d rounds: copied %d frames (%,d bytes)",
                frameCount,
                differing,
                rounds,
                (Long) row.get("frames_moved"),
                (Long) row.get("bytes_moved")));
        console.line(String.format(
                Locale.ROOT,
                "%d messages, %,d bytes, %.3f %% of a list of all digests; %.3f s (%.3f..%.3f)",
                (Integer) row.get("messages"),
                (Long) row.get("message_bytes"),
                (Double) row.get("percent_of_list"),
                1 / (Double) row.get("per_s"),
                1 / (Double) row.get("per_s_max"),
                1 / (Double) row.get("per_s_min")));
    }
}
