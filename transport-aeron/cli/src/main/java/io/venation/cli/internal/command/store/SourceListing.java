package io.venation.cli.internal.command.store;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.cli.internal.text.OmissionReport.Omissions;
import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.file.internal.Failures;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.FileTreeWalk;
import java.io.IOException;
import java.nio.file.Path;

/** Prints the entries that a command would store, for {@code --dry-run}. It opens no file and no store. */
final class SourceListing {
    private SourceListing() {}

    /** Prints a line for each entry and one with the totals, and returns the exit code. */
    static int print(final Console console, final Path source, final SourceOptions options, final boolean json) {
        final OmittedEntries omitted = OmissionReport.collector(console);
        long byteCount = 0;
        long fileCount = 0;
        final FileTreeWalk walk = new FileTreeWalk(source, options, omitted);
        try (walk) {
            while (walk.next()) {
                final boolean isRoot = walk.relative().length == 0;
                if (walk.kind() == FileTreeWalk.Kind.FILE && walk.checkReadable()) {
                    byteCount += walk.state().size();
                    fileCount++;
                    console.line(line(isRoot ? RawPath.name(source) : walk.relative(), "file", "", json));
                } else if (walk.kind() == FileTreeWalk.Kind.LINK) {
                    console.line(line(walk.relative(), "link", "", json));
                } else if (walk.kind() == FileTreeWalk.Kind.DIRECTORY_BEGIN && !isRoot) {
                    console.line(line(walk.relative(), "directory", "/", json));
                }
            }
        } catch (final IOException e) {
            throw new CommandFailure(RawPath.printable(walk.path()) + ": " + Failures.reason(e), e);
        }
        if (json) {
            record Totals(
                    boolean isDryRun,
                    long bytes,
                    long files,
                    @Json.Inline Omissions omissions) {}
            console.line(Json.of(new Totals(true, byteCount, fileCount, Omissions.of(omitted))));
        } else {
            console.line("dry run: would store " + Amount.of(byteCount) + " in " + Amount.count(fileCount, "file"));
        }
        return OmissionReport.finish(console, omitted);
    }

    private static String line(final byte[] path, final String kind, final String suffix, final boolean json) {
        record Entry(String path, String kind) {}
        return json ? Json.of(new Entry(RawText.decode(path), kind)) : RawText.decode(path) + suffix;
    }
}
