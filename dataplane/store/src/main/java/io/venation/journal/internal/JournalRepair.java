package io.venation.journal.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.LongStream;
import org.agrona.CloseHelper;
import org.agrona.collections.LongHashSet;

/**
 * Replaces damaged frames of a journal with valid ones from another site, and finds valid frames for other sites. The
 * writer of the journal can be another process, because both never write to the same frames. One thread.
 *
 * <p>The other site sends each frame with the head of its receipt chain before it. This is enough for two kinds of damage
 * that no single frame shows:
 * <ul>
 *   <li>the header of a segment. The receipts after it prove the head of the other site.
 *   <li>the length of a payload, which only the chain covers. The first frame after which the heads of both sites differ is
 *       the damaged one. A binary search finds it.
 * </ul>
 *
 * <p>The other site can be hostile. So its frames stay outside the segment until their receipts lead to the next known chain head. Until then,
 * these frames remain damaged for all readers, unless they match the receipts on the disk. If the file of the next segment is missing, no
 * chain head can be compared, and the repair accepts the frames without a proof. So it does if a trusted site ends within the segment.
 */
public final class JournalRepair implements AutoCloseable {
    /** Result of {@link #replace}. */
    public enum Result {
        /** The frame or the header of its segment was damaged, and is replaced. The frame can still need its proof. */
        REPAIRED,
        /** Nothing was repaired yet. {@link #wanted} returns the next frame that the other site must send. */
        PENDING,
        /** The other site has another history, or nothing proves that its frames belong here. */
        REFUSED
    }

    private static final long NO_SEGMENT = -1;
    /** Two sites that cannot repair a segment must not try for ever. */
    private static final int RETRY_LIMIT = 3;

    /** A site that lacks so many frames of a segment is not asked for its others. */
    private static final int LACKING_LIMIT = 64;

    private static final long EXHAUSTED = Long.MAX_VALUE;

    private final Path directory;
    private final JournalControl control;
    private final JournalReader reader;
    private final UnprovenReceipts unproven;
    private final FrameKernels kernels;
    private final FrameVerifier verifier;

    /** Failed attempts that also contained frames of other sites. */
    private int retryCount;

    /** The other site has no frame of this history from here on. */
    private long otherEnd = Long.MAX_VALUE;

    private boolean isTrusted;

    /** The frames that the other site could not send. */
    private final LongHashSet lacking = new LongHashSet();

    /** The frame with which this repair continues, whatever readers and other processes report meanwhile. */
    private long cursor = JournalControl.NOT_DAMAGED;

    /** First sequence of the segment that is being repaired. The fields below are about it. */
    private long segment = NO_SEGMENT;

    /** The frames in the segment that have come from the site of this object. */
    private final LongHashSet received = new LongHashSet();

    /** The last frame of the other site, with its chain head there. */
    private ChainPosition lastReceived;

    private boolean hasNewHeader;
    /** Whether the new header has the chain head of the other site. It must then be proven. */
    private boolean hasForeignHead;
    /** The other site's chain head before the segment, if the intact header here has another one. Otherwise null. */
    private Digest otherStart;
    /** Before this frame, the chain heads of both sites are equal. */
    private long equalBefore;
    /** Before this frame, they differ. */
    private long differentBefore;

    /**
     * Creates a repair.
     *
     * @param directory of the journal.
     * @param control   its control file, which the caller closes after this object.
     * @param kernels   of the calling thread.
     */
    public JournalRepair(final Path directory, final JournalControl control, final FrameKernels kernels) {
        this(directory, control, kernels, new UnprovenReceipts());
    }

    /**
     * Creates a repair that works together with others.
     *
     * @param directory of the journal.
     * @param control   its control file, which the caller closes after this object.
     * @param kernels   of the calling thread.
     * @param unproven  the same object for all repairs of this journal in this thread.
     */
    public JournalRepair(
            final Path directory,
            final JournalControl control,
            final FrameKernels kernels,
            final UnprovenReceipts unproven) {
        this.unproven = unproven;
        this.kernels = kernels;
        this.directory = directory;
        this.control = control;
        reader = new JournalReader(directory, control, kernels, unproven);
        verifier = new FrameVerifier(kernels, control.header().suite());
    }

    /**
     * Describes the other site.
     *
     * @param end       of its frames that can belong to this journal's history.
     * @param isTrusted whether they count without a proof, if none is possible.
     */
    public void otherSite(final long end, final boolean isTrusted) {
        otherEnd = end;
        this.isTrusted = isTrusted;
    }

    /**
     * Reads a frame and verifies it.
     *
     * @param sequence of the frame.
     * @return the address of the sealed frame, valid until the next call; 0 if it is missing, damaged or not proven yet.
     * @throws IOException if the disk fails.
     */
    public synchronized long find(final long sequence) throws IOException {
        return unproven.contains(sequence) ? 0 : read(sequence);
    }

    /** Returns whether a frame of another site waits for its proof, so that the disk still has the damaged one. */
    public boolean isUnproven(final long sequence) {
        return unproven.contains(sequence);
    }

    /** Does the same as {@link #find}, also for a frame that is not proven yet. */
    private long read(final long sequence) throws IOException {
        return sequence < control.durable() && reader.readIntact(sequence) ? reader.address() : 0;
    }

    /**
     * Computes the head of the receipt chain before a frame.
     *
     * @param sequence of the frame.
     * @return the head, or {@link SegmentHeader#NO_HEAD} if it is unknown.
     * @throws IOException if the disk fails.
     */
    public synchronized Digest chainHead(final long sequence) throws IOException {
        final Digest head = reader.chainHead(sequence);
        return head == null ? SegmentHeader.NO_HEAD : head;
    }

    /**
     * Replaces a frame if it is damaged here, and looks for further damage in its segment. {@link #wanted}
     * then returns the next frame that the other site must send. If the segment is complete but does not fit into the
     * receipt chain, and no changed length explains this, this method removes the frames of the other site.
     *
     * @param sequence  of the frame.
     * @param address   of a sealed frame.
     * @param chainHead head of the receipt chain before the frame at the other site.
     * @return the result. After {@link Result#REFUSED}, the other site cannot repair this segment.
     * @throws IOException if the disk fails.
     */
    public synchronized Result replace(final long sequence, final long address, final Digest chainHead)
            throws IOException {
        final Result result = tryReplace(sequence, address, chainHead);
        if (result == Result.REFUSED) {
            leave();
        }
        return result;
    }

    private Result tryReplace(final long sequence, final long address, final Digest chainHead) throws IOException {
        if (sequence < control.first()
                || sequence >= control.durable()
                || reader.isInGap(sequence)
                || verifier.verify(address, SealedFrameLayout.LENGTH, 1, sequence, true) != 1) {
            return Result.REFUSED;
        }
        lastReceived = new ChainPosition(sequence, chainHead);
        reader.reopen();
        unproven.retainGeneration(control.generation());
        final long first = control.header().segmentOf(sequence);
        if (segment != first) {
            dropForeignHeader();
            begin(first);
        }
        final boolean lacksHeader = reader.segmentHeader(first) == null;
        if (lacksHeader) {
            final Result written = writeHeader(sequence, chainHead);
            if (written != Result.REPAIRED) {
                return written;
            }
        }
        if (isRolledBack() && hasDiverged(sequence, chainHead)) {
            discard();
            return Result.REFUSED;
        }
        final boolean isDamaged = read(sequence) == 0;
        if (isDamaged || (isTrusted && unproven.isUntrusted(sequence))) {
            write(address);
        }
        final Result result = isDamaged || lacksHeader ? Result.REPAIRED : Result.PENDING;
        final boolean lacksNone = lackingCount(first) == 0;
        long damaged = nextWanted(first, sequence + 1);
        if (damaged == JournalControl.NOT_DAMAGED && lacksNone && tryFinish()) {
            final long end = first + control.header().segmentFrames();
            final boolean continues =
                    end < control.durable() && !reader.isInGap(end) && reader.segmentHeader(end) == null;
            request(continues ? end : JournalControl.NOT_DAMAGED);
            return result;
        }
        damaged = isObtainable(damaged) ? damaged : nextWanted(first, first);
        if (isObtainable(damaged)) {
            request(damaged);
            return result;
        }
        if (damaged == JournalControl.NOT_DAMAGED && lacksNone) {
            return search(sequence, address, chainHead);
        }
        return endIncomplete() ? result : Result.REFUSED;
    }

    private boolean isObtainable(final long sequence) {
        return sequence != JournalControl.NOT_DAMAGED && sequence < otherEnd;
    }

    /** Returns the next damaged frame of a segment that the other site is not known to lack. */
    private long nextWanted(final long first, final long from) throws IOException {
        final long end = lackingCount(first) < LACKING_LIMIT ? reader.segmentEnd(first) : first;
        long damaged = from - 1;
        do {
            damaged = nextDamaged(damaged + 1, end);
        } while (lacking.contains(damaged));
        return damaged;
    }

    private long lackingCount(final long first) {
        return lacking.isEmpty()
                ? 0
                : lacking.stream().filter(frame -> isInSegment(frame, first)).count();
    }

    /** Returns the frame that another site must send next, or {@link JournalControl#NOT_DAMAGED}. */
    public long wanted() {
        final long own = isActive() ? cursor : control.damaged();
        final boolean hasBegun = isActive() || unproven.contains(own); // readers report a frame until it is proven
        return hasBegun && unproven.next < otherEnd && isInSegment(unproven.next, own) ? unproven.next : own;
    }

    private boolean isInSegment(final long sequence, final long other) {
        return sequence != JournalControl.NOT_DAMAGED
                && control.header().segmentOf(sequence) == control.header().segmentOf(other);
    }

    private boolean isActive() {
        return isObtainable(cursor);
    }

    /** Returns whether the last call has ended the work on a segment, because the other site lacks its remaining frames. */
    public boolean isExhausted() {
        return cursor == EXHAUSTED;
    }

    /** Begins the repair of a damaged frame, before that of the reported one. */
    public void prefer(final long sequence) {
        if (!isActive()) {
            cursor = sequence;
            unproven.next = sequence;
            control.damagedAgain(sequence);
        }
    }

    /**
     * Continues without a frame that the other site lacks.
     *
     * @param sequence of that frame.
     * @throws IOException if the disk fails.
     */
    public synchronized void skip(final long sequence) throws IOException {
        lacking.add(sequence);
        final long first = control.header().segmentOf(sequence);
        reader.reopen();
        final long next = nextWanted(first, sequence + 1);
        cursor = EXHAUSTED;
        if (isObtainable(next)) {
            cursor = next;
            unproven.next = next;
        } else if (segment == first) {
            endIncomplete();
        } else if (segment == first + control.header().segmentFrames()) {
            cursor = segment; // it has needed that frame only for its header
        }
    }

    /** Leaves the present segment to other sites. Its unproven frames stay for them. */
    public void leave() {
        cursor = JournalControl.NOT_DAMAGED;
    }

    /** Forgets which frames the other site has lacked, unless a repair is in progress. */
    public void retry() {
        if (!isActive()) {
            lacking.clear();
        }
    }

    /** Writes what the other site has sent of a segment that it cannot complete. Returns false if its frames do not fit. */
    private boolean endIncomplete() throws IOException {
        final long first = segment;
        final long[] untrusted = LongStream.range(first, reader.segmentEnd(first))
                .filter(unproven::isUntrusted)
                .toArray();
        boolean fits = true;
        if (!(hasProof() && tryFinish()) && isTrusted && reader.hasSegment(first)) {
            for (final long sequence : untrusted) {
                if (isObtainable(sequence) && !lacking.contains(sequence)) {
                    request(sequence);
                    return true;
                }
            }
            LongStream.of(untrusted).forEach(unproven::remove);
            // A receipt that both sites lack changes their chain heads.
            fits = otherStart == null && (lackingCount(first) > 0 || isSameHistory()) && moveUnproven();
            if (!fits) {
                discard();
            }
        }
        request(findDamage(first));
        cursor = EXHAUSTED;
        return fits;
    }

    /** Removes a header with the chain head of the other site, unless the receipts prove it. Otherwise later repairs would trust it. */
    private void dropForeignHeader() throws IOException {
        if (segment != NO_SEGMENT && hasNewHeader && hasForeignHead && reader.hasSegment(segment)) {
            reader.reopen();
            if (!isChained(segment)) {
                control.requireInPlace();
                eraseHeader(); // the unproven receipts stay, so the next site continues there
                segment = NO_SEGMENT;
            }
        }
    }

    /** Continues with a frame. A report about another segment stays, because another site can be about to repair that. */
    private void request(final long sequence) {
        cursor = sequence;
        unproven.next = sequence;
        final long reported = control.damaged();
        if (reported == JournalControl.NOT_DAMAGED || isInSegment(reported, lastReceived.sequence())) {
            control.damaged(sequence);
        }
    }

    private void begin(final long first) {
        segment = first;
        received.clear();
        hasNewHeader = false;
        hasForeignHead = false;
        otherStart = null;
        equalBefore = first;
        differentBefore = Long.MAX_VALUE;
    }

    /** Writes the header of the segment, unless another frame must be replaced first, or nothing can prove the header. */
    private Result writeHeader(final long sequence, final Digest foreignHead) throws IOException {
        final SegmentHeader origin = control.header();
        final long previous = segment - origin.segmentFrames();
        final JournalGap gap = reader.nextGap(previous);
        final boolean hasPrevious = previous >= control.first() && (gap == null || gap.first() >= segment);
        final long earlier = hasPrevious ? nextWanted(previous, previous) : JournalControl.NOT_DAMAGED;
        final Digest head;
        if (segment == origin.firstSequence()) {
            head = origin.chainHead();
        } else if (earlier != JournalControl.NOT_DAMAGED) {
            request(earlier);
            return Result.PENDING;
        } else if (hasPrevious && lackingCount(previous) == 0) {
            head = reader.chainHead(previous, segment);
        } else if (sequence == segment) {
            hasForeignHead = !isTrusted || foreignHead.equals(SegmentHeader.NO_HEAD);
            head = hasForeignHead && after(segment) == null ? null : foreignHead;
        } else if (lacking.contains(segment)) {
            head = null;
        } else {
            request(segment); // the other site sends the head with this frame
            return Result.PENDING;
        }
        if (head == null) {
            return Result.REFUSED;
        }
        storeHeader(head);
        hasNewHeader = true;
        return Result.REPAIRED;
    }

    /**
     * Forces the segment. A failure also drops the pages that its writer has not forced yet, and a system can report that only here. So
     * this method writes them again, for the writer's next force.
     */
    private void force(final FileChannel channel) throws IOException {
        try {
            StoreFiles.PLAIN.force(SegmentFiles.path(directory, segment), channel);
        } catch (final IOException e) {
            final long from = Math.max(segment, control.durable());
            final long end = Math.min(segment + control.header().segmentFrames(), control.written());
            if (from < end) {
                try (JournalSegment file = Segments.openToWrite(directory, control.file, segment)) {
                    file.rewrite(from, end);
                } catch (final IOException again) {
                    e.addSuppressed(again);
                }
            }
            throw e;
        }
    }

    private void storeHeader(final Digest head) throws IOException {
        final Path path = SegmentFiles.path(directory, segment);
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            StoreFiles.write(channel, control.header().at(segment, head).page(control.file.format()), 0);
            force(channel);
        }
    }

    /** Writes the frame that has just arrived if the receipt on the disk proves it. Otherwise the frame waits for its proof. */
    private void write(final long address) throws IOException {
        final long sequence = lastReceived.sequence();
        unproven.remove(sequence);
        try (JournalSegment file = Segments.openToWrite(directory, control.file, segment)) {
            if (file.isLocated(sequence)
                    && reader.readReceipts(sequence, sequence + 1) == 1
                    && OffHeap.isSame(
                            reader.receipts(), address + SealedFrameLayout.RECEIPT_OFFSET, ReceiptLayout.LENGTH)) {
                file.replace(sequence, address);
                force(file.channel);
            } else {
                unproven.put(directory, lastReceived, address, isTrusted);
            }
        }
        received.add(sequence);
    }

    /** Writes the frames of the other sites and ends the repair, if the segment has all receipts and the chain proves them. */
    private boolean tryFinish() throws IOException {
        return isChained(segment)
                && reader.chainHead(segment, reader.segmentEnd(segment)) != null
                && (hasProof() || (otherStart == null && isSameHistory()))
                && moveUnproven();
    }

    private boolean hasProof() throws IOException {
        final ChainPosition after = after(segment);
        return after != null && reader.chainHead(segment, after.sequence()) != null;
    }

    /** Without a proof, the frames of other sites must at least continue those of this journal. They arrive in any order. */
    private boolean isSameHistory() throws IOException {
        final ChainPosition furthest = unproven.lastIn(segment, reader.segmentEnd(segment));
        return continuesJournal(lastReceived) && (furthest == null || continuesJournal(furthest));
    }

    private boolean continuesJournal(final ChainPosition frame) throws IOException {
        return frame.chainHead().equals(SegmentHeader.NO_HEAD)
                || frame.chainHead().equals(reader.chainHead(segment, frame.sequence()));
    }

    /** If the repair replaces frames of another history, the sites can have confirmed those. They must confirm the new ones again. */
    private void forgetOtherHistory() throws IOException {
        final long end = reader.segmentEnd(segment);
        long fork = segment;
        try (JournalReader stored = new JournalReader(directory, control, kernels)) {
            while (otherStart == null
                    && fork < end
                    && !(unproven.contains(fork)
                            && stored.readIntact(fork)
                            && !hasSameDigest(fork, stored.address()))) {
                fork++;
            }
        }
        if (fork < end) {
            for (final PeerStatus peer : control.peers()) {
                if (!peer.isSource() && peer.confirmed() > fork) {
                    peer.durable(0, peer.heardMs());
                }
            }
            control.hints.force(StoreFiles.PLAIN);
        }
    }

    /**
     * Lets the intact frames after the first unproven one move too, because an older file can have left too little room before them. A crash
     * can damage them meanwhile, so the other site must have them. Returns false if that is not so, or the writer still appends there.
     */
    private boolean addLaterFrames(final long limit) throws IOException {
        if (Math.min(otherEnd, control.durable()) < limit || !hasProof()) {
            return false;
        }
        for (long sequence = segment + 1; sequence < limit; sequence++) {
            if (unproven.contains(sequence - 1) && !unproven.contains(sequence)) {
                if (read(sequence) == 0) {
                    return false;
                }
                unproven.put(directory, new ChainPosition(sequence, SegmentHeader.NO_HEAD), reader.address(), true);
            }
        }
        return true;
    }

    private boolean moveUnproven() throws IOException {
        try (JournalSegment file = Segments.openToWrite(directory, control.file, segment)) {
            if (!unproven.fitInto(file) && !(addLaterFrames(file.limit) && unproven.fitInto(file))) {
                return false;
            }
            forgetOtherHistory();
            unproven.moveInto(file);
            force(file.channel);
        }
        if (otherStart != null) {
            storeHeader(otherStart);
        }
        control.hints.onFilesReplaced(); // other readers remember chain heads
        segment = NO_SEGMENT;
        return true;
    }

    /**
     * Takes the next step of the search for a changed length, or for frames that an older file has brought back. All frames of the segment
     * are valid, but their receipts do not lead to the known chain head.
     */
    private Result search(final long sequence, final long address, final Digest foreignHead) throws IOException {
        if (sequence == segment && otherStart == null && hasOlderHeader(foreignHead)) {
            otherStart = foreignHead;
            differentBefore = Long.MAX_VALUE;
            if (tryFinish()) {
                request(JournalControl.NOT_DAMAGED);
                return Result.REPAIRED;
            }
        }
        final long end = reader.segmentEnd(segment);
        differentBefore = Math.min(differentBefore, end);
        if (foreignHead.equals(headAt(segment, sequence))) {
            equalBefore = Math.max(equalBefore, sequence);
        } else {
            differentBefore = Math.min(differentBefore, sequence);
        }
        boolean isReplaced = false;
        final boolean isOtherFrame = !hasSameDigest(sequence, address);
        if (equalBefore == sequence && (isOtherFrame ? mayReplaceHistory() : differentBefore == sequence + 1)) {
            write(address);
            isReplaced = true;
            if (tryFinish()) {
                request(JournalControl.NOT_DAMAGED);
                return Result.REPAIRED;
            }
            equalBefore = sequence + 1; // another frame differs too
            differentBefore = end;
        }
        // After a frame of another history, the next one usually differs too.
        final long middle = equalBefore + (isReplaced && isOtherFrame ? 0 : (differentBefore - equalBefore) / 2);
        if (equalBefore < differentBefore && middle != sequence) {
            request(middle);
            return isReplaced ? Result.REPAIRED : Result.PENDING;
        }
        final boolean hadOthers = discard();
        request(findDamage(control.header().segmentOf(sequence)));
        // The wrong frame can be one of another site.
        return hadOthers && ++retryCount <= RETRY_LIMIT ? Result.PENDING : Result.REFUSED;
    }

    /** Returns whether an older file can have brought back a header from before a rewind, and a proof can decide that. */
    private boolean hasOlderHeader(final Digest foreignHead) throws IOException {
        return control.generation() > 0
                && segment != control.header().firstSequence()
                && !foreignHead.equals(headAt(segment, segment))
                && mayReplaceHistory();
    }

    private boolean mayReplaceHistory() throws IOException {
        return hasProof() && !isRolledBack();
    }

    /**
     * Returns whether this original expects the end that another site has named. That end proves nothing about the intact frames here: the
     * original can have written them since its rollback, and only the operator can give them up.
     */
    private boolean isRolledBack() {
        return control.peers().stream().anyMatch(peer -> peer.alert() == Alert.ROLLED_BACK);
    }

    /** Returns whether the frames of this segment before a sequence are intact, and lead to another chain head. */
    private boolean hasDiverged(final long sequence, final Digest foreignHead) throws IOException {
        final Digest own = reader.chainHead(segment, sequence);
        return own != null
                && !foreignHead.equals(SegmentHeader.NO_HEAD)
                && !foreignHead.equals(own)
                && nextDamaged(segment, sequence) == JournalControl.NOT_DAMAGED;
    }

    /** Computes a chain head from the start of a segment, with the header and the frames that wait for their proof. */
    private Digest headAt(final long first, final long sequence) throws IOException {
        return first == segment && otherStart != null
                ? reader.chainHead(new ChainPosition(first, otherStart), sequence)
                : reader.chainHead(first, sequence);
    }

    /** The length of a payload does not change the digest of its frame. */
    private boolean hasSameDigest(final long sequence, final long address) throws IOException {
        return reader.readReceipts(sequence, sequence + 1) == 1
                && OffHeap.isSame(
                        reader.receipts() + ReceiptLayout.DIGEST_OFFSET,
                        address + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.DIGEST_OFFSET,
                        ReceiptLayout.DIGEST_LENGTH);
    }

    /** Ends the repair of the segment, and forgets its unproven receipts. Returns whether other sites have sent some of them. */
    private boolean discard() throws IOException {
        boolean hadOthers = false;
        for (int i = 0; i < control.header().segmentFrames(); i++) {
            hadOthers |= unproven.remove(segment + i) && !received.contains(segment + i);
        }
        if (hasNewHeader) {
            eraseHeader();
        }
        segment = NO_SEGMENT;
        return hadOthers;
    }

    private void eraseHeader() throws IOException {
        final Path path = SegmentFiles.path(directory, segment);
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.WRITE)) {
            StoreFiles.writeZeroes(channel, 0, SegmentHeader.PAGE_LENGTH);
            force(channel);
        }
    }

    /** Returns the next known chain head after the frames of a segment, or null. */
    private ChainPosition after(final long first) throws IOException {
        final JournalGap gap = reader.nextGap(first);
        for (long end = first + control.header().segmentFrames();
                ;
                end += control.header().segmentFrames()) {
            if (gap != null && gap.first() <= end) {
                return gap.chainHead() == null ? null : new ChainPosition(gap.first(), gap.chainHead());
            }
            if (end >= control.durable()) {
                return control.file.get(control.hints.durable);
            }
            final SegmentHeader header = reader.segmentHeader(end);
            if (header != null) {
                return new ChainPosition(end, header.chainHead());
            }
            // Damaged receipts prove nothing, and their repair needs this segment first, for the lost header.
            if (isTrusted && nextDamaged(end) != JournalControl.NOT_DAMAGED) {
                return null;
            }
        }
    }

    /**
     * Returns whether the receipts of a segment lead to the next known chain head. All its frames are valid.
     *
     * @param first sequence of the first frame in the segment.
     * @return false if the length of a payload was changed, or a frame belongs to another history; true if no later head is
     *     known, or a later segment is missing.
     * @throws IOException if the disk fails.
     */
    public synchronized boolean isChained(final long first) throws IOException {
        final ChainPosition after = after(first);
        final Digest head = after == null ? null : headAt(first, after.sequence());
        return head == null ? !hasForeignHead || segment != first : head.equals(after.chainHead());
    }

    /**
     * Finds the first damage in a segment.
     *
     * @param first sequence of the first frame in the segment.
     * @return the sequence of the frame that the other site must send first, or {@link JournalControl#NOT_DAMAGED}.
     * @throws IOException if the disk fails.
     */
    public synchronized long findDamage(final long first) throws IOException {
        reader.reopen();
        if (reader.segmentHeader(first) == null) {
            return reader.isInGap(first) ? JournalControl.NOT_DAMAGED : first;
        }
        final long damaged = nextDamaged(first);
        return damaged == JournalControl.NOT_DAMAGED && !isChained(first) ? first : damaged;
    }

    /**
     * Finds the next missing or damaged frame in a segment.
     *
     * @param from sequence from which to look.
     * @return its sequence, or {@link JournalControl#NOT_DAMAGED} if the rest of the segment is valid.
     * @throws IOException if the disk fails.
     */
    public long nextDamaged(final long from) throws IOException {
        return nextDamaged(from, reader.segmentEnd(from));
    }

    /** Does the same for the frames before a sequence. */
    public synchronized long nextDamaged(final long from, final long end) throws IOException {
        final long next = reader.validEnd(from, end);
        return next < end ? next : JournalControl.NOT_DAMAGED;
    }

    /** Closes the files. */
    @Override
    public synchronized void close() {
        CloseHelper.quietCloseAll(this::dropForeignHeader, reader, verifier::trim);
    }
}
