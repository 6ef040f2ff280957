package io.venation.link.internal.sim;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.CommitNote;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.journal.internal.SiteState;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.write.CommitTracker.Outcome;
import io.venation.link.internal.write.SharedCommit;
import java.io.IOException;

/** Makes one commit of a group or removes its position, as the endpoint for Kafka's clients does, and passes its acknowledgement to the audit. */
final class GroupProgram extends Program {
    private static final long TIMEOUT_MS = 2_000;

    private final String group;
    private final long next;
    private final long endMs;
    private SharedCommit commit;
    private boolean isFirst;

    GroupProgram(final LinkWorld world, final Host host) {
        super(world, host, "group");
        group = "group-" + world.random.nextInt(6);
        next = world.random.nextInt(20);
        endMs = world.nowMs() + TIMEOUT_MS;
    }

    @Override
    void open() throws IOException {
        final JournalControl control = own(JournalControl.open(directory));
        final SiteState state = control.state();
        if (!state.isWritable() || (world.arbiter != null && state.members == null)) {
            throw new IOException("the proxy has chosen another site");
        }
        final String text = "m".repeat(world.chance(20) ? CommitNote.TEXT_LIMIT : 16);
        final SharedPosition position = SharedPosition.of(next, state.epoch().id(), control.generation())
                .with(new CommitNote(group, text, host.timeMs(), host.timeMs(), false));
        world.groupAudit.onCommit(group, next);
        final SharedFile file = new SharedFile(directory, control, group);
        // For the audit, a removed position is 0.
        commit = next == 0 && file.exists()
                ? SharedCommit.removal(file, control, Acknowledgement.IN_SYNC)
                : new SharedCommit(file, control, Acknowledgement.IN_SYNC, former -> {
                    isFirst = former == null;
                    return position;
                });
    }

    @Override
    int turn() throws IOException {
        final Outcome outcome = commit.poll();
        if (outcome == Outcome.ACKNOWLEDGED && !mount.isKilled() && !world.aloneAudit.isAlone(host.holdings.reign)) {
            world.trace(this + ": " + group + " has committed " + next);
            world.groupAudit.onAcknowledged(host, group, next, isFirst);
        }
        return outcome == Outcome.PENDING && world.nowMs() < endMs ? 0 : -1;
    }
}
