package io.venation.journal;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Makes each {@link Retention} of a journal wait for sites and consumers, up to a size. It is a setting of the journal at one site, and
 * binds all its processes. A site or consumer that is unknown or damaged holds all segments. A copy does not wait for its own source.
 *
 * @param sites     names of up to {@value JournalControl#PEER_LIMIT} sites. A segment stays until each has confirmed it in this epoch.
 * @param consumers names of up to {@value #CONSUMER_LIMIT} consumers. A segment stays until each has committed a position after it.
 * @param bytes     size of all segments above which the retention no longer waits, &gt; 0.
 */
public record RetentionHold(List<String> sites, List<String> consumers, long bytes) {
    /** Largest number of named consumers. */
    public static final int CONSUMER_LIMIT = 64;

    /** Waits for nothing. */
    public static final RetentionHold NONE = new RetentionHold(List.of(), List.of(), Long.MAX_VALUE);

    /**
     * Checks the values, and sorts the names.
     *
     * @throws IllegalArgumentException if a name is invalid, or a value is out of range.
     */
    public RetentionHold {
        sites = sites.stream().distinct().sorted().toList();
        consumers = consumers.stream()
                .map(Consumers::requireName)
                .distinct()
                .sorted()
                .toList();
        for (final String site : sites) {
            if (!PeerStatus.isName(site)) {
                throw new IllegalArgumentException("site='" + PrintableText.of(site) + "': must have 1 to "
                        + PeerStatus.NAME_LIMIT + " bytes of printable text");
            }
        }
        if (sites.size() > JournalControl.PEER_LIMIT || consumers.size() > CONSUMER_LIMIT) {
            throw new IllegalArgumentException(sites.size() + " sites and " + consumers.size()
                    + " consumers: the retention can wait for " + JournalControl.PEER_LIMIT + " and " + CONSUMER_LIMIT);
        }
        if (bytes <= 0) {
            throw new IllegalArgumentException("bytes=" + bytes + ": must be > 0");
        }
    }

    /**
     * Returns the setting of a journal.
     *
     * @throws IOException if the directory contains no journal.
     */
    public static RetentionHold of(final Path directory) throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            final SiteState.Hold hold = control.state().hold;
            return new RetentionHold(hold.sites(), hold.consumers(), hold.bytes());
        }
    }

    /**
     * Replaces the setting of a journal durably. Running processes follow it.
     *
     * @throws IOException if the directory contains no journal, or the disk fails.
     */
    public void store(final Path directory) throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            control.update(state -> state.hold = new SiteState.Hold(sites, consumers, bytes));
        }
    }

    /** Returns whether the retention waits for nothing. */
    public boolean isEmpty() {
        return sites.isEmpty() && consumers.isEmpty();
    }
}
