package io.venation.link.internal.proof;

import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.JournalChain;
import io.venation.journal.internal.JournalCheck;
import io.venation.journal.internal.SegmentHeader;
import io.venation.merkle.MerkleHasher;
import io.venation.merkle.TreeHead;
import io.venation.merkle.internal.CompactRange;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptIds;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeKey;
import io.venation.security.TrustedNode;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.LangUtil;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.NanoClock;

/**
 * Signs which frames this journal has on disk: at the end of each segment, and every second while frames arrive. It
 * compares the receipts with the head of the chain first, so it signs no damaged ones. It also stores what other nodes have signed.
 *
 * <p>One thread: that of the source or the sink. A worker computes and writes the signatures, because the frames
 * would otherwise wait for up to 10 ms in each second.
 */
public final class HeadSigner implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** After each turn, the thread has this many times its duration for the frames. A disk can be slow. */
    private static final int REST = 3;

    /** After this time, the signer tries again to sign damaged segments, which another site may have repaired. */
    private static final long RETURN_NS = TimeUnit.SECONDS.toNanos(10);

    /** The check of a signature takes about a millisecond of the link's thread. */
    private static final int CHECK_COUNT = 2;

    /** A relay has two signers. The other one can have found the damage first, and signed the segment again within this time. */
    private static final long RECENT_MS = 5_000;

    private static final long NO_SEGMENT = -1;

    private final KeyDirectory keys;
    private final FrameKernels kernels;
    private final NanoClock clock;
    private final Path directory;
    private final JournalControl control;
    private final Consumer<String> log;
    private final Executor worker;
    private final JournalReader reader;
    private final ReceiptIds receiptIds;
    private final JournalChain chain;
    private final MerkleHasher hasher;
    private final byte[] id = new byte[ReceiptLayout.DIGEST_LENGTH];

    /** Segments that this node has not signed completely, by their first sequences. The last one receives new frames. */
    private final TreeSet<Long> unsigned = new TreeSet<>();

    /** All segments before this sequence are signed completely, missing, or in {@link #unsigned}. */
    private long foundEnd;

    /** The signer works on this segment, or will work on the next one after it. */
    private long cursor = NO_SEGMENT;

    private long returnedNs;

    /** The statements about the segments before this sequence were checked after the scrub at {@link #scrubbedMs}. */
    private long checkedEnd = Long.MAX_VALUE;

    private long scrubbedMs;

    /** The last segment that the signer has reached. */
    private long latest;

    /** Segments that were signed after later ones. */
    private final LongArrayList late = new LongArrayList();

    /** Covers the frames of {@link #segment} before the next one. Null if the signer works on no segment. */
    private CompactRange tree;

    private SegmentHeader segment;
    /** Position up to which the tree must grow before the next signature; null if all durable frames are signed. */
    private JournalControl.Position goal;

    /** Signs the {@link #tree} at the {@link #goal}; null while the tree grows. */
    private Future<?> signature;

    /** For each node by its name, the task that checks and stores its last statement. */
    private final Map<String, Future<?>> storeTasks = new HashMap<>();

    private long checkedNs;
    private long restUntilNs;
    private int signedCount;
    private String failure = "";

    /** Work for the worker. */
    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    public HeadSigner(
            final KeyDirectory keys,
            final FrameKernels kernels,
            final NanoClock clock,
            final Path directory,
            final JournalControl control,
            final Consumer<String> log,
            final Executor worker) {
        this.worker = worker;
        this.keys = keys;
        this.kernels = kernels;
        this.clock = clock;
        this.directory = directory;
        this.control = control;
        this.log = log;
        reader = new JournalReader(directory, control, kernels);
        receiptIds = new ReceiptIds(kernels);
        chain = new JournalChain(kernels, control::state);
        hasher = new MerkleHasher(control.header().suite().digestAlgorithm());
        checkedNs = clock.nanoTime() - INTERVAL_NS;
        restUntilNs = checkedNs;
        returnedNs = checkedNs;
        scrubbedMs = control.get(Gauge.SCRUBBED_MS);
    }

    /** Returns whether a signature is in progress. */
    boolean isSigning() {
        return goal != null;
    }

    /** Returns whether that signature is the last one of its segment. */
    boolean completesSegment() {
        return goal.sequence() == segment.firstSequence() + segment.segmentFrames();
    }

    /** Returns whether {@link #doWork} can have work. */
    boolean isDue(final long nowNs) {
        return goal != null || nowNs - checkedNs >= INTERVAL_NS || !storeTasks.isEmpty();
    }

    /** Runs one turn. An error of the disk stops neither the stream nor the signatures of other segments. */
    public int doWork() {
        removeFinishedTasks();
        final long nowNs = clock.nanoTime();
        if (nowNs - restUntilNs < 0
                || goal == null && nowNs - checkedNs < INTERVAL_NS
                || signature != null && !signature.isDone()) {
            return 0;
        }
        try {
            if (goal == null) {
                checkedNs = nowNs;
                findGoal(nowNs);
            } else if (signature == null) {
                grow();
            } else {
                onSigned();
            }
        } catch (final IOException e) {
            report(e);
            goal = null;
            tree = null; // the turn after a second continues with the next segment
        } finally {
            final long endNs = clock.nanoTime();
            restUntilNs = endNs + REST * (endNs - nowNs);
        }
        return 1;
    }

    /** Returns whether {@link #keep} may be called for a node. Each node has at most one pending statement, so it cannot fill the worker's queue. */
    public boolean isReadyFor(final String node) {
        removeFinishedTasks();
        return !storeTasks.containsKey(node);
    }

    /**
     * Lets the worker check and store a statement of a trusted node. The signer must be {@linkplain #isReadyFor ready} for it.
     *
     * @param node  name of the node that has sent the statement.
     * @param bytes {@link SignedHead#LENGTH} bytes from that node.
     * @throws SessionException if the bytes are not a statement about durable frames of this journal.
     */
    public void keep(final String node, final byte[] bytes) {
        final SignedHead head = SignedHead.decode(bytes);
        final SegmentHeader header = control.header();
        if (head == null
                || !head.streamId().equals(control.state().streamId())
                || head.firstSequence() % header.segmentFrames() != 0
                || head.tree().size() > header.segmentFrames()
                || head.firstSequence() > control.durable() - head.tree().size()) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the signature does not fit the stream");
        }
        try {
            final TrustedNode peer = keys.trusted().find(node);
            final boolean hasSendersKey =
                    peer != null && peer.id().equals(head.node()); // false for a moment after a change of keys
            // Retention counts only segments, so it would not limit the files of statements about other ones.
            if (hasSendersKey && head.firstSequence() >= control.first() && reader.hasSegment(head.firstSequence())) {
                final boolean isComplete = head.tree().size() == header.segmentFrames();
                storeTasks.put(node, submit(() -> SignedHeads.keep(directory, head, isComplete)));
            }
        } catch (final IOException e) {
            report(e);
        }
    }

    /** Removes the tasks of {@link #keep} that are done, and reports their errors. */
    private void removeFinishedTasks() {
        if (storeTasks.isEmpty()) {
            return; // an iterator would allocate in each turn
        }
        for (final Iterator<Future<?>> tasks = storeTasks.values().iterator(); tasks.hasNext(); ) {
            final Future<?> task = tasks.next();
            if (task.isDone()) {
                tasks.remove();
                try {
                    requireSuccess(task);
                } catch (final IOException | RuntimeException e) {
                    report(e); // for example a full disk; the stream continues
                }
            }
        }
    }

    /** Reports that a signature was not read or written. Reports the same error once. */
    public void report(final Exception e) {
        final String reason = e instanceof IOException && e.getMessage() != null ? e.getMessage() : e.toString();
        if (!failure.equals(reason)) {
            failure = reason;
            log.accept(directory + ": a signature cannot be created, read or stored: " + failure);
        }
    }

    /** Chooses a segment if there is none, and the next frames of it to sign. */
    private void findGoal(final long nowNs) throws IOException {
        final JournalControl.Position durable = control.durablePosition();
        if (durable == null) {
            return;
        }
        findSegments(durable.sequence());
        checkStatements();
        if (nowNs - returnedNs >= RETURN_NS) {
            returnedNs = nowNs;
            if (tree == null || unsigned.first() < cursor) {
                leave();
                cursor = NO_SEGMENT;
            }
        }
        if (tree == null && !begin()) {
            return;
        }
        final long end = segment.firstSequence() + segment.segmentFrames();
        if (durable.sequence() > end) {
            final Digest head = chainHead(end);
            if (head == null) {
                leave();
            } else {
                goal = new JournalControl.Position(end, head);
            }
        } else if (durable.sequence() > segment.firstSequence() + tree.end()) {
            goal = durable;
        }
    }

    /** Adds new segments to the unsigned ones, and removes deleted ones. */
    private void findSegments(final long durable) throws IOException {
        final SegmentHeader header = control.header();
        final long first = header.segmentOf(control.first());
        unsigned.headSet(first).clear();
        if (tree != null && !unsigned.contains(segment.firstSequence())) {
            leave();
        }
        foundEnd = Math.max(foundEnd, first);
        while (foundEnd < durable) {
            if (reader.hasSegment(foundEnd)) {
                if (!isComplete(foundEnd)) {
                    unsigned.add(foundEnd);
                }
                foundEnd += header.segmentFrames();
            } else { // the segment is lost
                final long next = header.segmentOf(reader.nextKept(foundEnd));
                if (next == foundEnd) {
                    return;
                }
                foundEnd = next;
            }
        }
    }

    /** After each scrub, checks the statements about a few segments in each turn. A new signature makes the peers send theirs again. */
    private void checkStatements() throws IOException {
        if (control.get(Gauge.SCRUBBED_MS) != scrubbedMs && checkedEnd >= foundEnd) {
            scrubbedMs = control.get(Gauge.SCRUBBED_MS);
            checkedEnd = 0;
        }
        for (int i = 0; i < CHECK_COUNT && checkedEnd < foundEnd; i++) {
            final long first = Math.max(checkedEnd, control.header().segmentOf(control.first()));
            final long end = first + control.header().segmentFrames();
            checkedEnd = end < foundEnd ? end : Long.MAX_VALUE;
            if (reader.hasSegment(first) && !unsigned.contains(first)) {
                checkStatements(first);
            }
        }
    }

    private void checkStatements(final long first) throws IOException {
        final SignedHead own = SignedHeads.clean(directory, first, keys.key().id());
        if (own == null || own.tree().size() < control.header().segmentFrames()) {
            unsigned.add(first);
            returnedNs -= RETURN_NS;
            latest = Math.max(latest, foundEnd - control.header().segmentFrames());
        } else if (own.timeMs() >= scrubbedMs - RECENT_MS) {
            late.addLong(first);
            signedCount++;
        }
    }

    private boolean isComplete(final long firstSequence) {
        try {
            final SignedHead head =
                    SignedHeads.find(directory, firstSequence, keys.key().id());
            return head != null && head.tree().size() == control.header().segmentFrames();
        } catch (final IOException e) {
            return false;
        }
    }

    /** Returns the head that the writer has computed, because the receipts may be damaged. */
    private Digest chainHead(final long firstSequence) throws IOException {
        final SegmentHeader header = reader.segmentHeader(firstSequence);
        return header == null ? reader.chainHead(firstSequence) : header.chainHead();
    }

    /** Starts a tree for the next unsigned segment. Returns false if there is none. */
    private boolean begin() throws IOException {
        final Long first = unsigned.higher(cursor);
        if (first == null) {
            return false;
        }
        cursor = first;
        final Digest head = chainHead(first);
        if (head == null) {
            leave();
            return false;
        }
        segment = control.header().at(first, head);
        tree = new CompactRange(hasher);
        chain.reset(first, head);
        latest = Math.max(latest, first);
        return true;
    }

    /** Leaves the segment. The next turn continues with the next one. */
    private void leave() {
        goal = null;
        tree = null;
        checkedNs -= INTERVAL_NS;
    }

    /** Adds up to 64 frames to the tree, and signs it if these are the last ones. */
    private void grow() throws IOException {
        final int count = reader.readReceipts(chain.length(), goal.sequence());
        if (count == JournalReader.NOT_KEPT) {
            leave();
            return;
        }
        final long ids = receiptIds.compute(reader.receipts(), ReceiptLayout.LENGTH, count);
        chain.appendWithIds(reader.receipts(), ids, count);
        for (int i = 0; i < count; i++) {
            OffHeap.get(ids + (long) i * id.length, id, 0, id.length);
            tree.append(hasher.leaf(id));
        }
        if (chain.length() == goal.sequence()) {
            if (chain.head().equals(goal.chainHead())) {
                sign();
            } else {
                reportDamage();
                leave();
            }
        }
    }

    private void sign() throws IOException {
        final NodeKey key = keys.key();
        final boolean isComplete = tree.end() == segment.segmentFrames();
        // A drill can begin within a segment. Its frames must not be signed as those of the real stream.
        final SegmentHeader header = new SegmentHeader(
                control.state().streamId(),
                segment.suite(),
                segment.segmentFrames(),
                segment.firstSequence(),
                segment.chainHead());
        final TreeHead head = tree.head();
        signature = submit(() -> SignedHeads.write(
                directory, SignedHead.sign(header, head, System.currentTimeMillis(), key), isComplete));
    }

    private void onSigned() throws IOException {
        final Future<?> done = signature;
        signature = null;
        requireSuccess(done);
        signedCount++;
        failure = "";
        goal = null;
        if (tree.end() == segment.segmentFrames()) {
            if (segment.firstSequence() < latest) {
                late.addLong(segment.firstSequence());
            }
            unsigned.remove(segment.firstSequence());
            leave();
        }
    }

    /** Runs a task on the worker. When it is done, call {@link #requireSuccess}. */
    private Future<?> submit(final Task task) {
        final FutureTask<Void> future = new FutureTask<>(() -> {
            task.run();
            return null;
        });
        worker.execute(future);
        return future;
    }

    /** Throws the exception of a task that is done, if it has failed. */
    private static void requireSuccess(final Future<?> task) throws IOException {
        if (task.state() == Future.State.FAILED) {
            if (task.exceptionNow() instanceof final IOException e) {
                throw e;
            }
            LangUtil.rethrowUnchecked(task.exceptionNow());
        }
    }

    private void reportDamage() throws IOException {
        try (JournalCheck check = new JournalCheck(directory, control, kernels)) {
            final long damaged = check.findDamage(segment.firstSequence());
            if (damaged != JournalControl.NOT_DAMAGED) {
                control.damaged(damaged);
            }
        }
    }

    /** Returns the first sequence of the last segment that has a signature; 0 at the start. */
    long segment() {
        return latest;
    }

    /** Returns the first sequences of segments that were signed after later ones, in the order of the signatures. */
    public LongArrayList lateSegments() {
        return late;
    }

    /** Returns how many statements this object has signed. */
    public int signedCount() {
        return signedCount;
    }

    /** Closes the files, and reports the errors of finished tasks. */
    @Override
    public void close() {
        reader.close();
        removeFinishedTasks();
    }
}
