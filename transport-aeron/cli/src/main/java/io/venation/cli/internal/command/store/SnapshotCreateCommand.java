package io.venation.cli.internal.command.store;

import io.venation.cli.CommandFailure;
import io.venation.cli.Json;
import io.venation.cli.RawText;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.text.Amount;
import io.venation.host.DistributedCAM;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.SnapshotWriter;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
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
            description = "If there is a snapshot of this name, remove it as soon as the new one is complete.")
    private boolean isReplacing;

    @Override
    protected int run() throws IOException {
        if ((source == null) == (root == null)) {
            throw new ParameterException(spec().commandLine(), "Give either PATH or --root");
        }
        if (!RawText.isWellFormed(name)) {
            throw new ParameterException(spec().commandLine(), "NAME must be UTF-8");
        }
        final long startNs = System.nanoTime();
        final Suite suite = source == null || isNetwork()
                ? suite()
                : MappedFrameStore.suite(directory()).orElse(Suite.DEFAULT);
        final Optional<SourceImport> files =
                source == null ? Optional.empty() : Optional.of(new SourceImport(this, source));
        final Snapshot snapshot;
        final Map<String, Object> counts = new LinkedHashMap<>();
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
            } else {
                final StoredPath.Target stored = root.resolve(store, kernels(), suite);
                object = stored.root();
                mode = stored.mode();
            }
            if (files.isEmpty() && store instanceof final DistributedCAM network && !network.offer(object)) {
                throw new CommandFailure(object + ": a frame is missing");
            }
            snapshot = isReplacing
                    ? snapshots.replace(name, object, mode, Instant.now())
                    : snapshots.create(name, object, mode, Instant.now());
            if (store instanceof final DistributedCAM network) {
                text = NetworkUpload.report(network, counts);
            } else {
                counts.put("frames_added", store.frameCount() - before);
                text = Amount.frames(store.frameCount() - before) + " added";
            }
        }
        final double seconds = (System.nanoTime() - startNs) / 1e9;
        if (json()) {
            final Map<String, Object> fields = SnapshotListCommand.fields(snapshot);
            fields.putAll(counts);
            fields.put("seconds", seconds);
            console().line(Json.of(fields));
        } else {
            console().line(String.format(Locale.ROOT, "%s, %.3f s", text, seconds));
            console().line(snapshot.digest().toString());
        }
        return VenationMain.EXIT_OK;
    }
}
