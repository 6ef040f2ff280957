package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.SourceSelection;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.cli.internal.text.OmissionReport.Omissions;
import io.venation.host.DistributedCAM;
import io.venation.object.DirectoryReader;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.SnapshotWriter;
import io.venation.snapshot.Snapshots;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation snapshot create}. */
@Command(
        name = "create",
        description = "Create a named snapshot of a file or directory, or of a stored object, and pin it."
                + " The last line of the output is the digest of the snapshot.",
        footer = {
            "",
            "Examples:",
            "  venation snapshot create monday docs --store /srv/store",
            "  venation snapshot create my-site docs --replace --store 10.0.0.1:40920"
        })
public final class SnapshotCreateCommand extends SingleStoreCommand {
    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Name of the snapshot, 1..255 bytes without a slash, unique in the store. In the store of a"
                    + " network, a name belongs to the key that has created it.")
    private String name;

    @Parameters(index = "1", arity = "0..1", paramLabel = "PATH", description = SourceImport.PATH)
    private Path source;

    @Option(
            names = "--root",
            paramLabel = "OBJECT[/PATH]",
            converter = StoredPath.Converter.class,
            description = "Stored object to take a snapshot of, instead of PATH. OBJECT is " + StoredPath.OBJECT + ".")
    private StoredPath root;

    @Option(
            names = "--replace",
            description =
                    "If there is a snapshot of this name, remove it as soon as the new one is stored. If only the old"
                            + " one is complete, its contents stay pinned.")
    private boolean isReplacing;

    @Mixin
    private SourceSelection selection;

    @Override
    protected int run() throws IOException {
        if ((source == null) == (root == null)) {
            throw new ParameterException(spec().commandLine(), "Give either PATH or --root");
        }
        final long startNs = System.nanoTime();
        final Suite suite = source == null || isNetwork()
                ? suite()
                : MappedFrameStore.suite(directory()).orElse(Suite.DEFAULT);
        final Optional<SourceImport> files =
                source == null ? Optional.empty() : Optional.of(new SourceImport(this, source, selection));
        if (files.isEmpty()) {
            selection.requireUnused("--root");
        } else if (selection.isDryRun()) {
            return files.get().dryRun();
        }
        final long missingCount;
        final Snapshot snapshot;
        final Object frames;
        final String text;
        try (RootedStore store = isNetwork() ? connect() : stores().open(directory(), suite)) {
            final SnapshotWriter snapshots = new SnapshotWriter(store, kernels(), suite.digestAlgorithm());
            if (store instanceof final DistributedCAM network) {
                network.requireOwner(name);
            }
            if (isReplacing) {
                snapshots.requireValid(name);
            } else {
                snapshots.requireFree(name);
            }
            final long before = store.frameCount();
            final Digest object;
            final OptionalInt mode;
            if (files.isPresent()) {
                object = files.get().run(store).root();
                mode = files.get().topMode();
                missingCount = files.get().omitted().failedCount();
            } else {
                final StoredPath.Target stored = root.resolve(store, kernels(), suite);
                object = stored.root();
                mode = stored.mode();
                missingCount = stored.missingCount();
            }
            if (files.isEmpty() && store instanceof final DistributedCAM network && !network.offer(object)) {
                throw new CommandFailure(object + ": a frame is missing");
            }
            if (isReplacing && missingCount > 0) {
                pinCompleteContents(store, suite);
            }
            snapshot = isReplacing
                    ? snapshots.replace(name, object, mode, missingCount, Instant.now())
                    : snapshots.create(name, object, mode, missingCount, Instant.now());
            if (store instanceof final DistributedCAM network) {
                final NetworkUpload upload = NetworkUpload.of(network);
                frames = upload;
                text = upload.text();
            } else {
                frames = Map.of("frames_added", store.frameCount() - before);
                text = Amount.frames(store.frameCount() - before) + " added";
            }
        }
        final double seconds = (System.nanoTime() - startNs) / 1e9;
        if (json()) {
            final Omissions omissions =
                    files.isPresent() ? Omissions.of(files.get().omitted()) : Omissions.of(missingCount);
            console().line(Json.merged(snapshot, frames, omissions, Map.of("seconds", seconds)));
        } else {
            console().line(String.format(Locale.ROOT, "%s, %.3f s", text, seconds));
            console().line(snapshot.digest().toString());
        }
        if (files.isPresent()) {
            return OmissionReport.finish(console(), files.get().omitted());
        }
        return OmissionReport.finish(console(), name, missingCount);
    }

    /** The snapshot that is replaced can have the last copy of an entry that can no longer be read. */
    private void pinCompleteContents(final RootedStore store, final Suite suite) {
        final DirectoryReader reader = DirectoryReader.verifying(store, kernels(), suite.digestAlgorithm());
        for (final Snapshot earlier : new Snapshots(store, kernels(), suite.digestAlgorithm()).list()) {
            if (earlier.name().equals(name) && Snapshots.missingCount(reader, earlier) == 0) {
                pin(store, earlier.root());
                console()
                        .error("the earlier snapshot " + name
                                + " was complete, so its contents stay pinned. To remove them:"
                                + " venation store rm --store " + location() + " " + earlier.root());
            }
        }
    }

    private static void pin(final RootedStore store, final Digest object) {
        try (Arena arena = Arena.ofConfined()) {
            if (!store.roots().containsKey(object) && !store.pin(StoredPath.write(object, arena))) {
                throw new CommandFailure(object + ": a frame of the earlier snapshot is missing. Choose another NAME");
            }
        }
    }
}
