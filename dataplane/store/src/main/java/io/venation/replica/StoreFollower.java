package io.venation.replica;

import io.venation.graph.internal.DigestSet;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.internal.CallGate;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.replica.internal.FrameFetch;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.store.FollowedStore;
import io.venation.store.FrameSourceException;
import io.venation.store.LocalStore;
import io.venation.store.LogHandler;
import io.venation.store.LogLimit;
import io.venation.store.LogPosition;
import io.venation.store.StoreLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.agrona.concurrent.NanoClock;

/**
 * Keeps a store, the <i>target</i>, up to date with another store, the <i>source</i>, by following the source's log. By
 * default, the target keeps the roots that the source unpins. A <i>mirror</i> unpins them too ({@link FollowOptions}).
 *
 * <pre>
 *   a snapshot   ─► its frames   ─► its sequence ──┐
 *   or all roots ─► their frames ─► the log's end ─┼─► the log from there ─► put: verify and store the frame
 *   or the position saved in the target ───────────┘           │             pin: fetch missing frames, then pin
 *                        ▲                                     │             unpin: only if the target is a mirror
 *                        └── new or damaged journal ◄──────────┴─► force the target ─► save the position
 * </pre>
 *
 * <p>The log contains a frame's put before the pins that need it. Most frames of a root are therefore stored when its
 * pin arrives, and {@link ReplicaFetch} fetches the rest. The follower ignores frames that the source has swept
 * meanwhile, and roots that it has unpinned.
 *
 * <p>All changes are idempotent, so the saved position may lag behind. It is written only after all changes before it
 * were forced.
 *
 * <p>The target's thread drives this class. The source has its own writer elsewhere. If the source or the target
 * throws, the caller gets the exception and must discard this object. A new follower continues from the saved position.
 */
public final class StoreFollower implements AutoCloseable {
    private static final int POLL_COUNT = 4_096;
    /**
     * Maximum number of incomplete roots, against a source that lists any number of roots without having their frames.
     */
    private static final int INCOMPLETE_ROOTS_LIMIT = 1 << 16;

    private final LocalStore target;
    private final FollowedStore source;
    private final FollowOptions options;
    private final NanoClock clock;
    private final FollowListener listener;
    private final FrameFetch puts;
    private final ReplicaFetch roots;
    private final LogHandler handler = new Changes();
    private final CallGate gate = new CallGate(this::release);
    private final Arena arena = Arena.ofAuto();
    private final long digest = arena.allocate(DigestSet.DIGEST_LENGTH, 64).address();
    /** Reports about the last fetch of a root. They are passed on only if the root is still pinned in the source. */
    private final List<Runnable> faults = new ArrayList<>();
    /**
     * Complete roots, to be pinned after the next force. The value is the log position before the root's pin, or null
     * if it is unknown.
     */
    private final Map<Digest, LogPosition> complete = new LinkedHashMap<>();
    /** Incomplete roots, with the same values. */
    private final Map<Digest, LogPosition> incompleteRoots = new LinkedHashMap<>();

    private StoreLog log;
    private LogPosition remembered;
    private long rememberedNs;
    private FetchResult rootFrames = new FetchResult(0, 0, 0, 0, 0);
    private long pinCount;
    private long unpinCount;
    private long restartCount;

    /**
     * Creates a follower that continues from the saved position. If there is none, it copies all current roots first.
     *
     * @param target          receives frames and roots, and saves the position.
     * @param source          the store to follow. A reader can use {@code VerifyPolicy.NEVER}, because the follower
     *                        verifies all frames.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of both stores' suites.
     * @param options         how to follow.
     * @param clock           the current time.
     * @param listener        receives reports.
     * @return a follower. Call {@link #doWork} regularly.
     * @throws IOException if the source's journal or the saved position cannot be read.
     */
    public static StoreFollower resume(
            final LocalStore target,
            final FollowedStore source,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final FollowOptions options,
            final NanoClock clock,
            final FollowListener listener)
            throws IOException {
        final StoreFollower follower =
                new StoreFollower(target, source, kernels, digestAlgorithm, options, clock, listener);
        follower.begin(remembered(target, source).orElse(null), null);
        return follower;
    }

    /**
     * Creates a follower that copies a root first. It then continues from the saved position. If there is none, it starts
     * at {@code sequence}. A snapshot contains its root and this sequence.
     *
     * @param root            digest of a root of the source.
     * @param sequence        of the source's log. If the root's pin does not follow, the follower copies all current roots.
     * @param target          receives frames and roots, and saves the position.
     * @param source          the store to follow. A reader can use {@code VerifyPolicy.NEVER}, because the follower
     *                        verifies all frames.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of both stores' suites.
     * @param options         how to follow.
     * @param clock           the current time.
     * @param listener        receives reports.
     * @return a follower. Call {@link #doWork} regularly.
     * @throws IOException if the source's journal or the saved position cannot be read.
     */
    public static StoreFollower from(
            final Digest root,
            final long sequence,
            final LocalStore target,
            final FollowedStore source,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final FollowOptions options,
            final NanoClock clock,
            final FollowListener listener)
            throws IOException {
        final StoreFollower follower =
                new StoreFollower(target, source, kernels, digestAlgorithm, options, clock, listener);
        final Optional<LogPosition> saved = remembered(target, source);
        follower.begin(saved.isPresent() ? saved.get() : positionBefore(source, root, sequence), root);
        return follower;
    }

    /**
     * Returns the position of a sequence, or null if the log has no later pin of the root. A copied snapshot has the sequence of another
     * store.
     */
    private static LogPosition positionBefore(final FollowedStore source, final Digest root, final long sequence)
            throws IOException {
        final LogPosition position = source.logPosition(sequence);
        final Set<Digest> pinned = new HashSet<>();
        final LogHandler pins = new LogHandler() {
            @Override
            public void onPin(final long pinSequence, final long digest) {
                pinned.add(Digest.read(digest));
            }
        };
        try (StoreLog log = source.log(position, LogLimit.PUBLISHED)) {
            int count;
            do {
                pinned.clear();
                count = log.poll(pins, POLL_COUNT);
            } while (count > 0 && !pinned.contains(root));
            return count == 0 ? null : position; // if the log does not continue there, the follower reports that
        }
    }

    /** Returns the saved position. Ignores it if the target may have lost roots that it had copied before. */
    private static Optional<LogPosition> remembered(final LocalStore target, final FollowedStore source) {
        return target.mayLackRoots() ? Optional.empty() : target.followed(source.storeId());
    }

    private StoreFollower(
            final LocalStore target,
            final FollowedStore source,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final FollowOptions options,
            final NanoClock clock,
            final FollowListener listener) {
        this.target = Objects.requireNonNull(target, "target");
        this.source = Objects.requireNonNull(source, "source");
        this.options = Objects.requireNonNull(options, "options");
        this.clock = Objects.requireNonNull(clock, "clock");
        this.listener = Objects.requireNonNull(listener, "listener");
        puts = new FrameFetch(target, kernels, digestAlgorithm, List.of(source), new PutFaults());
        roots = new ReplicaFetch(target, kernels, digestAlgorithm, List.of(source), new RootFaults());
        rememberedNs = clock.nanoTime();
    }

    private void begin(final LogPosition from, final Digest root) throws IOException {
        try {
            if (from == null) {
                takeRoots();
            } else {
                log = source.log(from, options.limit());
            }
            if (root != null) {
                fetch(root, null);
            }
            save();
        } catch (final Throwable e) {
            close();
            throw e;
        }
    }

    /**
     * Applies the next changes of the log.
     *
     * @return the number of changes, 0 if the target has all changes that the log currently shows.
     * @throws UncheckedIOException if a file cannot be read or written.
     * @throws FrameSourceException if more than 65,536 roots are incomplete.
     * @throws IllegalStateException if the follower or one of its stores is closed.
     */
    public int doWork() {
        try (CallGate.Pass _ = gate.pass("the follower")) {
            source.refresh();
            int work = log.poll(handler, POLL_COUNT);
            if (work < 0) {
                restart(work);
                work = 1;
            }
            settle();
            final long elapsedNs = clock.nanoTime() - rememberedNs;
            if (elapsedNs >= options.rememberIntervalNs() || elapsedNs < 0) {
                retry();
                save();
            }
            Reference.reachabilityFence(this);
            return work;
        }
    }

    private void restart(final int outcome) {
        listener.onRestarted(
                outcome == StoreLog.DAMAGED
                        ? "record " + log.position().sequence() + " of the journal is damaged"
                        : "the journal does not continue at " + log.position().sequence()
                                + ", because it was rebuilt or has lost its end");
        restartCount++;
        try {
            takeRoots();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        save();
    }

    /** Copies all current roots, and follows the log from there. */
    private void takeRoots() throws IOException {
        closeLog();
        log = source.log(options.limit());
        complete.clear();
        incompleteRoots.clear();
        final Set<Digest> wanted = new HashSet<>(log.roots().keySet());
        List.copyOf(log.roots().keySet()).forEach(root -> fetch(root, null));
        if (options.isMirror() && !source.mayLackRoots()) {
            wanted.addAll(source.roots().keySet());
            target.roots().keySet().stream()
                    .filter(root -> !wanted.contains(root))
                    .forEach(this::unpin);
        }
    }

    /**
     * Fetches the frames reachable from a root. {@code before} is the log position before the root's pin, or null if it
     * is unknown.
     */
    private void fetch(final Digest root, final LogPosition before) {
        final FetchResult result = roots.follow(root, null);
        final boolean isIncomplete = !result.isComplete() && log.isRoot(root);
        if (isIncomplete) {
            incompleteRoots.putIfAbsent(root, before);
            if (incompleteRoots.size() > INCOMPLETE_ROOTS_LIMIT) {
                throw new FrameSourceException("more than " + INCOMPLETE_ROOTS_LIMIT
                        + " roots are not complete, because the source lacks their frames");
            }
            faults.forEach(Runnable::run);
            listener.onIncomplete(root);
        } else if (result.isComplete()) {
            incompleteRoots.remove(root);
            complete.put(root, before);
        }
        faults.clear();
        rootFrames = rootFrames.plus(
                isIncomplete ? result : new FetchResult(result.fetched(), result.shared(), result.rejected(), 0, 0));
    }

    /** Fetches incomplete roots again, and drops those that the source has unpinned. */
    private void retry() {
        for (final Digest root : List.copyOf(incompleteRoots.keySet())) {
            if (!log.isRoot(root)) {
                incompleteRoots.remove(root);
            } else if (roots.follow(root, null).isComplete()) {
                complete.put(root, incompleteRoots.remove(root));
            }
            faults.clear();
        }
    }

    /**
     * Completes the changes so far: stores the requested frames, forces the target, and then pins the complete roots.
     */
    private void settle() {
        puts.fetch(FrameFetch.NOTHING);
        if (complete.isEmpty()) {
            return;
        }
        if (target.durablePosition() < target.position()) {
            target.force();
        }
        complete.forEach((root, before) -> {
            root.write(digest);
            if (target.isPinned(digest)) {
                return;
            }
            if (target.pin(digest)) {
                pinCount++;
            } else {
                incompleteRoots.put(root, before); // the frame was quarantined since
            }
        });
        complete.clear();
    }

    private void unpin(final Digest root) {
        root.write(digest);
        while (target.unpin(digest)) {
            unpinCount++;
        }
    }

    /**
     * Saves the position, so that the next follower continues there. Forces the target first. {@link #doWork} does this
     * regularly. Call it also before you close this object; afterwards it does nothing.
     */
    public void remember() {
        if (gate.enter()) {
            try {
                save();
            } finally {
                gate.leave();
            }
        }
    }

    private void save() {
        settle();
        rememberedNs = clock.nanoTime();
        if (incompleteRoots.containsValue(null)) {
            return; // no saved position leads to this root again, only the current roots or the snapshot do
        }
        final LogPosition reached = incompleteRoots.values().stream()
                .min(Comparator.comparingLong(LogPosition::sequence))
                .orElseGet(log::position);
        if (!reached.equals(remembered)) {
            target.remember(reached);
            remembered = reached;
        }
        Reference.reachabilityFence(this);
    }

    /**
     * Returns the counts so far.
     *
     * @return immutable values.
     */
    public FollowResult result() {
        final FetchResult ofPuts = puts.result();
        return new FollowResult(
                rootFrames.plus(new FetchResult(ofPuts.fetched(), ofPuts.shared(), ofPuts.rejected(), 0, 0)),
                pinCount,
                unpinCount,
                restartCount,
                incompleteRoots.size(),
                log.position().sequence(),
                log.end());
    }

    /** Closes the log. The next follower repeats the changes since the last saved position. */
    @Override
    public void close() {
        gate.close();
    }

    private void release() {
        puts.free();
        roots.free();
        closeLog();
    }

    private void closeLog() {
        if (log != null) {
            log.close();
        }
    }

    private final class Changes implements LogHandler {
        @Override
        public void onPut(final long sequence, final long putDigest, final long receipt) {
            if (!puts.addIfMissing(putDigest)) {
                puts.share();
            }
        }

        @Override
        public void onPin(final long sequence, final long pinnedDigest) {
            final Digest root = Digest.read(pinnedDigest);
            puts.fetch(FrameFetch.NOTHING);
            if (log.isRoot(root)) {
                fetch(root, log.position());
            }
        }

        @Override
        public void onUnpin(final long sequence, final long pinnedDigest) {
            final Digest root = Digest.read(pinnedDigest);
            if (options.isMirror() && !log.isRoot(root)) {
                complete.remove(root);
                unpin(root);
            }
        }
    }

    /** Ignores missing frames of puts. The source has swept them, or the fetch of a root reports them. */
    private final class PutFaults implements FetchListener {
        @Override
        public void onRejected(final Digest frame, final int index) {
            listener.onRejected(frame, index);
        }

        @Override
        public void onProgress(final long bytes) {
            listener.onProgress(bytes);
        }
    }

    private final class RootFaults implements FetchListener {
        @Override
        public void onRejected(final Digest frame, final int index) {
            faults.add(() -> listener.onRejected(frame, index));
        }

        @Override
        public void onMissing(final Digest frame) {
            faults.add(() -> listener.onMissing(frame));
        }

        @Override
        public void onMalformed(final Digest frame, final FrameFault fault) {
            faults.add(() -> listener.onMalformed(frame, fault));
        }
    }
}
