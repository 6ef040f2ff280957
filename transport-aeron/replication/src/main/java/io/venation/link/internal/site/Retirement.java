package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;

/** Removes a site that will not return from a journal, whose service can keep running. */
public final class Retirement {
    private Retirement() {}

    /** Throws if the site is connected. It would be known again at once. */
    public static void requireAbsent(final Path directory, final JournalControl control, final String site)
            throws StoreException {
        if (control.peers().stream().anyMatch(peer -> peer.name().equals(site) && peer.isStreaming())) {
            throw new StoreException(
                    directory, PrintableText.of(site) + " is still connected. Stop it, or remove its key, first");
        }
    }

    /**
     * Removes the entry of a site, and its name from the hold of the retention. Without another entry, the stream then has no peer. A
     * peer that has never connected has no entry, so any name stands for it.
     *
     * @return false if the journal does not know the site.
     */
    public static boolean forget(final Path directory, final String site) throws IOException {
        try (JournalControl control = FrameJournal.openRecovered(directory)) {
            requireAbsent(directory, control, site);
            final List<PeerStatus> entries = control.peers().stream()
                    .filter(peer -> peer.name().equals(site))
                    .toList();
            final boolean isExpected =
                    control.state().hasPeer && control.peers().isEmpty();
            if (entries.isEmpty()
                    && !isExpected
                    && !control.state().hold.sites().contains(site)) {
                return false;
            }
            final StreamEpoch epoch = control.state().epoch();
            final long watermark = Watermark.of(control);
            control.update(state -> {
                state.hold = without(state.hold, site);
                if (state.role().leads() && state.epoch().equals(epoch)) { // consumers keep what it has confirmed
                    state.watermark = Math.max(state.watermark, watermark);
                }
            });
            entries.forEach(PeerStatus::remove);
            control.force();
            final SiteState left =
                    control.update(state -> state.hasPeer &= !control.peers().isEmpty());
            if (!left.hasPeer && left.countedSites() > 0 && left.isWritable()) {
                dropRequirement(directory);
            }
            return true;
        }
    }

    /** Lets the watermark pass the frames for which the last writer has required other sites. An open writer still needs them. */
    private static void dropRequirement(final Path directory) throws IOException {
        if (!FrameJournal.hasWriter(directory)) {
            try (FrameJournal journal =
                    FrameJournal.open(directory, Kernels.select(), SystemEpochClock.INSTANCE, true)) {
                journal.control().requireSites(0, false);
            }
        }
    }

    private static SiteState.Hold without(final SiteState.Hold hold, final String site) {
        final List<String> sites =
                hold.sites().stream().filter(name -> !name.equals(site)).toList();
        return new SiteState.Hold(
                sites, hold.consumers(), sites.isEmpty() && hold.consumers().isEmpty() ? Long.MAX_VALUE : hold.bytes());
    }
}
