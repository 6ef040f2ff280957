package io.venation.journal;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.ControlFile;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.JournalLock;
import io.venation.journal.internal.JournalView;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.Refusals;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Timing;
import io.venation.journal.internal.Watermark;
import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.control.ControlPosition;
import io.venation.journal.internal.control.ControlSignal;
import io.venation.journal.internal.state.StateFiles;
import io.venation.journal.internal.state.StateKeeper;
import io.venation.receipt.Digest;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Shows the positions of a journal to other processes, in the mapped file {@code control}.
 *
 * <p>The writer of the journal sets the positions and the times. The process that connects to other sites sets the
 * entries of the peers. Any thread may read.
 *
 * <p>The file is only a cache. The {@linkplain #state() state} and the segments are the truth, and each value that a decision needs
 * has a check.
 *
 * <p>A thread of any process can sleep until a position changes. It waits on a futex: the lower half of that position.
 */
public final class JournalControl implements JournalView, AutoCloseable {
    /** Largest number of peers. */
    public static final int PEER_LIMIT = ControlMap.PEER_LIMIT;

    /** Value of {@link #damaged()} if no frame is damaged. */
    public static final long NOT_DAMAGED = ControlMap.NOT_DAMAGED;

    /**
     * A position of the journal.
     *
     * @param sequence  of the next frame.
     * @param chainHead head of the receipt chain before it.
     */
    public record Position(long sequence, Digest chainHead) {
        private static Position of(final ChainPosition position) {
            return position == null ? null : new Position(position.sequence(), position.chainHead());
        }
    }

    public final ControlFile file;
    public final ControlMap hints;
    final StateKeeper keeper;
    final PeerTable peers;
    private final Path directory;

    JournalControl(final Path directory) throws IOException {
        this.directory = directory;
        file = new ControlFile(directory);
        hints = file.hints;
        keeper = file.keeper;
        peers = new PeerTable(hints, this);
    }

    /**
     * Opens an existing journal for reading. If it has no writer, this method finds its end in the segments. It takes no lock, and
     * changes neither the state nor a segment.
     *
     * @param directory of the journal.
     * @return the control file.
     * @throws IOException if the directory contains no journal, or its state is damaged.
     */
    public static JournalControl open(final Path directory) throws IOException {
        final JournalControl control = openAsItIs(directory);
        try {
            control.findEnd();
            return control;
        } catch (final IOException | RuntimeException e) {
            control.close();
            throw e;
        }
    }

    /** Does the same without a look at the segments, for a caller that decides nothing by the positions. */
    public static JournalControl openAsItIs(final Path directory) throws IOException {
        if (!ControlMap.isAllocated(directory)) {
            if (!JournalDirectory.hasJournal(directory) || StateFiles.read(directory) == null) {
                throw Refusals.noJournal(directory);
            }
            if (JournalLock.hasWriter(directory)) {
                throw new StoreException(
                        directory, "its control file is damaged. Repair it: venation link verify " + directory);
            }
            try {
                ControlMap.allocate(directory);
            } catch (final IOException _) {
                // the disk is read-only or full, and a private cache suffices for reading
            }
        }
        return new JournalControl(directory);
    }

    /**
     * Looks for frames that a writer has left after the positions in this file. A reader at the end of the journal calls this method
     * about once a second.
     *
     * @return whether {@link #readable()} has changed.
     * @throws IOException if the directory was deleted or replaced, or the disk fails.
     */
    public boolean refresh() throws IOException {
        requireInPlace();
        final long readable = readable();
        findEnd();
        return readable() != readable;
    }

    private void findEnd() throws IOException {
        if (hints.durable.isOwn() || JournalLock.hasWriter(directory)) {
            return;
        }
        reloadState();
        final ControlFile.Version version = file.version();
        ControlFile.Found found;
        try {
            final JournalEnd end = JournalEnd.find(directory, this, Kernels.select());
            final ChainPosition position = end.position(isCopy());
            if (file.isAt(position) && end.known().sequence() <= Math.max(position.sequence(), expectedEnd())) {
                return;
            }
            end.force(directory, this);
            if (end.next() > end.known().sequence()) {
                file.shareForcedEnd(position, version);
            }
            found = new ControlFile.Found(position, Math.max(end.known().sequence(), expectedEnd()), null);
        } catch (final IOException e) { // the frames that are known to be durable stay readable
            found = new ControlFile.Found(JournalEnd.known(this), 0, e);
        }
        if (!JournalLock.hasWriter(directory)) {
            file.assume(found, version);
        }
    }

    /** Returns why the frames after {@link #readable()} cannot be read before a recovery, or null if there are none. */
    public IOException endProblem() {
        final ControlFile.Found found = file.found();
        return found == null ? null : found.problem();
    }

    @Override
    public ControlFile file() {
        return file;
    }

    /** Returns the trusted state, for the link's own classes. Allocates nothing while it is unchanged. */
    @Override
    public SiteState state() {
        return keeper.current();
    }

    /** Reads the state from its files, because a killed process can have changed it without a trace in this file. */
    @Override
    public SiteState reloadState() throws IOException {
        return keeper.reload();
    }

    /**
     * Changes the state durably, and repairs its files. Any thread of any process.
     *
     * @param change gets the latest state.
     * @return the new state.
     * @throws IOException if the disk fails. The change can still take effect.
     */
    public SiteState update(final Consumer<SiteState> change) throws IOException {
        return keeper.update(change, StoreFiles.PLAIN);
    }

    /** Returns whether clients should write here, for the link's own classes. Allocates nothing. */
    public boolean invitesWriters() {
        return !awaitsPeers() && state().invitesWriters(); // the site stores a later epoch before it ends the wait
    }

    /** Returns whether this original has just started, and has not heard its peers or lacks their frames. */
    public boolean awaitsPeers() {
        return hints.awaitsPeers();
    }

    /** Sets that, for the link's own classes. */
    public void awaitsPeers(final boolean awaits) {
        hints.awaitsPeers(awaits);
    }

    /** Repairs the length of this file, the positions that this object has set, and the files of the state. Call it about once a second. */
    public void checkHints() throws IOException {
        requireInPlace();
        ControlMap.allocate(directory);
        file.restore(); // before any step that needs a working disk
        keeper.repair();
    }

    /** Returns the signal for the changes that this process makes, for the link's own classes. */
    @Override
    public ControlSignal signal() {
        return hints.signal;
    }

    /** Returns a number that shows or triggers work of the link. */
    @Override
    public long get(final Gauge gauge) {
        return hints.get(gauge.offset);
    }

    /** Sets such a number, if the file is writable. */
    @Override
    public void set(final Gauge gauge, final long value) {
        if (isWritable()) {
            hints.set(gauge.offset, value);
        }
    }

    /** Adds to such a number atomically. The file must be writable. */
    @Override
    public void add(final Gauge gauge, final long count) {
        hints.add(gauge.offset, count);
    }

    /** Adds the ages of some frames to the histogram of the commits, for the link's own classes. Allocates nothing. */
    public void timeCommits(final long from, final long end, final long nowMs) {
        final long nowNs = SystemNanoClock.INSTANCE.nanoTime();
        for (long sequence = Math.max(from, written() - ControlMap.TIME_COUNT); sequence < end; sequence++) {
            hints.add(Timing.COMMIT, hints.ageUs(sequence, nowMs, nowNs));
        }
    }

    /** Returns how many times of a histogram are in the same bucket as one in µs, for the link's own classes. */
    public long count(final Timing timing, final long us) {
        return Math.max(0, hints.get(timing.countOffset(us)));
    }

    /** Returns the sum of all its times, in µs. */
    public long sumUs(final Timing timing) {
        return Math.max(0, hints.get(timing.sumOffset()));
    }

    /**
     * Returns whether this process can write the file.
     *
     * @return false if the file system or the permissions prevent it.
     */
    @Override
    public boolean isWritable() {
        return hints.isWritable();
    }

    /**
     * Checks that the journal is still in its directory. Otherwise the process would go on with deleted files.
     *
     * @throws StoreException if the directory was deleted or replaced.
     * @throws IOException    if it cannot be read.
     */
    @Override
    public void requireInPlace() throws IOException {
        hints.requireInPlace();
    }

    /**
     * Returns the header of the stream. Its sequence and chain head are those with which this journal began.
     *
     * @return the header.
     */
    @Override
    public SegmentHeader header() {
        return file.header;
    }

    /**
     * Returns what the payloads contain. The writer sets it before the first frame, so read the position first.
     *
     * @return {@link StreamContent#BYTES} unless a writer has declared messages.
     */
    public StreamContent content() {
        return file.format().content;
    }

    /**
     * Returns whether the {@link #content()} is final.
     *
     * @return false until the journal has had a frame.
     */
    public boolean isContentDecided() {
        return written() > header().firstSequence();
    }

    /**
     * Returns whether the journal has format 3. It gets that before its first block of compressed messages, and keeps it.
     *
     * @return false if it has never had a block.
     */
    public boolean hasBlocks() {
        return file.format() == SegmentFormat.PACKED_BLOCKS;
    }

    /**
     * Returns the generation of the last {@code JournalFork}. It rises before a rewind removes a frame. So compare it after a read.
     *
     * @return 0 if the journal was never rewound.
     */
    @Override
    public long generation() {
        return state().history.generation();
    }

    /** Makes all values durable. */
    public void force() throws IOException {
        hints.force(StoreFiles.PLAIN);
    }

    /**
     * Returns the sequence of the first kept frame.
     *
     * @return ≥ 0.
     */
    @Override
    public long first() {
        return state().first;
    }

    /**
     * Returns the sequence of the next frame. All frames before it survive the end of the writer's process.
     *
     * @return ≥ 0.
     */
    @Override
    public long written() {
        return file.sequence(hints.written);
    }

    /**
     * Returns the end of the durable frames. All frames before this sequence survive a loss of power.
     *
     * @return ≥ 0.
     */
    @Override
    public long durable() {
        return file.sequence(hints.durable);
    }

    /**
     * Returns the end of the frames that this journal must have. If it is beyond {@link #durable()}, the disk has lost frames.
     *
     * @return a position that was durable here, not always the latest one.
     */
    public long expectedEnd() {
        final SiteState state = state();
        final ControlFile.Found found = file.found();
        return Math.max(state.end.sequence(), found == null ? 0 : found.expected());
    }

    /**
     * Returns the end of the frames that will never change. If the frames originate here, these are the durable ones:
     * after a loss of power, the writer gives the sequences of lost frames to new ones. If they come from another site,
     * lost frames arrive again.
     *
     * @return ≥ 0.
     */
    public long readable() {
        return isCopy() ? written() : durable();
    }

    /**
     * Returns whether the frames come from another site.
     *
     * @return false if they originate here.
     */
    public boolean isCopy() {
        return state().role().isCopy();
    }

    /**
     * Returns a damaged frame that a reader has found.
     *
     * @return its sequence, or {@link #NOT_DAMAGED}. If the disk has changed the record, the next reader finds the frame
     *     again.
     */
    public long damaged() {
        return hints.damaged();
    }

    /**
     * Reports a damaged frame, so that the process that is connected to another site requests it there.
     *
     * @param sequence of the frame, or {@link #NOT_DAMAGED} after its repair.
     */
    public void damaged(final long sequence) {
        hints.damaged(sequence);
    }

    /** Does the same for a caller that repeats its report. It must not keep another segment from its repair. */
    public void damagedAgain(final long sequence) {
        final long pending = damaged();
        if (pending < first() || pending >= durable() || header().segmentOf(pending) == header().segmentOf(sequence)) {
            damaged(sequence);
        } else {
            set(Gauge.OTHER_DAMAGE, sequence + 1);
        }
    }

    /**
     * Returns how many datagrams of other sites were dropped, because they were forged, changed or repeated.
     *
     * @return ≥ 0, since the journal exists.
     */
    public long refusedDatagrams() {
        return hints.get(ControlMap.REFUSED_OFFSET);
    }

    /**
     * Counts datagrams that this process has dropped. Several processes can connect the journal to other sites.
     *
     * @param count since the last call, ≥ 0.
     */
    public void addRefusedDatagrams(final long count) {
        hints.add(ControlMap.REFUSED_OFFSET, count);
    }

    /**
     * Returns the written position with its chain head.
     *
     * @return the position, or null if the writer was killed while it changed the position.
     */
    public Position writtenPosition() {
        return Position.of(file.get(hints.written));
    }

    /**
     * Returns the durable position with its chain head.
     *
     * @return the position, or null if the writer was killed while it changed the position.
     */
    public Position durablePosition() {
        return Position.of(file.get(hints.durable));
    }

    /**
     * Returns the end of the durable frames that the segments still have. The {@linkplain #durablePosition() durable position} can be beyond
     * frames that the disk has lost. Call it only while no writer has the journal open.
     *
     * @param kernels of the calling thread.
     * @return the position, or null if its chain head is unknown.
     * @throws IOException if the disk fails.
     */
    public Position presentEnd(final FrameKernels kernels) throws IOException {
        try (JournalReader reader = new JournalReader(directory, this, kernels)) {
            if (!reader.lacksLastFrame()) {
                return durablePosition();
            }
        }
        final JournalEnd end = JournalEnd.find(directory, this, kernels);
        return end.chainHead() == null ? null : new Position(end.next(), end.chainHead());
    }

    /**
     * Copies the durable position. Allocates nothing.
     *
     * @param head receives the head of the receipt chain before it, 32 bytes.
     * @return the sequence of the next frame, or -1 if another thread is changing the position.
     */
    public long copyDurable(final byte[] head) {
        return file.copy(hints.durable, head);
    }

    /**
     * Copies the end of the frames that never change, see {@link #readable()}. Allocates nothing.
     *
     * @param head receives the head of the receipt chain before it, 32 bytes.
     * @return the sequence of the next frame, or -1 if another thread is changing the position.
     */
    public long copyReadable(final byte[] head) {
        return isCopy() ? file.copy(hints.written, head) : copyDurable(head);
    }

    /**
     * Sleeps until {@link #readable()} changes. It can return early, but not because of an interrupt.
     *
     * @param sequence  the method returns at once if this frame is readable.
     * @param timeoutNs longest sleep.
     */
    public void awaitReadable(final long sequence, final long timeoutNs) {
        final ControlPosition position = isCopy() ? hints.written : hints.durable;
        final long word = position.word();
        if (readable() <= sequence) {
            hints.await(position.wordAddress(), word, timeoutNs);
        }
    }

    /**
     * Sleeps until the durable position of a site changes. It can return early, but not because of an interrupt.
     *
     * @param count     as for {@link #replicated}. With an arbiter, it can be 0.
     * @param sequence  the method returns at once if this frame is durable at so many sites, and in the in-sync set if there is one.
     * @param timeoutNs longest sleep. Before Linux 5.16, it can miss the change of a second site at its very start.
     */
    public void awaitReplicated(final int count, final long sequence, final long timeoutNs) {
        final long word = hints.get(PeerTable.SITES_WORD_OFFSET);
        final long changes = get(Gauge.CONFIRMATIONS);
        final SiteState state = state();
        if (Watermark.confirmed(this, state, count, state.epoch().id()) <= sequence) {
            hints.await(PeerTable.SITES_WORD_OFFSET, word, Gauge.CONFIRMATIONS.offset, changes, timeoutNs);
        }
    }

    /**
     * Returns the age of a frame, by the clock of the site that has written it.
     *
     * @param directory of the journal.
     * @param sequence  of the frame.
     * @param nowMs     ms since 1970.
     * @return ms, 0 if the frame is not written yet. The age of a frame before the last 65,536 is that of its segment.
     * @throws IOException if the disk fails.
     */
    public long ageMs(final Path directory, final long sequence, final long nowMs) throws IOException {
        final long written = written();
        if (sequence >= written) {
            return 0;
        }
        final long timeMs = written - sequence <= ControlMap.TIME_COUNT
                ? hints.timeMs(sequence)
                : SegmentFiles.modifiedMs(
                        directory, header().segmentOf(Math.max(sequence, first()))); // its own segment can be deleted
        return timeMs == 0 ? 0 : Math.max(0, nowMs - timeMs);
    }

    /**
     * Returns the entry of a peer.
     *
     * @param name of the peer, not empty. Only its first {@link PeerStatus#NAME_LIMIT} bytes of UTF-8 count.
     * @return its entry, new if there was none. If all are in use, the new entry replaces an unreachable peer.
     */
    public PeerStatus peer(final String name) {
        try {
            return hints.locked(() -> peers.findOrAdd(name));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the entries of all peers.
     *
     * @return a new list.
     */
    public List<PeerStatus> peers() {
        return peers.list();
    }

    /**
     * Returns the position that is durable at a number of other sites.
     *
     * @param count of sites, 1..{@value #PEER_LIMIT}.
     * @return the end of the frames that are durable at this many sites, 0 if fewer have connected in this epoch. Allocates
     *     nothing.
     */
    public long replicated(final int count) {
        return replicated(count, state().epoch().id());
    }

    /** Does the same for the reports that the sites have made in one epoch. */
    @Override
    public long replicated(final int count, final UUID epochId) {
        return peers.replicated(count, epochId);
    }

    /** Returns the end of the frames that one directory has confirmed in an epoch, for the link's own classes. Allocates nothing. */
    @Override
    public long confirmedBy(final long directoryTag, final UUID epochId) {
        return peers.confirmedBy(directoryTag, epochId);
    }

    /**
     * Keeps each segment until it is durable at a number of other sites, whatever the {@code Retention} of any process is. A
     * new site begins at the first kept frame, so {@link #replicated} would otherwise include frames that exist nowhere.
     *
     * @param count of sites, 0..{@value #PEER_LIMIT}. It applies until the next call. A copy ignores it. While the stream {@linkplain
     *     #notePeer has a peer}, at least the in-sync set is required.
     * @param followsSet whether the in-sync set replaces the number while the stream has an arbiter.
     */
    public void requireSites(final int count, final boolean followsSet) {
        try {
            if (state().requiredSites != count || state().followsSet != followsSet) {
                final long reached = Watermark.of(this);
                keeper.update(
                        state -> {
                            state.requiredSites = count;
                            state.followsSet = followsSet;
                            state.watermark = Math.max(state.watermark, reached);
                        },
                        StoreFiles.PLAIN);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Records that the stream has a peer, for the link's own classes. From then on, the watermark, the retention and the default
     * acknowledgement wait for the in-sync set, until the operator has forgotten all peers. A full disk drops the change, so repeat the call.
     *
     * @param isExpected true if the site is set up with a peer. Otherwise the stream has one only if this file has its entry.
     * @throws IOException if the disk fails.
     */
    public void notePeer(final boolean isExpected) throws IOException {
        if (state().hasPeer || (!isExpected && peers().isEmpty())) {
            return;
        }
        keeper.tryUpdate(
                state -> {
                    if (state.role().leads() && state.epoch().equals(state().epoch())) { // readers have these frames
                        state.watermark = Math.max(state.watermark, Watermark.of(this));
                    }
                    state.hasPeer |= isExpected || !peers().isEmpty(); // the operator can just have forgotten it
                },
                StoreFiles.PLAIN);
    }

    /** Returns the end of the frames that are durable here, and at the sites that {@link #requireSites} names. It is 0 during a rewind. */
    long safeEnd() {
        final SiteState state = state();
        final long durable = hints.isRewinding() ? 0 : durable();
        return isCopy()
                ? durable
                : Math.min(
                        durable,
                        Watermark.confirmed(
                                this, state, state.countedSites(), state.epoch().id()));
    }

    /**
     * Returns the end of the frames that may be deleted. A writer of messages needs the last one. In a journal with blocks, it finds the
     * sequences of producers in as many frames as a segment has.
     */
    long deletable() {
        return Math.min(durable() - 1, safeEnd()) - (hasBlocks() ? header().segmentFrames() : 0);
    }

    /** Unmaps the file. */
    @Override
    public void close() {
        file.close();
    }
}
