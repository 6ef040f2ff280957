package io.venation.link.internal.site;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Request;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.EpochClock;

/** Answers a promotion for a journal that no site runs. It refuses a switchover, which needs the peers. */
final class StoppedSite implements AutoCloseable {
    private final Path directory;

    private final EpochClock clock;
    private final FrameKernels kernels = Kernels.select();
    private final JournalControl control;

    StoppedSite(final Path directory, final EpochClock clock) throws IOException {
        this.directory = directory;

        this.clock = clock;
        control = FrameJournal.openRecovered(directory);
        if (!control.isWritable()) {
            control.close();
            throw new StoreException(directory, "cannot be written by this user. Run the command as its owner");
        }
    }

    /** Returns whether {@link #promote} would begin an epoch. */
    boolean takesOver(final Request.Promote request) throws IOException {
        return request.isForced() && (!control.state().isWritable() || Losses.needsEpoch(directory, control, kernels));
    }

    Answer.Promoted promote(final Request.Promote request) throws IOException {
        if (!request.isForced() && !control.state().isWritable()) {
            throw new StoreException(
                    directory,
                    "is not promoted: "
                            + (control.state().request == null
                                    ? "no `venation link run` serves this directory, so the original cannot be asked. Start it"
                                    : "`venation link run` has ended here, and the original can have handed over. Start it, and run this command again")
                            + Losses.adviseForce(missing()));
        }
        final Answer.Promoted answer = takesOver(request)
                ? takeOver()
                : new Answer.Promoted(control.update(_ -> {}).epoch(), false, "", List.of(), "");
        return request.isAlone() ? answer.alone(OneDisk.begin(directory, control)) : answer;
    }

    private String missing() throws IOException {
        return Losses.describe(directory, control, kernels, List.of());
    }

    Answer.Promoted drill() throws IOException {
        final Answer answer = Drills.begin(directory, control, this::openJournal);
        if (answer instanceof Answer.Refused(String reason)) {
            throw new StoreException(directory, reason);
        }
        return (Answer.Promoted) answer;
    }

    private FrameJournal openJournal() throws IOException {
        if (FrameJournal.hasWriter(directory)) {
            throw new StoreException(
                    directory, "is open for writing. End its `venation link sink` or its writer first");
        }
        return FrameJournal.open(directory, kernels, clock, true);
    }

    private Answer.Promoted takeOver() throws IOException {
        try (FrameJournal journal = openJournal()) {
            final StreamEpoch epoch = journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER);
            final String missing = missing();
            journal.lead(epoch, _ -> {});
            return new Answer.Promoted(
                    epoch,
                    true,
                    missing,
                    List.of(
                            "no other site was asked, because no `venation link run` serves this directory. Data that only its peers have is given up"),
                    "");
        }
    }

    @Override
    public void close() {
        control.close();
    }
}
