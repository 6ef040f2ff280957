package io.venation.journal.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Lists the frames that {@code link gap} has given up. They keep their sequences, and count as valid without their payloads. A site that
 * still has such a payload keeps it, and can read it. The original decides the list, and each copy takes that of its source.
 *
 * <p>A gap usually keeps its receipts, so the receipt chain does not change. Otherwise it has a <i>bridge</i>: the chain omits its frames, and
 * takes a recorded head at a later position. Between the first lost frame and that position, the heads differ from the former ones.
 *
 * @param gaps in the order of their first frames.
 */
public record RecordedGaps(List<Gap> gaps) {
    public static final RecordedGaps NONE = new RecordedGaps(List.of());

    /** So many gaps fit into one message, beside a lineage. */
    public static final int LIMIT = 16;

    /**
     * Names adjacent frames. A gap without frames only bridges a header or a length that is lost.
     *
     * @param epoch  number of the epoch in which it was recorded.
     * @param bridge null if the receipts are kept.
     */
    public record Gap(long epoch, long first, long end, ChainPosition bridge) {
        /** Returns the position from which on this gap changes nothing. */
        public long reach() {
            return bridge == null ? end : bridge.sequence();
        }
    }

    public RecordedGaps {
        gaps = List.copyOf(gaps);
    }

    /** Returns a gap that contains a frame, one with a bridge if possible, or null. Allocates nothing. */
    Gap at(final long sequence) {
        Gap found = null;
        for (int i = 0; i < gaps.size(); i++) {
            final Gap gap = gaps.get(i);
            found = sequence >= gap.first && sequence < gap.end && (found == null || found.bridge == null)
                    ? gap
                    : found;
        }
        return found;
    }

    /** Returns whether a frame is given up. */
    public boolean contains(final long sequence) {
        return at(sequence) != null;
    }

    /** Returns whether a frame lies in a gap, or between one and its bridge. Two sites of one epoch can differ there. */
    public boolean reaches(final long sequence) {
        return gaps.stream().anyMatch(gap -> sequence >= gap.first && sequence < gap.reach());
    }

    /** Returns whether a bridge passes over a frame of a range. Allocates nothing. */
    boolean bridges(final long first, final long end) {
        for (int i = 0; i < gaps.size(); i++) {
            if (gaps.get(i).bridge != null
                    && gaps.get(i).first < end
                    && first < gaps.get(i).reach()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a bridge passes over a position. A head that was recorded there then proves nothing. */
    public boolean isUnchained(final long sequence) {
        return bridges(sequence, sequence);
    }

    /** Returns the mask of a verification, with the bits of all frames that count as valid without their payloads. Allocates nothing. */
    public long admit(final long good, final long address, final long stride, final int count, final long first) {
        long valid = good;
        for (int i = 0; i < count && !gaps.isEmpty(); i++) {
            final Gap gap = at(first + i);
            final long digest = address + i * stride + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.DIGEST_OFFSET;
            if (gap != null && (gap.bridge != null || !OffHeap.isZero(digest, ReceiptLayout.DIGEST_LENGTH))) {
                valid |= 1L << i;
            }
        }
        return valid;
    }

    /**
     * Adds a gap. Beyond the limit, it drops the gaps before the first kept frame, and then joins the nearest ones that have the same bridge.
     * The result can still exceed the limit.
     */
    public RecordedGaps with(final Gap added, final long firstKept) {
        final List<Gap> all = new ArrayList<>(gaps);
        all.add(added);
        all.sort(Comparator.comparingLong(Gap::first));
        if (all.size() > LIMIT) {
            all.removeIf(gap -> gap.reach() <= firstKept);
        }
        for (int i = nearest(all); i > 0 && (all.size() > LIMIT || distance(all, i) <= 0); i = nearest(all)) {
            final Gap later = all.remove(i);
            final Gap gap = all.get(i - 1);
            all.set(i - 1, new Gap(gap.epoch, gap.first, Math.max(gap.end, later.end), gap.bridge));
        }
        return new RecordedGaps(all);
    }

    /** Returns the index of the gap that is best joined with its predecessor, or 0. */
    private static int nearest(final List<Gap> all) {
        int best = 0;
        for (int i = 1; i < all.size(); i++) {
            if (Objects.equals(all.get(i - 1).bridge, all.get(i).bridge)
                    && (best == 0 || distance(all, i) < distance(all, best))) {
                best = i;
            }
        }
        return best;
    }

    private static long distance(final List<Gap> all, final int index) {
        return all.get(index).first - all.get(index - 1).end;
    }

    /** Returns the gaps for a journal that continues with frames of its own at a position. */
    public RecordedGaps until(final ChainPosition end) {
        return new RecordedGaps(gaps.stream()
                .filter(gap -> gap.first < end.sequence())
                .map(gap -> gap.reach() <= end.sequence()
                        ? gap
                        : new Gap(
                                gap.epoch,
                                gap.first,
                                Math.min(gap.end, end.sequence()),
                                gap.bridge == null ? null : end))
                .toList());
    }

    public void write(final DataOutput out) throws IOException {
        out.writeByte(gaps.size());
        for (final Gap gap : gaps) {
            out.writeLong(gap.epoch);
            out.writeLong(gap.first);
            out.writeLong(gap.end);
            if (Fields.writePresence(out, gap.bridge)) {
                Fields.writePosition(out, gap.bridge);
            }
        }
    }

    /** Reads a list, which can come from another site. */
    public static RecordedGaps read(final DataInput in) throws IOException {
        final List<Gap> all = new ArrayList<>();
        for (int count = in.readUnsignedByte(); count > 0; count--) {
            final Gap gap = new Gap(
                    Fields.readCount(in, Long.MAX_VALUE),
                    Fields.readCount(in, Fields.SEQUENCE_LIMIT),
                    Fields.readCount(in, Fields.SEQUENCE_LIMIT),
                    in.readBoolean() ? Fields.readPosition(in) : null);
            if (gap.first > gap.end || gap.end > gap.reach() || all.size() == LIMIT) {
                throw new IOException("the gap at frame " + gap.first + " is invalid");
            }
            all.add(gap);
        }
        return new RecordedGaps(all);
    }
}
