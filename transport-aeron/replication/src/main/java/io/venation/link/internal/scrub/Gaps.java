package io.venation.link.internal.scrub;

import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/** Gives up the frames that no site has, so that writing and replication continue. */
public final class Gaps {
    private Gaps() {}

    /**
     * Replaces all damaged and missing frames of an original by markers.
     *
     * @param isForced whether to do that even if a site has reported that it has the first of them.
     * @return the first replaced frame, or {@link JournalControl#NOT_DAMAGED} if the journal is intact.
     * @throws StoreException if the journal is no original, has a writer, or can still be repaired.
     */
    public static long record(
            final Path directory, final boolean isForced, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        final List<Long> damaged = Verification.run(directory, kernels, clock).damaged();
        if (damaged.isEmpty()) {
            return JournalControl.NOT_DAMAGED;
        }
        final long first = damaged.getFirst();
        try (JournalControl control = JournalControl.open(directory)) {
            if (!control.state().isWritable()) {
                throw new StoreException(
                        directory,
                        "is not the original. Connect it to a site that has frame " + first
                                + ". If none has it, record the gap at the original, or else copy the stream into a new directory");
            }
            final String rollback = isForced ? null : rollback(directory, control);
            if (rollback != null) {
                throw new StoreException(
                        directory, rollback + ". If they are damaged there too, or the site is lost, add --force");
            }
            for (final PeerStatus site : control.peers()) {
                if (!isForced && Math.max(site.confirmed(), site.durable()) > first) {
                    throw new StoreException(
                            directory,
                            site.name() + " has had frame " + first
                                    + ", so the link repairs it when that site is connected. If it is damaged there too, or the site is lost, add --force");
                }
            }
        }
        FrameJournal.recordGap(directory, first, kernels, clock);
        return first;
    }

    /** Returns the remedy if this original was restored from a backup, and another site has its lost frames. Otherwise null. */
    public static String rollback(final Path directory, final JournalControl control) {
        return control.peers().stream()
                .filter(site -> site.alert() == Alert.ROLLED_BACK)
                .findFirst()
                .map(site -> Alert.ROLLED_BACK.text(site.name(), LinkProtocol.streamName(directory)))
                .orElse(null);
    }
}
