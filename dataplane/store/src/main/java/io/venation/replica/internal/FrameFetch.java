package io.venation.replica.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.internal.DigestSet;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.internal.DirectMemory;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.replica.FetchListener;
import io.venation.replica.FetchResult;
import io.venation.store.FrameSource;
import io.venation.store.FrameSourceException;
import io.venation.store.RootedStore;
import io.venation.store.internal.DigestVerifier;
import java.lang.ref.Reference;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Fetches frames from several sources into a store. It requests up to {@link #WINDOW} frames at once, so that a remote
 * source costs few round trips. While these frames arrive, the source can already request the next window ({@link
 * #proceed}), so a long line stays busy. It verifies and stores the frames 16 at a time, which fills the lanes of the
 * kernels. It copies each frame before it hashes it, so a source cannot change a frame after its verification. If the
 * client of a source has already verified the seal in protected memory ({@link SealedSink}), the fetch only compares the digests.
 *
 * <pre>
 *   add, add … ─► fetch: source 0 ─copy─► hash ─► correct? ─► store
 *                           │                        │ no
 *                           └─ missing ─► source 1, 2 …
 * </pre>
 *
 * <p>One thread, that of the store and the sources. Allocates only for the reports to the listener.
 */
public final class FrameFetch {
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
    public static final Arrival NOTHING = (index, digest, frame) -> {};

    private final RootedStore target;
    private final DigestAlgorithm digestAlgorithm;
    private final DigestVerifier verifier;
    private final List<FrameSource> sources;
    private final FetchListener listener;
    private final FrameSource.Sink sink = new Arriving();
    private final UnsafeBuffer memory =
            DirectMemory.allocate((WINDOW + RootedStore.MAX_COUNT) * DIGEST_LENGTH + RUN * LatticeFrame.LENGTH);

    /** The requests that are being collected. */
    private DigestWindow current = new DigestWindow(WINDOW);
    /** The requests before them, whose frames have not arrived. */
    private DigestWindow earlier = new DigestWindow(WINDOW);
    /** Index of the first request of the current window: 0 or {@link #WINDOW}. */
    private int first;
    /** Counts additional requests for the same frame, by index. */
    private final int[] repeats = new int[INDEX_LIMIT];
    /** The source to which the other window was announced; negative if there is none. */
    private int earlierSource = -1;

    /** The requests to the current source, a part of all requests. */
    private final long askedDigests = memory.addressOffset();

    private final int[] asked = new int[WINDOW];
    private int askedCount;
    private int source;
    private final BitSet failed = new BitSet();
    private final BitSet given = new BitSet(WINDOW);
    private final BitSet got = new BitSet(WINDOW);

    /** Frames that the current source has returned and that are not verified yet. */
    private final long frames = askedDigests + (long) WINDOW * DIGEST_LENGTH;

    private final long givenDigests = frames + (long) RUN * LatticeFrame.LENGTH;
    private final int[] givenIndices = new int[RootedStore.MAX_COUNT];
    private int givenCount;
    private Arrival arrival;

    private long fetched;
    private long shared;
    private long rejected;
    private long missing;
    private long malformed;

    public FrameFetch(
            final RootedStore target,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final List<FrameSource> sources,
            final FetchListener listener) {
        this.target = Objects.requireNonNull(target, "target");
        this.digestAlgorithm = digestAlgorithm;
        verifier = new DigestVerifier(kernels, digestAlgorithm);
        this.sources = List.copyOf(sources);
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    /** Frees the memory before the garbage collector does. Only {@link #result} may follow. */
    public void free() {
        if (isReceiving() || current.count() > 0) {
            return; // after a failure, a source can still have the address of announced digests
        }
        current.free();
        earlier.free();
        DirectMemory.free(memory);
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
        current.clear();
        earlier.clear();
        earlierSource = -1;
    }

    public FetchResult result() {
        return new FetchResult(fetched, shared, rejected, missing, malformed);
    }

    boolean isFull() {
        return current.count() == WINDOW;
    }

    /** Returns whether the frames of an earlier window have not arrived yet. */
    boolean isReceiving() {
        return earlier.count() > 0;
    }

    /**
     * Requests one more frame. There must be room, and the frame must not be requested yet.
     *
     * @return the index of the request.
     */
    int add(final long digest) {
        final int index = first + current.add(digest);
        repeats[index] = 0;
        return index;
    }

    /**
     * Requests a frame that needs no action on arrival. If the window is full, fetches its frames first.
     *
     * @return false if the target has the frame, or if it is requested already.
     */
    public boolean addIfMissing(final long digest) {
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
        final int offset = current.positionOf(digest);
        if (offset != DigestWindow.ABSENT) {
            return first + offset;
        }
        final int earlierOffset = earlier.positionOf(digest);
        return earlierOffset == DigestWindow.ABSENT ? NOT_WANTED : arriving(earlierOffset);
    }

    /** Counts another request for a frame that is already requested. It counts as shared when the frame has arrived. */
    void repeat(final int index) {
        repeats[index]++;
    }

    int repeats(final int index) {
        return repeats[index];
    }

    /** Returns the index of a request in the window whose frames arrive, which is the other one. */
    private int arriving(final int offset) {
        return (first ^ WINDOW) + offset;
    }

    public void share() {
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
    public boolean fetch(final Arrival taker) {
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
        final DigestWindow empty = earlier;
        earlier = current;
        current = empty;
        earlierSource = announced;
        first ^= WINDOW;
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
        if (current.count() == 0 || working >= sources.size() || isReceiving() && earlierSource != working) {
            return -1;
        }
        sources.get(working).announce(current.digest(0), current.count());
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
        final int wanted = earlier.count();
        boolean isDone = false;
        try {
            for (source = 0; source < sources.size() && got.cardinality() < wanted; source++) {
                if (!failed.get(source)) {
                    ask();
                }
            }
            for (int i = got.nextClearBit(0); i < wanted; i = got.nextClearBit(i + 1)) {
                missing += 1 + repeats[arriving(i)];
                listener.onMissing(Digest.read(earlier.digest(i)));
            }
            earlier.clear();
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
        for (int i = got.nextClearBit(0); i < earlier.count(); i = got.nextClearBit(i + 1)) {
            OffHeap.copy(earlier.digest(i), askedDigests + (long) askedCount * DIGEST_LENGTH, DIGEST_LENGTH);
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
            storeCopies();
        }
    }

    private final class Arriving implements SealedSink {
        @Override
        public void onFrame(final int position, final long frame) {
            if (given.get(asked[Objects.checkIndex(position, askedCount)])) {
                return;
            }
            OffHeap.copy(frame, frames + (long) givenCount * LatticeFrame.LENGTH, LatticeFrame.LENGTH);
            give(position, givenCount++);
            if (givenCount == RUN) {
                storeCopies();
            }
        }

        @Override
        public void onSealed(
                final int[] positions,
                final int count,
                final long firstFrame,
                final long stride,
                final long receipts,
                final Suite suite) {
            if (suite.digestAlgorithm() != digestAlgorithm) { // the receipts prove nothing about the requested digests
                for (int i = 0; i < count; i++) {
                    onFrame(positions[i], firstFrame + i * stride);
                }
                return;
            }
            if (givenCount > 0) {
                storeCopies();
            }
            long good = 0;
            for (int i = 0; i < count; i++) {
                give(positions[i], i);
                final long verified = receipts + (long) i * ReceiptLayout.LENGTH + ReceiptLayout.DIGEST_OFFSET;
                good |= OffHeap.isSame(verified, givenDigest(i), DIGEST_LENGTH) ? 1L << i : 0;
            }
            reject(count, good);
            target.putSealed(firstFrame, stride, count, good, givenDigests, receipts);
            reportStored(firstFrame, stride, good);
        }
    }

    /** Notes which request a frame of the run answers. */
    private void give(final int position, final int runIndex) {
        final int offset = asked[Objects.checkIndex(position, askedCount)];
        given.set(offset);
        givenIndices[runIndex] = offset;
        OffHeap.copy(earlier.digest(offset), givenDigest(runIndex), DIGEST_LENGTH);
    }

    private long givenDigest(final int runIndex) {
        return givenDigests + (long) runIndex * DIGEST_LENGTH;
    }

    private void storeCopies() {
        final int count = givenCount;
        givenCount = 0;
        final long good = verifier.verify(frames, count, givenDigests, DIGEST_LENGTH);
        reject(count, good);
        target.putVerified(frames, LatticeFrame.LENGTH, count, good, givenDigests, 0);
        reportStored(frames, LatticeFrame.LENGTH, good);
    }

    /** Reports the frames of a run that are not in the mask. */
    private void reject(final int count, final long good) {
        for (int i = 0; i < count; i++) {
            if ((good >>> i & 1) == 0) {
                rejected++;
                listener.onRejected(Digest.read(givenDigest(i)), source);
            }
        }
    }

    private void reportStored(final long firstFrame, final long stride, final long good) {
        for (long rest = good; rest != 0; rest &= rest - 1) {
            final int i = Long.numberOfTrailingZeros(rest);
            got.set(givenIndices[i]);
            final int index = arriving(givenIndices[i]);
            fetched++;
            shared += repeats[index];
            arrival.onStored(index, givenDigest(i), firstFrame + i * stride);
        }
        reportProgress();
    }

    private void reportProgress() {
        listener.onProgress((fetched + shared) * LatticeFrame.LENGTH);
    }
}
