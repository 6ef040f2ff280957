package io.venation.link.internal.write;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Carry;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Watermark;
import io.venation.link.Compression;
import io.venation.link.GapNote;
import io.venation.link.internal.ZstdCodec;
import io.venation.link.internal.batch.StoredProducers;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.internal.BlockWriter;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.internal.FrameSealer;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Ends the last segment of an original early if it keeps an expired message on the disk. The writer fills the segment with frames that have no
 * messages, and begins the next one with a {@link Carry}. These are ordinary frames, so the copies follow, and the retention of each site can
 * then delete the segment. One thread.
 */
public final class EarlyEnd {
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(10);

    /** The fillers cost each site as much as a segment of short messages, so a short retention must not repeat them at its own pace. */
    private static final long PAUSE_MS = TimeUnit.MINUTES.toMillis(10);

    private final Path directory;
    private final JournalControl control;
    private final NanoClock nanoClock;
    private final EpochClock epochClock;
    private long checkedNs;

    public EarlyEnd(
            final Path directory,
            final JournalControl control,
            final NanoClock nanoClock,
            final EpochClock epochClock) {
        this.directory = directory;
        this.control = control;
        this.nanoClock = nanoClock;
        this.epochClock = epochClock;
        checkedNs = nanoClock.nanoTime() - CHECK_NS;
    }

    /** Returns a request for the encoder if an early end is due, or else null. Allocates nothing between two checks. */
    byte[] poll() throws IOException {
        if (Expiry.end(control) == 0 || nanoClock.nanoTime() - checkedNs < CHECK_NS) {
            return null;
        }
        checkedNs = nanoClock.nanoTime();
        final long end = control.durable();
        if (control.content() != StreamContent.MESSAGES || !control.invitesWriters() || !arePeersAt(end)) {
            return null;
        }
        try (MessageSearch search = new MessageSearch(directory, control, Kernels.select())) {
            final StreamEnd last = search.endBefore(end);
            if (last.sequence() != end || !keepsExpired(search, end) || awaitsMessage(last)) {
                return null;
            }
            return MessageEncoder.endRequest(
                    end,
                    search.frameFrom(last.number() - 1).end().timeMs(),
                    control.hasBlocks()
                            ? new StoredProducers(directory, control, last, checkedNs).encode()
                            : new byte[0]);
        }
    }

    /**
     * Returns whether the copies are connected and have all frames. Otherwise frames without messages could overtake a copy that is down, or
     * let this site diverge from one that has replaced it.
     */
    private boolean arePeersAt(final long end) {
        final List<PeerStatus> copies =
                control.peers().stream().filter(peer -> peer.confirmed() > 0).toList();
        return copies.isEmpty()
                ? !control.state().hasPeer && Watermark.of(control) == end
                : copies.stream().allMatch(peer -> peer.isStreaming() && peer.confirmed() == end);
    }

    /** Returns whether a message has reached the age in the segments that the next writer would need. */
    private boolean keepsExpired(final MessageSearch search, final long end) throws IOException {
        final SegmentHeader header = control.header();
        final Carry carry = Carry.at(directory, control, header.segmentOf(end - 1));
        if (carry != null && epochClock.time() - carry.timeMs() < PAUSE_MS) {
            return false;
        }
        final long needed = header.segmentOf(
                Math.max(0, end - 1 - (carry == null && control.hasBlocks() ? header.segmentFrames() : 0)));
        MessageSearch.Frame oldest = search.frameFrom(search.endBefore(needed).number());
        if (oldest != null
                && oldest.end().number() == oldest.firstNumber()) { // the first kept frame can be without a message
            oldest = search.frameFrom(oldest.firstNumber());
        }
        return oldest != null
                && oldest.firstNumber() < Expiry.end(control)
                && oldest.end().timeMs() < control.get(Gauge.EXPIRY_CHECKED_MS);
    }

    /** The note of a gap must stay until its message arrives. */
    private boolean awaitsMessage(final StreamEnd last) throws IOException {
        return GapNote.list(directory, control).stream().anyMatch(note -> note.number() >= last.number());
    }

    /** Returns a request if an early end is due and the journal has no writer, which would make it itself. Otherwise returns null. */
    public byte[] pollWithoutWriter() throws IOException {
        final byte[] request = poll();
        return request == null || FrameJournal.hasWriter(directory) ? null : request;
    }

    /** Ends the segment, unless the journal has got further frames since the request. Returns whether it has. Any thread. */
    public boolean run(final byte[] request, final FrameKernels kernels) throws IOException {
        try (FrameJournal journal = FrameJournal.open(directory, kernels, epochClock, false);
                MessageSearch search = new MessageSearch(directory, journal.control(), kernels);
                MessageEncoder encoder = encoder(journal, search.requireEnd(), search.lastLevel(), kernels)) {
            final long first = journal.next();
            for (boolean isComplete = false; !isComplete; ) {
                isComplete = encoder.addEnd(new UnsafeBuffer(request), 0, request.length);
                final int count = encoder.seal(epochClock.time());
                final long result =
                        count == 0 ? 0 : journal.append(encoder.address(0), SealedFrameLayout.STRIDE, count);
                if (result < 0) {
                    throw new StoreException(
                            directory, "cannot end its last segment, because " + JournalWriter.diskProblem(result));
                }
            }
            return journal.next() > first;
        }
    }

    /** Returns an encoder that continues a journal, with a level of compression or {@link MessageSearch#NO_BLOCKS}. */
    static MessageEncoder encoder(
            final FrameJournal journal, final StreamEnd end, final int level, final FrameKernels kernels) {
        return new MessageEncoder(
                new FrameSealer(kernels, journal.suite(), true),
                end,
                journal.control().header().segmentFrames(),
                level == MessageSearch.NO_BLOCKS
                        ? null
                        : new BlockWriter(new ZstdCodec(), Math.min(level, Compression.LEVEL_LIMIT)));
    }
}
