package io.venation.link.internal.write;

import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.Refusals;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.peer.OwnSite;
import io.venation.receipt.Suite;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;

/** Opens the journal of an original for its writer. */
public final class Originals {
    /** A site asks its peers for 3 s. It can take longer to fetch their frames, and the error then names those. */
    private static final long SITE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private Originals() {}

    /** Returns whether an acknowledgement needs only the in-sync set, and no fixed number of sites. */
    public static boolean followsSet(final Acknowledgement acknowledgement) {
        return acknowledgement.equals(Acknowledgement.IN_SYNC) || acknowledgement.equals(Acknowledgement.DEFAULT);
    }

    /** Returns whether an acknowledgement can depend on another site in a state. */
    public static boolean needsSites(final Acknowledgement acknowledgement, final SiteState state) {
        return acknowledgement instanceof Acknowledgement.Replicated
                && (state.members != null || siteCount(acknowledgement, state) > 0);
    }

    /** Returns for how many other sites an acknowledgement waits in a state, besides the in-sync set. */
    public static int siteCount(final Acknowledgement acknowledgement, final SiteState state) {
        if (state.members != null && followsSet(acknowledgement)) {
            return 0;
        }
        return state.hasPeer && followsSet(acknowledgement) ? 1 : siteCount(acknowledgement);
    }

    /** Returns for how many other sites an acknowledgement waits without an arbiter, even if the stream has no peer. */
    public static int siteCount(final Acknowledgement acknowledgement) {
        if (followsSet(acknowledgement)) {
            return acknowledgement.equals(Acknowledgement.IN_SYNC) ? 1 : 0;
        }
        return acknowledgement instanceof Acknowledgement.Replicated replicated ? replicated.siteCount() : 0;
    }

    /** Opens or creates a journal for a writer. Throws if it has another content. */
    public static FrameJournal open(
            final Path directory, final FrameKernels kernels, final EpochClock clock, final StreamContent content)
            throws IOException {
        awaitSite(directory);
        final FrameJournal journal = open(directory, kernels, clock);
        try {
            if (content == StreamContent.BYTES
                    && !journal.control().isContentDecided()
                    && StreamSettings.exist(directory)) {
                throw new StoreException(
                        directory,
                        "is a topic of Kafka's clients, so it needs messages. Write with --lines or --framed");
            }
            journal.declare(content);
            requireOwnMembers(directory, journal.control());
            journal.control().peers().stream()
                    .filter(peer -> peer.confirmed() > journal.next()) // new frames get these sequences
                    .forEach(peer -> peer.durable(0, peer.heardMs()));
            return journal;
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietClose(journal);
            throw e;
        }
    }

    /** Waits while a site that has just started asks its peers, because they can have further frames. */
    private static void awaitSite(final Path directory) throws IOException {
        if (!FrameJournal.hasWriter(directory.resolve(Refusals.SERVICE)) || !JournalDirectory.hasJournal(directory)) {
            return;
        }
        try (JournalControl control = JournalControl.openAsItIs(directory)) {
            final long startNs = System.nanoTime();
            while (control.awaitsPeers() && System.nanoTime() - startNs < SITE_NS) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    /** A copied or restored directory is not the original that the arbiter names, even before a service has noticed that. */
    private static void requireOwnMembers(final Path directory, final JournalControl control) throws IOException {
        final Members members = control.state().members;
        if (members != null
                && members.size() > 0
                && members.directory()
                        != new OwnSite(directory, control).facts().tag()) {
            control.update(state -> state.members = state.members == null ? null : state.members.unrecorded());
        }
    }

    public static FrameJournal open(final Path directory, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        try {
            return openOrCreate(directory, kernels, clock);
        } catch (final FileSystemException | StoreException e) {
            throw e;
        } catch (final IOException e) { // "No space left on device" does not tell where
            throw new FileSystemException(directory.toString(), null, e.getMessage());
        }
    }

    /** Returns the header of a new stream. */
    public static SegmentHeader newHeader(final int segmentFrames) {
        return newHeader(UUID.randomUUID(), segmentFrames);
    }

    /** Does the same with a given id. */
    public static SegmentHeader newHeader(final UUID streamId, final int segmentFrames) {
        return new SegmentHeader(streamId, Suite.DEFAULT, segmentFrames, 0, SegmentHeader.NO_HEAD);
    }

    private static FrameJournal openOrCreate(final Path directory, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        if (!JournalDirectory.hasJournal(directory)) {
            if (FrameJournal.hasWriter(directory.resolve(Refusals.SERVICE))) {
                throw Refusals.noJournal(directory);
            }
            try {
                return FrameJournal.create(directory, newHeader(FrameJournal.SEGMENT_FRAMES), kernels, clock, false);
            } catch (final StoreException e) {
                if (!JournalDirectory.hasJournal(directory)) {
                    throw e;
                } // else a writer and a source have started together
            }
        }
        return FrameJournal.open(directory, kernels, clock, false);
    }
}
