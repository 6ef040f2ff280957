package io.venation.link.internal.source;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.PrintableText;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.Retention;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.JournalCheck;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.Environment;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.Turns;
import io.venation.link.internal.Worker;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.peer.Peers;
import io.venation.link.internal.proof.HeadSigner;
import io.venation.link.internal.proof.Signers;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.RefusedDatagrams;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.write.EarlyEnd;
import io.venation.link.internal.write.Originals;
import io.venation.receipt.Digest;
import io.venation.session.SessionException;
import io.venation.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.ArrayUtil;

/** One journal of a {@link Source}, with the state that its sinks share. One thread: that of the source. */
public final class SourceStream implements AutoCloseable {
    private static final long REPEAT_NS = TimeUnit.MINUTES.toNanos(1);

    /** Names a journal to serve. */
    public record Options(Path directory, Retention retention, Consumer<String> log) {}

    public final String name;
    public final Path directory;
    public final JournalControl control;
    public final Peers peers;

    final AloneWatch alone = new AloneWatch();

    private final Environment env;
    private final Retention retention;
    private final Consumer<String> log;
    private final Signers signers;
    private final EarlyEnd earlyEnd;
    private final Worker filler;

    /** Of that worker. Only the thread of the source may log. */
    private final Queue<String> events = new ConcurrentLinkedQueue<>();

    /** When each lasting problem was last logged. */
    private final Map<String, Long> loggedNs = new HashMap<>();

    /** All sites of the journal at the last check, also the unreachable ones. */
    private List<Peer> sites = List.of();

    private volatile Feed[] feeds = {};
    private Runnable onFollowed = () -> {};

    private final RefusedDatagrams refused = new RefusedDatagrams();

    /** Null if the sessions use no keys. */
    private HeadSigner signer;

    private long generation;
    private long checkedWritten;
    /** The end of the frames whose commits are counted. */
    private long timedEnd;

    private long countedEnd = -1;
    private long countedGeneration;
    private long messageCount = PeerStatus.UNKNOWN;
    /** Null unless the journal was deleted or replaced. */
    private StoreException loss;

    SourceStream(
            final Environment env,
            final Options options,
            final Signers signers,
            final Worker filler,
            final boolean isAlone)
            throws IOException {
        this.env = env;
        this.signers = signers;
        this.filler = filler;
        directory = options.directory();
        name = LinkProtocol.streamName(directory);
        retention = options.retention();
        log = isAlone ? options.log() : event -> options.log().accept(PrintableText.of(name) + ": " + event);
        if (!JournalDirectory.hasJournal(directory)) {
            try {
                Originals.open(directory, env.kernels(), env.epochClock()).close();
            } catch (final StoreException e) {
                if (!JournalDirectory.hasJournal(directory)) { // otherwise a writer has just created it
                    throw e;
                }
            }
        }
        control = FrameJournal.openRecovered(directory);
        if (!control.isWritable()) {
            control.close();
            throw new StoreException(
                    directory, "cannot be written by this user. The source records there how far its sinks are");
        }
        if (control.first() != control.header().segmentOf(control.first())) {
            control.close();
            throw new StoreException(
                    directory,
                    "is the tail of a rewound journal, which no sink can copy. Read it: venation link read "
                            + directory);
        }
        control.awaitsPeers(false); // a killed site can have left that
        peers = new Peers(env, directory, name, control, log);
        peers.list().forEach(peer -> peer.entry().streaming(false));

        generation = control.generation();
        timedEnd = control.written();
        earlyEnd = new EarlyEnd(directory, control, env.clock(), env.epochClock());
        signer = signers.add(directory, control, log);
    }

    /** Returns whether the journal has changed since the last check, has frames that are not durable, or waits for a site. */
    boolean isActive() {
        return control.written() != checkedWritten
                || control.durable() != checkedWritten
                || Watermark.isAlone(control.state());
    }

    /** Recovers the journal, applies the retention, and reads the list of sites. */
    void check(final long nowNs, final boolean isThorough) {
        try {
            if (isInPlace()) {
                generation();
                refused.record(env, control);
                recover(isThorough);
                control.notePeer(false);
                if (alone.check(control, nowNs)) {
                    report("another site has caught up, so in-sync and acks=all wait for it again");
                }
                retention.apply(directory, control, env.epochClock().time(), TimeUnit.NANOSECONDS.toMillis(nowNs), log);
                sites = peers.list();
                endSegment();
            }
        } catch (final IOException e) {
            report(e);
        }
    }

    /** The fillers take about as long as a segment of frames, so the other streams must not wait for them. */
    private void endSegment() throws IOException {
        for (String event = events.poll(); event != null; event = events.poll()) {
            report(event);
        }
        final byte[] request = earlyEnd.pollWithoutWriter();
        if (request != null) {
            filler.execute(() -> {
                try {
                    if (earlyEnd.run(request, env.newKernels())) {
                        events.add(
                                "ended the last segment early, so that the retention can delete its expired messages");
                    }
                } catch (final IOException | UncheckedIOException e) {
                    events.add("the last segment was not ended early: " + FileErrors.describe(directory, e));
                }
            });
        }
    }

    /** Returns false, and sets the {@link #loss}, if the control file was deleted or replaced. */
    public boolean isInPlace() throws IOException {
        try {
            control.requireInPlace();
        } catch (final StoreException e) {
            loss = e;
            signers.remove(signer);
            sites = List.of();
        }
        return loss == null;
    }

    /** Returns how often the journal was rewound. After a rewind, it drops the state about the former frames. */
    long generation() {
        if (control.generation() != generation) {
            generation = control.generation();

            timedEnd = 0;
            signers.remove(signer);
            signer = signers.add(directory, control, log);
        }
        return generation;
    }

    /** Makes the frames of a killed writer durable, and repairs the control file. A writer does the latter itself. */
    private void recover(final boolean isThorough) throws IOException {
        final long written = control.written();
        final boolean isStuck = written == checkedWritten && written != control.durable();
        checkedWritten = written;
        if (isThorough) {
            control.checkHints();
        }
        if (isThorough || isStuck) {
            FrameJournal.recover(directory, env.kernels(), env.epochClock());
        }
    }

    /** Returns the number after the durable messages; -1 in a byte stream. */
    public long messageCount() throws IOException {
        final long durable = control.durable();
        if (control.content() == StreamContent.MESSAGES
                && (durable != countedEnd || control.generation() != countedGeneration)) {
            try (MessageSearch search = new MessageSearch(directory, control, env.kernels())) {
                messageCount = search.endBefore(durable).number();
            }
            countedEnd = durable;
            countedGeneration = control.generation();
        }
        return messageCount;
    }

    /** Returns the number of the first message that is kept and intact; -1 in a byte stream, or without such a message. */
    long firstNumber() throws IOException {
        if (control.content() != StreamContent.MESSAGES) {
            return PeerStatus.UNKNOWN;
        }
        try (MessageSearch search = new MessageSearch(directory, control, env.kernels())) {
            final MessageSearch.Frame first = search.frameFrom(0);
            return first == null ? PeerStatus.UNKNOWN : first.firstNumber();
        }
    }

    /** Describes the journal to other sites. Returns null while its state may not be durable. */
    public Report.Journal describe() throws IOException {
        final SiteState state = control.state();
        final JournalControl.Position end = Objects.requireNonNullElseGet(
                control.durablePosition(), () -> new JournalControl.Position(control.durable(), SegmentHeader.NO_HEAD));
        return state.isSettled || state.commit == 0
                ? new Report.Journal(
                        control.state().streamId(),
                        state.lineage,
                        state.role().isCopy(),
                        state.role().fence() != null,
                        end.sequence(),
                        messageCount(),
                        state.role().grant(),
                        control.first(),
                        end.chainHead(),
                        peers.own.facts())
                : null;
    }

    /** Returns whether another site is known to have other frames before its end. A longer journal cannot be compared. */
    public boolean differsFrom(final Report.Journal other) throws IOException {
        final JournalControl.Position end = control.durablePosition();
        if (end == null || other.durable() > end.sequence() || other.chainHead().equals(SegmentHeader.NO_HEAD)) {
            return false;
        }
        try (JournalReader reader = newReader()) {
            final Digest own = other.durable() == end.sequence() ? end.chainHead() : reader.chainHead(other.durable());
            return own != null && !own.equals(other.chainHead());
        }
    }

    /**
     * Lets this original fetch the further frames that a copy of its epoch has reported. If the copy vouches for only some of them, its request
     * for a lane brings their chain head.
     */
    public void adopt(final Peer copy, final Report.Journal journal) throws IOException {
        final long end = Math.min(journal.durable(), copy.vouchedEnd(journal.site()));
        if (end > control.expectedEnd() && !journal.chainHead().equals(SegmentHeader.NO_HEAD)) {
            copy.alert(Alert.ROLLED_BACK);
            if (end == journal.durable()) {
                expectFrames(new ChainPosition(end, journal.chainHead()), journal.messageCount() >= 0);
            }
        }
    }

    /** Notes that this original has had frames that it has lost. The writer stops until they are back. */
    void expectFrames(final ChainPosition end, final boolean hasMessages) throws IOException {

        final long known = control.expectedEnd();
        control.update(state -> {
            state.hasEndOfPeer |= end.sequence() > Math.max(state.end.sequence(), known);
            state.end = end.sequence() > state.end.sequence() ? end : state.end;
            if (hasMessages && !control.isContentDecided() && state.format.content == StreamContent.BYTES) {
                state.format = SegmentFormat.PACKED_MESSAGES;
            }
        });
        FrameJournal.recover(directory, env.kernels(), env.epochClock());
    }

    /** Returns up to 16 intact sealed frames after a position, or none if the journal does not continue it. */
    byte[] frames(final JournalControl.Position start) throws IOException {
        final long next = start.sequence();
        final ByteArrayOutputStream frames = new ByteArrayOutputStream();
        final byte[] frame = new byte[SealedFrameLayout.LENGTH];
        try (JournalReader reader = newReader()) {
            if (next >= control.first()
                    && next < control.durable()
                    && start.chainHead().equals(reader.chainHead(next))) {
                final long end = Math.min(control.durable(), next + JournalReader.BATCH_LIMIT);
                for (long sequence = next; sequence < end && reader.readIntact(sequence); sequence++) {
                    OffHeap.get(reader.address(), frame, 0, frame.length);
                    frames.writeBytes(frame);
                }
            }
        }
        return frames.toByteArray();
    }

    void add(final Feed feed) {
        feeds = ArrayUtil.add(feeds, feed);
        onFollowed.run();
    }

    void remove(final Feed feed) {
        feeds = ArrayUtil.remove(feeds, feed);
    }

    /** Counts the commits that a report has completed. A writer that requires no site is measured as one that requires one. */
    void timeCommits() {
        final SiteState state = control.state();
        final long end = control.replicated(Math.max(1, state.requiredSites));
        if (!state.role().isCopy() && end > timedEnd) {
            control.timeCommits(
                    Math.max(timedEnd, state.epoch().sequence()),
                    end,
                    env.epochClock().time());
            timedEnd = end;
        }
    }

    /** Sets the action for each sink that begins to get frames. */
    public void onFollowed(final Runnable action) {
        onFollowed = action;
    }

    /** Returns whether a sink gets the frames. Any thread. */
    public boolean isFollowed() {
        return feeds.length > 0;
    }

    /** Sends the new frames to all sinks, as a step for {@link Turns#standIn}. */
    public boolean sendNow() {
        boolean isDone = true;
        for (final Feed feed : feeds) {
            isDone &= loss == null && feed.sendNow();
        }
        return isDone;
    }

    void requireInPlace() {
        if (loss != null) {
            throw new SessionException(loss.getMessage());
        }
    }

    /** Returns whether a peer of the journal is a connected sink. At a relay, the peers include its own source. */
    public boolean streamsTo(final PeerStatus peer) {
        return peer.isStreaming() && peers.isFollower(peer.name());
    }

    public List<Peer> sites() {
        return sites;
    }

    public StoreException loss() {
        return loss;
    }

    HeadSigner signer() {
        return signer;
    }

    JournalReader newReader() {
        return new JournalReader(directory, control, env.kernels());
    }

    /** Finds out whether a frame that a sink has rejected is damaged here, so that another sink can replace it. */
    void checkRejected(final long from) {
        try (JournalCheck check = new JournalCheck(directory, control, env.kernels())) {
            final long damaged = check.nextDamaged(control.header().segmentOf(from));
            if (damaged != JournalControl.NOT_DAMAGED) {
                control.damagedAgain(damaged);
            }
        } catch (final IOException e) {
            report(e);
        }
    }

    public void report(final IOException error) {
        reportLasting(FileErrors.describe(directory, error));
    }

    /** Logs a problem that each attempt has, once a minute. */
    void reportLasting(final String problem) {
        final long nowNs = env.clock().nanoTime();
        loggedNs.values().removeIf(timeNs -> nowNs - timeNs >= REPEAT_NS);
        if (loggedNs.putIfAbsent(problem, nowNs) == null) {
            report(problem);
        }
    }

    public void report(final String event) {
        log.accept(event);
    }

    @Override
    public void close() {
        signers.remove(signer);
        if (loss == null) {
            loss = new StoreException(directory, "is no longer served");
        }
        control.close();
    }
}
