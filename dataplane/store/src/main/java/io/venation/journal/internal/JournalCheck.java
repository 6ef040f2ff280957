package io.venation.journal.internal;

import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/** Finds the damage in a journal, and its valid frames for other sites. It changes nothing. One thread. */
public final class JournalCheck implements AutoCloseable {
    final JournalReader reader;
    private final JournalControl control;

    /** The caller closes the control file after this object. The kernels are those of its thread. */
    public JournalCheck(final Path directory, final JournalControl control, final FrameKernels kernels) {
        this.control = control;
        reader = new JournalReader(directory, control, kernels);
    }

    /** Returns the address of a sealed frame that is verified or given up, valid until the next call; 0 if it is missing or damaged. */
    public synchronized long find(final long sequence) throws IOException {
        return sequence < control.durable() && reader.validEnd(sequence, sequence + 1) > sequence
                ? reader.address()
                : 0;
    }

    /** Returns the head of the receipt chain before a frame, or {@link SegmentHeader#NO_HEAD} if it is unknown. */
    public synchronized Digest chainHead(final long sequence) throws IOException {
        return Objects.requireNonNullElse(reader.chainHead(sequence), SegmentHeader.NO_HEAD);
    }

    /**
     * Returns the next recorded chain head after the frames of a segment, or null.
     *
     * @param stopsAtDamage whether to return null if damaged frames lie between the segment and that head.
     */
    ChainPosition after(final long first, final boolean stopsAtDamage) throws IOException {

        for (long end = first + control.header().segmentFrames();
                ;
                end += control.header().segmentFrames()) {
            if (end >= control.durable()) {
                return control.state().gaps.isUnchained(control.durable())
                        ? null
                        : control.file.get(control.hints.durable);
            }
            final SegmentHeader header = reader.segmentHeader(end);
            if (header != null && !control.state().gaps.isUnchained(end)) {
                return new ChainPosition(end, header.chainHead());
            }
            if (stopsAtDamage && nextDamaged(end) != JournalControl.NOT_DAMAGED) {
                return null;
            }
        }
    }

    /**
     * Returns whether the receipts of a segment lead to the next recorded chain head. All its frames are valid.
     *
     * @param first sequence of the first frame in the segment.
     * @return false if the length of a payload was changed, or a frame belongs to another history; true if no later head is
     *     known, or a later segment is missing.
     * @throws IOException if the disk fails.
     */
    public synchronized boolean isChained(final long first) throws IOException {
        final ChainPosition after = after(first, false);
        final Digest head = after == null ? null : reader.chainHead(first, after.sequence());
        return head == null || head.equals(after.chainHead());
    }

    /** Returns the first damaged frame of a segment, its start if only its header or its chain is wrong, or {@link JournalControl#NOT_DAMAGED}. */
    public synchronized long findDamage(final long first) throws IOException {
        reader.reopen();
        if (reader.segmentHeader(first) == null) {
            return first;
        }
        final long damaged = nextDamaged(first);
        return damaged == JournalControl.NOT_DAMAGED && !isChained(first) ? first : damaged;
    }

    /** Returns the next missing or damaged frame in the segment of a sequence, or {@link JournalControl#NOT_DAMAGED}. */
    public long nextDamaged(final long from) throws IOException {
        return nextDamaged(from, reader.segmentEnd(from));
    }

    /** Does the same for the frames before a sequence. */
    public synchronized long nextDamaged(final long from, final long end) throws IOException {
        final long next = reader.validEnd(from, end);
        return next < end ? next : JournalControl.NOT_DAMAGED;
    }

    @Override
    public synchronized void close() {
        reader.close();
    }
}
