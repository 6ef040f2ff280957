package io.venation.journal;

import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import io.venation.seal.FrameVerifier;
import io.venation.store.StoreException;
import io.venation.store.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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

    /** Opens the control file of a journal. If it is missing or damaged, creates it from the header of a segment. */
    static JournalControl openControl(final Path directory, final StoreFiles files) throws IOException {
        final JournalControl control = JournalControl.openOrNull(directory);
        if (control != null) {
            return control;
        }
        final long[] segments = SegmentFiles.list(directory);
        for (final long first : segments) {
            final Path path = SegmentFiles.path(directory, first);
            final SegmentHeader header = SegmentHeader.read(path);
            if (header != null) {
                final JournalControl created =
                        JournalControl.create(directory, header, SegmentFormat.read(path), files);
                created.first(segments[0]);
                return created;
            }
        }
        throw new StoreException(directory, "the headers of all its files are damaged. Restore it from another site");
    }

    /**
     * Returns the end of the valid frames. The caller must cut off the data after it.
     *
     * @param isCopy as for {@link FrameJournal#open}.
     */
    JournalControl.Position findEnd(final boolean isCopy) throws IOException {
        if (control.isCopy() && !isCopy) {
            throw new StoreException(
                    directory,
                    "is a copy of a stream from another site, where `venation link write` must run. If that site is lost,"
                            + " continue the stream here: venation link write --take-over " + directory);
        }
        final long[] segments = SegmentFiles.list(directory);
        if (segments.length > 0 && Long.compareUnsigned(control.first(), segments[0]) > 0) {
            control.first(segments[0]); // it was damaged, or a killed process was deleting the segment
        }
        final long durable = control.leastDurable();
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            final long next = next(reader, segments, durable);
            if (next < durable && !isCopy) {
                throw new StoreException(
                        directory,
                        "frames " + next + " to " + (durable - 1) + " were durable and are missing. Fetch them from"
                                + " another site: run `venation link source` there and `venation link sink` here");
            }
            if (next < durable) {
                control.isCopy(true); // other sites may have the missing frames
            }
            final Digest chainHead = chainHead(reader, next);
            if (chainHead == null) {
                throw new StoreException(directory, "the file of frame " + (next - 1) + " is damaged or missing");
            }
            JournalGap.delete(directory, next, Long.MAX_VALUE); // a killed process has not continued after the gap
            Segment.deletePending(directory, control);
            return new JournalControl.Position(next, chainHead);
        }
    }

    /** Returns the sequence of the next frame. Deletes segments that have no frame and no header yet, and publishes pending ones. */
    private long next(final JournalReader reader, final long[] segments, final long durable) throws IOException {
        int last = segments.length - 1;
        while (last >= 0 && isUnfinished(segments[last])) {
            Files.delete(SegmentFiles.path(directory, segments[last--]));
        }
        if (last < 0) {
            final long next = control.header().firstSequence();
            control.first(next);
            return next;
        }
        requireOwn(segments[last]);
        restoreContent(SegmentFiles.path(directory, segments[last]));
        long first = segments[last];
        long end = segmentEnd(reader, first, durable);
        while (end == first + control.header().segmentFrames() && publish(first, end, durable)) {
            first = end;
            end = segmentEnd(reader, first, durable);
        }
        return end;
    }

    /** Publishes the pending successor of a full segment. Returns false if there is none, or a loss of power has torn its header. */
    private boolean publish(final long first, final long end, final long durable) throws IOException {
        final Path path = SegmentFiles.pendingPath(directory, end);
        final SegmentHeader header = Files.exists(path) ? SegmentHeader.read(path) : null;
        if (header == null || !header.equals(control.header().at(end, header.chainHead()))) {
            return false;
        }
        try (Segment full = Segment.openToWrite(directory, control, first);
                Segment next = Segment.openPending(directory, control, end)) {
            full.rewrite(Math.clamp(durable, first, end), end); // the last writer may have failed to force them
            full.force(files);
            next.writeHeader(header, control.format());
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
            return;
        }
        if (format.version != control.format().version) {
            throw new StoreException(
                    segment,
                    "has format " + format.version
                            + ", unlike its journal. Move it to another directory, and fetch its frames with `venation link sink`");
        }
        control.content(format.content);
    }

    /** Returns the end of the complete frames in the last segment. Verifies those that may not be durable. */
    private long segmentEnd(final JournalReader reader, final long first, final long durable) throws IOException {
        final long end;
        try (Segment segment = Segment.openToRead(directory, control, first)) {
            end = segment.end();
        }
        final FrameVerifier verifier =
                new FrameVerifier(kernels, control.header().suite());
        return reader.validEnd(verifier, Math.min(end, Math.max(first, durable)), end);
    }

    /**
     * Returns the head of the receipt chain before the next frame, or null if the frames before it are missing. Chooses the
     * head that two of three sources confirm: a damaged receipt changes the computed head, and the control file contains it
     * twice.
     */
    private Digest chainHead(final JournalReader reader, final long next) throws IOException {
        final SegmentHeader header = control.header();
        final Digest computed = next == header.firstSequence() ? header.chainHead() : reader.chainHead(next);
        final JournalControl.Position written = control.writtenPosition();
        final boolean isConfirmed = new JournalControl.Position(next, computed).equals(control.durablePosition());
        return isConfirmed || written == null || written.sequence() != next ? computed : written.chainHead();
    }
}
