package io.venation.link.internal.sink;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.session.FailureCode;
import io.venation.journal.FrameJournal;
import io.venation.link.internal.Environment;
import io.venation.seal.FrameVerifier;
import io.venation.session.SessionException;
import io.venation.session.internal.FrameInput;
import java.nio.file.Path;
import org.agrona.LangUtil;

/**
 * Verifies the frames of one journal and appends them, either in the calling thread or in workers. While workers have frames, only they
 * append, and {@link FrameJournal#next()} belongs to them.
 *
 * <p>One thread: that of the sink. Allocates nothing for a frame.
 */
final class Pipeline {
    private final Environment env;
    private final Path directory;
    private final FrameJournal journal;
    private final Disk disk;
    private final Disk.Crew crew;

    /** The workers have the frames from this sequence on, up to {@link #handedEnd}. */
    private long handedFirst;

    private long handedEnd;
    /** That of the first run that has failed in a worker. */
    private Throwable failure;

    private DiskFault diskFault;

    Pipeline(
            final Environment env,
            final Path directory,
            final FrameJournal journal,
            final Disk disk,
            final Disk.Crew crew) {
        this.env = env;
        this.directory = directory;
        this.journal = journal;
        this.disk = disk;
        this.crew = crew;
    }

    boolean isEmpty() {
        return handedFirst == handedEnd;
    }

    /** Returns the sequence after the frames that it has taken. */
    long takenEnd() {
        return isEmpty() ? journal.next() : handedEnd;
    }

    /** Returns the sequence after the frames that are verified and appended. */
    long writtenEnd() {
        return isEmpty() ? journal.next() : journal.control().written();
    }

    /** Verifies frames in this thread, and returns how many are good. {@link #requireGood} must follow. */
    int verify(final FrameVerifier verifier, final long address, final int count) {
        final int goodCount = Run.validCount(verifier, journal, address, journal.next(), count);
        FrameInput.count(env.totals(), verifier, count, goodCount);
        return goodCount;
    }

    /** Appends verified frames in this thread. */
    void append(final long address, final int count) {
        requireWritten(journal.append(address, SealedFrameLayout.STRIDE, count));
    }

    private void requireWritten(final long result) {
        diskFault = DiskFault.of(result, env.clock());
        if (diskFault != null) {
            throw new SessionException(directory + ": " + diskFault.reason());
        }
    }

    /** Returns null unless the last append has failed. */
    DiskFault diskFault() {
        return diskFault;
    }

    static void requireGood(final FrameVerifier verifier, final long first, final int count, final int goodCount) {
        if (goodCount < count) {
            throw new SessionException(
                    FailureCode.FRAME_REJECTED,
                    "frame " + (first + goodCount) + " does not verify: "
                            + verifier.reason(goodCount).sentence());
        }
    }

    /** Passes a copy of frames to the workers. Returns false if they must catch up first. */
    boolean handOver(final long address, final int count) {
        final Run run = disk.take(this);
        if (run == null) {
            return false;
        }
        if (isEmpty()) {
            handedFirst = journal.next();
            handedEnd = handedFirst;
            journal.releaseThread();
        }
        run.fill(journal, address, handedEnd, count);
        handedEnd += count;
        if (env.hasSpareCores()) {
            crew.verifier().execute(run.verifying);
        }
        crew.writer().execute(run.writing);
        return true;
    }

    /** Takes the result of a finished run. Returns false if that of an earlier one must come first. */
    boolean tryEnd(final Run run) {
        if (run.first != handedFirst) {
            return false;
        }
        handedFirst += run.count;
        failure = failure == null ? run.failure : failure;
        if (failure == null) {
            FrameInput.count(env.totals(), run.verifier, run.count, run.goodCount);
            try {
                requireWritten(run.result);
                requireGood(run.verifier, run.first, run.count, run.goodCount);
            } catch (final SessionException e) {
                failure = e;
            }
        }
        return true;
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** Throws if a run has failed. The workers append none of the later ones. */
    void requireNoFailure() {
        if (failure != null) {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    /** Waits for the workers, and forgets their failure. */
    void reset() {
        if (!isEmpty()) {
            crew.writer().finish();
            disk.collect();
        }
        failure = null;
    }
}
