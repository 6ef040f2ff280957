package io.venation.link.internal.scrub;

import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.JournalCheck;
import io.venation.journal.internal.SegmentDraft;
import io.venation.link.internal.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The scrub of one journal. It keeps no file open between two slices, and continues an interrupted pass. One thread: the worker. */
final class JournalScrub {
    private static final long PASS_INTERVAL_NS = TimeUnit.HOURS.toNanos(1);

    /** After this time, the report of a damaged segment gives way to that of another one. A repair that has begun continues. */
    private static final long RECHECK_NS = TimeUnit.SECONDS.toNanos(5);

    /** The next repair begins within this time after the last one. */
    private static final long WATCH_NS = TimeUnit.SECONDS.toNanos(1);

    final Path directory;
    /** Belongs to the thread of the link. It can be null. */
    private final JournalControl served;

    private final Environment env;
    private final Consumer<String> log;

    /** First sequences of the damaged segments, in the order of their next checks. */
    private final SequencedSet<Long> damaged = new LinkedHashSet<>();

    private long passNs;

    /** The pass ends here, because a fast writer would otherwise keep it from ending. -1 between two passes. */
    private long passEnd = -1;

    private long recheckNs;
    private long reportedNs;

    /** Whether {@code link verify} or an earlier process has counted more damaged segments than this scrub knows. */
    private boolean needsPass;

    private long reportedSegment = JournalControl.NOT_DAMAGED;

    /** Whether the last {@link #look} has found no report of damage. */
    private boolean isQuiet;

    JournalScrub(final Path directory, final JournalControl served, final Environment env, final Consumer<String> log) {
        this.directory = directory;
        this.served = served;
        this.env = env;
        this.log = log;
        passNs = env.clock().nanoTime();
        recheckNs = passNs;
    }

    /** Reads the reports of damage. The thread of the link calls it while the worker rests. */
    void look() {
        isQuiet = served != null
                && served.damaged() == JournalControl.NOT_DAMAGED
                && served.get(Gauge.OTHER_DAMAGE) == 0
                && served.get(Gauge.DAMAGED_SEGMENTS) == 0;
    }

    /** Verifies some frames if that is due, and returns whether it was. */
    boolean doWork(final FrameKernels kernels) {
        final long nowNs = env.clock().nanoTime();
        if (needsPass && nowNs - passNs < 0) {
            needsPass = false;
            passNs = nowNs;
        }
        final boolean isPassDue = nowNs - passNs >= 0;
        if (!isPassDue && (nowNs - recheckNs < 0 || (isQuiet && damaged.isEmpty()))) {
            return false;
        }
        try (JournalControl control = JournalControl.openAsItIs(directory);
                JournalCheck check = new JournalCheck(directory, control, kernels)) {
            final int knownCount = damaged.size();
            if (nowNs - recheckNs >= 0) {
                recheckNs = nowNs + RECHECK_NS;
                recheck(control, check);
            }
            if (isPassDue && advance(control, check, kernels)) {
                passNs = nowNs + PASS_INTERVAL_NS;
                control.set(Gauge.SCRUBBED_MS, env.epochClock().time());
                SegmentDraft.deleteAbandoned(directory, env.epochClock().time());
            }
            if (control.get(Gauge.DAMAGED_SEGMENTS) != damaged.size()) {
                needsPass |= control.get(Gauge.DAMAGED_SEGMENTS) > knownCount;
                control.set(Gauge.DAMAGED_SEGMENTS, damaged.size());
            }
        } catch (final IOException | UncheckedIOException _) { // there is no journal yet, or the link reports its disk
            recheckNs = nowNs + RECHECK_NS;
            passNs = isPassDue ? recheckNs : passNs;
        }
        return isPassDue;
    }

    /** Verifies the next frames. Returns whether the pass has ended. */
    private boolean advance(final JournalControl control, final JournalCheck check, final FrameKernels kernels)
            throws IOException {
        passEnd = passEnd < 0 ? control.durable() : Math.min(passEnd, control.durable());
        final long stored = control.get(Gauge.SCRUB_SEQUENCE);
        final long from = stored >= control.durable() ? control.first() : Math.max(stored, control.first());
        final long segment = control.header().segmentOf(from);
        long next = segment + control.header().segmentFrames();
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            final long end = reader.segmentEnd(from);
            final long sliceEnd = Math.min(end, from + BackgroundScrub.SLICE_FRAMES);
            final long found = check.nextDamaged(from, sliceEnd);
            if (found != JournalControl.NOT_DAMAGED) {
                onDamage(control, found);
            } else if (sliceEnd < end) {
                next = sliceEnd;
            } else if (from < end && (reader.segmentHeader(segment) == null || !check.isChained(segment))) {
                onDamage(control, segment);
            }
        }
        final boolean hasEnded = next >= passEnd;
        passEnd = hasEnded ? -1 : passEnd;
        control.set(Gauge.SCRUB_SEQUENCE, hasEnded ? 0 : next);
        return hasEnded;
    }

    private void onDamage(final JournalControl control, final long sequence) {
        if (sequence >= control.first()) { // the retention can have deleted it meanwhile
            if (damaged.add(control.header().segmentOf(sequence))) {
                log.accept("the scrub has found frame " + sequence + " damaged or missing");
            }
            if (control.damaged() == JournalControl.NOT_DAMAGED) {
                control.damaged(sequence);
            }
        }
    }

    /** Checks one damaged segment again, unless the last report is new. It includes those that a reader has reported. */
    private void recheck(final JournalControl control, final JournalCheck check) throws IOException {
        final long other = control.get(Gauge.OTHER_DAMAGE);
        if (other > 0) {
            control.set(Gauge.OTHER_DAMAGE, 0);
            damaged.add(control.header().segmentOf(other - 1));
        }
        final long reported = control.damaged();
        final long nowNs = env.clock().nanoTime();
        if (reported != JournalControl.NOT_DAMAGED && control.header().segmentOf(reported) != reportedSegment) {
            reportedSegment = control.header().segmentOf(reported);
            reportedNs = nowNs;
        }
        if (reported != JournalControl.NOT_DAMAGED && nowNs - reportedNs < RECHECK_NS) {
            recheckNs = nowNs + WATCH_NS;
            return;
        }
        if (reported != JournalControl.NOT_DAMAGED) {
            damaged.add(reportedSegment);
        }
        if (damaged.isEmpty()) {
            return;
        }
        final long segment = damaged.removeFirst();
        final long found = segment < control.first() || segment >= control.durable()
                ? JournalControl.NOT_DAMAGED
                : check.findDamage(segment);
        if (found != JournalControl.NOT_DAMAGED) {
            damaged.add(segment);
            control.damaged(found);
            reportedSegment = segment;
            reportedNs = nowNs;
            recheckNs = nowNs + WATCH_NS;
        } else {
            if (reported != JournalControl.NOT_DAMAGED && control.header().segmentOf(reported) == segment) {
                control.damaged(JournalControl.NOT_DAMAGED);
            }
            recheckNs = nowNs; // the next one need not wait
        }
    }
}
