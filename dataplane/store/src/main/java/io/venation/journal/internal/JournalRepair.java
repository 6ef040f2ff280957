package io.venation.journal.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;

/**
 * Repairs the segments of a journal with the frames of one other site, which can be hostile. It builds a {@link SegmentDraft}, and submits
 * that only if one of these rules holds:
 *
 * <ol>
 *   <li>Its receipts lead to the next recorded chain head.
 *   <li>Each new frame has the receipt that the old file has, and the chain head at its start is this journal's own.
 *   <li>Nothing can prove or refute it, and its new frames continue the chain of this journal. The other site must then vouch for them.
 * </ol>
 *
 * <p>No segment is written in place, so the writer of the journal can be another process. One thread.
 */
public final class JournalRepair implements AutoCloseable {
    private static final long NONE = JournalControl.NOT_DAMAGED;

    /** A site that lacks so many frames of a segment is not asked for its others. */
    private static final int LACKING_LIMIT = 64;

    /** Tells how the work on a segment stands. */
    public sealed interface Result {}

    /** It continues, with {@link #wanted} or {@link #poll}. */
    public record Pending() implements Result {}

    /** The segment is intact, or better than before. It has these frames of the other site. */
    public record Repaired(List<Long> sequences) implements Result {}

    /** The other site lacks the damaged frames too, or their proof needs a later segment first. */
    public record Lacking() implements Result {}

    /** The other site has another history, or nothing proves that its frames belong here. */
    public record Refused() implements Result {}

    /** Selects the frames of a draft. If no rule admits a draft, the next pass that can help begins. */
    private enum Pass {
        /** Those that are damaged here. */
        DAMAGED,
        /** All that differ, because valid frames can have a changed length, or come from an older file. */
        ALL,
        /** The damaged ones for which the other site vouches. */
        VOUCHED,
        /** The damaged ones whose receipts are intact. */
        MATCHING
    }

    private sealed interface Step {}

    /** Waits for a report of damage, unless it has a frame to begin with. */
    private record Idle(long preferred) implements Step {}

    private record Submitted(long first, long generation, Object fileKey, List<Long> sequences) implements Step {}

    /** One pass over a segment. */
    private static final class Attempt implements Step {
        final long first;
        final long generation;
        final Pass pass;
        final List<Long> sequences = new ArrayList<>();

        /** The chain head before the segment; null until the other site has named its own. */
        Digest start;

        boolean changesHeader;

        /** Null until there is something to change. */
        SegmentDraft draft;

        long wanted;

        /** The damaged frames before this one were requested. */
        long askedEnd;

        /** Damaged frames that stay so. */
        int lackingCount;

        /** The end of the new frames that rule 2 does not admit, or 0. */
        long unprovenEnd;

        /** The first intact frame that another one replaces. */
        long fork = Long.MAX_VALUE;

        boolean hasMatching;
        boolean hasDiverged;

        Attempt(final long first, final long generation, final Pass pass) {
            this.first = first;
            this.generation = generation;
            this.pass = pass;
            askedEnd = first;
        }
    }

    public final JournalCheck check;

    private final Path directory;
    private final JournalControl control;
    private final JournalReader reader;
    private final FrameKernels kernels;
    private final EpochClock clock;
    private final Supplier<UUID> ids;
    private final FrameVerifier verifier;

    /** Contains the receipts of the draft. */
    private final JournalChain chain;

    private Step step = new Idle(NONE);
    private long otherEnd = Long.MAX_VALUE;
    private long vouchedEnd;

    /** The caller closes the control file after this object. The kernels are those of its thread, and the ids must be random. */
    public JournalRepair(
            final Path directory,
            final JournalControl control,
            final FrameKernels kernels,
            final EpochClock clock,
            final Supplier<UUID> ids) {
        this.ids = ids;
        this.directory = directory;
        this.control = control;
        this.kernels = kernels;
        this.clock = clock;
        check = new JournalCheck(directory, control, kernels);
        reader = check.reader;
        verifier = new FrameVerifier(kernels, control.header().suite());
        chain = new JournalChain(kernels, control::state);
    }

    /** Sets the end of the other site's frames that can belong to this journal, and the end of those for which it vouches. */
    public void otherSite(final long end, final long endOfVouched) {
        otherEnd = end;
        vouchedEnd = Math.min(end, endOfVouched);
    }

    /** Returns the frame that the other site must send next, or {@link JournalControl#NOT_DAMAGED}. Allocates nothing. */
    public long wanted() {
        return switch (step) {
            case Idle(long preferred) -> preferred != NONE && preferred < otherEnd ? preferred : control.damaged();
            case Attempt attempt -> attempt.wanted;
            case Submitted _ -> NONE;
        };
    }

    /** Begins with a damaged frame, before the reported one, unless a repair is in progress. */
    public void prefer(final long sequence) {
        if (step instanceof Idle) {
            step = new Idle(sequence);
            control.damagedAgain(sequence);
        }
    }

    /** Leaves the present segment to other sites. */
    public void leave() {
        if (!(step instanceof Idle(long preferred) && preferred == NONE)) {
            enter(new Idle(NONE));
        }
    }

    private void enter(final Step next) {
        if (step instanceof final Attempt attempt) {
            CloseHelper.close(attempt.draft);
        }
        step = next;
    }

    /**
     * Takes the answer of the other site.
     *
     * @param sequence  of the frame.
     * @param address   of the sealed frame, or 0 if the other site lacks it.
     * @param chainHead head of the receipt chain before it at the other site, or {@link SegmentHeader#NO_HEAD}.
     * @throws IOException if the disk fails or is full. The segment is then unchanged.
     */
    public Result onFrame(final long sequence, final long address, final Digest chainHead) throws IOException {
        assert !isSubmitted() : "a submitted draft needs no frame";
        final long first = control.header().segmentOf(sequence);
        try {
            if (first < control.first()
                    || sequence >= control.durable()
                    || (address != 0 && !isValid(sequence, address))) {
                leave();
                return new Refused();
            }
            reader.reopen();
            final Attempt attempt = step instanceof final Attempt running
                            && running.first == first
                            && running.generation == control.generation()
                    ? running
                    : begin(first, Pass.DAMAGED);
            if (attempt.start == null
                    && isRolledBack()
                    && first > control.first()) { // its frames must continue the own ones
                return end(first, new Lacking());
            }
            if (sequence == attempt.wanted) {
                take(attempt, address, chainHead);
                request(attempt, sequence + 1);
            }
            return advance(attempt);
        } catch (final IOException e) {
            leave();
            throw e;
        }
    }

    private boolean isValid(final long sequence, final long address) {
        final long good = verifier.verify(address, SealedFrameLayout.LENGTH, 1, sequence, true);
        return control.state().gaps.admit(good, address, SealedFrameLayout.LENGTH, 1, sequence) == 1;
    }

    private Attempt begin(final long first, final Pass pass) throws IOException {
        final Attempt attempt = new Attempt(first, control.generation(), pass);
        enter(attempt);
        final SegmentHeader header = reader.segmentHeader(first);
        attempt.changesHeader = header == null;
        attempt.start = header == null ? computedStart(first) : header.chainHead();
        if (attempt.start == null) {
            attempt.wanted = first; // the other site sends its chain head with this frame
        } else {
            request(attempt, first);
        }
        return attempt;
    }

    /** Returns the chain head before a segment without its header, or null. A damaged receipt would change it. */
    private Digest computedStart(final long first) throws IOException {
        if (first == control.header().firstSequence()) {
            return control.header().chainHead();
        }
        final long previous = first - control.header().segmentFrames();
        return previous >= control.first()
                        && reader.segmentHeader(previous) != null
                        && check.nextDamaged(previous, first) == NONE
                ? reader.chainHead(previous, first)
                : null;
    }

    private void request(final Attempt attempt, final long from) throws IOException {
        final long end = attempt.lackingCount >= LACKING_LIMIT
                ? from
                : Math.min(reader.segmentEnd(attempt.first), attempt.pass == Pass.VOUCHED ? vouchedEnd : otherEnd);
        attempt.wanted = attempt.pass == Pass.ALL && from < end ? from : check.nextDamaged(from, end);
        attempt.askedEnd = Math.max(from, end);
    }

    private void take(final Attempt attempt, final long address, final Digest chainHead) throws IOException {
        final long sequence = attempt.wanted;
        if (attempt.start == null || (sequence == attempt.first && replacesStart(attempt, chainHead))) {
            attempt.fork = attempt.changesHeader ? attempt.fork : sequence;
            attempt.start = chainHead;
            attempt.changesHeader = true;

            attempt.unprovenEnd = chainHead.equals(SegmentHeader.NO_HEAD) ? Long.MAX_VALUE : sequence + 1;
        }
        final boolean isIntact = check.find(sequence) != 0;
        final boolean isMatching = address != 0 && hasOwn(sequence, address, 0, ReceiptLayout.LENGTH);
        final boolean isOtherFrame = isIntact
                && address != 0
                && !hasOwn(sequence, address, ReceiptLayout.DIGEST_OFFSET, ReceiptLayout.DIGEST_LENGTH);
        final boolean takes = address != 0
                && !(control.state().gaps.contains(sequence) && reader.readIntact(sequence)) // the other site has less
                && (isIntact
                        ? attempt.pass == Pass.ALL && !isMatching && !(isOtherFrame && isRolledBack())
                        : isMatching || attempt.pass != Pass.MATCHING);
        if (!takes) {
            attempt.lackingCount += isIntact ? 0 : 1;
            return;
        }
        final Digest own = copyUntil(attempt, sequence);
        attempt.draft.put(sequence, address);
        chain.append(address + SealedFrameLayout.RECEIPT_OFFSET, ReceiptLayout.LENGTH, 1);
        attempt.sequences.add(sequence);
        attempt.hasMatching |= isMatching;
        attempt.fork = isOtherFrame ? Math.min(attempt.fork, sequence) : attempt.fork;
        if (!isMatching) {
            attempt.unprovenEnd = Math.max(attempt.unprovenEnd, sequence + 1);
            // A receipt that both sites lack changes their chain heads.
            attempt.hasDiverged |=
                    attempt.lackingCount == 0 && !chainHead.equals(SegmentHeader.NO_HEAD) && !chainHead.equals(own);
        }
    }

    /** An older file can have brought back a header from before a rewind. */
    private boolean replacesStart(final Attempt attempt, final Digest chainHead) {
        return attempt.pass == Pass.ALL
                && attempt.first != control.header().firstSequence()
                && !chainHead.equals(attempt.start)
                && !chainHead.equals(SegmentHeader.NO_HEAD)
                && !isRolledBack();
    }

    /** Returns whether the old file has the same bytes in a part of the receipt as a sealed frame. */
    private boolean hasOwn(final long sequence, final long address, final int offset, final int length)
            throws IOException {
        return reader.readReceipts(sequence, sequence + 1) == 1
                && OffHeap.isSame(
                        reader.receipts() + offset, address + SealedFrameLayout.RECEIPT_OFFSET + offset, length);
    }

    /**
     * Returns whether this original expects the end that another site has named. That end proves nothing about the intact frames here: the
     * original can have written them since its rollback, and only the operator can give them up.
     */
    private boolean isRolledBack() {
        return control.state().hasEndOfPeer;
    }

    /** Fills the draft with the old frames before a sequence, and returns its chain head there. */
    private Digest copyUntil(final Attempt attempt, final long sequence) throws IOException {
        if (attempt.draft == null) {
            control.requireInPlace();
            attempt.draft = SegmentDraft.begin(
                    directory, control.file, control.header().at(attempt.first, attempt.start), ids.get());
            chain.reset(attempt.first, attempt.start);
        }
        attempt.draft.copyUntil(sequence, receipt -> chain.append(receipt, ReceiptLayout.LENGTH, 1));
        return chain.head();
    }

    private Result advance(final Attempt attempt) throws IOException {
        if (attempt.wanted != NONE) {
            report(attempt.first, attempt.wanted);
            return new Pending();
        }
        final long first = attempt.first;
        final ChainPosition recorded = check.after(first, first < vouchedEnd);
        final long end = recorded == null
                ? reader.segmentEnd(first)
                : Math.min(recorded.sequence(), first + control.header().segmentFrames());
        final boolean isComplete = attempt.lackingCount == 0 && check.nextDamaged(attempt.askedEnd, end) == NONE;
        if (attempt.draft == null && !(attempt.changesHeader && reader.hasSegment(first))) {
            if (!isComplete) {
                return end(first, new Lacking());
            }
            if (check.isChained(first)) {
                control.hints.onFilesReplaced(); // the report can come from a reader that still has an old file
                return end(first, new Repaired(List.of()));
            }
            return attempt.pass == Pass.DAMAGED ? advance(begin(first, Pass.ALL)) : end(first, new Refused());
        }
        final ChainPosition own = new ChainPosition(end, copyUntil(attempt, end));
        if (chain.length() != end) { // the journal has lost its end meanwhile
            return end(first, new Refused());
        }
        final Digest head = recorded == null ? null : reader.chainHead(own, recorded.sequence());
        final boolean isProven = head != null && head.equals(recorded.chainHead());
        final boolean isRefuted = !isProven && (attempt.pass == Pass.ALL || (head != null && isComplete));
        final boolean isPlausible = !attempt.hasDiverged && attempt.unprovenEnd <= vouchedEnd;
        if (isProven
                || (attempt.unprovenEnd == 0 && (!isRefuted || attempt.pass == Pass.MATCHING))
                || (!isRefuted && isPlausible)) {
            return submit(attempt);
        }
        if (attempt.pass == Pass.DAMAGED && isRefuted) {
            return advance(begin(first, Pass.ALL));
        }
        if (attempt.pass == Pass.DAMAGED && first < vouchedEnd && vouchedEnd < attempt.unprovenEnd) {
            return advance(begin(first, Pass.VOUCHED));
        }
        return attempt.pass != Pass.MATCHING && attempt.hasMatching
                ? advance(begin(first, Pass.MATCHING))
                : end(first, new Refused());
    }

    private Result submit(final Attempt attempt) throws IOException {
        if (attempt.fork != Long.MAX_VALUE) { // the sites can have confirmed the other history
            for (final PeerStatus peer : control.peers()) {
                if (!peer.isSource() && peer.confirmed() > attempt.fork) {
                    peer.durable(0, peer.heardMs());
                }
            }
            control.force();
        }
        control.requireInPlace();
        enter(new Submitted(
                attempt.first, attempt.generation, attempt.draft.submit(attempt.generation), attempt.sequences));
        return poll();
    }

    /** Returns whether a draft waits for the writer of the journal, which looks for it once a second. */
    public boolean isSubmitted() {
        return step instanceof Submitted;
    }

    /** Ends the work on a {@linkplain #isSubmitted submitted} draft, if the journal has no writer or that has taken it. */
    public Result poll() throws IOException {
        final Submitted submitted = (Submitted) step;
        if (SegmentDraft.isSubmitted(directory, submitted.generation)) {
            FrameJournal.recover(directory, kernels, clock);
        }
        if (submitted.generation == control.generation() && SegmentDraft.isSubmitted(directory, submitted.generation)) {
            return new Pending();
        }
        final Path path = SegmentFiles.path(directory, submitted.first);
        final boolean isInstalled = (Files.exists(path) && Objects.equals(submitted.fileKey, StoreFiles.fileKey(path)))
                || check.findDamage(submitted.first) == NONE;
        return end(submitted.first, isInstalled ? new Repaired(submitted.sequences) : new Lacking());
    }

    /** Reports the damage that remains, and continues with adjacent segments that have lost their headers. */
    private Result end(final long first, final Result result) throws IOException {
        final int length = control.header().segmentFrames();
        final long damaged = first < control.first() || first >= control.durable() ? NONE : check.findDamage(first);
        long last = first; // the header of each proves the one before it, so the last one comes first
        while (!isRolledBack() && lacksHeader(last + length)) {
            last += length;
        }
        final long neighbour = first + (isRolledBack() ? length : -length);
        final long next = last > first ? last : damaged == NONE && lacksHeader(neighbour) ? neighbour : NONE;
        report(first, damaged == NONE ? next : damaged);
        enter(new Idle(result instanceof Repaired && damaged != NONE ? damaged : next));
        return result instanceof Refused && last > first ? new Lacking() : result;
    }

    private boolean lacksHeader(final long first) throws IOException {
        return first >= control.first()
                && first < Math.min(otherEnd, control.durable())
                && reader.segmentHeader(first) == null;
    }

    /** A report about another segment stays, because another site can be about to repair that. */
    private void report(final long first, final long sequence) {
        final long reported = control.damaged();
        if (reported == NONE || control.header().segmentOf(reported) == first) {
            control.damaged(sequence);
        }
    }

    /** Closes the files, and deletes an unfinished draft. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(this::leave, check, verifier::trim, chain::trim);
    }
}
