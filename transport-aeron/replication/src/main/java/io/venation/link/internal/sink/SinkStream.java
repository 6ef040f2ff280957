package io.venation.link.internal.sink;

import io.venation.frame.internal.PrintableText;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.JournalChain;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.RecordedGaps;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.Environment;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.Worker;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.peer.Peers;
import io.venation.link.internal.proof.HeadSigner;
import io.venation.link.internal.wire.FollowReply;
import io.venation.link.internal.wire.Provenance;
import io.venation.link.internal.wire.RefusedDatagrams;
import io.venation.link.internal.wire.SiteFacts;
import io.venation.receipt.Digest;
import io.venation.seal.FrameVerifier;
import io.venation.session.SessionException;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.agrona.CloseHelper;

/** One journal of a {@link Sink}, with the state that outlasts a connection. One thread: that of the sink. */
public final class SinkStream implements AutoCloseable {
    /**
     * Names a stream to copy.
     *
     * @param stream       its name at the source. A sink with one stream may leave it empty. It then copies the stream that its directory
     *                     has already, or else the only one that it may read.
     * @param rewinds      if the source has taken the stream over and lacks frames of this journal, save these frames as the journal
     *                     {@code tail-N} in the directory, and continue from the last common frame. The sink does this at most once.
     * @param name         identifies this site at the source.
     * @param restarts     if the source no longer has the next frames, move the present ones to the journal {@code before-N} in the
     *                     directory, and begin at the first that the source has.
     * @param deduplicates if a frame repeats an earlier one, the source sends only its receipt.
     */
    public record Options(
            String stream,
            boolean rewinds,
            Path directory,
            String name,
            boolean restarts,
            boolean deduplicates,
            Retention retention,
            Consumer<String> log) {}

    /** Name of the stream at the source; empty if the source chooses. */
    final String name;

    final Options options;
    final Path directory;
    final Retry retry = new Retry(this::report);

    private final Environment env;
    private final Disks disks;
    private final String logPrefix;
    private final RefusedDatagrams refused = new RefusedDatagrams();
    /** The events of the maintenance. Only the thread of the sink may log. */
    private final Queue<String> events = new ConcurrentLinkedQueue<>();

    /** Null before the first connection of a new copy. */
    private FrameJournal journal;

    // null without a journal
    private Peers peers;
    private Disk disk;
    private Worker forcer;
    private Pipeline pipeline;
    private Force force;

    /** Null without a journal, and if the sessions use no keys. */
    private HeadSigner signer;

    private boolean deduplicates;
    private boolean mayRewind;
    private boolean requiresDirectory;
    private boolean hasArbiter;

    /** Decides whether the journal may enter the epoch of a source. */
    private Predicate<FollowReply> admits = _ -> true;

    /** Whether the journal stays the original, and only fetches frames that it has lost. */
    private boolean heals;

    /** Not null if the journal must be opened again. */
    private volatile StoreException damage;

    /** The lane that follows the source, or null. */
    SinkLane lane;

    /** Whether the journal has frames that the source's later epoch lacks. */
    boolean needsRewind;

    /** The frame with which the source can continue, if it lacks the next one. Otherwise -1. */
    long keptFrom = -1;

    /** Decides whether a gap may begin at a frame. */
    private LongPredicate allowsGap;

    /** The id that the directory gets with its journal. */
    private final UUID newId = UUID.randomUUID();
    /** Null unless a new connection would fail for the same reason. */
    private volatile Exception finalFailure;

    SinkStream(final Environment env, final Options options, final Disks disks, final boolean isAlone) {
        this.env = env;
        this.disks = disks;
        name = options.stream();
        this.options = options;
        allowsGap = _ -> options.restarts() || hasLostAllFrames(journal.control());
        directory = options.directory();
        deduplicates = options.deduplicates();
        mayRewind = options.rewinds();
        logPrefix = isAlone ? "" : PrintableText.of(name) + ": ";
    }

    /** Opens the journal if it exists, and is not open yet. Waits until the workers have appended their frames. */
    void open() throws IOException {
        if (pipeline != null) {
            pipeline.reset();
        }
        if (damage != null) {
            close();
            journal = null;
            damage = null;
        }
        if (journal == null && JournalDirectory.hasJournal(directory)) {
            use(FrameJournal.open(directory, env.newKernels(), env.epochClock(), true));
        }
    }

    void create(final SegmentHeader header, final Lineage ofSource) throws IOException {
        if (requiresDirectory && !Files.isDirectory(directory)) {
            throw new StoreException(directory, "was deleted");
        }
        final SiteState state = new SiteState(header, true);
        if (ofSource.drill() != null) { // a drill is another stream from its first write on
            state.lineage = new Lineage(state.lineage.epochs(), ofSource.drill());
            state.enter(ofSource, false, null);
        }
        state.members = hasArbiter ? Members.NONE : null;
        use(FrameJournal.create(directory, state, env.newKernels(), env.epochClock()));
        peers.own.establish(() -> newId);
    }

    void use(final FrameJournal opened) {
        journal = opened;
        peers = new Peers(env, directory, name, journal.control(), this::report);
        disk = disks.join(directory);
        final Disk.Crew crew = disk.nextCrew();
        forcer = crew.forcer();
        pipeline = new Pipeline(env, directory, journal, disk, crew);
        force = new Force(journal, forcer, env.turns(), () -> lane != null && lane.reportNow());
        signer = disk.signers.add(directory, journal.control(), this::report);
    }

    /** Takes frames that are {@link SealedFrameLayout#STRIDE} apart, and not verified yet. Returns false if they must wait. */
    boolean offer(final FrameVerifier verifier, final long address, final int count, final boolean mayDefer) {
        pipeline.requireNoFailure();
        final boolean prefersWorkers = mayDefer && (count >= env.handOverCount() || disks.areSeveral());
        // A change of the role stays in this thread, and so does the check of frames that replace lost ones.
        if (!pipeline.isEmpty()
                || (prefersWorkers && !heals && journal.control().isCopy() && missingCount() <= 0)) {
            return pipeline.handOver(address, count);
        }
        final long first = journal.next();
        final int goodCount = pipeline.verify(verifier, address, count);
        if (goodCount > 0) {
            append(address, goodCount);
        }
        Pipeline.requireGood(verifier, first, count, goodCount);
        return true;
    }

    /** Appends verified frames in this thread. */
    void append(final long address, final int count) {
        requireLostFrames(address, count);
        if (!heals) {
            journal.becomeCopy();
        }
        pipeline.append(address, count);
    }

    /** Takes the gaps of the source. An original keeps its own, and adds those among the frames that it has lost. */
    void adopt(final RecordedGaps ofSource) throws IOException {
        RecordedGaps gaps =
                journal.control().isCopy() ? ofSource : journal.control().state().gaps;
        for (final RecordedGaps.Gap gap : ofSource.gaps()) {
            if (gap.end() > journal.next() && !gaps.gaps().contains(gap)) {
                gaps = gaps.with(gap, journal.control().first());
            }
        }
        if (gaps.gaps().size() <= RecordedGaps.LIMIT) {
            journal.adopt(gaps);
        }
    }

    private long missingCount() {
        return journal.control().state().end.sequence() - journal.next();
    }

    /** A clone of the original has the same epoch, but other frames. Only the chain head at the recorded end shows that. */
    private void requireLostFrames(final long address, final int count) {
        final long missing = missingCount();
        if (missing > 0 && missing <= count) {
            final ChainPosition end = journal.control().state().end;
            final JournalChain chain = new JournalChain(env.kernels(), journal.control()::state);
            chain.reset(journal.next(), journal.chainHead());
            chain.append(address + SealedFrameLayout.RECEIPT_OFFSET, SealedFrameLayout.STRIDE, (int) missing);
            if (!chain.head().equals(end.chainHead())) {
                throw giveUp(directory + " has lost frames before frame " + end.sequence()
                        + ", and its peer has others in their place. To copy that peer, choose a new directory");
            }
        }
    }

    Peers peers() {
        return peers;
    }

    /** Describes the directory for a request. */
    SiteFacts facts() throws IOException {
        if (journal == null) {
            return new SiteFacts(newId, List.of(), 0, Provenance.ALL);
        }
        peers.own.establish(UUID::randomUUID);
        return peers.own.facts();
    }

    /** Returns the source. Its permissions belong to its name for the stream. */
    Peer source(final String site, final String streamName) {
        if (name.isEmpty()) {
            peers = new Peers(env, directory, streamName, journal.control(), this::report);
        }
        return peers.named(site);
    }

    /** Allows a gap that begins at a frame, or none with -1. */
    public void allowGapAt(final long sequence) {
        allowsGap = next -> next == sequence;
    }

    /** Returns whether the source may skip frames. */
    boolean restarts() {
        return journal != null && allowsGap.test(journal.next());
    }

    /** Such a copy continues as a new one does, also without {@code --restart}. */
    public static boolean hasLostAllFrames(final JournalControl control) {
        return control.isCopy() && control.written() == control.first() && control.written() < control.expectedEnd();
    }

    public long keptFrom() {
        return keptFrom;
    }

    /** Returns null unless the last append has failed. */
    public DiskFault diskFault() {
        return pipeline == null ? null : pipeline.diskFault();
    }

    Pipeline pipeline() {
        return pipeline;
    }

    /** Returns whether its disk hangs, and would hold up the streams on other disks. */
    boolean isAvoided() {
        return disk != null && disks.avoids(disk);
    }

    /** Returns whether a new lane would not wait for the workers. */
    boolean isAtRest() {
        return !isAvoided() && (pipeline == null || pipeline.isEmpty());
    }

    /** See {@link Force#request}. */
    void requestForce() throws IOException {
        if (damage != null) {
            throw damage;
        }
        try {
            force.request(pipeline.writtenEnd());
        } catch (final StoreException e) {
            damage = e;
            throw e;
        }
    }

    /** Forces the journal in this thread. */
    void force() throws IOException {
        try {
            journal.force();
        } catch (final StoreException e) {
            damage = e;
            throw e;
        }
    }

    /** Lets a site choose the epochs that this journal enters. It can rewind for each of them. */
    public void admits(final Predicate<FollowReply> condition) {
        admits = condition;
    }

    boolean admits(final FollowReply reply) {
        return admits.test(reply);
    }

    /** Keeps the journal an original while it fetches its own frames. */
    public void heals(final boolean value) {
        heals = value;
    }

    /** Returns whether the source has been sent the position after all frames, or cannot be told. */
    public boolean isReported() {
        return lane == null || lane.isReported();
    }

    public boolean needsRewind() {
        return needsRewind;
    }

    @FunctionalInterface
    private interface Maintenance {
        void run(FrameJournal journal) throws IOException;
    }

    /** Checks the files of the journal, and repairs its control file. */
    void check() {
        if (journal != null && damage == null) {
            maintain(current -> {
                try {
                    current.check();
                } catch (final StoreException e) {
                    damage = e;
                }
            });
        }
    }

    /** Applies the retention. */
    void retain(final long nowNs) {
        final FrameJournal current = journal;
        if (current != null) {
            maintain(_ -> current.retain(options.retention(), TimeUnit.NANOSECONDS.toMillis(nowNs), events::add));
            if (finalFailure == null) {
                forcer.execute(() -> checkpoint(current));
            }
        }
    }

    /** Runs a task if the journal is still in its directory. Beside other disks a worker does that, because even a lookup can hang. */
    private void maintain(final Maintenance task) {
        final FrameJournal current = journal;
        final Runnable guarded = () -> {
            try {
                if (isInPlace(current)) {
                    task.run(current);
                }
            } catch (final IOException e) {
                events.add(FileErrors.describe(directory, e));
            }
        };
        if (disks.areSeveral()) {
            forcer.execute(guarded);
        } else {
            guarded.run();
        }
    }

    /** Logs what the maintenance has found. */
    void reportEvents() {
        for (String event = events.poll(); event != null; event = events.poll()) {
            report(event);
        }
    }

    /** Begins anew after frames that the source no longer has. Returns the directory of the former frames, or null without any. */
    Path restart(final long next, final Digest head) throws IOException {
        forcer.finish(); // it can be applying the retention
        peers.own.skipTo(next);
        disk.signers.remove(signer);
        try {
            return journal.restart(next, head);
        } finally {
            signer = disk.signers.add(directory, journal.control(), this::report);
        }
    }

    private static void checkpoint(final FrameJournal journal) {
        try {
            journal.checkpoint();
        } catch (final IOException _) {
            // the next force reports a disk that fails
        }
    }

    private boolean isInPlace(final FrameJournal current) throws IOException {
        try {
            current.control().requireInPlace();
            return true;
        } catch (final StoreException e) {
            finalFailure = e;
            return false;
        }
    }

    void recordRefusedDatagrams() {
        if (journal != null) {
            refused.record(env, journal.control());
        }
    }

    public boolean heals() {
        return heals;
    }

    boolean mayRewind() {
        return mayRewind;
    }

    /** Rewinds the journal into the epoch of its source, and returns the directory of its former tail. */
    Path rewind(final long fork, final Lineage lineage) throws IOException {
        useRewind();
        forcer.finish();
        disk.signers.remove(signer);
        final Path tail = journal.rewind(fork, lineage).tail(directory);

        signer = disk.signers.add(directory, journal.control(), this::report);
        return tail;
    }

    /** Notes that the operator's permission to rewind is used up. */
    void useRewind() {
        mayRewind = false;
    }

    /** Permits one more rewind, or none. */
    public void allowRewind(final boolean value) {
        mayRewind = value;
    }

    /** Lets the sink create a journal only in a directory that exists, because the operator can delete a stream. */
    public void requireDirectory() {
        requiresDirectory = true;
    }

    /** Lets a new journal show from its start that it awaits the arbiter's record, because a command can be watching it. */
    public void hasArbiter(final boolean value) {
        hasArbiter = value;
    }

    /** Ends the attempts to copy this stream. Returns the exception to throw. */
    SessionException giveUp(final String reason) {
        final SessionException failure = new SessionException(reason);
        finalFailure = failure;
        return failure;
    }

    /** Returns why the sink has given the stream up, or null. */
    public Exception finalFailure() {
        return finalFailure;
    }

    boolean deduplicates() {
        return deduplicates;
    }

    /** Notes that the source has named an original that this journal no longer has. */
    void stopDeduplication() {
        deduplicates = false;
    }

    public FrameJournal journal() {
        return journal;
    }

    HeadSigner signer() {
        return signer;
    }

    void report(final String event) {
        options.log().accept(logPrefix + event);
    }

    /** Ends all work on the journal, and returns it, or null. */
    FrameJournal release() {
        if (disk != null) {
            pipeline.reset();
            forcer.finish();
            disk.signers.remove(signer);
            disks.leave(disk);
            reportEvents();
            disk = null;
        }
        return journal;
    }

    /** Forces the journal to disk, and releases it for other processes. */
    @Override
    public void close() {
        CloseHelper.quietClose(release());
    }
}
