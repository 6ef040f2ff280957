package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.internal.CallGate;
import io.venation.receipt.Digest;
import io.venation.store.internal.DigestVerifier;
import io.venation.store.internal.Digests;
import io.venation.store.internal.FrameHashing;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Stores frames in off-heap memory, for caches, for unfinished transactions, and for replication in a simulator. The
 * frames are lost when the process ends. "Durable" changes are those before the last {@link #force}. The store keeps no
 * receipts.
 *
 * <pre>
 *   blocks    64 frames × 12,288, then their digests 64 × 32; never moved, so addresses stay valid until close
 *   table     open addressing by the digest's first 8 bytes; at most half full
 *             a place holds frame number + 1, or 0 if it is empty
 *   changes   the log, 4 bytes each: frame number × 4 + kind of the change
 *   freed     numbers of the frames that were freed; each keeps its place for the same frame
 * </pre>
 *
 * <p>One thread. Any thread may call {@link #close}. A put allocates only when a block, the table or the log is full.
 */
public final class MemoryFrameStore implements LocalStore, FollowedStore {
    private static final int BLOCK_COUNT = 64;
    private static final int DIGEST_LENGTH = 32;
    private static final long DIGESTS_OFFSET = (long) BLOCK_COUNT * LatticeFrame.LENGTH;
    private static final long BLOCK_LENGTH = DIGESTS_OFFSET + (long) BLOCK_COUNT * DIGEST_LENGTH;
    private static final int FIRST_TABLE_LENGTH = 1_024;
    private static final int KIND_BITS = 2;

    private final FrameKernels kernels;
    private final DigestAlgorithm digestAlgorithm;
    private final UUID id;
    private final DigestVerifier verifier;
    private final Arena arena = Arena.ofShared();
    private final StoreGate gate = new StoreGate(this::release);
    private final List<Long> blocks = new ArrayList<>();
    private final StoreState state = new StoreState();
    private final Map<UUID, LogPosition> followed = new HashMap<>();
    private int[] table = new int[FIRST_TABLE_LENGTH];
    private int[] changes = new int[FIRST_TABLE_LENGTH];
    /** Frames with a number, also if they were freed. */
    private int numberCount;

    private final BitSet freed = new BitSet();
    private volatile int position;
    private volatile int durablePosition;

    /** The kinds of changes in the log. */
    enum Change {
        PUT,
        PIN,
        UNPIN,
        FREE;

        private static final Change[] ALL = values();
    }

    /**
     * Creates an empty store that no other store follows.
     *
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm the hash that computes the digests.
     */
    public MemoryFrameStore(final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        this(kernels, digestAlgorithm, new UUID(0, 0));
    }

    /**
     * Creates an empty store.
     *
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm the hash that computes the digests.
     * @param id              result of {@link #storeId}. Stores that others follow need different ids.
     */
    public MemoryFrameStore(final FrameKernels kernels, final DigestAlgorithm digestAlgorithm, final UUID id) {
        this.kernels = Objects.requireNonNull(kernels, "kernels");
        this.digestAlgorithm = Objects.requireNonNull(digestAlgorithm, "digestAlgorithm");
        this.id = Objects.requireNonNull(id, "id");
        verifier = new DigestVerifier(kernels, digestAlgorithm);
    }

    @Override
    public long put(final long frames, final long stride, final int count, final long digests) {
        FrameHashing.check(stride, count);
        FrameHashing.hash(kernels, digestAlgorithm, frames, stride, count, digests);
        return putVerified(frames, stride, count, -1, digests, 0);
    }

    @Override
    public long putVerified(
            final long frames,
            final long stride,
            final int count,
            final long mask,
            final long digests,
            final long receipts) {
        FrameHashing.check(stride, count);
        try (CallGate.Pass _ = gate.pass()) {
            long stored = 0;
            for (int i = 0; i < count; i++) {
                if ((mask >>> i & 1) == 1) {
                    state.bytesPut += LatticeFrame.LENGTH;
                    stored |= add(digests + (long) i * DIGEST_LENGTH, frames + i * stride) ? 1L << i : 0;
                }
            }
            return stored;
        }
    }

    private boolean add(final long digest, final long frame) {
        if (number(digest) >= 0) {
            return false;
        }
        final int known = table[place(digest)] - 1;
        final int number = known < 0 ? addNumber(digest) : known;
        freed.clear(number);
        OffHeap.copy(frame, frame(number), LatticeFrame.LENGTH);
        state.added(LatticeFrame.LENGTH);
        append(Change.PUT, number);
        return true;
    }

    private int addNumber(final long digest) {
        final int number = numberCount;
        if (number >= table.length / 2) {
            grow();
        }
        if (number % BLOCK_COUNT == 0) {
            blocks.add(arena.allocate(BLOCK_LENGTH, 4_096).address());
        }
        OffHeap.copy(digest, digest(number), DIGEST_LENGTH);
        table[place(digest)] = number + 1;
        numberCount++;
        return number;
    }

    private void append(final Change kind, final int number) {
        final int sequence = position;
        if (sequence == changes.length) {
            changes = Arrays.copyOf(changes, Math.multiplyExact(changes.length, 2));
        }
        changes[sequence] = number << KIND_BITS | kind.ordinal();
        position = sequence + 1;
    }

    Change changeKind(final long sequence) {
        return Change.ALL[changes[(int) sequence] & (1 << KIND_BITS) - 1];
    }

    /** Returns the absolute address of the digest to which a change applies. */
    long changedDigest(final long sequence) {
        return digest(changes[(int) sequence] >>> KIND_BITS);
    }

    /** Returns the number of a frame, or −1 if it is not stored. */
    private int number(final long digest) {
        final int number = table[place(digest)] - 1;
        return number < 0 || freed.get(number) ? -1 : number;
    }

    @Override
    public long get(final long digest) {
        try (CallGate.Pass _ = gate.lend()) {
            final int number = number(digest);
            return number < 0 ? NOT_FOUND : frame(number);
        }
    }

    @Override
    public boolean contains(final long digest) {
        try (CallGate.Pass _ = gate.pass()) {
            return number(digest) >= 0;
        }
    }

    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        try (CallGate.Pass _ = gate.pass()) {
            LocalStore.super.fetch(digests, count, sink);
        }
    }

    @Override
    public void requireValidFrames() {
        gate.requireOpen();
    }

    @Override
    public boolean copy(final long digest, final long target) {
        try (CallGate.Pass _ = gate.pass()) {
            final int number = number(digest);
            if (number < 0) {
                return false;
            }
            OffHeap.copy(frame(number), target, LatticeFrame.LENGTH);
            return verifier.verify(target, digest);
        }
    }

    @Override
    public long frameCount() {
        return state.frameCount;
    }

    @Override
    public void forEach(final FrameVisitor visitor) {
        try (CallGate.Pass _ = gate.pass()) {
            for (int number = freed.nextClearBit(0); number < numberCount; number = freed.nextClearBit(number + 1)) {
                visitor.onFrame(digest(number), NOT_FOUND, frame(number));
            }
        }
    }

    @Override
    public StoreStatistics statistics() {
        return state.statistics(blocks.size() * BLOCK_LENGTH, 0, (long) table.length * Integer.BYTES);
    }

    @Override
    public boolean pin(final long digest) {
        try (CallGate.Pass _ = gate.pass()) {
            final int number = number(digest);
            if (number < 0) {
                return false;
            }
            state.pin(Digest.read(digest));
            append(Change.PIN, number);
            return true;
        }
    }

    @Override
    public boolean unpin(final long digest) {
        try (CallGate.Pass _ = gate.pass()) {
            if (!state.unpin(Digest.read(digest))) {
                return false;
            }
            append(Change.UNPIN, table[place(digest)] - 1);
            return true;
        }
    }

    @Override
    public boolean isPinned(final long digest) {
        return state.roots.containsKey(Digest.read(digest));
    }

    @Override
    public Map<Digest, Long> roots() {
        return Collections.unmodifiableMap(new LinkedHashMap<>(state.roots));
    }

    /** Frees frames. Their bytes become zero, so that a later read through an old address is noticed. */
    @Override
    public void free(final Set<Digest> frames) {
        try (CallGate.Pass _ = gate.pass();
                Arena confined = Arena.ofConfined()) {
            final long digest = confined.allocate(DIGEST_LENGTH, Long.BYTES).address();
            for (final Digest each : frames) {
                each.write(digest);
                final int number = number(digest);
                if (number >= 0) {
                    freed.set(number);
                    OffHeap.zero(frame(number), LatticeFrame.LENGTH);
                    state.removed(LatticeFrame.LENGTH);
                    append(Change.FREE, number);
                }
            }
        }
        force();
    }

    @Override
    public boolean mayLackRoots() {
        return false;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public long durablePosition() {
        return durablePosition;
    }

    @Override
    public void force() {
        durablePosition = position;
    }

    @Override
    public Optional<LogPosition> followed(final UUID source) {
        return Optional.ofNullable(followed.get(source));
    }

    @Override
    public void remember(final LogPosition reached) {
        force();
        followed.put(reached.store(), reached);
    }

    @Override
    public UUID storeId() {
        return id;
    }

    @Override
    public StoreLog log(final LogPosition from, final LogLimit limit) {
        return new MemoryLog(this, gate, from, limit);
    }

    @Override
    public StoreLog log(final LogLimit limit) {
        return log(logPosition(limit == LogLimit.DURABLE ? durablePosition : position), limit);
    }

    @Override
    public LogPosition logPosition(final long sequence) {
        return new LogPosition(id, 0, sequence, LogPosition.NO_CHECKSUM);
    }

    @Override
    public void refresh() {
        // a frame stays where it is until the store is closed
    }

    /** Returns the place of a digest, or the empty place to which it belongs. */
    private int place(final long digest) {
        final int mask = table.length - 1;
        int place = (int) OffHeap.getU64(digest) & mask;
        while (table[place] != 0 && !Digests.same(digest, digest(table[place] - 1))) {
            place = (place + 1) & mask;
        }
        return place;
    }

    private void grow() {
        table = new int[Math.multiplyExact(table.length, 2)];
        for (int number = 0; number < numberCount; number++) {
            table[place(digest(number))] = number + 1;
        }
    }

    private long frame(final int number) {
        return blocks.get(number / BLOCK_COUNT) + (long) (number % BLOCK_COUNT) * LatticeFrame.LENGTH;
    }

    private long digest(final int number) {
        return blocks.get(number / BLOCK_COUNT) + DIGESTS_OFFSET + (long) (number % BLOCK_COUNT) * DIGEST_LENGTH;
    }

    @Override
    public void close() {
        gate.close();
    }

    private void release() {
        gate.freeFrames(arena::close);
    }
}
