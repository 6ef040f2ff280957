package io.venation.journal;

import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.ControlFile;
import io.venation.journal.internal.JournalSegment;
import io.venation.journal.internal.JournalView;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.Segments;
import io.venation.journal.internal.SiteState;
import io.venation.receipt.Digest;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds where the segments of a journal without a writer end. It changes no file, so readers and the next writer use the same rule:
 *
 * <ol>
 *   <li>The frames before the <i>known</i> end were durable. That end is the one of the state, or a later one that a writer or a reader
 *       has forced, if its check in the control file is right. These frames count even if they are damaged, and are missing if the segments end earlier.
 *   <li>The frames before the last {@code frames-N} were durable too.
 *   <li>Later frames count up to the first invalid one, also in the pending successors of a full segment.
 * </ol>
 *
 * @param known      see above.
 * @param next       sequence after the frames that the segments have.
 * @param chainHead  head of the receipt chain there, or null if it is lost.
 * @param durableEnd the frames from here on may need a force. A reader's force does not move this end, because after a failed force only
 *                   a writer can save the frames.
 * @param segments   first sequences of the last {@code frames-N} and of its pending successors.
 */
record JournalEnd(ChainPosition known, long next, Digest chainHead, long durableEnd, List<Long> segments) {
    static ChainPosition known(final JournalView control) {
        final ControlFile file = control.file();
        return Stream.of(control.state().end, file.get(file.hints.durable), file.forcedEnd())
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(ChainPosition::sequence))
                .orElseThrow();
    }

    /** Reads the end of the segments. Throws if the last one does not belong to the journal. */
    static JournalEnd find(final Path directory, final JournalView control, final FrameKernels kernels)
            throws IOException {
        final SiteState state = control.state();
        final long generation = state.history.generation();
        if (generation > 0
                && Files.exists(SavedTail.pendingPath(directory, generation))) { // later frames are to be removed
            final ChainPosition fork = state.history.lastFork();
            return new JournalEnd(fork, fork.sequence(), fork.chainHead(), fork.sequence(), List.of());
        }
        final ChainPosition known = known(control);
        final ChainPosition cached = control.file().get(control.file().hints.durable);
        final List<Long> segments = new ArrayList<>();
        final long last = lastSegment(directory, control);
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            long next = last < 0 ? state.header.firstSequence() : last;
            for (boolean continues = last >= 0; continues; ) {
                final long first = next;
                segments.add(first);
                try (JournalSegment segment = Segments.openToRead(directory, control.file(), first)) {
                    final long end = segment.end();
                    next = reader.validEnd(Math.min(end, Math.max(first, known.sequence())), end);
                    continues = next == segment.limit && hasSuccessor(reader, control, first, next);
                }
            }
            if (next > known.sequence() && last <= known.sequence() && isFromBeforeRewind(reader, control, known)) {
                next = known.sequence();
                segments.subList(1, segments.size()).clear();
            }
            final long end = next;
            final SegmentHeader header = last < 0 ? null : reader.segmentHeader(last);
            final ChainPosition start = Stream.of(state.end, cached, known, start(header), start(state.header))
                    .filter(position -> position != null && position.sequence() <= end)
                    .max(Comparator.comparingLong(ChainPosition::sequence))
                    .orElse(null);
            final Digest head = start == null ? null : reader.chainHead(start, next);
            return new JournalEnd(
                    known,
                    next,
                    head == null ? reader.chainHead(next) : head,
                    (cached != null ? cached : state.end).sequence(),
                    segments);
        }
    }

    private static ChainPosition start(final SegmentHeader header) {
        return header == null ? null : new ChainPosition(header.firstSequence(), header.chainHead());
    }

    /** Returns the last {@code frames-N}, or -1. A header is durable before the first frame, so a file with neither does not count. */
    private static long lastSegment(final Path directory, final JournalView control) throws IOException {
        final long[] segments = SegmentFiles.list(directory);
        for (int i = segments.length - 1; i >= 0; i--) {
            final Path path = SegmentFiles.path(directory, segments[i]);
            final SegmentHeader header = SegmentHeader.read(path);
            final boolean hasFrames = Files.size(path) > SegmentHeader.PAGE_LENGTH;
            if (header == null && !hasFrames) {
                continue;
            }
            if (segments[i] % control.header().segmentFrames() != 0
                    || (header != null && !header.equals(control.header().at(segments[i], header.chainHead())))) {
                throw new StoreException(path, "belongs to another stream. Move it to another directory");
            }
            final SegmentFormat format = SegmentHeader.readFormat(path);
            if (format != null
                    && hasFrames
                    && (format == SegmentFormat.PADDED_BYTES)
                            != (control.state().format == SegmentFormat.PADDED_BYTES)) {
                throw new StoreException(
                        path,
                        "has format " + format.version
                                + ", unlike its journal. Move it to another directory, and run: venation link verify "
                                + directory);
            }
            return segments[i];
        }
        return -1;
    }

    /** Returns whether a full segment has a pending successor. A loss of power can have torn its header. */
    private static boolean hasSuccessor(
            final JournalReader reader, final JournalView control, final long first, final long end)
            throws IOException {
        final SegmentHeader header = reader.segmentHeader(end);
        return header != null
                && header.equals(control.header().at(end, header.chainHead()))
                && !(control.generation() > 0 && contradicts(reader, first, start(header)));
    }

    /** Returns whether an older file has brought back frames after the end at which the last writer has stopped. */
    private static boolean isFromBeforeRewind(
            final JournalReader reader, final JournalView control, final ChainPosition known) throws IOException {
        return control.generation() > 0
                && control.file().isAt(known)
                && contradicts(reader, control.header().segmentOf(known.sequence()), known);
    }

    /** Returns whether valid frames lead to another chain head than a recorded one, as those do that a rewind has removed. */
    static boolean contradicts(final JournalReader reader, final long first, final ChainPosition recorded)
            throws IOException {
        final Digest head = reader.chainHead(first, recorded.sequence());
        return head != null
                && !head.equals(recorded.chainHead())
                && reader.validEnd(first, recorded.sequence()) == recorded.sequence();
    }

    /** Returns whether the disk has lost durable frames at the end. */
    boolean lacksFrames() {
        return next < known.sequence();
    }

    /** Returns where the positions belong. A copy fetches lost frames as new ones, and an original must not use their sequences again. */
    ChainPosition position(final boolean isCopy) {
        return lacksFrames() && !isCopy ? known : new ChainPosition(next, chainHead);
    }

    /**
     * Makes the frames durable without a write, so that a reader gets none that a loss of power can replace. After a failed force, only a
     * writer can do that. A user who cannot write the journal could not recover it either, and takes the frames as they are.
     */
    void force(final Path directory, final JournalView control) throws IOException {
        if (next <= durableEnd) {
            return;
        }
        try {
            if (control.file().hints.hasFailedForce()) {
                throw new IOException("an earlier force has failed");
            }
            for (final long first : segments) {
                try (JournalSegment segment = Segments.openToRead(directory, control.file(), first)) {
                    segment.force(StoreFiles.PLAIN);
                }
            }
            StoreFiles.PLAIN.forceDirectory(directory);
        } catch (final IOException e) {
            if (control.isWritable()) {
                throw new StoreException(
                        directory,
                        "the frames from " + durableEnd + " on are not durable: " + e.getMessage()
                                + ". Check the disk, and recover them: venation link verify " + directory);
            }
        }
    }
}
