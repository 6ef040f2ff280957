package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.SourceSelection;
import io.venation.cli.internal.option.StoreOpener;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.option.SuiteName;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.cli.internal.text.OmissionReport.Omissions;
import io.venation.file.FileTreeImporter;
import io.venation.hashing.DigestAlgorithm;
import io.venation.host.DistributedCAM;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.store.MappedFrameStore;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation store put}. */
@Command(
        name = "put",
        description =
                "Store a file, a directory or standard input, and pin its root. The last line of the output is the"
                        + " digest of the root.",
        footer = {
            "",
            "Examples:",
            "  venation store put docs --store /srv/store",
            "  tar c docs | venation store put - --store /srv/store"
        })
public final class StorePutCommand extends SingleStoreCommand {
    @Parameters(paramLabel = "PATH", description = SourceImport.PATH)
    private Path path;

    @Option(
            names = "--suite",
            paramLabel = "blake3|sha3",
            converter = SuiteName.class,
            description = "Hash function for the frame digests of a new store (default blake3).")
    private DigestAlgorithm digestAlgorithm;

    @Mixin
    private SourceSelection selection;

    @Override
    protected int run() throws IOException {
        final SourceImport source = new SourceImport(this, path, selection);
        if (selection.isDryRun()) {
            return source.dryRun();
        }
        if (isNetwork()) {
            return putIntoNetwork(source);
        }
        final Suite suite = StoreOpener.suite(directory(), digestAlgorithm, null);
        final long startNs = System.nanoTime();
        final FileTreeImporter.Stored stored;
        final long before;
        final long after;
        try (MappedFrameStore store = stores().open(directory(), suite);
                BackgroundForce force = new BackgroundForce(store);
                Arena arena = Arena.ofConfined()) {
            before = store.frameCount();
            stored = source.run(store);
            if (!store.roots().containsKey(stored.root())) {
                store.pin(StoredPath.write(stored.root(), arena));
            }
            force.finish();
            after = store.frameCount();
        }
        record Added(long framesAdded, long frames) {}
        return report(
                source,
                stored,
                startNs,
                new Added(after - before, after),
                String.format(Locale.ROOT, "%s added to %,d", Amount.frames(after - before), before));
    }

    private int putIntoNetwork(final SourceImport source) throws IOException {
        if (digestAlgorithm != null && digestAlgorithm != Suite.DEFAULT.digestAlgorithm()) {
            throw new ParameterException(spec().commandLine(), "--suite: a network uses blake3");
        }
        final long startNs = System.nanoTime();
        try (DistributedCAM store = connect();
                Arena arena = Arena.ofConfined()) {
            final FileTreeImporter.Stored stored = source.run(store);
            final long root = StoredPath.write(stored.root(), arena);
            final boolean wasPinned = store.isPinned(root);
            if (!store.pin(root)) {
                throw new CommandFailure(stored.root() + ": a frame is missing. Try again");
            }
            final NetworkUpload upload = NetworkUpload.of(store);
            return report(source, stored, startNs, upload, (wasPinned ? "same root, " : "") + upload.text());
        }
    }

    private int report(
            final SourceImport source,
            final FileTreeImporter.Stored stored,
            final long startNs,
            final Record frames,
            final String text) {
        final double seconds = (System.nanoTime() - startNs) / 1e9; // includes the force on close
        if (json()) {
            record Put(Digest root, String kind, long bytes, long files) {}
            final String kind = stored.isDirectory() ? "directory" : "file";
            final Put put = new Put(stored.root(), kind, stored.bytes(), stored.files());
            console().line(Json.merged(put, frames, Omissions.of(source.omitted()), Map.of("seconds", seconds)));
        } else {
            console().line(Amount.moved(stored.bytes(), stored.files(), text, seconds));
            console().line(stored.root().toString());
        }
        return OmissionReport.finish(console(), source.omitted());
    }
}
