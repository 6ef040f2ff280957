package io.venation.file.internal.source;

import io.venation.file.FileTreeException;
import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.file.internal.Failures;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Reads a source before a transfer. Rejects entries that cannot be sent and counts the others.
 *
 * @param bytes sum of the files' lengths.
 * @param files regular files.
 */
public record FileTreeScan(long bytes, long files) {
    /**
     * Counts the selected entries of a source. Unless the options are strict, it ignores failures below the root: the job reports them.
     *
     * @param source  absolute path of a file or directory.
     * @param options select the entries.
     * @return the totals.
     * @throws FileTreeException if the job would fail.
     */
    public static FileTreeScan of(final Path source, final SourceOptions options) {
        long bytes = 0;
        long files = 0;
        final FileTreeWalk walk = new FileTreeWalk(source, options, new OmittedEntries());
        try (walk) {
            while (walk.next()) {
                final boolean isRequired = options.isStrict() || walk.relative().length == 0;
                if (walk.kind() == FileTreeWalk.Kind.FILE && (!isRequired || walk.checkReadable())) {
                    bytes += walk.state().size();
                    files++;
                }
            }
        } catch (final IOException e) {
            final Path where = walk.path() == null ? source : walk.path();
            throw Failures.at(where, e);
        }
        return new FileTreeScan(bytes, files);
    }

    /**
     * Frames that carry the files: the last frame of each file can be partly filled.
     *
     * @return an upper bound.
     */
    public long frameLimit() {
        return bytes / LatticeFrame.LENGTH + files;
    }
}
