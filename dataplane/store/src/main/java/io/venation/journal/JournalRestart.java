package io.venation.journal;

import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.Segments;
import io.venation.journal.internal.state.Migration;
import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Lets a journal begin at a later segment, and moves its earlier frames to a journal of their own. So a journal is always one range of
 * frames. Each step is durable before the next one starts:
 *
 * <ol>
 *   <li>Prepare the other journal under a pending name. It also holds the new first segment, if that does not exist yet.
 *   <li>Record the new first frame in the state. This step commits the restart.
 *   <li>Exchange the segments.
 *   <li>Give the other journal its name.
 * </ol>
 *
 * <p>After an interruption, {@link #settle} undoes step 1 or repeats steps 3 and 4. These write no data. One thread, which must have the
 * lock of the journal.
 */
final class JournalRestart {
    private static final String PENDING_PREFIX = "restarting-";

    private final Path directory;
    private final JournalControl control;
    private final FrameKernels kernels;
    private final StoreFiles files;

    JournalRestart(
            final Path directory, final JournalControl control, final FrameKernels kernels, final StoreFiles files) {
        this.directory = directory;
        this.control = control;
        this.kernels = kernels;
        this.files = files;
    }

    /** Returns whether {@link #settle} has nothing to do. */
    static boolean isSettled(final Path directory) throws IOException {
        return SegmentFiles.list(directory, PENDING_PREFIX).length == 0 && !Migration.hasHoles(directory);
    }

    /** Takes steps 1 and 2. All frames must be durable. Call {@link #settle} afterwards, also after an exception. */
    void commit(final ChainPosition start) throws IOException {
        final Path pending = prepare(control.file.get(control.hints.durable), start.sequence());
        Segments.create(pending, control.file, control.header().at(start.sequence(), start.chainHead()), files)
                .close();
        control.keeper.update(
                state -> {
                    state.first = start.sequence();
                    state.end = state.end.sequence() > start.sequence() ? state.end : start;
                },
                files);
    }

    private Path prepare(final ChainPosition end, final long first) throws IOException {
        control.hints.isRewinding(true);
        final Path pending = SegmentFiles.path(directory, PENDING_PREFIX, first);
        SavedTail.create(directory, control.file, Math.min(control.first(), end.sequence()), end, pending, files);
        return pending;
    }

    /** Finishes a committed restart, and removes the files of any other one. */
    void settle() throws IOException {
        for (final long first : SegmentFiles.list(directory, PENDING_PREFIX)) {
            final Path pending = SegmentFiles.path(directory, PENDING_PREFIX, first);
            if (first <= control.reloadState().first) {
                control.keeper.update(_ -> {}, files); // the last writer may have failed to force the state

                exchange(first, pending);
            }
            SavedTail.delete(pending);
            files.forceDirectory(directory);
        }
    }

    /** Takes steps 3 and 4. A journal without frames keeps its pending name. */
    private void exchange(final long first, final Path pending) throws IOException {
        if (Files.exists(SegmentFiles.path(directory, first))) { // an older file must not replace its frames
            Files.deleteIfExists(SegmentFiles.path(pending, first));
        }
        SavedTail.move(pending, directory, first, Long.MAX_VALUE, files);
        SavedTail.move(directory, pending, 0, first, files);
        control.hints.onFilesReplaced();
        if (control.damaged() < first) {
            control.damaged(JournalControl.NOT_DAMAGED);
        }
        if (SavedTail.hasFrames(pending)) {
            Files.move(pending, SavedTail.freePathBefore(directory, first), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Restarts a journal of an earlier release after each of its holes. Without space, the holes stay, and count as missing frames. */
    void migrate() throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            for (Migration.Hole hole = Migration.nextHole(directory, control.first());
                    hole != null;
                    hole = Migration.nextHole(directory, control.first())) {
                final long next = hole.end();
                final Digest head = hole.chainHead() == null ? reader.chainHead(hole.first()) : hole.chainHead();
                prepare(new ChainPosition(hole.first(), head == null ? SegmentHeader.NO_HEAD : head), next);
                control.keeper.update(state -> state.first = Math.max(state.first, next), files);
                settle();
            }
        } catch (final IOException e) {
            if (!SystemError.isDiskFull(e)) {
                throw e;
            }
            settle();
        } finally {
            control.hints.isRewinding(false);
        }
    }
}
