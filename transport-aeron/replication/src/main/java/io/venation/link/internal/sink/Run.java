package io.venation.link.internal.sink;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.DirectMemory;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalReader;
import io.venation.link.internal.Turns;
import io.venation.receipt.Suite;
import io.venation.seal.FrameVerifier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds a copy of adjacent frames of one stream, while workers verify and append them.
 *
 * <p>The thread of the sink fills it, and reads the result when it {@link #isDone}. Whichever worker comes first verifies it. So the
 * writer needs no second worker, and never waits for one that has not begun.
 */
final class Run {
    private static final int STRIDE = SealedFrameLayout.STRIDE;

    final Runnable verifying = this::verify;
    final Runnable writing = this::write;

    /** Null while the run is free. */
    Pipeline pipeline;

    FrameVerifier verifier;
    long first;
    int count;
    int goodCount;
    /** That of {@link FrameJournal#append}. */
    long result;

    Throwable failure;

    private final UnsafeBuffer frames = DirectMemory.allocate(JournalReader.BATCH_LIMIT * STRIDE);
    private final long address = frames.addressOffset() + SealedFrameLayout.HEADER_LENGTH;
    private final FrameKernels kernels;
    private final Turns turns;
    private Suite suite;
    private FrameJournal journal;
    private boolean isVerified = true;
    private volatile boolean isDone;

    Run(final FrameKernels kernels, final Turns turns) {
        this.turns = turns;
        this.kernels = kernels;
    }

    synchronized void fill(final FrameJournal target, final long from, final long sequence, final int frameCount) {
        if (!target.suite().equals(suite)) {
            trim();
            suite = target.suite();
            verifier = new FrameVerifier(kernels, suite);
        }
        OffHeap.copy(from, address, (frameCount - 1L) * STRIDE + SealedFrameLayout.LENGTH);
        journal = target;
        first = sequence;
        count = frameCount;
        goodCount = 0;
        result = 0;
        failure = null;
        isVerified = false;
        isDone = false;
    }

    private synchronized void verify() {
        if (!isVerified) {
            isVerified = true;
            try {
                goodCount = validCount(verifier, journal, address, first, count);
            } catch (final RuntimeException | Error e) {
                failure = e;
            }
        }
    }

    /** Returns how many of some frames precede the first one that is neither intact nor given up. */
    static int validCount(
            final FrameVerifier verifier,
            final FrameJournal journal,
            final long address,
            final long first,
            final int count) {
        final long good = verifier.verify(address, STRIDE, count, first, true);
        return Long.numberOfTrailingZeros(~journal.control().state().gaps.admit(good, address, STRIDE, count, first));
    }

    private void write() {
        verify();
        try {
            if (goodCount > 0 && journal.next() == first) { // otherwise an earlier run has failed
                result = journal.append(address, STRIDE, goodCount);
            }
        } catch (final RuntimeException | Error e) {
            failure = e;
        }
        journal.releaseThread();
        isDone = true;
        turns.wake();
    }

    boolean isDone() {
        return isDone;
    }

    private void trim() {
        if (verifier != null) {
            verifier.trim();
        }
    }

    /** Frees the memory. The workers must have finished. */
    void close() {
        trim();
        DirectMemory.free(frames);
    }
}
