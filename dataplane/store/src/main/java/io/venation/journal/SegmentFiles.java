package io.venation.journal;

import io.venation.frame.SealedFrameLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;

/** Names the files of the segments of a journal, and locates frames in them. */
public final class SegmentFiles {
    private static final String PREFIX = "frames-";
    private static final String HEADS_PREFIX = "heads-";
    private static final String NUMBER_PATTERN = "\\d{16}";

    private SegmentFiles() {}

    static Path path(final Path directory, final long firstSequence) {
        return directory.resolve(PREFIX + String.format(Locale.ROOT, "%016d", firstSequence));
    }

    /**
     * Returns the path of a file for signatures of a segment. It is deleted with the segment.
     *
     * @param directory     of the journal.
     * @param firstSequence of the segment.
     * @return the path. The file need not exist.
     */
    public static Path headsPath(final Path directory, final long firstSequence) {
        return directory.resolve(HEADS_PREFIX + String.format(Locale.ROOT, "%016d", firstSequence));
    }

    /** Deletes the files for signatures of all segments before a sequence. */
    static void deleteHeads(final Path directory, final long end) throws IOException {
        for (final long first : list(directory, HEADS_PREFIX)) {
            if (first < end) {
                Files.deleteIfExists(headsPath(directory, first));
            }
        }
    }

    /** Returns the first sequences of all segments, in ascending order. */
    static long[] list(final Path directory) throws IOException {
        return list(directory, PREFIX);
    }

    /** Returns the numbers in the names of all files that start with a prefix, in ascending order. */
    static long[] list(final Path directory, final String prefix) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches(prefix + NUMBER_PATTERN))
                    .mapToLong(name -> Long.parseLong(name.substring(prefix.length())))
                    .sorted()
                    .toArray();
        }
    }

    /** Returns when a segment was last written, in ms since 1970; 0 if it is not kept. */
    static long modifiedMs(final Path directory, final long firstSequence) throws IOException {
        try {
            return Files.getLastModifiedTime(path(directory, firstSequence)).toMillis();
        } catch (final NoSuchFileException e) {
            return 0;
        }
    }

    /** Returns the offset of a frame in its file. */
    static long offset(final long index) {
        return SegmentHeader.PAGE_LENGTH + index * SealedFrameLayout.LENGTH;
    }
}
