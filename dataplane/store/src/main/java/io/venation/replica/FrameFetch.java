package io.venation.replica;

import io.venation.frame.LatticeFrame;
import io.venation.frame.OffHeap;
import io.venation.graph.DigestSet;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.store.DigestVerifier;
import io.venation.store.FrameSource;
import io.venation.store.FrameSourceException;
import io.venation.store.RootedStore;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Fetches frames from several sources into a store. It requests up to {@link #WINDOW} frames at once, so that a remote
 * source costs few round trips. While these frames arrive, the source can already request the next window ({@link
 * #proceed}), so a long line stays busy. It verifies and stores the frames 16 at a time, which fills the lanes of the
 * kernels. It copies each frame before it hashes it, so a source cannot change a frame after its verification.
 *
 * <pre>
 *   add, add … ─► fetch: source 0 ─copy─► hash ─► correct? ─► store
 *                           │                        │ no
 *                           └─ missing ─► source 1, 2 …
 * </pre>
 *
 * <p>One thread, that of the store and the sources. Allocates some hundred bytes for each frame.
 */
final class FrameFetch {
    /** The maximum number of frames that can be requested together. */
    static final int WINDOW = FrameSource.FETCH_LIMIT;

    /** All indices are below this limit: one window is filled while the other one arrives. */
    static final int INDEX_LIMIT = 2 * WINDOW;

    static final int NOT_WANTED = -1;

    /** Frames that are verified and stored together. */
    private static final int RUN = 16;

    private static final int DIGEST_LENGTH = DigestSet.DIGEST_LENGTH;

    /** Receives each requested frame after it was verified and stored. It must not request or fetch frames. */
    @FunctionalInterface
    interface Arrival {
        /** Receives a frame. Its bytes are valid until the call returns. */
        void onStored(int index, long digest, long frame);
    }

    /** Ignores the frames. */
    static final Arrival NOTHING = (index, digest, frame) -> {};

    private final RootedStore target;
    private final DigestVerifier verifier;
    private final List<FrameSource> sources;
    private final FetchListener listener;
    private final FrameSource.Sink sink = this::onFrame;
    private final Arena arena = Arena.ofAuto();

    /** The requested digests. {@link #repeats} counts additional requests for the same frame. */
    private final long digests =
            arena.allocate((long) INDEX_LIMIT * DIGEST_LENGTH, 64).address();

    private final int[] repeats = new int[INDEX_LIMIT];
    /** Finds a request by its digest. Attackers choose these digests, but a map with comparable keys stays fast. */
    private final Map<Digest, Integer> requests = new HashMap<>();

    /** Index of the first request of the window that is being filled: 0 or {@link #WINDOW}. */
    private int first;

    private int count;
    /** Number of requests in the other window, whose frames have not arrived. */
    private int earlierCount;
    /** The source to which the other window was announced; negative if there is none. */
    private int earlierSource = -1;

    /** The requests to the current source, a part of all requests. */
    private final long askedDigests =
            arena.allocate((long) WINDOW * DIGEST_LENGTH, 64).address();

    private final int[] asked = new int[WINDOW];
    private int askedCount;
    private int source;
    private final BitSet failed = new BitSet();
    private final BitSet given = new BitSet(WINDOW);
    private final BitSet got = new BitSet(WINDOW);

    /** Frames that the current source has returned and that are not verified yet. */
    private final long frames =
            arena.allocate((long) RUN * LatticeFrame.LENGTH, 64).address();

    private final long givenDigests =
            arena.allocate((long) RUN * DIGEST_LENGTH, 64).address();
    private final int[] givenIndices = new int[RUN];
    private int givenCount;
    private Arrival arrival;

    private long fetched;
    private long shared;
    private long rejected;
    private long missing;
    private long malformed;

    FrameFetch(
            final RootedStore target,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final List<FrameSource> sources,
            final FetchListener listener) {
        this.target = Objects.requireNonNull(target, "target");
        verifier = new DigestVerifier(kernels, digestAlgorithm);
        this.sources = List.copyOf(sources);
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    /** Clears all requests and counters. */
    void reset() {
        forget();
        fetched = 0;
        shared = 0;
        rejected = 0;
        missing = 0;
        malformed = 0;
    }

    private void forget() {
        requests.clear();
        count = 0;
        earlierCount = 0;
        earlierSource = -1;
    }

    FetchResult result() {
        return new FetchResult(fetched, shared, rejected, missing, malformed);
    }

    boolean isFull() {
        return count == WINDOW;
    }

    /** Returns whether the frames of an earlier window have not arrived yet. */
    boolean isReceiving() {
        return earlierCount > 0;
    }

    /**
     * Requests one more frame. There must be room, and the frame must not be requested yet.
     *
     * @return the index of the request.
     */
    int add(final long digest) {
        final int index = first + count++;
        OffHeap.copy(digest, digest(index), DIGEST_LENGTH);
        repeats[index] = 0;
        requests.put(Digest.read(digest), index);
        return index;
    }

    /**
     * Requests a frame that needs no action on arrival. If the window is full, fetches its frames first.
     *
     * @return false if the target has the frame, or if it is requested already.
     */
    boolean addIfMissing(final long digest) {
        if (target.contains(digest) || indexOf(digest) != NOT_WANTED) {
            return false;
        }
        if (isFull()) {
            fetch(NOTHING);
        }
        add(digest);
        return true;
    }

    /** Returns the index of the request for a frame, or {@link #NOT_WANTED}. */
    int indexOf(final long digest) {
        return requests.getOrDefault(Digest.read(digest), NOT_WANTED);
    }

    /** Counts another request for a frame that is already requested. It counts as shared when the frame has arrived. */
    void repeat(final int index) {
        repeats[index]++;
    }

    int repeats(final int index) {
        return repeats[index];
    }

    private long digest(final int index) {
        return digests + (long) index * DIGEST_LENGTH;
    }

    /** Returns the index of a request in the window whose frames arrive, which is the other one. */
    private int arriving(final int offset) {
        return (first ^ WINDOW) + offset;
    }

    void share() {
        shared++;
    }

    void malform(final Digest digest, final FrameFault fault) {
        malformed++;
        listener.onMalformed(digest, fault);
    }

    /**
     * Fetches and stores all requested frames, and clears the requests.
     *
     * @return true if all frames have arrived.
     */
    boolean fetch(final Arrival taker) {
        final boolean isEarlierComplete = proceed(taker);
        return receive(taker) && isEarlierComplete;
    }

    /**
     * Announces the current window to its source, then fetches and stores the frames of the window before it. Afterwards
     * the current window is empty, and {@link #receive} fetches the announced one.
     *
     * @return true if all frames of the window before it have arrived.
     */
    boolean proceed(final Arrival taker) {
        final int announced = announce();
        final boolean isComplete = receive(taker);
        earlierCount = count;
        earlierSource = announced;
        first ^= WINDOW;
        count = 0;
        return isComplete;
    }

    /**
     * Announces the current window to the first working source. If the window before it was not announced there, the source
     * would get the fetches in another order, so nothing is announced.
     *
     * @return the source; negative if nothing was announced.
     */
    private int announce() {
        final int working = failed.nextClearBit(0);
        if (count == 0 || working >= sources.size() || earlierCount > 0 && earlierSource != working) {
            return -1;
        }
        sources.get(working).announce(digest(first), count);
        return working;
    }

    /**
     * Fetches and stores the frames of the window before the current one, if they have not arrived yet.
     *
     * @return true if all of them have arrived.
     */
    boolean receive(final Arrival taker) {
        arrival = taker;
        got.clear();
        final int wanted = earlierCount;
        boolean isDone = false;
        try {
            for (source = 0; source < sources.size() && got.cardinality() < wanted; source++) {
                if (!failed.get(source)) {
                    ask();
                }
            }
            for (int i = got.nextClearBit(0); i < wanted; i = got.nextClearBit(i + 1)) {
                missing += 1 + repeats[arriving(i)];
                listener.onMissing(Digest.read(digest(arriving(i))));
            }
            for (int i = 0; i < wanted; i++) {
                requests.remove(Digest.read(digest(arriving(i))));
            }
            earlierCount = 0;
            isDone = true;
            return got.cardinality() == wanted;
        } finally {
            if (!isDone) {
                forget();
            }
            reportProgress();
            Reference.reachabilityFence(this);
        }
    }

    /**
     * Requests the frames that no earlier source had. If the source fails, its frames so far are stored, and it is not
     * used again. If it was the last working source, the fetch fails.
     */
    private void ask() {
        askedCount = 0;
        for (int i = got.nextClearBit(0); i < earlierCount; i = got.nextClearBit(i + 1)) {
            OffHeap.copy(digest(arriving(i)), askedDigests + (long) askedCount * DIGEST_LENGTH, DIGEST_LENGTH);
            asked[askedCount++] = i;
        }
        given.clear();
        givenCount = 0;
        try {
            sources.get(source).fetch(askedDigests, askedCount, sink);
        } catch (final FrameSourceException e) {
            if (failed.cardinality() + 1 == sources.size()) {
                throw e;
            }
            failed.set(source);
            listener.onSourceFailed(source, e.getMessage());
        } finally {
            store();
        }
    }

    private void onFrame(final int position, final long frame) {
        final int index = asked[Objects.checkIndex(position, askedCount)];
        if (given.get(index)) {
            return;
        }
        given.set(index);
        OffHeap.copy(frame, frames + (long) givenCount * LatticeFrame.LENGTH, LatticeFrame.LENGTH);
        OffHeap.copy(digest(arriving(index)), givenDigests + (long) givenCount * DIGEST_LENGTH, DIGEST_LENGTH);
        givenIndices[givenCount++] = index;
        if (givenCount == RUN) {
            store();
        }
    }

    private void store() {
        final int run = givenCount;
        givenCount = 0;
        final long good = verifier.verify(frames, run, givenDigests, DIGEST_LENGTH);
        for (int i = 0; i < run; i++) {
            if ((good >>> i & 1) == 0) {
                rejected++;
                listener.onRejected(Digest.read(givenDigests + (long) i * DIGEST_LENGTH), source);
            }
        }
        target.putVerified(frames, LatticeFrame.LENGTH, run, good, givenDigests, 0);
        for (long rest = good; rest != 0; rest &= rest - 1) {
            final int i = Long.numberOfTrailingZeros(rest);
            got.set(givenIndices[i]);
            final int index = arriving(givenIndices[i]);
            fetched++;
            shared += repeats[index];
            arrival.onStored(index, givenDigests + (long) i * DIGEST_LENGTH, frames + (long) i * LatticeFrame.LENGTH);
        }
        reportProgress();
    }

    private void reportProgress() {
        listener.onProgress((fetched + shared) * LatticeFrame.LENGTH);
    }
}
