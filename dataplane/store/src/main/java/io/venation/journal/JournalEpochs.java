package io.venation.journal;

import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.JournalFork;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamEpoch;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;

/** Makes and enters the epochs of a journal. One thread, which has its lock and has forced all frames. */
final class JournalEpochs {
    private final Path directory;
    private final JournalControl control;
    private final FrameKernels kernels;
    private final StoreFiles files;

    JournalEpochs(
            final Path directory, final JournalControl control, final FrameKernels kernels, final StoreFiles files) {
        this.directory = directory;
        this.control = control;
        this.kernels = kernels;
        this.files = files;
    }

    /** See {@link FrameJournal#nextEpoch}. */
    StreamEpoch next(final UUID id, final StreamEpoch.Cause cause) throws IOException {
        if (cause == StreamEpoch.Cause.TAKE_OVER
                && (control.content() == StreamContent.MESSAGES || !control.isContentDecided())) {
            requireLastFrame();
        }
        final long number =
                new JournalRewind(directory, control, kernels, files).atEnd(id).messageNumber();
        return control.state()
                .epoch()
                .next(id, control.file.get(control.hints.durable), number < 0 ? control.written() : number, cause);
    }

    /** Takes a role in the last epoch of a lineage. Records a fork if that epoch replaces frames that the disk has lost. */
    void enter(final Lineage lineage, final boolean isCopy, final Consumer<SiteState> change) throws IOException {
        final SiteState before = control.state();
        final boolean replacesMissing = control.written() < before.end.sequence()
                && before.lineage.fork(lineage, StreamEpoch::sequence) < before.end.sequence();
        final JournalFork fork = replacesMissing
                ? new JournalRewind(directory, control, kernels, files)
                        .atEnd(lineage.last().id())
                : null;
        final ChainPosition end = control.file.get(control.hints.durable);
        try {
            control.keeper.update(
                    state -> {
                        if (!state.epoch().id().equals(lineage.last().id())) {
                            state.enter(lineage, !isCopy, fork == null ? null : fork.entry(end.chainHead()));
                        } else if (isCopy) {
                            state.apply(new SiteRole.Follow());
                        }
                        change.accept(state);
                    },
                    files);
        } finally {
            if (fork != null) { // a write that fails can still begin the next generation
                control.file.publish(end);
            }
        }
        if (fork != null || !isCopy) {
            control.hints.force(files);
        }
    }

    /** A copy can begin after frame 0. Until it has a frame there, no writer knows the number of the next message. */
    private void requireLastFrame() throws StoreException {
        final long next = control.written();
        if (next > 0 && next == control.first()) {
            throw new StoreException(
                    directory,
                    "has no frame before frame " + next
                            + ", so the number of the next message is unknown. Let it copy a frame first, or promote another site");
        }
    }
}
