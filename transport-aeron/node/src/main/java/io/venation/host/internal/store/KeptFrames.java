package io.venation.host.internal.store;

import io.venation.cam.internal.FrameHost;
import io.venation.cam.internal.SlotDigests;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.LatticeCoordinates;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.Kernels;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameStore;
import io.venation.store.MappedFrameStore;
import io.venation.store.Scrub;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.store.internal.StoreFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The frames that a node keeps on its disk for the network. One thread, that of the {@link NetworkStore}. */
public final class KeptFrames implements AutoCloseable {
    /** Time in which a scrub verifies all frames, unless there are too many for {@link #SHORTEST_STEP_MS}. */
    private static final long SCRUB_MS = TimeUnit.DAYS.toMillis(7);
    /** Shortest time between two steps of a scrub. They read up to 4 MB/s. */
    private static final long SHORTEST_STEP_MS = 200;
    /** Longest time between two steps. A new node has no frames yet. */
    private static final long LONGEST_STEP_MS = TimeUnit.HOURS.toMillis(1);

    /** Steps in which {@link #list} reads the frames of a page. */
    private static final int LIST_STEP_COUNT = 32;

    /** Frames that are written together. One after the other, they would take twice as long. */
    private static final int BATCH_COUNT = 32;

    /** Space that frames leave for the ledger of the node, which can be on the same disk. On small disks, an eighth of their size. */
    private static final long RESERVE_BYTES = 256 << 20;

    /** The node reserves 1/100 of the length of its frames for the marks of sweeps. One sweep needs 32 bytes per frame, which is 1/384. */
    private static final int MARKS_DIVISOR = 100;

    /** The frames that a sweep frees in this time share one force. */
    private static final long RELEASE_MS = 1_000;

    /** Frames whose space one action of the thread gives back. */
    private static final int RELEASE_COUNT = 256;

    private final File directory;
    private final NodeThread thread;
    private final Consumer<String> problems;
    private final DamagedFrames damaged;
    private final Consumer<Digest> onDamaged;
    private final MappedFrameStore disk;
    private final Arena arena = Arena.ofShared();
    private final long digest =
            arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
    private final long buffer = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private final long batch =
            arena.allocate((long) BATCH_COUNT * LatticeFrame.LENGTH, 64).address();
    private final long batchDigests = arena.allocate((long) BATCH_COUNT * ReceiptLayout.DIGEST_LENGTH, Long.BYTES)
            .address();
    /** Frames in the batch, which is not in the store yet. */
    private final Set<Digest> waiting = new LinkedHashSet<>();
    /** Frames that are in the store, but can be lost with the power. */
    private final Set<Digest> unforced = new HashSet<>();
    /** Frames that the current force makes durable. */
    private final Set<Digest> forcing = new HashSet<>();
    /** Run after the next force. */
    private final List<Runnable> afterForce = new ArrayList<>();
    /** Waits for the disk, while the thread of this object continues. */
    private final ExecutorService forces = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("force").factory());
    /** Whether a force runs or is about to start. */
    private boolean isForcing;
    /** The frames in the store, or null. Use {@link #listed()}, because a put that has failed can have added some. */
    private SlotDigests listed;

    /** Whether {@link #release} is about to run. */
    private boolean isReleasing;

    private Scrub scrub;
    /** See {@link #recordedSweep}. */
    private long sweep;

    /**
     * Opens the store.
     *
     * @param thread    that uses this object.
     * @param damaged   receives the damaged frames, and loses them as soon as they are replaced or freed. {@link #close} closes it.
     * @param onDamaged receives each damaged frame, after it was removed.
     * @param problems  receives one line for the user if a write fails.
     */
    KeptFrames(
            final Path directory,
            final NodeThread thread,
            final DamagedFrames damaged,
            final Consumer<Digest> onDamaged,
            final Consumer<String> problems)
            throws IOException {
        this.directory = directory.toFile();
        this.thread = thread;
        this.problems = problems;
        this.damaged = damaged;
        this.onDamaged = onDamaged;
        disk = MappedFrameStore.open(
                directory, Kernels.select(), StoreOptions.DEFAULT.withHugePages(false), new StoreListener() {
                    @Override
                    public void onDamaged(final Digest frame, final long slot, final boolean isRepaired) {
                        if (!isRepaired) {
                            lose(frame);
                        }
                    }
                });
        try {
            if (Files.notExists(directory.resolve(NodeFiles.FRAMES_MARKER), LinkOption.NOFOLLOW_LINKS)) {
                Files.createFile(directory.resolve(NodeFiles.FRAMES_MARKER));
                StoreFiles.PLAIN.forceDirectory(directory);
            }
            sweep = sweepIn(Files.readAllBytes(directory.resolve(NodeFiles.FRAMES_MARKER)));
        } catch (final IOException e) {
            disk.close();
            throw e;
        }
        scrub = disk.scrub(Long.MAX_VALUE, ThreadLocalRandom.current().nextLong(disk.slotCount() + 1));
        releaseSoon(); // the previous process can have ended before it released the space
    }

    /** Returns the number in a marker, or 0 if it is damaged. With too high a number, no sweep would ever free a frame. */
    public static long sweepIn(final byte... marker) {
        final ByteBuffer numbers = ByteBuffer.wrap(marker).order(ByteOrder.LITTLE_ENDIAN);
        final boolean isIntact = marker.length == Long.BYTES
                || (marker.length == 2 * Long.BYTES && numbers.getLong(0) == ~numbers.getLong(Long.BYTES));
        return isIntact ? numbers.getLong(0) : 0;
    }

    private void lose(final Digest frame) {
        unforced.remove(frame); // otherwise the next force would seem to replace it
        forcing.remove(frame);
        if (listed != null) {
            listed.removeAll(Set.of(frame));
        }
        damaged.add(frame);
        thread.run(() -> onDamaged.accept(frame));
    }

    /** Returns the number of frames. */
    long count() {
        return disk.frameCount();
    }

    /** Returns whether the store refuses all writes until the next start. */
    boolean hasFailed() {
        return disk.hasFailed();
    }

    /** Returns the space for more frames. The reserve for the ledger and for sweeps does not count. */
    long roomBytes() {
        final long reserve =
                Math.min(RESERVE_BYTES, directory.getTotalSpace() / 8) + count() * LatticeFrame.LENGTH / MARKS_DIVISOR;
        return Math.max(0, directory.getUsableSpace() - reserve) + disk.reusableCount() * LatticeFrame.LENGTH;
    }

    /** Returns whether more frames fit on the disk. */
    boolean hasRoom(final int count) {
        return !hasFailed() && roomBytes() >= (long) (count + waiting.size()) * LatticeFrame.LENGTH;
    }

    /** Returns a verified copy of a frame, or null. */
    byte[] get(final Digest frame) {
        if (waiting.contains(frame)) {
            writeBatch();
        }
        if (!copy(frame)) {
            return null;
        }
        final byte[] copy = new byte[LatticeFrame.LENGTH];
        OffHeap.get(buffer, copy, 0, copy.length);
        return copy;
    }

    /** Copies a frame to the buffer, and verifies it. A frame that the disk cannot read is damaged too. */
    private boolean copy(final Digest frame) {
        frame.write(digest);
        try {
            return disk.copy(digest, buffer);
        } catch (final UncheckedIOException e) {
            problems.accept(e.getMessage());
            try {
                free(Set.of(frame));
                lose(frame);
            } catch (final UncheckedIOException refused) { // after a failed force, the store changes nothing
                problems.accept(refused.getMessage());
            }
            return false;
        }
    }

    /** Implements {@link StoreAccess#check} for this node. */
    long missing(final boolean isQuick, final List<Digest> frames) {
        writeBatch();
        long missing = 0;
        for (int i = 0; i < frames.size(); i++) {
            final Digest frame = frames.get(i);
            missing |= (isQuick ? contains(frame) || isWritten(frame) : copy(frame)) ? 0 : 1L << i;
        }
        return missing;
    }

    /** Returns whether a frame is on disk, also after a loss of power. */
    boolean contains(final Digest frame) {
        frame.write(digest);
        return disk.contains(digest) && !unforced.contains(frame) && !forcing.contains(frame);
    }

    /** Returns whether the next {@link #force} makes a frame durable. */
    boolean isWritten(final Digest frame) {
        return waiting.contains(frame) || unforced.contains(frame) || forcing.contains(frame);
    }

    /** Implements {@link FrameHost#frames}. */
    List<Digest> frames(final IntPredicate slots) {
        return listed().frames(slots);
    }

    /** Implements {@link FrameHost#sum}. */
    Digest sum(final IntPredicate slots) {
        return listed().sum(slots);
    }

    /**
     * Lists the frames of a page that this node should have, also the damaged ones. Other actions of the thread run in between. Any thread.
     *
     * @param page  of the lattice.
     * @param after the result contains only higher digests.
     * @param limit most frames in the result.
     * @param then  receives the lowest of these frames, in ascending order.
     */
    void list(final int page, final Digest after, final int limit, final Consumer<List<Digest>> then) {
        thread.run(() -> list(page, after, limit, 0, Stream.empty(), then));
    }

    private void list(
            final int page,
            final Digest after,
            final int limit,
            final int step,
            final Stream<Digest> known,
            final Consumer<List<Digest>> then) {
        final IntPredicate slots = slot -> LatticeCoordinates.page(slot) == page && slot % LIST_STEP_COUNT == step;
        // One step reads both sets for its slots, because a frame can move from one to the other between two steps.
        final Stream<Digest> next = Stream.concat(
                frames(slots).stream(), damaged.all().stream().filter(frame -> slots.test(frame.placementSlot())));
        final List<Digest> lowest = Stream.concat(known, next)
                .filter(frame -> frame.compareTo(after) > 0)
                .sorted()
                .distinct()
                .limit(limit)
                .toList();
        if (step == LIST_STEP_COUNT - 1) {
            then.accept(lowest);
        } else {
            thread.run(() -> list(page, after, limit, step + 1, lowest.stream(), then));
        }
    }

    /** Returns the number of frames in each slot. */
    int[] slotCounts() {
        return listed().slotCounts();
    }

    private SlotDigests listed() {
        writeBatch();
        if (listed == null || listed.count() != disk.frameCount()) {
            listed = null; // stays null if forEach throws
            final SlotDigests all = new SlotDigests();
            disk.forEach((address, receipt, frame) -> all.add(Digest.read(address)));
            listed = all;
        }
        return listed;
    }

    /** Writes a frame to the store, by the next {@link #force} at the latest. If the disk is full, the frame is missing there. */
    void write(final Digest frame, final byte... bytes) {
        if (!waiting.add(frame)) {
            return;
        }
        final int index = waiting.size() - 1;
        frame.write(batchDigests + (long) index * ReceiptLayout.DIGEST_LENGTH);
        OffHeap.put(batch + (long) index * LatticeFrame.LENGTH, bytes, 0, bytes.length);
        if (waiting.size() == BATCH_COUNT) {
            writeBatch();
        }
    }

    private void writeBatch() {
        if (waiting.isEmpty()) {
            return;
        }
        final int count = waiting.size();
        try {
            long added = disk.putVerified(batch, LatticeFrame.LENGTH, count, (1L << count) - 1, batchDigests, 0);
            for (final Digest frame : waiting) {
                if ((added & 1) != 0) {
                    unforced.add(frame);
                    if (listed != null) {
                        listed.add(frame);
                    }
                }
                added >>>= 1;
            }
        } catch (final UncheckedIOException e) {
            problems.accept(e.getMessage());
        } finally {
            waiting.clear(); // otherwise the next frame would be written behind the batch
        }
    }

    /** Forces the store soon, and runs an action then. Several calls share one force. */
    void force(final Runnable then) {
        afterForce.add(then);
        if (!isForcing) {
            isForcing = true;
            thread.run(this::startForce);
        }
    }

    private void startForce() {
        writeBatch();
        final List<Runnable> actions = List.copyOf(afterForce);
        afterForce.clear();
        forcing.addAll(unforced);
        unforced.clear();
        if (forcing.isEmpty()) {
            finishForce(actions);
            return;
        }
        forces.execute(() -> {
            try {
                disk.force();
                thread.run(() -> finishForce(actions));
            } catch (final RuntimeException e) {
                thread.run(() -> {
                    isForcing = false; // the next force fails too
                    throw e;
                });
            }
        });
    }

    private void finishForce(final List<Runnable> actions) {
        forcing.forEach(damaged::remove);
        forcing.clear();
        isForcing = !afterForce.isEmpty();
        if (isForcing) {
            thread.run(this::startForce);
        }
        actions.forEach(Runnable::run);
    }

    /** Frees frames. */
    void free(final Collection<Digest> frames) {
        if (frames.isEmpty()) {
            return;
        }
        writeBatch();
        disk.free(Set.copyOf(frames)); // can fail, and the frames are not durable then
        for (final Digest frame : frames) {
            damaged.remove(frame);
            unforced.remove(frame);
            forcing.remove(frame);
        }
        if (listed != null) {
            listed.removeAll(frames);
        }
        releaseSoon();
    }

    private void releaseSoon() {
        if (!isReleasing) {
            isReleasing = true;
            thread.after(RELEASE_MS, this::release);
        }
    }

    /** Gives the space of the freed frames back to the file system, so that {@link #roomBytes} contains it. */
    private void release() {
        isReleasing = false; // first, because releaseSpace can throw
        if (!forces.isShutdown() && !hasFailed() && disk.releaseSpace(RELEASE_COUNT)) {
            isReleasing = true;
            thread.run(this::release);
        }
    }

    /**
     * Verifies some frames. After the last one, begins again with the first.
     *
     * @return time until the next call, in ms.
     */
    long scrub() {
        if (scrub.isDone()) {
            scrub = disk.scrub(Long.MAX_VALUE);
        }
        try {
            scrub.doWork(System.nanoTime());
        } catch (final UncheckedIOException e) { // the disk cannot read one of these frames
            problems.accept(e.getMessage());
            scrub.skip().forEach(this::copy); // finds that frame, so that the node replaces it
        }
        return Math.clamp(SCRUB_MS / (1 + disk.slotCount() / FrameStore.MAX_COUNT), SHORTEST_STEP_MS, LONGEST_STEP_MS);
    }

    /** Returns the number of the last sweep that the store knows, or 0. */
    long recordedSweep() {
        return sweep;
    }

    /** Makes the number of a later sweep durable. */
    void recordSweep(final long next) throws IOException {
        if (next > sweep) {
            final Path marker = directory.toPath().resolve(NodeFiles.FRAMES_MARKER);
            try (FileChannel channel = StoreFiles.open(marker, StandardOpenOption.WRITE)) {
                StoreFiles.write(
                        channel,
                        ByteBuffer.allocate(2 * Long.BYTES)
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .putLong(0, next)
                                .putLong(Long.BYTES, ~next),
                        0);
                StoreFiles.PLAIN.force(marker, channel);
            }
            sweep = next;
        }
    }

    @Override
    public void close() {
        forces.close(); // waits for a force
        try {
            writeBatch();
            disk.force();
            unforced.forEach(damaged::remove);
            forcing.forEach(damaged::remove);
        } finally { // also if the disk has failed
            damaged.close();
            disk.close();
            arena.close();
        }
    }
}
