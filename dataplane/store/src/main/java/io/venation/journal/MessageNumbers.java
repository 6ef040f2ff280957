package io.venation.journal;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.internal.StreamContent;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.FrameVerifier;
import java.io.IOException;
import java.nio.file.Path;

/** Counts the messages before a frame. In a byte stream, each frame counts as one. For a damaged frame, it takes the next intact one. */
final class MessageNumbers implements AutoCloseable {
    /** No later frame is intact. */
    static final long UNKNOWN = -1;

    private final JournalControl control;
    private final JournalReader reader;
    private final FrameVerifier verifier;

    MessageNumbers(final Path directory, final JournalControl control) {
        final FrameKernels kernels = Kernels.select();
        this.control = control;
        reader = new JournalReader(directory, control, kernels);
        verifier = new FrameVerifier(kernels, control.header().suite());
    }

    /** Returns how many messages start before a frame, or {@link #UNKNOWN}. */
    long startedBefore(final long sequence) throws IOException {
        return before(sequence, true);
    }

    /** Returns how many messages end before a frame, or {@link #UNKNOWN}. */
    long endedBefore(final long sequence) throws IOException {
        return before(sequence, false);
    }

    /** Returns the end of a stream of messages after a frame, or null if that frame is not intact. */
    StreamEnd after(final long sequence) throws IOException {
        return reader.read(sequence, sequence + 1) > 0 && isIntact(sequence)
                ? StreamEnd.after(reader.address() + SealedFrameLayout.FRAME_OFFSET, sequence)
                : null;
    }

    private boolean isIntact(final long sequence) {
        return verifier.verify(reader.address(), SealedFrameLayout.LENGTH, 1, sequence, true) == 1
                && MessageLayout.isValid(reader.address() + SealedFrameLayout.FRAME_OFFSET);
    }

    private long before(final long first, final boolean countsUnfinished) throws IOException {
        if (control.content() == StreamContent.BYTES) {
            return first;
        }
        long sequence = first;
        while (sequence < control.durable()) {
            if (reader.read(sequence, sequence + 1) <= 0) {
                sequence = Math.max(sequence + 1, reader.nextKept(sequence));
                continue;
            }
            final long frame = reader.address() + SealedFrameLayout.FRAME_OFFSET;
            if (isIntact(sequence)) {
                if (!countsUnfinished || MessageLayout.earlierFrames(frame) == 0) {
                    return MessageLayout.firstNumber(frame);
                }
                if (!MessageLayout.isBlock(frame)
                        || MessageLayout.count(frame) > 0) { // only its last frame has the count
                    return Math.max(MessageLayout.firstNumber(frame) + 1, MessageLayout.firstWholeNumber(frame));
                }
            }
            sequence++;
        }
        return UNKNOWN;
    }

    @Override
    public void close() {
        reader.close();
        verifier.trim();
    }
}
