package io.venation.link.internal.source;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.link.BatchEncoder;
import io.venation.internal.codec.link.ContentEncoder;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.RepairExchange;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.SessionException;
import io.venation.session.internal.FrameOutput;
import java.io.IOException;
import org.agrona.CloseHelper;

/**
 * Sends the frames of one lane, a batch in each turn. It sends only frames that are durable here: after a loss of power, the sink
 * would otherwise have frames that this journal has lost.
 *
 * <p>One thread: that of the source.
 */
final class JournalSender implements AutoCloseable {
    private final SourceLane lane;
    private final Comparison comparison;
    private final JournalControl control;
    private final RepairExchange repair;
    private final JournalReader sent;
    private final boolean deduplicates;
    private final long[] originals = new long[JournalReader.BATCH_LIMIT];
    private final byte[] receipt = new byte[ReceiptLayout.LENGTH];
    private final BatchEncoder announcement = new BatchEncoder();

    /** Null without deduplication. It is large, so it is also null before the first frame. */
    private RepeatedFrames repeated;

    private long next;
    private long sentBytes;
    private boolean hasBegun;

    /** First sequence of the last segment whose payloads have their original lengths. */
    private long checkedSegment = JournalControl.NOT_DAMAGED;
    /** That of a segment with a changed length, which has waited for a repair. */
    private long awaitedSegment = JournalControl.NOT_DAMAGED;

    JournalSender(final SourceLane lane, final Comparison comparison, final long next) {
        this.lane = lane;
        this.comparison = comparison;
        repair = comparison.repair;
        this.next = next;
        deduplicates = comparison.request.deduplicates();
        control = lane.stream().control;
        sent = lane.stream().newReader();
    }

    /** Returns the sequence after the sent frames. */
    long next() {
        return next;
    }

    long sentBytes() {
        return sentBytes;
    }

    boolean hasFrames() {
        return next < control.durable();
    }

    /** Sends a batch to a free output, after {@link #hasFrames}. Returns the work done. */
    int send(final FrameOutput output, final long sinkDurable) throws IOException {
        if (!hasBegun && !begin()) {
            return 0;
        }
        if (deduplicates && !repeated.prepare()) {
            return 1;
        }
        if (deduplicates && !lane.canSend()) {
            return 0;
        }
        if (!checkLengths()) {
            return 0;
        }
        final int count = sent.read(next, control.durable(), output.slot(0), output.stride());
        comparison.requireStreamable();
        if (count == JournalReader.NOT_KEPT) {
            endAtMissing(sinkDurable);
            return 0;
        }
        if (deduplicates) {
            announce(output, count);
        }
        for (int i = 0; i < count; i++) {
            if (!deduplicates || originals[i] == RepeatedFrames.NONE) {
                sentBytes += output.add(lane.id, i);
            }
        }
        next += count;
        output.flush();
        return count;
    }

    /** Tells the sink the content, which the first frame has made final. */
    private boolean begin() {
        if (!lane.canSend()) {
            return false;
        }
        lane.begin(new ContentEncoder()).content(LinkProtocol.kind(control.content()));
        lane.send();
        repeated = deduplicates ? new RepeatedFrames(lane.stream().newReader(), control.first(), next) : null;
        hasBegun = true;
        return true;
    }

    /** Ends the lane if the next segment is damaged. Returns false while the sink first repairs earlier frames. */
    private boolean checkLengths() throws IOException {
        final long segment = control.header().segmentOf(next);
        if (segment == checkedSegment) {
            return true;
        }
        if (segment == awaitedSegment && repair.isBusy()) {
            return false;
        }
        if (!repair.hasChangedLength(segment)) {
            checkedSegment = segment;
            return true;
        }
        control.damagedAgain(segment);
        if (segment == awaitedSegment || !repair.isBusy()) {
            throw new SessionException("the length of a payload after frame " + segment + " is damaged at the source");
        }
        awaitedSegment = segment;
        return false;
    }

    /** Ends the lane at a missing frame, after the sink has stored those before it. */
    private void endAtMissing(final long sinkDurable) throws IOException {
        if (sinkDurable < next) {
            return;
        }

        if (next >= control.first()) {
            if (repair.findsDamage(next) && repair.isBusy()) {
                return; // the sink can repair earlier frames, whichever frame the control file names
            }
            lane.stream().checkRejected(next);
        }
        throw new SessionException("frame " + next + " is no longer in the journal of the source");
    }

    /** Tells the sink which frames are repeats. */
    private void announce(final FrameOutput output, final int count) throws IOException {
        int repeatCount = 0;
        for (int i = 0; i < count; i++) {
            originals[i] = repeated.original(output.slot(i), next + i);
            if (originals[i] != RepeatedFrames.NONE) {
                repeatCount++;
            }
        }
        final BatchEncoder.RepeatsEncoder repeats =
                lane.begin(announcement).first(next).frameCount((short) count).repeatsCount(repeatCount);
        for (int i = 0; i < count; i++) {
            if (originals[i] != RepeatedFrames.NONE) {
                OffHeap.get(output.slot(i) + SealedFrameLayout.RECEIPT_OFFSET, receipt, 0, receipt.length);
                repeats.next().sequence(next + i).original(originals[i]).putReceipt(receipt, 0, receipt.length);
            }
        }
        lane.send();
    }

    /** Closes the segment, until the next batch. */
    void trim() {
        sent.trim();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(sent, repeated);
    }
}
