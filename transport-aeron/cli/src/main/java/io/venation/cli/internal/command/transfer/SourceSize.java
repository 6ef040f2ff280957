package io.venation.cli.internal.command.transfer;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.file.OmittedEntries;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.FileTreeScan;
import io.venation.file.internal.source.FileTreeWalk;
import io.venation.file.internal.target.FileCommitter;
import io.venation.transfer.SendOptions;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Describes a source before its transfer. Only a progress bar and {@code --strict} justify a whole walk in advance.
 *
 * @param bytes      length of its files, or −1 if unknown.
 * @param frameLimit upper bound of its frames. A small source gets smaller buffers.
 */
public record SourceSize(long bytes, long frameLimit) {
    private static final int STEP_LIMIT = 1_024;

    /** Reads a source or its beginning. Fails if the source itself is unreadable. */
    public static SourceSize of(
            final Path source, final SendOptions options, final Console console, final boolean json) {
        if (options.source().isStrict()
                || Files.isRegularFile(source)
                || (!json
                        && Terminal.isTerminal(console)
                        && !options.features().contains(TransferFeature.INCREMENTAL))) {
            return of(FileTreeScan.of(source, options.source()));
        }
        long bytes = 0;
        try (FileTreeWalk walk = new FileTreeWalk(source, options.source(), new OmittedEntries())) {
            for (int steps = 0; steps < STEP_LIMIT; steps++) {
                if (!walk.next()) {
                    return of(new FileTreeScan(bytes, steps));
                }
                bytes += walk.kind() == FileTreeWalk.Kind.FILE ? walk.state().size() : 0;
            }
        } catch (final IOException e) {
            throw new CommandFailure(RawPath.printable(source) + ": " + FileCommitter.reason(e), e);
        }
        return new SourceSize(-1, Long.MAX_VALUE);
    }

    private static SourceSize of(final FileTreeScan scan) {
        return new SourceSize(scan.bytes(), scan.frameLimit());
    }
}
