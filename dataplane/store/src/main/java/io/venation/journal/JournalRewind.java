package io.venation.journal;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.JournalFork;
import io.venation.journal.internal.JournalSegment;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.Segments;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.state.JournalHistory;
import io.venation.journal.internal.state.Migration;
import io.venation.journal.internal.state.StateFiles;
import io.venation.message.internal.MessageLayout;
import io.venation.receipt.Digest;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/**
 * Removes the frames after a fork, in steps that are each durable before the next one starts:
 *
 * <ol>
 *   <li>Save the tail under a pending name.
 *   <li>Record the fork and the new epoch in the state. This step commits the rewind, and raises the generation.
 *   <li>Make the positions anew.
 *   <li>Remove frames and signatures.
 *   <li>Give the tail its final name.
 * </ol>
 *
 * <p>After an interruption, {@link #settle} undoes step 1 or repeats steps 3 to 5. These need no space on the disk. One thread, which
 * must have the lock of the journal.
 */
final class JournalRewind {
    /** Bytes of a {@code SignedHead} in link.xml. */
    private static final int SIGNED_HEAD_LENGTH = 208;
    /** Offset of its number of frames, u32. */
    private static final int SIGNED_SIZE_OFFSET = 12;

    private final Path directory;
    private final JournalControl control;
    private final FrameKernels kernels;
    private final StoreFiles files;

    /** The first frame to save, and the first message that a rewind removes. */
    private record TailStart(long sequence, long messageNumber) {}

    JournalRewind(
            final Path directory, final JournalControl control, final FrameKernels kernels, final StoreFiles files) {
        this.directory = directory;
        this.control = control;
        this.kernels = kernels;
        this.files = files;
    }

    /** Takes steps 1 and 2. All frames must be durable. Call {@link #settle} afterwards, also after an exception. */
    JournalFork commit(final long sequence, final Lineage lineage) throws IOException {
        control.hints.isRewinding(true);
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            final Digest head =
                    sequence < control.first() || sequence >= control.written() ? null : reader.chainHead(sequence);
            if (head == null) {
                throw refusal("it does not contain frame " + sequence);
            }
            final TailStart start = start(reader, sequence);
            final JournalFork fork = new JournalFork(
                    nextGeneration(),
                    sequence,
                    start.messageNumber,
                    lineage.last().id());
            SavedTail.save(
                    directory,
                    control.file,
                    Math.max(control.first(), start.sequence),
                    SavedTail.pendingPath(directory, fork.generation()),
                    files);
            control.keeper.update(state -> state.enter(lineage, false, fork.entry(head)), files);
            return fork;
        } catch (final IOException e) {
            throw SystemError.isDiskFull(e)
                    ? new StoreException(
                            directory,
                            "the disk has no space to save the frames from " + sequence
                                    + " on. Free some space, and rewind again")
                    : e;
        }
    }

    private TailStart start(final JournalReader reader, final long sequence) throws IOException {
        return control.content() == StreamContent.MESSAGES
                ? messageStart(reader, sequence)
                : new TailStart(sequence, -1);
    }

    /** Returns a fork at the end of the journal, which has no tail. Its number is too low rather than too high. */
    JournalFork atEnd(final UUID epochId) throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            return new JournalFork(
                    nextGeneration(), control.written(), start(reader, control.written()).messageNumber, epochId);
        }
    }

    private StoreException refusal(final String reason) {
        return new StoreException(
                directory, "cannot be rewound, because " + reason + ". Copy the stream into a new directory");
    }

    /** If the frames at the fork are damaged, this method saves more frames and invalidates more positions than necessary. */
    private TailStart messageStart(final JournalReader reader, final long fork) throws IOException {
        final long frame = reader.address() + SealedFrameLayout.FRAME_OFFSET;
        for (long sequence = fork;
                sequence >= control.first()
                        && (sequence == fork
                                || reader.hasSegment(control.header().segmentOf(sequence)));
                sequence--) {
            if (reader.readIntact(sequence) && MessageLayout.isValid(frame)) {
                final long start = sequence - MessageLayout.earlierFrames(frame);
                final long number =
                        sequence == fork ? MessageLayout.firstNumber(frame) : MessageLayout.nextNumber(frame);
                // The frame after a gap can skip numbers, but the next writer continues after the frame before it.
                final boolean hasPrevious = sequence == fork
                        && fork > control.first()
                        && reader.readIntact(fork - 1)
                        && MessageLayout.isValid(frame);
                return new TailStart(start, hasPrevious ? Math.min(number, MessageLayout.nextNumber(frame)) : number);
            }
        }
        return new TailStart(fork, 0);
    }

    /** Skips the generations of existing tails, because a journal can have lost its records of forks. */
    private long nextGeneration() {
        long generation = control.generation() + 1;
        while (Files.exists(SavedTail.path(directory, generation), LinkOption.NOFOLLOW_LINKS)) {
            generation++;
        }
        return generation;
    }

    /** Finishes a committed rewind, and removes the files of any other one. Force the directory before the next append. */
    void settle() throws IOException {
        final JournalHistory history = control.reloadState().history;
        final long generation = history.generation();
        final Path pending = SavedTail.pendingPath(directory, generation);
        if (generation > 0 && Files.exists(pending)) {
            control.keeper.update(_ -> {}, files); // the last writer may have failed to force the state
            publish(history.lastFork());
            truncate(history.lastFork().sequence(), pending);
            Files.move(pending, SavedTail.path(directory, generation), StandardCopyOption.ATOMIC_MOVE);
        }
        SavedTail.delete(SavedTail.pendingPath(directory, nextGeneration()));
        if (!isSettled(directory, control.state())) {
            putTailBack(SavedTail.path(directory, generation));
        }
        control.hints.isRewinding(false);
    }

    /** Returns whether {@link #settle} has no committed rewind to finish or to undo. */
    static boolean isSettled(final Path directory, final SiteState state) throws IOException {
        final long generation = state.history.generation();
        return !Files.exists(SavedTail.pendingPath(directory, generation))
                && !(Migration.needsLastTail(state) && StateFiles.exist(SavedTail.path(directory, generation)));
    }

    private void putTailBack(final Path tail) throws IOException {
        final ChainPosition end = StateFiles.read(tail).end;
        Segments.deletePending(directory, control.file);
        SavedTail.move(tail, directory, 0, Long.MAX_VALUE, files);
        control.hints.onFilesReplaced();
        control.keeper.update(state -> state.end = end, files);
        SavedTail.delete(tail);
    }

    private void publish(final ChainPosition fork) throws IOException {
        control.file.publish(fork);
        control.peers.resetBeyond(fork.sequence());
        if (control.damaged() >= fork.sequence()) {
            control.damaged(JournalControl.NOT_DAMAGED);
        }
        control.hints.force(files);
    }

    private void truncate(final long fork, final Path tail) throws IOException {
        final long first = control.header().segmentOf(fork);
        SegmentFiles.delete(directory, SegmentFiles.PREFIX, first + 1, Long.MAX_VALUE);
        SegmentFiles.delete(directory, SegmentFiles.HEADS_PREFIX, first + 1, Long.MAX_VALUE);

        if (Files.exists(SegmentFiles.path(directory, first))) {
            try (JournalSegment segment = Segments.openToWrite(directory, control.file, first)) {
                segment.truncate(fork);
                segment.force(files);
            }
        }
        keepSignatures(SegmentFiles.headsPath(tail, first), SegmentFiles.headsPath(directory, first), fork - first);
        files.forceDirectory(directory);
        control.hints.onFilesReplaced();
    }

    /** Keeps the signatures of up to {@code frameCount} frames. It reads the saved file, because an interruption can tear the other. */
    private void keepSignatures(final Path saved, final Path path, final long frameCount) throws IOException {
        final ByteBuffer all = ByteBuffer.wrap(Files.exists(saved) ? Files.readAllBytes(saved) : new byte[0])
                .order(ByteOrder.LITTLE_ENDIAN);
        final ByteBuffer kept = ByteBuffer.allocate(all.limit());
        for (int offset = 0; offset <= all.limit() - SIGNED_HEAD_LENGTH; offset += SIGNED_HEAD_LENGTH) {
            if (Integer.toUnsignedLong(all.getInt(offset + SIGNED_SIZE_OFFSET)) <= frameCount) {
                kept.put(all.slice(offset, SIGNED_HEAD_LENGTH));
            }
        }
        if (kept.position() == 0) {
            Files.deleteIfExists(path);
            return;
        }
        try (FileChannel file = StoreFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            StoreFiles.write(file, kept.flip(), 0);
            file.truncate(kept.limit());
            files.force(path, file);
        }
    }
}
