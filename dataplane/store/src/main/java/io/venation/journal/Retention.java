package io.venation.journal;

import io.venation.journal.internal.Carry;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.PaddedSegment;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamSettings;
import io.venation.journal.internal.control.RetentionClock;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Limits the size and the age of a journal. Readers do not deliver a message that has reached the age, even if its segment is still there.
 * If several processes have limits for one journal, each of them applies.
 *
 * <p>The segment of the last durable frame always stays, and so do later ones and
 * those that still wait for their acknowledgement by other sites ({@link JournalControl#requireSites}). A {@link RetentionHold} keeps
 * more. The settings of a Kafka topic replace these limits. Each deletion of data that a known site or consumer lacks is logged and counted.
 *
 * <p>A segment ages only while its machine runs, so a jump of the system's clock deletes no segment early. After a jump, or after the
 * machine was off, segments stay longer for a few periods of {@code ageMs}.
 *
 * @param bytes maximum size of all segments, &gt; 0.
 * @param ageMs maximum age of a message, in milliseconds, &gt; 0.
 */
public record Retention(long bytes, long ageMs) {
    /** Keeps everything. */
    public static final Retention ALL = new Retention(Long.MAX_VALUE, Long.MAX_VALUE);

    /** The clock of a file server can differ from that of this machine. */
    private static final long CLOCK_TOLERANCE_MS = TimeUnit.HOURS.toMillis(1);

    /** A running process applies its limits more often. */
    private static final long RIVAL_MS = TimeUnit.SECONDS.toMillis(11);

    static void warn(final String event) {
        LoggerFactory.getLogger(Retention.class).warn("{}", event);
    }

    /**
     * Deletes the oldest segments of a journal that exceed a limit. The writer may be another process.
     *
     * @param directory of the journal.
     * @param control   its control file.
     * @param nowMs     ms since 1970.
     * @param uptimeMs  the system's monotonic clock, which is the same in all processes.
     * @param log       receives a line for each deletion of unreplicated or unread data.
     * @throws IOException if the directory cannot be read or a file cannot be deleted.
     */
    public void apply(
            final Path directory,
            final JournalControl control,
            final long nowMs,
            final long uptimeMs,
            final Consumer<String> log)
            throws IOException {
        if (!equals(ALL)) {
            control.set(Gauge.LAST_RETENTION, uptimeMs << Short.SIZE | hash());
        }
        final StreamSettings settings = StreamSettings.read(directory, control);
        final Retention limits = replacedBy(settings);
        limits.delete(directory, control, settings == null ? 0 : settings.start(), nowMs, uptimeMs, log);
    }

    private Retention replacedBy(final StreamSettings settings) {
        return settings == null
                ? ALL
                : new Retention(settings.limit(StreamSettings.BYTES, bytes), settings.limit(StreamSettings.AGE, ageMs));
    }

    private long hash() {
        return (31 * bytes + ageMs) * 0x9e3779b97f4a7c15L >>> (Long.SIZE - Short.SIZE);
    }

    /** Returns a sentence if these limits are not the only ones of a journal, or else null. Call it before {@link #apply}. */
    String rival(final Path directory, final JournalControl control, final long uptimeMs) throws IOException {
        if (equals(ALL)) {
            return null;
        }
        final Retention limits = replacedBy(StreamSettings.read(directory, control));
        if ((bytes != Long.MAX_VALUE && limits.bytes != bytes) || (ageMs != Long.MAX_VALUE && limits.ageMs != ageMs)) {
            return "the settings of the topic replace the --keep of this writer. Show them: venation link status "
                    + directory;
        }
        final long last = control.get(Gauge.LAST_RETENTION);
        return last != 0 && (char) last != hash() && Math.abs(uptimeMs - (last >> Short.SIZE)) < RIVAL_MS
                ? "this writer keeps " + limitsText() + ", but another process has just applied a different --keep to "
                        + directory + ". The lower limit counts. Give --keep only to the site"
                : null;
    }

    private String limitsText() {
        final String size = bytes + " bytes";
        final String age = ageMs % 1_000 == 0 ? ageMs / 1_000 + " s" : ageMs + " ms";
        if (bytes == Long.MAX_VALUE) {
            return age;
        }
        return ageMs == Long.MAX_VALUE ? size : size + " and " + age;
    }

    /** Also deletes the segments that have only messages before a start, and hides what it cannot delete yet. */
    private void delete(
            final Path directory,
            final JournalControl control,
            final long start,
            final long nowMs,
            final long uptimeMs,
            final Consumer<String> log)
            throws IOException {
        final long oldestMs =
                SegmentFiles.modifiedMs(directory, control.header().segmentOf(control.first()));
        final long timeMs = RetentionClock.advance(control.hints, nowMs, uptimeMs, oldestMs, ageMs);
        if (equals(ALL) && start == 0) {
            return;
        }
        final long[] segments = SegmentFiles.list(directory);
        if (ageMs != Long.MAX_VALUE && oldestMs - nowMs > CLOCK_TOLERANCE_MS) {
            resetFutureTimes(directory, segments, nowMs);
        }
        final int excessCount = excessCount(directory, control, segments, bytes);
        final SiteState.Hold hold = control.state().hold;
        final int unheldCount = excessCount(directory, control, segments, hold.bytes());
        for (int i = 0; i < segments.length - 1; i++) {
            final Carry carry = Expiry.end(control) == 0 ? null : Carry.at(directory, control, segments[i + 1]);
            if (segments[i + 1] > control.deletable() && (carry == null || carry.end() > control.safeEnd())) {
                break;
            }
            final Path path = SegmentFiles.path(directory, segments[i]);
            final long idleMs = carry == null ? 0 : carry.idleMs(); // its fillers do not make a segment younger
            final boolean isOld = timeMs - SegmentFiles.modifiedMs(directory, segments[i]) + idleMs > ageMs;
            if (!isOld && i >= excessCount && !precedes(directory, control, segments[i + 1], start)) {
                break;
            }
            final long first = Math.max(control.first(), segments[i]); // another process may delete segments too
            if (first < segments[i + 1]) {
                final RetentionLoss loss = RetentionLoss.of(directory, control, first, segments[i + 1]);
                if (i >= unheldCount && loss.concerns(hold)) {
                    break;
                }
                if (raiseFirst(control, path, segments[i + 1])) {
                    loss.record(directory, control, log);
                }
            }
            Files.deleteIfExists(path);
        }
        final long firstSegment = control.header().segmentOf(control.first()); // a saved tail starts inside it
        if (!control.hints.isRewinding()) { // a restart moves them
            SegmentFiles.delete(directory, SegmentFiles.HEADS_PREFIX, 0, firstSegment); // also those left by a kill
        }

        new RetentionHiding(directory, control).apply(timeMs, ageMs, start, log);
    }

    /**
     * Records the first kept frame, before the segment with the earlier ones is deleted. If the disk has no space for the state, the
     * deletion comes first, and readers report these frames as missing meanwhile. Returns false if another process was faster.
     */
    private static boolean raiseFirst(final JournalControl control, final Path segment, final long first)
            throws IOException {
        final AtomicBoolean isRaised = new AtomicBoolean();
        final Consumer<SiteState> raise = state -> {
            isRaised.compareAndSet(false, state.first < first);
            state.first = Math.max(state.first, first);
        };
        if (!control.keeper.tryUpdate(raise, StoreFiles.PLAIN)) {
            Files.deleteIfExists(segment);
            control.update(raise);
        }
        return isRaised.get();
    }

    private static boolean precedes(
            final Path directory, final JournalControl control, final long sequence, final long start)
            throws IOException {
        if (start == 0) {
            return false;
        }
        try (MessageNumbers numbers = new MessageNumbers(directory, control)) {
            final long count = numbers.startedBefore(sequence);
            return count != MessageNumbers.UNKNOWN && count <= start;
        }
    }

    /** Returns how many of the oldest segments exceed the size. The newest still grows, so it counts with its expected length. */
    private static int excessCount(
            final Path directory, final JournalControl control, final long[] segments, final long bytes)
            throws IOException {
        final int last = segments.length - 1;
        if (bytes == Long.MAX_VALUE || last < 1) {
            return 0;
        }
        final long expected = control.file.format() == SegmentFormat.PADDED_BYTES
                ? PaddedSegment.length(control.header().segmentFrames())
                : SegmentFiles.length(directory, segments[last - 1]);
        long total = Math.max(expected, SegmentFiles.length(directory, segments[last]));
        for (int i = last - 1; i >= 0; i--) {
            total += SegmentFiles.length(directory, segments[i]);
            if (total > bytes) {
                return i + 1;
            }
        }
        return 0;
    }

    /** Lets segments age from now on if they were written before the clock was set back. Their times are in the future. */
    private static void resetFutureTimes(final Path directory, final long[] segments, final long nowMs)
            throws IOException {
        for (final long segment : segments) {
            try {
                if (SegmentFiles.modifiedMs(directory, segment) > nowMs) {
                    Files.setLastModifiedTime(SegmentFiles.path(directory, segment), FileTime.fromMillis(nowMs));
                }
            } catch (final FileSystemException e) {
                // another process has deleted the segment, or it belongs to another user and stays longer
            }
        }
    }
}
