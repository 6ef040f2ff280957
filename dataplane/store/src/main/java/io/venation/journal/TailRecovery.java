package io.venation.journal;

import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.ControlFile;
import io.venation.journal.internal.JournalGap;
import io.venation.journal.internal.JournalSegment;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.state.JournalHistory;
import io.venation.journal.internal.state.StateFiles;
import io.venation.receipt.Digest;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.LongStream;

/**
 * Finds where a journal continues when a writer opens it. A killed process or a loss of power can leave incomplete frames
 * after the last durable one.
 *
 * <p>One thread, that of the next writer. It must have the lock of the journal.
 */
final class TailRecovery {
    private final Path directory;
    private final JournalControl control;
    private final FrameKernels kernels;
    private final StoreFiles files;

    TailRecovery(
            final Path directory, final JournalControl control, final FrameKernels kernels, final StoreFiles files) {
        this.directory = directory;
        this.control = control;
        this.kernels = kernels;
        this.files = files;
    }

    /** Opens the control file of a journal. If it is missing or damaged, creates it from the state or the header of a segment. */
    static ControlFile openControl(final Path directory, final StoreFiles files) throws IOException {
        final ControlFile control = ControlFile.openOrNull(directory);
        if (control != null) {
            return control;
        }
        final SiteState state = StateFiles.read(directory);
        for (final long first : SegmentFiles.list(directory)) {
            final Path path = SegmentFiles.path(directory, first);
            final SegmentHeader header = SegmentHeader.read(path);
            if (header != null) {
                return ControlFile.create(
                        directory, state == null ? header : state.header, SegmentFormat.read(path), files);
            }
        }
        if (state != null) {
            return ControlFile.create(directory, state.header, SegmentFormat.PACKED_BYTES, files);
        }
        throw new StoreException(directory, "the headers of all its files are damaged. Restore it from another site");
    }

    /** Returns whether the control file needs no recovery. The caller knows that the journal has no writer. */
    boolean isRecovered() throws IOException {
        final SiteState state = control.state();
        final ChainPosition end = control.hints.durable.get();
        if (end == null
                || !end.equals(control.hints.written.get())
                || state.refillEnd > 0
                || control.hints.generationHint() != JournalHistory.of(state).generation()
                || Files.exists(SavedTail.pendingPath(directory, control.hints.generationHint()))
                || (state.commit > 0 && control.hints.stamp() != state.commit)
                || (!state.role().isCopy() && end.sequence() < state.end.sequence())) {
            return false;
        }
        final long[] segments = SegmentFiles.list(directory);
        final SegmentFormat format = segments.length == 0 ? null : formatOrNull(segments[segments.length - 1]);
        return (format == null
                        ? !state.hasMessages || control.content() == StreamContent.MESSAGES
                        : format.content == control.content())
                && (format != SegmentFormat.PACKED_BLOCKS || control.hasBlocks())
                && !hidesFrames()
                && ((!state.role().isCopy() && end.equals(state.end)) || !lacksLastFrame());
    }

    private SegmentFormat formatOrNull(final long first) throws IOException {
        try {
            return SegmentFormat.read(SegmentFiles.path(directory, first));
        } catch (final NoSuchFileException _) {
            return null;
        }
    }

    /** Returns whether the segments have a frame beyond the written position. */
    boolean hidesFrames() throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            final long written = control.written();
            return reader.read(written, written + 1) == 1
                    || written < control.first()
                    || LongStream.of(SegmentFiles.list(directory)).anyMatch(first -> first > written);
        }
    }

    /** Returns whether the file of the last durable frame is truncated or missing. */
    boolean lacksLastFrame() throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            return reader.lacksLastFrame();
        }
    }

    /** Returns the latest position that is known to have been durable. The hint of a control file from before a rewind does not count. */
    ChainPosition knownEnd(final boolean isHintCurrent) {
        final ChainPosition hint = isHintCurrent ? control.hints.durable.get() : null;
        final ChainPosition stored = control.state().end;
        return hint != null && hint.sequence() > stored.sequence() ? hint : stored;
    }

    /** Returns the sequence after the valid frames. The frames before {@code durable} count without a check. */
    long findNext(final long durable) throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            final long next = next(reader, SegmentFiles.list(directory), durable);
            return next > durable && isFromBeforeRewind(reader, durable) ? durable : next;
        }
    }

    /** Returns whether an older file has brought back frames that a rewind has removed. They are valid, but lead to another chain head. */
    private boolean isFromBeforeRewind(final JournalReader reader, final long durable) throws IOException {
        final ChainPosition end = control.hints.durable.get();
        final long first = control.header().segmentOf(durable);
        if (control.generation() == 0
                || end == null
                || end.sequence() != durable
                || !end.equals(control.hints.written.get())
                || LongStream.of(SegmentFiles.list(directory)).anyMatch(segment -> segment > first)) {
            return false;
        }
        final Digest head = reader.chainHead(durable);
        return head != null && !head.equals(end.chainHead()) && reader.validEnd(first, durable) == durable;
    }

    /** Returns the position at which a writer continues, and removes the later files. The caller must cut off the data after it. */
    ChainPosition continueAt(final long next, final ChainPosition known) throws IOException {
        JournalSegment.deletePending(directory, control.file); // first, so that their headers give no chain head
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            final Digest chainHead =
                    followsDamage(reader, known, next) ? reader.chainHead(known, next) : chainHead(reader, known, next);
            if (chainHead == null) {
                throw new StoreException(
                        directory,
                        "the file of frame " + (next - 1)
                                + " is damaged or missing. Keep this directory, and copy the stream into a new directory");
            }
            if (next < control.first()) {
                control.keeper.first(next, files);
            }
            JournalGap.delete(directory, next, Long.MAX_VALUE); // a killed process has not continued after the gap
            return new ChainPosition(next, chainHead);
        }
    }

    /** Returns whether frames after a known position must continue its chain head, because an earlier receipt can be damaged. */
    private boolean followsDamage(final JournalReader reader, final ChainPosition known, final long next)
            throws IOException {
        long first = control.header().segmentOf(next - 1);
        while (first > control.header().firstSequence()
                && reader.hasSegment(first)
                && reader.segmentHeader(first) == null) {
            first -= control.header().segmentFrames(); // the reader computes the head from the last intact header on
        }
        final ChainPosition written = control.hints.written.get();
        return known.sequence() <= next
                && known.sequence() > first
                && (written == null || written.sequence() != next)
                && reader.validEnd(first, known.sequence()) < known.sequence();
    }

    /** Returns the sequence of the next frame. Deletes segments that have no frame and no header yet, and publishes pending ones. */
    private long next(final JournalReader reader, final long[] segments, final long durable) throws IOException {
        int last = segments.length - 1;
        while (last >= 0 && isUnfinished(segments[last])) {
            Files.delete(SegmentFiles.path(directory, segments[last--]));
        }
        if (last < 0) {
            restoreContentFromState();
            return control.header().firstSequence();
        }
        requireOwn(segments[last]);
        restoreContent(SegmentFiles.path(directory, segments[last]));
        long first = segments[last];
        long end = segmentEnd(reader, first, durable);
        while (end == first + control.header().segmentFrames() && publish(reader, first, end, durable)) {
            first = end;
            end = segmentEnd(reader, first, durable);
        }
        return end;
    }

    /** Publishes the pending successor of a full segment. Returns false if there is none, or a loss of power has torn its header. */
    private boolean publish(final JournalReader reader, final long first, final long end, final long durable)
            throws IOException {
        final Path path = SegmentFiles.pendingPath(directory, end);
        final SegmentHeader header = Files.exists(path) ? SegmentHeader.read(path) : null;
        if (header == null || !header.equals(control.header().at(end, header.chainHead()))) {
            return false;
        }
        // An older file can have replaced the frames before it. Damage to durable frames changes the chain head too.
        final Digest computed = control.generation() > 0 ? reader.chainHead(first, end) : null;
        if (computed != null && !computed.equals(header.chainHead()) && reader.validEnd(first, end) == end) {
            return false;
        }
        try (JournalSegment full = JournalSegment.openToWrite(directory, control.file, first);
                JournalSegment next = JournalSegment.openPending(directory, control.file, end)) {
            full.rewrite(Math.clamp(durable, first, end), end); // the last writer may have failed to force them
            full.force(files);
            next.writeHeader(header, control.file.format());
            next.force(files);
            next.publish(directory, files);
        }
        return true;
    }

    /** A header is durable before the first frame is written. */
    private boolean isUnfinished(final long first) throws IOException {
        final Path path = SegmentFiles.path(directory, first);
        return Files.size(path) <= SegmentHeader.PAGE_LENGTH && SegmentHeader.read(path) == null;
    }

    private void requireOwn(final long first) throws IOException {
        final Path path = SegmentFiles.path(directory, first);
        final SegmentHeader header = SegmentHeader.read(path);
        final boolean isOwn = first % control.header().segmentFrames() == 0
                && (header == null || header.equals(control.header().at(first, header.chainHead())));
        if (!isOwn) {
            throw new StoreException(path, "belongs to another stream. Move it to another directory");
        }
    }

    /** The header of a segment has a checksum, and the field in the control file has none. */
    private void restoreContent(final Path segment) throws IOException {
        final SegmentFormat format = SegmentFormat.read(segment);
        if (format == null) {
            restoreContentFromState();
            return;
        }
        if ((format == SegmentFormat.PADDED_BYTES) != (control.file.format() == SegmentFormat.PADDED_BYTES)) {
            throw new StoreException(
                    segment,
                    "has format " + format.version
                            + ", unlike its journal. Move it to another directory, and run: venation link verify "
                            + directory);
        }
        control.hints.content(format.content);
        if (format == SegmentFormat.PACKED_BLOCKS) {
            control.file.allowBlocks(files);
        }
    }

    private void restoreContentFromState() {
        if (control.state().hasMessages) {
            control.hints.content(StreamContent.MESSAGES);
        }
    }

    /** Returns the end of the complete frames in the last segment. Verifies those that may not be durable. */
    private long segmentEnd(final JournalReader reader, final long first, final long durable) throws IOException {
        final long end;
        try (JournalSegment segment = JournalSegment.openToRead(directory, control.file, first)) {
            end = segment.end();
        }
        return reader.validEnd(Math.min(end, Math.max(first, durable)), end);
    }

    /**
     * Returns the head of the receipt chain before the next frame, or null if the frames before it are missing. Chooses the
     * head that two of three sources confirm: a damaged receipt changes the computed head, and the control file contains it
     * twice.
     */
    private Digest chainHead(final JournalReader reader, final ChainPosition known, final long next)
            throws IOException {
        final SegmentHeader header = control.header();
        final Digest computed = next == header.firstSequence() ? header.chainHead() : reader.chainHead(next);
        final ChainPosition written = control.hints.written.get();
        final boolean isConfirmed = new ChainPosition(next, computed).equals(control.hints.durable.get());
        if (control.state().end.sequence() == next && !isConfirmed) {
            return control.state().end.chainHead();
        }
        if (isConfirmed
                || written == null
                || written.sequence() != next
                || written.chainHead().equals(computed)) {
            return computed;
        }
        // The frames after the known position are verified, and in format 2 that includes their lengths.
        final boolean isProven = computed != null
                && control.file.format() != SegmentFormat.PADDED_BYTES
                && known.sequence() < next
                && known.chainHead().equals(reader.chainHead(known.sequence()));
        return isProven ? computed : written.chainHead();
    }
}
