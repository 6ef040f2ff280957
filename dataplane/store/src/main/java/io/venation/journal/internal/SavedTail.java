package io.venation.journal.internal;

import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.state.StateFiles;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies the last frames of a journal, with their signatures, into a journal in a subdirectory. It copies damaged frames as they are. */
public final class SavedTail {
    private static final String PREFIX = "tail-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "\\d+");

    private SavedTail() {}

    /** Returns the tails of a journal that the operator has not deleted yet, in the order of their names. */
    public static List<Path> list(final Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.filter(
                            path -> NAME.matcher(path.getFileName().toString()).matches())
                    .sorted()
                    .toList();
        }
    }

    public static Path path(final Path directory, final long generation) {
        return directory.resolve(PREFIX + generation);
    }

    /** Returns the name that the tail has until its rewind is finished. */
    public static Path pendingPath(final Path directory, final long generation) {
        return directory.resolve("rewinding-" + generation);
    }

    /** Saves the frames from {@code first} on durably. The caller is the writer of the journal, and has forced it. */
    public static void save(
            final Path directory, final ControlFile control, final long first, final Path tail, final StoreFiles files)
            throws IOException {
        JournalDirectory.prepare(tail, files);
        final long firstSegment = control.header.segmentOf(first);
        for (final String prefix : List.of(SegmentFiles.PREFIX, SegmentFiles.HEADS_PREFIX, JournalGap.PREFIX)) {
            for (final long number : SegmentFiles.list(directory, prefix)) {
                if (number >= firstSegment) {
                    copy(SegmentFiles.path(directory, prefix, number), SegmentFiles.path(tail, prefix, number), files);
                }
            }
        }
        final SiteState state = new SiteState(control.header, true); // no writer may continue it by mistake
        state.commit = 1;
        state.format = control.format();
        state.first = first;
        state.end = control.get(control.hints.durable);
        StateFiles.write(tail, state, files);
        ControlMap.allocate(tail);
        files.forceDirectory(tail);
        files.forceDirectory(directory);
    }

    private static void copy(final Path from, final Path to, final StoreFiles files) throws IOException {
        try (FileChannel source = StoreFiles.open(from, StandardOpenOption.READ);
                FileChannel target = StoreFiles.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                Scratch scratch = Scratch.borrow()) {
            for (long offset = 0;
                    StoreFiles.read(source, scratch.data.clear(), offset) > 0;
                    offset += scratch.data.limit()) {
                StoreFiles.write(target, scratch.data.flip(), offset);
            }
            files.force(to, target);
        }
    }

    /** Deletes a tail whose frames are still in the journal. It need not exist. */
    public static void delete(final Path tail) throws IOException {
        if (Files.isDirectory(tail, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> paths = Files.list(tail)) {
                for (final Path path : paths.toList()) {
                    Files.delete(path);
                }
            }
        }
        Files.deleteIfExists(tail);
    }
}
