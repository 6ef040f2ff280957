package io.venation.journal.internal;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Opens and creates the segments of a journal, in its format. */
public final class Segments {
    private Segments() {}

    /** Opens a segment under either of its names. */
    public static JournalSegment openToRead(final Path directory, final ControlFile control, final long first)
            throws IOException {
        final Path path = SegmentFiles.path(directory, first);
        try {
            return open(path, control, first, StandardOpenOption.READ);
        } catch (final NoSuchFileException _) {
            try {
                return open(SegmentFiles.pendingPath(directory, first), control, first, StandardOpenOption.READ);
            } catch (final NoSuchFileException _) { // the writer can have published it meanwhile
                return open(path, control, first, StandardOpenOption.READ);
            }
        }
    }

    public static JournalSegment openToWrite(final Path directory, final ControlFile control, final long first)
            throws IOException {
        return openToWrite(SegmentFiles.path(directory, first), first, control);
    }

    public static JournalSegment openPending(final Path directory, final ControlFile control, final long first)
            throws IOException {
        return openToWrite(SegmentFiles.pendingPath(directory, first), first, control);
    }

    static JournalSegment openToWrite(final Path path, final long first, final ControlFile control) throws IOException {
        return open(path, control, first, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Creates a durable segment without frames. Leaves no file if it fails. */
    public static JournalSegment create(
            final Path directory, final ControlFile control, final SegmentHeader header, final StoreFiles files)
            throws IOException {
        final JournalSegment segment =
                createFile(SegmentFiles.path(directory, header.firstSequence()), control, header);
        try {
            segment.force(files);
            files.forceDirectory(directory);
            return segment;
        } catch (final IOException e) {
            segment.delete();
            throw e;
        }
    }

    /** Creates a segment without frames under its pending name, and forces nothing. Leaves no file if it fails. */
    public static JournalSegment createPending(
            final Path directory, final ControlFile control, final SegmentHeader header) throws IOException {
        return createFile(SegmentFiles.pendingPath(directory, header.firstSequence()), control, header);
    }

    private static JournalSegment createFile(final Path path, final ControlFile control, final SegmentHeader header)
            throws IOException {
        final JournalSegment segment = open(
                path,
                control,
                header.firstSequence(),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        try {
            segment.writeHeader(header, control.format());
            return segment;
        } catch (final IOException e) {
            segment.delete();
            throw e;
        }
    }

    /** Deletes all pending segments. Force the directory before the next append. */
    public static void deletePending(final Path directory, final ControlFile control) throws IOException {
        for (final long first : SegmentFiles.list(directory, SegmentFiles.PENDING_PREFIX)) {
            Files.deleteIfExists(SegmentFiles.pendingPath(directory, first));
            control.hints.onFilesReplaced();
        }
    }

    /** The state determines the format, because the header of the segment can be damaged. */
    private static JournalSegment open(
            final Path path, final ControlFile control, final long first, final OpenOption... options)
            throws IOException {
        final FileChannel channel = StoreFiles.open(path, options);
        final JournalSegment segment = control.format() == SegmentFormat.PADDED_BYTES
                ? new PaddedSegment(path, channel, first, control.header)
                : new PackedSegment(path, channel, first, control.header);
        try {
            segment.attach(control.hints, List.of(options).contains(StandardOpenOption.WRITE));
        } catch (final IOException e) {
            channel.close();
            throw e;
        }
        return segment;
    }
}
