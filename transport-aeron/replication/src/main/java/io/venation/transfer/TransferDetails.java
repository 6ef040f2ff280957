package io.venation.transfer;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.session.Session;
import io.venation.transfer.internal.TransferFeature;
import java.util.Set;

/**
 * Supplements a {@link TransferSummary}.
 *
 * @param features       that the sender has requested.
 * @param sentBytes      of the sealed frames and of the control messages in both directions, without Aeron's headers. At a sender, it
 *     includes interrupted sessions.
 * @param unchangedFiles files that an earlier transfer has verified. They were not read, and the summary does not count them.
 * @param deletedEntries entries that the receiver has deleted, or would delete after a dry run.
 * @param failedEntries  entries that the sender could not read, or the receiver could not write. The copy is complete only if there are none.
 */
public record TransferDetails(
        Set<TransferFeature> features, long sentBytes, long unchangedFiles, long deletedEntries, long failedEntries) {
    static long sentBytes(final Session session, final long frameCount) {
        return (session.out() == null ? 0 : session.byteCount()) + frameCount * SealedFrameLayout.LENGTH;
    }
}
