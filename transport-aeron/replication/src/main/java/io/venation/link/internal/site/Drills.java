package io.venation.link.internal.site;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.peer.OwnSite;
import io.venation.link.internal.request.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** Turns a journal into the original of another stream, with which the operator rehearses a failover. It asks no other site. */
public final class Drills {
    public static final String WARNING =
            "this is a drill. Its messages never reach the real stream, and this directory cannot follow that again. To end the drill, give the site a new directory";

    /** Opens the journal for a change of its role. */
    @FunctionalInterface
    interface Opener {
        FrameJournal open() throws IOException;
    }

    private Drills() {}

    /** Begins a drill, unless the journal leads one. */
    static Answer begin(final Path directory, final JournalControl control, final Opener opener) throws IOException {
        final SiteState before = control.state();
        if (before.lineage.drill() != null && before.isWritable()) {
            return new Answer.Promoted(control.update(_ -> {}).epoch(), false, "", List.of(WARNING), "");
        }
        if (before.role().leads() && !isUnusedBackup(directory, control)) {
            return new Answer.Refused(
                    "is the original, so a drill would take it away from its copies. Rehearse at a copy, or on a backup that no site has run yet");
        }
        try (FrameJournal journal = opener.open()) {
            final StreamEpoch epoch = journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER);
            journal.lead(epoch, state -> {
                state.lineage = state.lineage.asDrill();
                state.members = null;
                state.watermark = Watermark.ALL; // no peer confirms its frames
            });
            return new Answer.Promoted(epoch, true, "", List.of(WARNING), "");
        }
    }

    private static boolean isUnusedBackup(final Path directory, final JournalControl control) throws IOException {
        return OwnSite.exists(directory)
                && new OwnSite(directory, control).facts().tag() == 0;
    }
}
