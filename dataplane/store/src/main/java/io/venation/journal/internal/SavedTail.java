package io.venation.journal.internal;

import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.state.StateFiles;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps the frames that a rewind or a restart has removed from a journal, with their signatures, as a journal in a subdirectory. */
public final class SavedTail {
    private static final String PREFIX = "tail-";
    private static final String BEFORE_PREFIX = "before-";
    private static final Pattern NAME = Pattern.compile("(%s|%s)[-\\d]+".formatted(PREFIX, BEFORE_PREFIX));

    private SavedTail() {}

    /** Returns the saved journals that the operator has not deleted yet, in the order of their names. */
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

    /** Returns an unused name for the frames before the first one of a restarted journal. A journal can begin twice at one frame. */
    public static Path freePathBefore(final Path directory, final long first) {
        final Path plain = SegmentFiles.path(directory, BEFORE_PREFIX, first);
        Path path = plain;
        for (int count = 2; Files.exists(path, LinkOption.NOFOLLOW_LINKS); count++) {
            path = plain.resolveSibling(plain.getFileName() + "-" + count);
        }
        return path;
    }

    /** Returns whether a restart has saved a journal, and not a rewind. */
    public static boolean isBeforeRestart(final Path saved) {
        return saved.getFileName().toString().startsWith(BEFORE_PREFIX);
    }

    /** Names frames that a restart has left out. */
    public record Skipped(long first, long next) {}

    /** Returns the frames between each journal that a restart has saved and the new beginning, in ascending order. */
    public static List<Skipped> skipped(final Path directory) throws IOException {
        final List<Skipped> all = new ArrayList<>();
        for (final long next : SegmentFiles.list(directory, BEFORE_PREFIX)) {
            final Path saved = SegmentFiles.path(directory, BEFORE_PREFIX, next);
            if (StateFiles.exist(saved)) {
                all.add(new Skipped(StateFiles.read(saved).end.sequence(), next));
            }
        }
        return all;
    }

    /** Returns false only if a saved journal is known to be empty. */
    public static boolean hasFrames(final Path saved) throws IOException {
        final SiteState state = StateFiles.exist(saved) ? StateFiles.read(saved) : null;
        return state == null ? SegmentFiles.list(saved).length > 0 : state.first < state.end.sequence();
    }

    /** Creates a durable journal for a range of frames, still without its segments. */
    public static void create(
            final Path directory,
            final ControlFile control,
            final long first,
            final ChainPosition end,
            final Path saved,
            final StoreFiles files)
            throws IOException {
        JournalDirectory.prepare(saved, files);
        final SiteState state = new SiteState(control.header, true); // no writer may continue it by mistake
        state.commit = 1;
        state.format = control.format();
        state.gaps = control.keeper.current().gaps;
        state.first = first;
        state.end = end;
        StateFiles.write(saved, state, files);
        files.forceDirectory(directory);
    }

    /** Copies the frames from {@code first} on durably, also damaged ones. The caller is the writer of the journal, and has forced it. */
    public static void save(
            final Path directory, final ControlFile control, final long first, final Path tail, final StoreFiles files)
            throws IOException {
        create(directory, control, first, control.get(control.hints.durable), tail, files);
        final long firstSegment = control.header.segmentOf(first);
        for (final String prefix : List.of(SegmentFiles.PREFIX, SegmentFiles.HEADS_PREFIX)) {
            for (final long number : SegmentFiles.list(directory, prefix)) {
                if (number >= firstSegment) {
                    copy(SegmentFiles.path(directory, prefix, number), SegmentFiles.path(tail, prefix, number), files);
                }
            }
        }
        ControlMap.allocate(tail);
        files.forceDirectory(tail);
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

    /** Moves the segments and signatures of a range from one journal to another, durably. */
    public static void move(final Path from, final Path to, final long first, final long end, final StoreFiles files)
            throws IOException {
        for (final String prefix : List.of(SegmentFiles.PREFIX, SegmentFiles.HEADS_PREFIX)) {
            for (final long number : SegmentFiles.list(from, prefix)) {
                if (number >= first && number < end) {
                    Files.move(
                            SegmentFiles.path(from, prefix, number),
                            SegmentFiles.path(to, prefix, number),
                            StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        files.forceDirectory(to);
        files.forceDirectory(from);
    }

    /** Deletes a saved journal that has no frames of its own. It need not exist. */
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
