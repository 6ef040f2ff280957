package io.venation.link.internal.read;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.GapMarker;
import io.venation.journal.internal.JournalChain;
import io.venation.journal.internal.ReadPosition;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.journal.internal.StreamContent;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.seal.RejectReason;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Walks through the verified frames of a journal. Each reader of a link, of bytes or of messages, stands on one. At the end of each segment and of the
 * journal, it compares the head of their receipt chain with the recorded one.
 *
 * <p>One thread. Allocates nothing between segments of the journal.
 */
public final class FrameCursor implements AutoCloseable {
    /** The next frame is damaged. */
    public static final int DAMAGED = -2;
    /** The journal was rewound: call {@link #passForks}. */
    public static final int REWOUND = Integer.MIN_VALUE;

    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private final StreamContent content;
    private final Path directory;
    private final JournalControl control;
    private final ReadLimit limit;
    private final JournalReader journal;
    private final FrameVerifier verifier;
    /** Contains the receipts of the verified frames if its length is {@link #next} at the end of a batch. */
    private final JournalChain chain;

    private final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
    private final byte[] endHead = new byte[ReceiptLayout.DIGEST_LENGTH];
    /** A recorded position. {@link #endHead} is the head of the receipt chain there. */
    private long end;
    /** Sequence of the last recorded head with which the receipts were compared. */
    private long compared;

    private long next;
    /** Of frame {@link #next} in the verified batch. */
    private int index;

    private int verifiedCount;
    /** The end of the last verified batch, or -1. */
    private long verifiedEnd = -1;

    /** The last segment whose receipts were chained for the end of the journal. A cursor that seeks often does that only once. */
    private long chainedSegment = -1;

    private long generation;

    private long checkedNs = System.nanoTime();

    /** Null unless the reader belongs to a shared consumer. */
    private SharedReading shared;

    private RejectReason damage = RejectReason.NONE;

    public FrameCursor(final Path directory, final StreamContent content, final FrameKernels kernels)
            throws IOException {
        this.directory = directory;
        this.content = content;

        control = JournalControl.open(directory);

        generation = control.generation();
        limit = new ReadLimit(directory, control);
        journal = new JournalReader(directory, control, kernels);
        verifier = new FrameVerifier(kernels, control.header().suite());
        chain = new JournalChain(kernels, control::state);
    }

    /** Returns how many verified frames are in memory from {@link #next()} on, {@link JournalReader#NOT_KEPT}, {@link #DAMAGED} or {@link #REWOUND}. */
    public int fetch() throws IOException {
        if (index < verifiedCount) {
            return isRewound() ? REWOUND : fetchedCount();
        }
        if (next >= end) {
            end = limit.copyRecorded(endHead);
        }
        final long allowedEnd = limit.end();
        requireContent();
        if (next == verifiedEnd
                && next < allowedEnd
                && next % control.header().segmentFrames() == 0
                && chain.length() != next) {
            final SegmentHeader after = journal.segmentHeader(next);
            chainPassedFrames(after == null ? null : after.chainHead());
        }
        final int count = journal.read(next, end > next ? Math.min(end, allowedEnd) : allowedEnd);
        if (isRewound()) {
            return REWOUND;
        }
        if (count == JournalReader.NOT_KEPT && next >= control.first()) {
            control.damaged(next);
        }
        final IOException problem = count == 0 ? control.endProblem() : null;
        if (problem != null) {
            throw problem;
        }
        if (count == 0 && lacksEnd()) {
            return JournalReader.NOT_KEPT;
        }
        if (count == 0 && System.nanoTime() - checkedNs >= CHECK_NS) { // no writer uses a replaced control file
            final boolean hasMore = control.refresh();
            checkedNs = System.nanoTime();
            return hasMore ? fetch() : 0;
        }
        return count > 0 ? verify(count) : count;
    }

    /**
     * Chains the receipts of a segment that the cursor has entered in its middle. An older file has valid frames, so only the next recorded
     * head shows that they were wrong. A damaged frame before the cursor's start is no reason for an error.
     */
    private void chainPassedFrames(final Digest recordedHead) throws IOException {
        verifiedEnd = -1;
        final long first = control.header().segmentOf(next - 1);
        final SegmentHeader start = journal.segmentHeader(first);
        if (start == null || recordedHead == null || start.firstSequence() != first) {
            return;
        }
        chain.reset(first, start.chainHead());
        compared = first;
        for (int count = journal.readReceipts(first, next); count > 0; ) {
            chain.append(journal.receipts(), ReceiptLayout.LENGTH, count);
            count = chain.length() < next ? journal.readReceipts(chain.length(), next) : 0;
        }
        if (!chain.head().equals(recordedHead) && (!areValid(first) || isRewound())) {
            chain.reset(0, SegmentHeader.NO_HEAD);
        }
    }

    private boolean areValid(final long first) throws IOException {
        for (long sequence = first; sequence < next; sequence++) {
            if (!journal.readIntact(sequence)) {
                return false;
            }
        }
        return true;
    }

    private boolean isRewound() {
        return control.generation() != generation || (shared != null && shared.isOutdated());
    }

    /** Returns whether the next frame was durable here, and has not been fetched again. */
    private boolean lacksEnd() {
        final long expected = control.expectedEnd(); // before the limit, which a writer raises first
        return next < expected && next >= limit.storedEnd();
    }

    /** The first writer decides the content, and can start after the reader. */
    public void requireContent() throws StoreException {
        if (control.isContentDecided() && control.content() != content) {
            throw new StoreException(
                    directory,
                    content == StreamContent.BYTES
                            ? "contains messages, not a byte stream. Read it with LinkMessageReader"
                            : "contains a byte stream, not messages. Read it with LinkReader");
        }
    }

    private int verify(final int count) throws IOException {
        if (next % control.header().segmentFrames() == 0) {
            final SegmentHeader segment = journal.segmentHeader(next);
            if (segment == null) {
                control.damaged(next);
            } else {
                requireLengths(segment.chainHead());
            }
        }
        final long good = verifier.verify(journal.address(), SealedFrameLayout.LENGTH, count, next, true);
        final int validCount = Long.numberOfTrailingZeros(~good);
        final int goodCount = countBeforeMarker(validCount);
        if (goodCount == 0 && (validCount > 0 || control.state().gaps.contains(next))) {
            return JournalReader.NOT_KEPT;
        }
        if (goodCount == 0) {
            damage = verifier.reason(0);
            control.damaged(next);
            return DAMAGED;
        }
        if (chain.length() == next) {
            chain.append(journal.address() + SealedFrameLayout.RECEIPT_OFFSET, SealedFrameLayout.LENGTH, goodCount);
        }
        index = 0;
        verifiedCount = goodCount;
        verifiedEnd = next + goodCount;
        return goodCount;
    }

    /** Returns how many frames precede the first one that stands for a lost frame of a byte stream. */
    private int countBeforeMarker(final int count) {
        for (int i = 0; i < count && content == StreamContent.BYTES; i++) {
            final long payload =
                    journal.address() + (long) i * SealedFrameLayout.LENGTH + SealedFrameLayout.FRAME_OFFSET;
            if (GapMarker.isText(
                    payload, verifier.payloadLength(i), control.header().streamId(), next + i)) {
                return i;
            }
        }
        return count;
    }

    private void requireLengths(final Digest recordedHead) throws StoreException {
        final byte[] bytes = new byte[ReceiptLayout.DIGEST_LENGTH];
        recordedHead.write(bytes, 0);
        requireLengths(bytes);
    }

    /** Compares the receipts of the delivered frames with a recorded head. After skipped frames, the chain continues there. */
    private void requireLengths(final byte[] recordedHead) throws StoreException {
        chain.head(head);
        final boolean isContinuous = chain.length() == next;
        final boolean isRecorded = Arrays.equals(head, recordedHead);
        if (!isContinuous || !isRecorded) {
            chain.reset(next, Digest.read(recordedHead, 0));
        }
        final long first = compared;
        compared = next;
        if (isContinuous && !isRecorded && !control.state().gaps.isUnchained(next)) {
            control.damaged(first);
            throw new StoreException(
                    directory,
                    "a payload in the frames from " + first + " to " + (next - 1)
                            + " does not have its original length. To repair the journal, run `venation link verify "
                            + directory + "`. Then read "
                            + (content == StreamContent.BYTES
                                    ? "these frames again: --from " + first
                                    : "their messages again"));
        }
    }

    /** Returns the address of the 12,288 bytes of the next frame, after a positive result of {@link #fetch}. */
    public long payloadAddress() {
        return journal.address() + (long) index * SealedFrameLayout.LENGTH + SealedFrameLayout.FRAME_OFFSET;
    }

    public long receiptAddress() {
        return journal.address() + (long) index * SealedFrameLayout.LENGTH + SealedFrameLayout.RECEIPT_OFFSET;
    }

    public int fetchedCount() {
        return verifiedCount - index;
    }

    public int payloadLength() {
        return verifier.payloadLength(index);
    }

    /** Passes a fetched frame. Its memory stays valid until the next read. */
    public void advance() {
        index++;
        next++;
    }

    /** Compares the receipts of the passed frames with the head at the end of the journal, if the cursor has just reached it. */
    public void checkEnd() throws IOException {
        if (next == end) {
            final long segment = control.header().segmentOf(Math.max(0, next - 1));
            if (next == verifiedEnd && chain.length() != next && segment != chainedSegment) {
                chainedSegment = segment;
                chainPassedFrames(Digest.read(endHead, 0));
            }
            requireLengths(endHead);
        }
    }

    /** Passes a damaged frame, or all frames that are missing together. */
    public void skip() throws IOException {
        if (lacksEnd()) {
            moveTo(control.expectedEnd());
            return;
        }
        final boolean isMissing = index == verifiedCount
                && journal.read(next, Math.min(next + 1, limit.storedEnd())) == JournalReader.NOT_KEPT;
        moveTo(isMissing ? journal.nextKept(next) : next + 1);
    }

    public void moveTo(final long sequence) {
        if (sequence != next) {
            next = sequence;
            index = verifiedCount;
        }
    }

    /**
     * Returns where a reader continues after a rewind. If its position, a frame or a message, lies beyond the fork, the reader of a shared
     * consumer returns to the fork, and for others the method throws.
     */
    public long passForks(final long position) throws IOException {
        final long current = control.generation();
        if (shared != null) {
            generation = current;
            discard();
            return shared.lower(position, current);
        }
        final ReadPosition reached = new ReadPosition(position, generation);
        final String problem = reached.forkProblem(directory, content);
        if (problem != null) {
            throw new StoreException(directory, "the reader " + problem);
        }
        adopt(current);
        return position;
    }

    /** Accepts all past rewinds, because the caller chooses a new position. */
    public void ignoreForks() {
        adopt(control.generation());
        if (shared != null) {
            shared.enter(control.state().epoch().id(), generation);
        }
    }

    private void adopt(final long current) {
        if (generation != current) {
            generation = current;
            discard();
        }
    }

    /** Drops all that the cursor has read ahead. */
    public void discard() {
        index = verifiedCount;
        verifiedEnd = -1;
        chainedSegment = -1;
        end = 0;
        compared = 0;
        chain.reset(0, SegmentHeader.NO_HEAD);
    }

    /**
     * Continues for a consumer, whose position outlives a loss of power. It gets only durable frames: a sink can lose the others, and
     * after a take-over, other data has their numbers.
     */
    public void consumeFrom(final long storedGeneration) {
        limit.requireDurable();
        generation = storedGeneration;
        discard();
    }

    /** Does the same for a shared consumer. */
    public SharedReading consumeFrom(final SharedFile file, final SharedPosition start) {
        consumeFrom(start.generation());
        shared = new SharedReading(file, control, start);
        return shared;
    }

    public ReadLimit limit() {
        return limit;
    }

    public long next() {
        return next;
    }

    public long generation() {
        return generation;
    }

    public RejectReason damage() {
        return damage;
    }

    public JournalControl control() {
        return control;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(journal, control, verifier::trim, chain::trim);
    }
}
