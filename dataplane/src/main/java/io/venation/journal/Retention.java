package io.venation.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Limits the size and the age of a journal. The newest segment always stays, and so do segments that still wait for their
 * acknowledgement by other sites ({@link JournalControl#requireSites}).
 *
 * @param bytes maximum size of all segments, &gt; 0.
 * @param ageMs maximum age of a segment since its last write, in milliseconds, &gt; 0.
 */
public record Retention(long bytes, long ageMs) {
    /** Keeps everything. */
    public static final Retention ALL = new Retention(Long.MAX_VALUE, Long.MAX_VALUE);

    /**
     * Deletes the oldest segments of a journal that exceed a limit. The writer may be another process.
     *
     * @param directory of the journal.
     * @param control   its control file.
     * @param nowMs     ms since 1970.
     * @throws IOException if the directory cannot be read or a file cannot be deleted.
     */
    public void apply(final Path directory, final JournalControl control, final long nowMs) throws IOException {
        if (equals(ALL)) {
            return;
        }
        final long[] segments = SegmentFiles.list(directory);
        final long segmentLength = SegmentFiles.offset(control.header().segmentFrames());
        for (int i = 0; i < segments.length - 1 && segments[i + 1] <= control.deletable(); i++) {
            final Path path = SegmentFiles.path(directory, segments[i]);
            final boolean isOld = nowMs - Files.getLastModifiedTime(path).toMillis() > ageMs;
            if (!isOld && (segments.length - i) * segmentLength <= bytes) {
                break;
            }
            control.first(Math.max(control.first(), segments[i + 1])); // another process may delete segments too
            Files.deleteIfExists(path);
        }
        SegmentFiles.deleteHeads(directory, control.first()); // a killed process can have left some
        JournalGap.delete(directory, 0, control.first());
    }
}
