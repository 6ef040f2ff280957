package io.venation.link.internal.source;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.JournalReader;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.IOException;

/**
 * Finds frames that equal an earlier frame of the stream. The sink has that frame too, because both journals are equal. So
 * the source need not offer digests first, and deduplication costs no round trip.
 *
 * <p>Remembers the last sequence for each of {@value #PLACE_COUNT} parts of all digests. One thread: that of the source.
 */
final class RepeatedFrames implements AutoCloseable {
    /** Frames before the start that are remembered: 800 MB. */
    private static final int EARLIER_COUNT = 65_536;

    /** Digests that one call reads, so that the other sinks of the source need not wait. */
    private static final int READ_COUNT = 64;

    private static final int PLACE_COUNT = 1 << 18;
    static final long NONE = -1;

    private final JournalReader earlier;
    private final long first;
    /** 1 + sequence; 0 if there is none. */
    private final long[] places = new long[PLACE_COUNT];

    private final long next;
    private long read;

    /**
     * Creates an object that knows no digest yet.
     *
     * @param earlier reads the journal; this object closes it.
     * @param first first sequence that the sink can have.
     * @param next  first sequence to send.
     */
    RepeatedFrames(final JournalReader earlier, final long first, final long next) {
        this.earlier = earlier;
        this.first = first;
        this.next = next;
        read = Math.max(first, next - EARLIER_COUNT);
    }

    /** Reads up to 64 of the digests before the first frame to send. Returns true if all are read. */
    boolean prepare() throws IOException {
        for (final long end = Math.min(next, read + READ_COUNT); read < end; read++) {
            final long digest = earlier.digest(read);
            if (digest != 0) {
                places[place(digest)] = read + 1;
            }
        }
        return read >= next;
    }

    private static int place(final long digest) {
        return (int) OffHeap.getU64(digest) & PLACE_COUNT - 1;
    }

    /** Returns the sequence of an earlier equal frame or {@link #NONE}, and remembers this one. */
    long original(final long sealedFrame, final long sequence) throws IOException {
        final long digest = sealedFrame + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.DIGEST_OFFSET;
        final int place = place(digest);
        final long original = places[place] - 1;
        places[place] = sequence + 1;
        final long other = original < first ? 0 : earlier.digest(original);
        return other != 0 && OffHeap.isSame(digest, other, ReceiptLayout.DIGEST_LENGTH) ? original : NONE;
    }

    @Override
    public void close() {
        earlier.close();
    }
}
