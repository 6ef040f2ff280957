package io.venation.link.internal.read;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.link.Compression;
import io.venation.message.internal.BlockLayout;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.FrameVerifier;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;

/** Finds messages in a journal by binary search. It uses only frames that pass verification, and steps over the others. One thread. */
public final class MessageSearch implements AutoCloseable {
    /** The level of a stream whose messages go directly into frames. */
    public static final int NO_BLOCKS = -1;

    /**
     * Describes the messages of a verified frame.
     *
     * @param firstNumber   of its first message.
     * @param firstSequence of the frame in which that message starts.
     * @param wholeNumber   the lowest number that starts in this frame or later, if a message ends here.
     * @param level         of the compression of its block, or {@link #NO_BLOCKS}.
     * @param end           of the stream after the frame.
     */
    public record Frame(long firstNumber, long firstSequence, long wholeNumber, int level, StreamEnd end) {
        long sequence() {
            return end.sequence() - 1;
        }
    }

    /** Contains the sequences of the first and the last frame of a message. */
    public record Span(long first, long last) {}

    /** Contains the last frame that fails a test and the first one that passes it. Each can be null. */
    private record Boundary(Frame before, Frame after) {
        Span spanOf(final long number) {
            if (after == null || after.firstNumber() > number) {
                return null;
            }
            return new Span(number < after.wholeNumber() ? after.firstSequence() : after.sequence(), after.sequence());
        }
    }

    private final Path directory;
    private final JournalControl control;
    private final JournalReader journal;
    private final FrameVerifier verifier;

    public MessageSearch(final Path directory, final JournalControl control, final FrameKernels kernels) {
        this.directory = directory;
        this.control = control;
        journal = new JournalReader(directory, control, kernels);
        verifier = new FrameVerifier(kernels, control.header().suite());
    }

    /** Does the same as {@link #endBefore(long)}, for a caller that searches only once. */
    public static StreamEnd endBefore(final Path directory, final JournalControl control, final long sequence)
            throws IOException {
        try (MessageSearch search = new MessageSearch(directory, control, Kernels.select())) {
            return search.endBefore(sequence);
        }
    }

    /** Returns the frames of a message, or null if its last frame is unwritten, deleted or damaged. The others are not checked. */
    public Span framesOf(final long number) throws IOException {
        return searchNumber(number).spanOf(number);
    }

    /** Returns the first intact frame in which this message or a later one ends, or null. */
    public Frame frameFrom(final long number) throws IOException {
        return searchNumber(number).after();
    }

    /** Returns the frame from which a reader reaches a message, or the damage or the gap that hides it. */
    public long startOf(final long number) throws IOException {
        final Boundary boundary = searchNumber(number);
        final Span span = boundary.spanOf(number);
        final Frame before = boundary.before();
        long start = 0;
        if (span != null) {
            start = span.first();
        } else if (before != null) {
            final boolean isInBlock =
                    before.level() != NO_BLOCKS && before.end().number() == before.firstNumber();
            start = isInBlock || before.firstNumber() == number ? before.firstSequence() : before.sequence() + 1;
        }
        return Math.max(start, control.first());
    }

    /** Does the same as {@link #startOf}, but includes the frames after the previous message, which can be notes. */
    public long startOfNotes(final long number) throws IOException {
        final long start = startOf(number);
        final Boundary previous = searchNumber(number - 1);
        final Frame frame = previous.after();
        if (frame == null) {
            return start;
        }
        long first = frame.firstNumber() < number ? frame.sequence() + 1 : frame.sequence();
        if (frame.firstNumber() == number && framesOf(number) != null) { // the frames before it are damaged or deleted
            first = Math.max(
                    control.header().segmentOf(first),
                    previous.before() == null ? 0 : previous.before().sequence() + 1);
        }
        return Math.min(start, Math.max(first, control.first()));
    }

    /** Returns whether a frame cannot be read, although the journal has had it and neither the retention nor a gap has given it up. */
    public boolean isMissing(final long sequence) throws IOException {
        return sequence >= control.first() && journal.validEnd(sequence, sequence + 1) == sequence;
    }

    /** Returns the first intact frame of a range, or its end. */
    public long nextIntact(final long from, final long end) throws IOException {
        final Frame frame = firstIntact(from, end);
        return frame == null ? end : frame.sequence();
    }

    /** Returns the end of the last intact frame before a sequence that was packed before a time, or null. */
    public StreamEnd endBeforeTime(final long timeMs, final long end) throws IOException {
        final Frame before =
                search(frame -> frame.end().timeMs() >= timeMs, end).before();
        return before == null ? null : before.end();
    }

    /** Returns the end of the last intact frame before a sequence, or that of an empty stream. */
    public StreamEnd endBefore(final long sequence) throws IOException {
        final Frame last = lastIntact(sequence);
        return last == null ? StreamEnd.empty(0) : last.end();
    }

    /** Returns where a writer continues. An earlier frame cannot replace the last one: numbers that readers have seen would recur. */
    public StreamEnd requireEnd() throws IOException {
        final long next = control.written();
        final StreamEnd end = endBefore(next);
        if (end.sequence() == next) {
            return end;
        }
        if (next > control.first()
                && control.state().gaps.contains(next - 1)) { // skips each number that the lost frames could hold
            final long most = control.hasBlocks() ? BlockLayout.COUNT_LIMIT : MessageLayout.COUNT_LIMIT;
            return new StreamEnd(next, end.number() + (next - end.sequence()) * most, end.position(), end.timeMs());
        }
        final String problem = "the number of the next message is unknown, because the last frame, " + (next - 1);
        if (next == control.first()) {
            throw new StoreException(
                    directory,
                    problem
                            + ", is not in this journal. Continue the stream at a site that has it, or write to a new directory");
        }
        control.damagedAgain(next - 1);
        throw new StoreException(directory, problem + ", is damaged. Repair it: venation link verify " + directory);
    }

    /** Returns the level of compression of the last writer, or {@link #NO_BLOCKS}. Notes do not tell it. */
    public int lastLevel() throws IOException {
        if (!control.hasBlocks()) {
            return NO_BLOCKS;
        }
        for (long end = control.written(); end > control.first(); ) {
            final Frame frame = lastIntact(end);
            if (frame == null) {
                break;
            }
            if (frame.level() != NO_BLOCKS || frame.end().number() > frame.firstNumber()) {
                return frame.level();
            }
            end = frame.firstSequence();
        }
        return Compression.ZSTD.level();
    }

    private Frame lastIntact(final long end) throws IOException {
        final Frame last = firstIntact(Math.max(0, end - 1), end);
        return last != null ? last : search(frame -> false, end).before();
    }

    private Boundary searchNumber(final long number) throws IOException {
        return search(frame -> frame.end().number() > number, control.readable());
    }

    private Boundary search(final Predicate<Frame> isAfter, final long end) throws IOException {
        Frame before = null;
        Frame after = null;
        long low = control.first();
        long high = end;
        while (low < high) {
            final long middle = (low + high) >>> 1;
            final Frame frame = firstIntact(middle, high);
            if (frame == null) {
                high = middle;
            } else if (isAfter.test(frame)) {
                after = frame;
                high = middle;
            } else {
                before = frame;
                low = frame.sequence() + 1;
            }
        }
        return new Boundary(before, after);
    }

    private Frame firstIntact(final long from, final long end) throws IOException {
        long sequence = from;
        while (sequence < end) {
            if (journal.read(sequence, sequence + 1) <= 0) {
                sequence = Math.max(sequence + 1, journal.nextKept(sequence));
                continue;
            }
            final long frame = journal.address() + SealedFrameLayout.FRAME_OFFSET;
            if (verifier.verify(journal.address(), SealedFrameLayout.LENGTH, 1, sequence, true) == 1
                    && MessageLayout.isValid(frame)) {
                return new Frame(
                        MessageLayout.firstNumber(frame),
                        sequence - MessageLayout.earlierFrames(frame),
                        MessageLayout.firstWholeNumber(frame),
                        MessageLayout.isBlock(frame) ? MessageLayout.level(frame) : NO_BLOCKS,
                        StreamEnd.after(frame, sequence));
            }
            sequence++;
        }
        return null;
    }

    @Override
    public void close() {
        journal.close();
        verifier.trim();
    }
}
