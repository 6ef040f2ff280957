package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.SourceSelection;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.file.FileTreeImporter;
import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.FileTreeScan;
import io.venation.file.internal.source.SourcePaths;
import io.venation.object.ObjectWriter;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/** Stores a file, a directory or standard input for the commands that take a PATH. */
final class SourceImport {
    /** Describes PATH in the help of these commands. */
    static final String PATH = "A file or directory to store, or - for standard input.";

    /** How long the command waits for a signal after the end of the input. If the JVM reports it later, the command stores the input. */
    private static final long SIGNAL_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final SingleStoreCommand command;
    /** The file or directory; absent for standard input. */
    private final Optional<Path> source;

    private final SourceOptions options;
    private final OmittedEntries omitted;
    private final long totalBytes;
    private OptionalInt topMode = OptionalInt.empty();

    /** Checks the source. The store need not exist yet. */
    SourceImport(final SingleStoreCommand command, final Path path, final SourceSelection selection)
            throws IOException {
        this.command = command;
        final boolean isNetwork = command.isNetwork(); // checks --store first
        omitted = OmissionReport.collector(command.console());
        if (path.toString().equals("-")) {
            selection.requireUnused("standard input");
            options = SourceOptions.STRICT;
            source = Optional.empty();
            totalBytes = -1;
            return;
        }
        options = selection.options();
        final Path from = SourcePaths.existing(path);
        if (!isNetwork && Files.isDirectory(from)) {
            final Path to = SourcePaths.target(command.directory());
            if ((to.startsWith(from) && !isExcluded(from, to)) || from.startsWith(to)) {
                throw new CommandFailure(
                        "--store " + command.directory() + " and PATH " + path
                                + ": one is inside the other. Choose separate directories, or leave the store out with --exclude");
            }
        }
        source = Optional.of(from);
        totalBytes = selection.isDryRun() ? -1 : FileTreeScan.of(from, options).bytes();
    }

    private boolean isExcluded(final Path root, final Path directory) {
        return !directory.equals(root)
                && (options.excludes().excludes(RawPath.relative(root, directory), true)
                        || isExcluded(root, directory.getParent()));
    }

    /** Lists the entries that {@link #run} would store, and returns the exit code. */
    int dryRun() {
        return SourceListing.print(command.console(), source.orElseThrow(), options, command.json());
    }

    /** Returns the entries that {@link #run} has not stored. */
    OmittedEntries omitted() {
        return omitted;
    }

    /** Stores the source. If that fails, frees the added frames, so that they do not fill the disk. A network frees them with a sweep. */
    FileTreeImporter.Stored run(final RootedStore store) throws IOException {
        final long before = store.position();
        try (Progress progress = Progress.of(command.console(), "stored", totalBytes, command.json())) {
            return source.isPresent() ? putFiles(store, progress) : putInput(store, progress);
        } catch (final IOException | RuntimeException e) {
            try {
                if (store instanceof final MappedFrameStore local) {
                    local.undo(before);
                }
            } catch (final RuntimeException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    /** Returns the mode of the source after {@link #run}. Standard input has none. */
    OptionalInt topMode() {
        return topMode;
    }

    private FileTreeImporter.Stored putFiles(final RootedStore store, final Progress progress) {
        final FileTreeImporter importer = new FileTreeImporter(store, progress, command.console()::error);
        final FileTreeImporter.Stored stored = importer.put(source.orElseThrow(), options, omitted);
        topMode = OptionalInt.of(importer.topMode());
        return stored;
    }

    private FileTreeImporter.Stored putInput(final RootedStore store, final Progress progress) throws IOException {
        final ReadableByteChannel input = command.console().in();
        Signals.closeOnRequest(input);
        final ObjectWriter writer = new ObjectWriter(store);
        while (writer.writeSome(input) >= 0) {
            progress.accept(writer.length());
        }
        // Ctrl-C also ends the writer of a pipe. The input then ends before the JVM reports the signal.
        final long endNs = System.nanoTime() + SIGNAL_DELAY_NS;
        do {
            Signals.pause(endNs - System.nanoTime()); // can return early
            Signals.require();
        } while (System.nanoTime() - endNs < 0);
        final long length = writer.length();
        return new FileTreeImporter.Stored(writer.finish(), false, length, 1);
    }
}
