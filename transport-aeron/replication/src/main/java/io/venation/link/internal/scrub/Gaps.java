package io.venation.link.internal.scrub;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.NoteLayout;
import io.venation.seal.internal.FrameSealer;
import io.venation.store.StoreException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/** Gives up the frames that no site has, so that writing and replication continue. */
public final class Gaps {
    private Gaps() {}

    /**
     * Gives up all damaged and missing frames of an original.
     *
     * @param isForced whether to do that even if a site can have the first of them.
     * @return the first such frame, or {@link JournalControl#NOT_DAMAGED} if the journal is intact.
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
            if (isForced && lacksEndOfPeer(directory, control, kernels)) {
                throw new StoreException(
                        directory,
                        "knows its last frames only from a peer, whose earlier frames can differ from these. A gap would hide that."
                                + " To give the frames of the peer up, begin an epoch: venation link promote --force "
                                + directory);
            }
            final String rollback = isForced ? null : rollback(directory, control);
            if (rollback != null) {
                throw new StoreException(
                        directory, rollback + ". If they are damaged there too, or the site is lost, add --force");
            }
            final String holder = isForced ? null : holder(control, first);
            if (holder != null) {
                throw new StoreException(
                        directory,
                        holder + " frame " + first
                                + ". Connect that site, so that the link can repair the frame. If the repair fails, or the site is lost, add --force");
            }
        }
        FrameJournal.recordGap(directory, first, kernels, clock);
        noteLostEnd(directory, kernels, clock);
        return first;
    }

    private static boolean lacksEndOfPeer(
            final Path directory, final JournalControl control, final FrameKernels kernels) throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            return control.state().hasEndOfPeer
                    && (control.expectedEnd() > control.durable() || reader.lacksLastFrame());
        }
    }

    /** Returns the start of a sentence about a site that has or can have a frame, or null. Only a report in this epoch shows that it has not. */
    private static String holder(final JournalControl control, final long sequence) {
        for (final PeerStatus site : control.peers()) {
            if (Math.max(site.confirmed(), site.durable()) > sequence) {
                return site.name() + " has had";
            }
            if (!site.isIn(control.state().epoch().id())) {
                return site.name() + " has not connected in this epoch, and can have";
            }
        }
        return control.state().hasPeer && control.peers().isEmpty()
                ? "a peer that has not connected yet can have"
                : null;
    }

    /** If the last frame of a stream of messages is lost, appends a note. Its number shows each reader where the stream continues. */
    private static void noteLostEnd(final Path directory, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        try (FrameJournal journal = FrameJournal.open(directory, kernels, clock, false);
                MessageSearch search = new MessageSearch(directory, journal.control(), kernels);
                Arena arena = Arena.ofConfined()) {
            final long next = journal.next();
            if (journal.control().content() == StreamContent.BYTES
                    || search.endBefore(next).sequence() == next) {
                return;
            }
            final long frame =
                    arena.allocate(SealedFrameLayout.STRIDE, Long.SIZE).address();
            MessageLayout.writeUnfinished(frame + SealedFrameLayout.FRAME_OFFSET, search.requireEnd(), 0);
            final int length = NoteLayout.writePossible(
                    frame + SealedFrameLayout.FRAME_OFFSET, "`venation link gap` has given up damaged frames");
            new FrameSealer(kernels, journal.suite(), true)
                    .seal(frame, SealedFrameLayout.STRIDE, 1, next, new int[] {length});
            journal.append(
                    frame,
                    SealedFrameLayout.STRIDE,
                    1); // if the disk refuses it, the next writer skips the same numbers
        }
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
