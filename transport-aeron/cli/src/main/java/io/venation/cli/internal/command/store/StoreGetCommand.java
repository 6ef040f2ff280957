package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.PathArgument;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.cli.internal.text.OmissionReport.Entries;
import io.venation.cli.internal.text.OmissionReport.Omissions;
import io.venation.file.OmittedEntries;
import io.venation.file.internal.source.SourcePaths;
import io.venation.file.internal.target.FileTreeRestorer;
import io.venation.graph.RootKind;
import io.venation.object.DirectoryReader;
import io.venation.object.ObjectReader;
import io.venation.receipt.Suite;
import io.venation.store.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation store get}. */
@Command(
        name = "get",
        description = "Write a stored file or directory to TARGET, and verify every frame.",
        footer = {"", "Example:", "  venation store get monday/docs /tmp/docs --store /srv/store"})
public class StoreGetCommand extends SingleStoreCommand {
    @Parameters(
            index = "0",
            paramLabel = "OBJECT[/PATH]",
            converter = StoredPath.Converter.class,
            description = "The file or directory. OBJECT is " + StoredPath.OBJECT + ".")
    private StoredPath path;

    @Parameters(
            index = "1",
            paramLabel = "TARGET",
            converter = PathArgument.Target.class,
            description = "File or directory to write. A directory must be new or empty. If no snapshot or"
                    + " directory has recorded its mode, only you can access it.")
    private Path target;

    @Option(
            names = "--keep-modes",
            description = "Keep the rights of the group, although the copy can get another group than the source had.")
    private boolean keepsModes;

    @Mixin
    private LimitOptions limits;

    @Override
    protected final int run() throws IOException {
        final long startNs = System.nanoTime();
        Signals.defer();
        return read((store, suite) -> {
            final StoredPath.Target object = path.resolve(store, kernels(), suite);
            if (object.kind() == RootKind.TREE) {
                throw new CommandFailure(path.text() + ": is an ordered map, not a file or directory. List its entries:"
                        + " venation store ls --store " + location() + " " + path.text());
            }
            final OmittedEntries omitted = OmissionReport.collector(console());
            report(object, restore(store, suite, object, omitted), omitted, (System.nanoTime() - startNs) / 1e9);
            return Math.max(
                    OmissionReport.finish(console(), path.text(), object.missingCount()),
                    OmissionReport.finish(console(), omitted, "restore each as OBJECT/PATH to another name"));
        });
    }

    private FileTreeRestorer.Restored restore(
            final StoreView store, final Suite suite, final StoredPath.Target object, final OmittedEntries omitted)
            throws IOException {
        final ObjectReader files = ObjectReader.verifying(store, kernels(), suite.digestAlgorithm());
        final DirectoryReader directories = DirectoryReader.verifying(store, kernels(), suite.digestAlgorithm());
        final boolean isDirectory = object.kind() == RootKind.DIRECTORY;
        if (!isDirectory) {
            files.open(object.root());
        }
        try (Progress progress = Progress.of(console(), "written", isDirectory ? -1 : files.length(), json())) {
            final FileTreeRestorer restorer =
                    new FileTreeRestorer(files, directories, limits.limits(), progress, console()::error);
            restorer.continueAfterFailures(omitted);
            if (keepsModes) {
                restorer.keepModes();
            }
            if (isDirectory) {
                return restorer.restoreDirectory(object.root(), object.mode(), SourcePaths.target(target));
            }
            final byte[] name = path.names().isEmpty()
                    ? new byte[0]
                    : path.names().getLast().bytes();
            return restorer.restoreFile(object.root(), object.mode(), SourcePaths.fileTarget(target, name));
        }
    }

    private void report(
            final StoredPath.Target object,
            final FileTreeRestorer.Restored restored,
            final OmittedEntries omitted,
            final double seconds) {
        if (json()) {
            final long failedCount = object.missingCount() + omitted.failedCount();
            final Omissions omissions = object.mode().isEmpty() && failedCount == 0
                    ? null // a root alone records neither
                    : new Omissions(failedCount == 0, failedCount, omitted.isComplete() ? null : Entries.of(omitted));
            console().line(Json.merged(Map.of("root", object.root()), restored, omissions, Map.of("seconds", seconds)));
        } else {
            console().line(Amount.moved(restored.bytes(), restored.files(), "verified", seconds));
        }
    }
}
