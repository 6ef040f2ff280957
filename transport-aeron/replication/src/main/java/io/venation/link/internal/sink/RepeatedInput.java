package io.venation.link.internal.sink;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.link.BatchDecoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.LazyMemory;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.session.SessionException;
import java.io.IOException;
import org.agrona.CloseHelper;

/**
 * Receives batches in which repeated frames are only receipts. It restores these frames from the earlier ones in the
 * journal. One thread: that of the sink.
 */
final class RepeatedInput implements AutoCloseable {
    /** Reports that the journal does not have the earlier frame, for example because of its retention. */
    static final class MissingOriginalException extends IOException {
        private static final long serialVersionUID = 1L;

        MissingOriginalException(final long sequence) {
            super("frame " + sequence
                    + " repeats one that is not in the journal. The source sends repeats in full now");
        }
    }

    private final SinkStream stream;
    private final FrameJournal journal;
    private final JournalReader earlier;
    private final FrameVerifier verifier;
    private final LazyMemory memory = new LazyMemory(SealedFrameLayout.LENGTH);

    private final long[] sequences = new long[JournalReader.BATCH_LIMIT];
    private final long[] originals = new long[JournalReader.BATCH_LIMIT];
    private final byte[][] receipts = new byte[JournalReader.BATCH_LIMIT][ReceiptLayout.LENGTH];
    private int repeatCount;
    private int repeatIndex;
    /** Sequence after the last announced frame. */
    private long end;

    RepeatedInput(final SinkStream stream, final FrameVerifier verifier, final FrameKernels kernels) {
        this.stream = stream;
        this.verifier = verifier;
        journal = stream.journal();
        earlier = new JournalReader(stream.directory, journal.control(), kernels);
        end = journal.next();
    }

    /** Returns whether all announced frames are in the journal, so that the next batch can begin. */
    boolean isComplete() {
        return journal.next() == end;
    }

    void begin(final BatchDecoder message) {
        final int count = message.frameCount();
        final BatchDecoder.RepeatsDecoder repeats = message.repeats();
        repeatCount = repeats.count();
        repeatIndex = 0;
        if (message.first() != end || count < 1 || count > JournalReader.BATCH_LIMIT || repeatCount > count) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, count + " frames from " + message.first() + ", expected " + end);
        }
        end += count;
        for (int i = 0; i < repeatCount; i++) {
            repeats.next().getReceipt(receipts[i], 0, ReceiptLayout.LENGTH);
            sequences[i] = repeats.sequence();
            originals[i] = repeats.original();
            if (sequences[i] < (i == 0 ? end - count : sequences[i - 1] + 1) || sequences[i] >= end) {
                throw LinkProtocol.violation("repeats are not in order");
            }
        }
    }

    /** Appends the repeats that come next. Returns their number. */
    int restore() throws IOException {
        final int firstIndex = repeatIndex;
        while (repeatIndex < repeatCount && sequences[repeatIndex] == journal.next()) {
            restore(journal.next());
            repeatIndex++;
        }
        return repeatIndex - firstIndex;
    }

    /** Returns how many frames must come from the frame stream now. */
    int expectedCount() {
        return (int) ((repeatIndex < repeatCount ? sequences[repeatIndex] : end) - journal.next());
    }

    private void restore(final long sequence) throws IOException {
        final long original = originals[repeatIndex];
        if (original < 0 || earlier.read(original, Math.min(original + 1, sequence)) != 1) {
            throw new MissingOriginalException(sequence);
        }
        final long frame = memory.address();
        OffHeap.copy(earlier.address(), frame, SealedFrameLayout.LENGTH);
        OffHeap.putU64(frame + SealedFrameLayout.LINK_SEQUENCE_OFFSET, sequence);
        OffHeap.put(frame + SealedFrameLayout.RECEIPT_OFFSET, receipts[repeatIndex], 0, ReceiptLayout.LENGTH);
        if (verifier.verify(frame, SealedFrameLayout.LENGTH, 1, sequence, true) != 1) {
            throw new MissingOriginalException(sequence); // it is damaged here
        }
        stream.append(frame, 1);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(earlier);
        memory.free();
    }
}
