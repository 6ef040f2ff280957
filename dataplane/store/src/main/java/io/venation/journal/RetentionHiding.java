package io.venation.journal;

import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Watermark;
import io.venation.message.internal.StreamEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Raises the {@link Expiry} of a journal, because a quiet stream can keep its last segments for ever. It hides nothing above the watermark,
 * and nothing that a {@link RetentionHold} protects.
 */
final class RetentionHiding {
    /** Two segments can stay although they are old. If more do, a protection has stopped their deletion. */
    private static final int SEGMENT_LIMIT = 3;

    private static final long LONGEST_STEP_MS = 60_000;

    private final Path directory;
    private final JournalControl control;

    RetentionHiding(final Path directory, final JournalControl control) {
        this.directory = directory;
        this.control = control;
    }

    /**
     * Returns the time before which messages have expired. It advances in steps. Otherwise the journal would be searched at each call, and a
     * client that has just asked for the first message would often miss it. Each stream has its steps at other moments. They follow
     * from its name and not from its random id, so that a simulated run repeats.
     */
    private long cutoffMs(final long timeMs, final long ageMs) throws IOException {
        final long stepMs = Math.clamp(ageMs / 10, 1, LONGEST_STEP_MS);
        final String name = String.valueOf(directory.toRealPath().getFileName());
        final long phaseMs = (name.hashCode() * 0x9e3779b97f4a7c15L) >>> Integer.SIZE; // separates similar names
        return ageMs >= timeMs ? 0 : timeMs - ageMs - Math.floorMod(timeMs + phaseMs, stepMs);
    }

    /** Hides the messages that are older than an age at the retention's time, and those before a start that a client has set. */
    void apply(final long timeMs, final long ageMs, final long start, final Consumer<String> log) throws IOException {
        final UUID epochId = control.state().epoch().id();
        final long generation = control.generation();
        final long former = Expiry.end(control);
        final long cutoffMs = cutoffMs(timeMs, ageMs);
        if (start <= former && (cutoffMs <= 0 || cutoffMs == control.get(Gauge.EXPIRY_CHECKED_MS))) {
            return;
        }
        final long limit = Math.min(Watermark.of(control), RetentionLoss.heldFrame(control));
        final long wanted;
        try (MessageNumbers numbers = new MessageNumbers(directory, control)) {
            wanted = Math.max(
                    countBefore(numbers, Math.min(limit, expiredEnd(numbers, cutoffMs))),
                    start <= former ? 0 : Math.min(start, countBefore(numbers, limit)));
        }
        final long end = wanted <= former ? 0 : Math.min(wanted, RetentionLoss.heldMessage(directory, control));
        if (control.hints.isRewinding() || control.generation() != generation) {
            return;
        }
        if (end > former) {
            RetentionLoss.recordHidden(directory, control, former, end, log);
        }
        Expiry.raise(control, end, epochId);
        control.set(Gauge.EXPIRY_CHECKED_MS, cutoffMs);
    }

    /** Returns how many messages end before a frame; 0 if that is unknown. */
    private long countBefore(final MessageNumbers numbers, final long sequence) throws IOException {
        if (sequence <= control.first()) {
            return 0;
        }
        if (control.content() == StreamContent.BYTES) {
            return sequence;
        }
        final StreamEnd end = numbers.after(sequence - 1);
        return end == null ? 0 : end.number();
    }

    /** Returns the first frame that was written at the cutoff or later. The frames of a byte stream have only the time of their segment. */
    private long expiredEnd(final MessageNumbers numbers, final long cutoffMs) throws IOException {
        final long durable = control.durable(); // before the times of the segments
        long first = control.first();
        for (int i = 0; i < SEGMENT_LIMIT && first < durable; i++) {
            final long segment = control.header().segmentOf(first);
            final long end = Math.min(durable, segment + control.header().segmentFrames());
            final long modifiedMs = SegmentFiles.modifiedMs(directory, segment);
            if (modifiedMs >= cutoffMs) {
                return control.content() == StreamContent.BYTES
                        ? first
                        : search(numbers, first, end, modifiedMs, cutoffMs);
            }
            first = modifiedMs == 0 ? first : end; // a missing segment has no age
        }
        return first;
    }

    /** Frames have the times of the original's clock, which can be behind. So none counts as older than its distance from the last write. */
    private static long search(
            final MessageNumbers numbers, final long first, final long end, final long modifiedMs, final long cutoffMs)
            throws IOException {
        final StreamEnd last = numbers.after(end - 1);
        long low = first;
        for (long high = last == null ? first : end; low < high; ) {
            final long middle = (low + high) >>> 1;
            final StreamEnd frame = numbers.after(middle);
            if (frame != null && frame.timeMs() + Math.max(0, modifiedMs - last.timeMs()) < cutoffMs) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
