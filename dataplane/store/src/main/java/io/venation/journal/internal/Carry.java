package io.venation.journal.internal;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalReader;
import io.venation.message.internal.CarryLayout;
import io.venation.message.internal.MessageLayout;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Describes the {@linkplain CarryLayout carry} that begins a segment after an early end. With it, no writer needs an earlier segment.
 *
 * @param end    sequence after its frames.
 * @param number of the next message.
 * @param timeMs when it was written.
 * @param idleMs for how long the stream had had no message by then.
 */
public record Carry(long end, long number, long timeMs, long idleMs) {
    /** Returns the carry at the start of a segment, or null unless all its frames are intact and durable. */
    public static Carry at(final Path directory, final JournalView control, final long first) throws IOException {
        if (control.file().format().content != StreamContent.MESSAGES) {
            return null;
        }
        try (JournalReader reader = new JournalReader(directory, control, Kernels.select())) {
            for (long next = first; next < control.durable() && reader.readIntact(next); next++) {
                final long frame = reader.address() + SealedFrameLayout.FRAME_OFFSET;
                if (!CarryLayout.isCarry(reader.address()) || CarryLayout.index(frame) != next - first) {
                    break;
                }
                if (next + 1 - first == CarryLayout.frameCount(frame)) {
                    final long timeMs = MessageLayout.timeMs(frame);
                    return new Carry(
                            next + 1,
                            MessageLayout.firstNumber(frame),
                            timeMs,
                            Math.max(0, timeMs - CarryLayout.lastTimeMs(frame)));
                }
            }
            return null;
        }
    }
}
