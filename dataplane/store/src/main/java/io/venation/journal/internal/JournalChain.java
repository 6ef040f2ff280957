package io.venation.journal.internal;

import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.receipt.internal.ReceiptLayout;
import java.util.function.Supplier;

/** Computes the receipt chain of a journal, across the bridges of its {@link RecordedGaps}. One thread. Allocates only below a bridge. */
public final class JournalChain {
    private final ReceiptChain chain;
    private final Supplier<SiteState> state;

    public JournalChain(final FrameKernels kernels, final Supplier<SiteState> state) {
        chain = new ReceiptChain(kernels);
        this.state = state;
    }

    /** Continues at a position. */
    public void reset(final long sequence, final Digest head) {
        chain.reset(sequence, head);
    }

    /** Appends the receipts of the next frames. */
    public void append(final long receipts, final long stride, final int count) {
        final RecordedGaps gaps = state.get().gaps;
        if (!gaps.bridges(length(), length() + count)) {
            chain.append(receipts, stride, count);
            return;
        }
        for (int i = 0; i < count; i++) {
            final RecordedGaps.Gap lost = gaps.at(length());
            if (lost != null && lost.bridge() != null) {
                chain.reset(length() + 1, head());
            } else {
                chain.append(receipts + i * stride, stride, 1);
            }
            for (final RecordedGaps.Gap gap : gaps.gaps()) {
                if (gap.bridge() != null && gap.reach() == length()) {
                    chain.reset(length(), gap.bridge().chainHead());
                }
            }
        }
    }

    /** Does the same for adjacent receipts whose ids are known. */
    public void appendWithIds(final long receipts, final long ids, final int count) {
        if (state.get().gaps.bridges(length(), length() + count)) {
            append(receipts, ReceiptLayout.LENGTH, count);
        } else {
            chain.appendIds(ids, count);
        }
    }

    /** Returns the sequence of the next frame. */
    public long length() {
        return chain.length();
    }

    public Digest head() {
        return Digest.read(chain.head(), 0);
    }

    /** Copies the head without an allocation. */
    public void head(final byte[] out) {
        chain.head(out, 0);
    }

    /** Frees the direct memory. The chain stays usable. */
    public void trim() {
        chain.trim();
    }
}
