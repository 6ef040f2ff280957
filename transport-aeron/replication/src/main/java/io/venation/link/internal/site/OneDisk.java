package io.venation.link.internal.site;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Tells the operator how an original can continue without its peers. With an arbiter that works, {@code --min-in-sync} decides that. */
public final class OneDisk {
    private static final String ALONE =
            "this original is alone, so in-sync, like Kafka's acks=all, means only durable here.";

    /** The warning for an original that is alone, and has no arbiter. */
    public static final String WARNING = ALONE + " That ends when another site has caught up";

    private static final String RESTART = "To continue on one disk, start the original with --min-in-sync 1";

    private OneDisk() {}

    /** Returns the advice for an original whose peers are absent. */
    public static String advice(final Path directory, final SiteState state) {
        final Members members = state.members;
        final String alone = "If no peer has taken the stream over, you can continue on one disk until one is back:"
                + " venation link promote --force --alone " + directory;
        if (members == null) {
            return alone + ". If a peer is gone for good, remove its --peer, and run: venation link forget " + directory
                    + " SITE";
        }
        if (!members.health().problem().isEmpty()) {
            return alone;
        }
        if (members.minimum() > 1) {
            return "Start another site. " + RESTART;
        }
        return lacksRecord(state) ? alone : "This site continues on one disk when the silent sites have left the set";
    }

    /** Returns why a running site would end {@code --alone} at once and without an effect. */
    static Optional<String> refusal(final SiteState state, final boolean isReplaced) {
        if (hasMinimum(state) && isReplaced) {
            return Optional.of(
                    "--alone has no effect, because the arbiter works. It names another original, which can have"
                            + " acknowledged messages that this site lacks. Start the other sites. Only if they are lost for good,"
                            + " give those messages up: start this site with --min-in-sync 1, and promote it with --force");
        }
        return hasMinimum(state) && state.members.health().problem().isEmpty() && !lacksRecord(state)
                ? Optional.of("--alone has no effect, because the arbiter works and the site runs with --min-in-sync "
                        + state.members.minimum() + ". " + RESTART + ". To take the stream over, leave out --alone")
                : Optional.empty();
    }

    /** Lets the {@link Watermark} of an original rise without other sites, until one has caught up. Returns the warning for that. */
    static String begin(final Path directory, final JournalControl control) throws IOException {
        final SiteState next =
                control.update(state -> state.watermark = state.isWritable() ? Watermark.ALL : state.watermark);
        if (!Watermark.isAlone(next)) {
            throw new StoreException(directory, "is not the original. See: venation link status " + directory);
        }
        return warning(next);
    }

    /** Returns the warning for an original that is alone. */
    public static String warning(final SiteState state) {
        return state.members == null
                ? WARNING
                : ALONE
                        + " That ends when the arbiter has recorded this site again, or each site of the in-sync set has caught up"
                        + (hasMinimum(state) ? ". Then --min-in-sync counts again" : "");
    }

    private static boolean hasMinimum(final SiteState state) {
        return state.members != null && state.members.minimum() > 1;
    }

    /** {@code --alone} lets such an original write the record without the answers of its peers. */
    private static boolean lacksRecord(final SiteState state) {
        return state.role().leads()
                && (state.members.size() == 0 || !state.members.health().isMember());
    }
}
