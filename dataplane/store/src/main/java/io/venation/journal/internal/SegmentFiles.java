package io.venation.journal.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names the files of the segments of a journal. */
public final class SegmentFiles {
    public static final String PREFIX = "frames-";
    public static final String PENDING_PREFIX = "pending-";
    public static final String HEADS_PREFIX = "heads-";
    private static final Pattern NUMBER = Pattern.compile("\\d{16}");

    private SegmentFiles() {}

    public static Path path(final Path directory, final long firstSequence) {
        return path(directory, PREFIX, firstSequence);
    }

    /** Returns the name that a segment has until its header and all earlier frames are durable. */
    public static Path pendingPath(final Path directory, final long firstSequence) {
        return path(directory, PENDING_PREFIX, firstSequence);
    }

    public static Path path(final Path directory, final String prefix, final long number) {
        return directory.resolve(prefix + String.format(Locale.ROOT, "%016d", number));
    }

    /**
     * Returns the path of a file for signatures of a segment. It is deleted with the segment.
     *
     * @param directory     of the journal.
     * @param firstSequence of the segment.
     * @return the path. The file need not exist.
     */
    public static Path headsPath(final Path directory, final long firstSequence) {
        return path(directory, HEADS_PREFIX, firstSequence);
    }

    /** Deletes the files with a prefix whose numbers are in a range. */
    public static void delete(final Path directory, final String prefix, final long from, final long end)
            throws IOException {
        for (final long number : list(directory, prefix)) {
            if (number >= from && number < end) {
                Files.deleteIfExists(path(directory, prefix, number));
            }
        }
    }

    /** Returns the first sequences of all segments that are not pending, in ascending order. */
    public static long[] list(final Path directory) throws IOException {
        return list(directory, PREFIX);
    }

    /** Returns the numbers in the names of all files that start with a prefix, in ascending order. */
    public static long[] list(final Path directory, final String prefix) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith(prefix)
                            && NUMBER.matcher(name.substring(prefix.length())).matches())
                    .mapToLong(name -> Long.parseLong(name.substring(prefix.length())))
                    .sorted()
                    .toArray();
        }
    }

    /** Returns when a segment was last written, in ms since 1970; 0 if it is not kept. */
    public static long modifiedMs(final Path directory, final long firstSequence) throws IOException {
        try {
            return Files.getLastModifiedTime(path(directory, firstSequence)).toMillis();
        } catch (final NoSuchFileException e) {
            return 0;
        }
    }

    /** Returns the bytes of a segment; 0 if it is not kept. */
    public static long length(final Path directory, final long firstSequence) throws IOException {
        try {
            return Files.size(path(directory, firstSequence));
        } catch (final NoSuchFileException e) {
            return 0;
        }
    }
}
