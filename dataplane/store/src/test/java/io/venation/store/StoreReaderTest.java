package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.nativehash.internal.NativeLibrary;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreLock;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Readers must see all puts of a concurrent writer, and must keep the frames that they use. */
class StoreReaderTest extends StoreFixture {
    private static final long SEED = Long.getLong("venation.store.seed", 96);

    private MappedFrameStore store;

    @BeforeEach
    void open() throws IOException {
        store = MappedFrameStore.open(
                folder, kernels, StoreOptions.DEFAULT.withSegmentSlots(64), StoreListener.NONE, UnforcedFiles.INSTANCE);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void shouldSeeWhatIsPutThroughNewSegmentsAndIndices() throws IOException {
        try (StoreReader reader = reader()) {
            for (long value = 0; value < 3_000; value++) {
                put(value);
                assertTrue(reader.copy(digest, frame), "value=" + value);
                assertEquals(value, OffHeap.getU64(reader.get(digest)));
            }
            assertEquals(3_000, reader.frameCount());
            assertEquals(store.position(), reader.position());
            store.force();
            assertEquals(store.position(), reader.durablePosition());
        }
    }

    @Test
    void shouldShowAnotherProcessWhatIsThere() throws Exception {
        for (long value = 0; value < 100; value++) {
            put(value);
        }
        store.pin(digest);
        store.pin(digest);
        final Digest root = Digest.read(digest);
        assertEquals(List.of(root + " 2", "100"), child(100, 0));
        put(100);
        store.pin(digest);
        assertEquals(List.of(root + " 2", Digest.read(digest) + " 1", "101"), child(103, 2));
    }

    /** The writer publishes the generation of a new journal, and then its position. It can stall or die in between. */
    @Test
    void shouldWaitForTheNextJournalOnlyWhileItsWriterLives() throws Exception {
        put(1);
        store.pin(digest);
        final long oldPosition = store.position();
        store.compact();
        try (Control control = Control.open(folder, true);
                JournalReplay replay = new JournalReplay(folder, control)) {
            control.position(oldPosition);
            final FutureTask<StoreState> state = new FutureTask<>(replay::toPosition);
            final Thread reader = Thread.ofPlatform().start(state);
            for (ThreadInfo info;
                    (info = ManagementFactory.getThreadMXBean().getThreadInfo(reader.threadId())) != null
                            && info.getWaitedCount() <= 1_100; ) {
                Thread.sleep(10);
            }
            control.position(store.position());
            assertEquals(store.roots(), state.get().roots);

            store.abandon();
            control.position(oldPosition);
            final StoreException dead = assertThrows(StoreException.class, replay::toPosition);
            assertTrue(dead.getMessage().contains("Recover the store"), dead.getMessage());
        }
    }

    private List<String> child(final int count, final int missing) throws Exception {
        final Process process = KilledProcessTest.java(
                        StoreReaderChild.class, folder.toString(), Integer.toString(count))
                .redirectOutput(ProcessBuilder.Redirect.PIPE)
                .start();
        try (BufferedReader said = process.inputReader()) {
            final List<String> lines = said.lines().toList();
            assertEquals(missing, process.waitFor());
            return lines;
        }
    }

    @Test
    void shouldTellRootsFramesAndCountsOfWhatIsPublished() throws IOException {
        store.close();
        final StoreOptions options = KilledProcessTest.options(0);
        try (StoreWorkload workload = new StoreWorkload(SEED, kernels)) {
            workload.isCompacting = true;
            store = MappedFrameStore.open(folder, kernels, options, StoreListener.NONE, UnforcedFiles.INSTANCE);
            try (StoreReader reader = new StoreReader(folder, kernels, VerifyPolicy.NEVER)) {
                for (int round = 0; round < 40; round++) {
                    for (int step = 0; step < 15; step++) {
                        workload.step(store);
                    }
                    if (round % 10 == 9) {
                        if (round % 20 == 9) {
                            store.close();
                        } else {
                            store.abandon();
                        }
                        store = MappedFrameStore.open(
                                folder, kernels, options, StoreListener.NONE, UnforcedFiles.INSTANCE);
                    }
                    assertSame(workload, reader, "seed=" + SEED + " round=" + round + " the same reader");
                    try (StoreReader other = reader()) {
                        assertSame(workload, other, "seed=" + SEED + " round=" + round + " a new reader");
                    }
                }
            }
        }
    }

    private void assertSame(final StoreWorkload workload, final StoreReader reader, final String context) {
        assertEquals(workload.pins, workload.pinned(reader), context);
        assertEquals(
                List.copyOf(store.roots().keySet()), List.copyOf(reader.roots().keySet()), context);
        final Set<Long> found = new HashSet<>();
        reader.forEach((shownDigest, receipt, shown) -> {
            assertTrue(isWhole(shownDigest, receipt, shown), context);
            assertTrue(found.add(OffHeap.getU64(shown)), context);
        });
        assertEquals(workload.kept, found, context);
        final StoreStatistics counts = reader.statistics();
        final StoreStatistics expected = store.statistics();
        assertEquals(expected.frames(), counts.frames(), context);
        assertEquals(expected.payloadBytes(), counts.payloadBytes(), context);
        assertEquals(expected.freeSlots(), counts.freeSlots(), context);
        assertEquals(expected.roots(), counts.roots(), context);
        assertEquals(expected.indexBytes(), counts.indexBytes(), context);
        assertTrue(counts.bytesPut() <= expected.bytesPut(), context);
    }

    private boolean isWhole(final long shownDigest, final long receipt, final long shown) {
        return isWhole(kernels, digest, shownDigest, receipt, shown);
    }

    private static boolean isWhole(
            final FrameKernels kernels,
            final long computedDigest,
            final long shownDigest,
            final long receipt,
            final long shown) {
        kernels.blake3(shown, LatticeFrame.LENGTH, 1, computedDigest, 32);
        return Digests.same(computedDigest, shownDigest)
                && OffHeap.getU16(receipt + ReceiptLayout.MAGIC_OFFSET) == ReceiptLayout.MAGIC
                && Digests.same(computedDigest, receipt + ReceiptLayout.DIGEST_OFFSET);
    }

    @Test
    void shouldShowNothingTornWhileAnotherThreadPutsAndSweeps() throws Exception {
        final AtomicBoolean isDone = new AtomicBoolean();
        final AtomicLong shown = new AtomicLong();
        try (ExecutorService executor = Executors.newSingleThreadExecutor();
                StoreReader reader = new StoreReader(folder, kernels, VerifyPolicy.NEVER)) {
            final Future<?> reading = executor.submit(() -> {
                final FrameKernels own = Kernels.select();
                while (!isDone.get()) {
                    reader.forEach((shownDigest, receipt, frameShown) -> {
                        assertTrue(
                                isWhole(own, digest, shownDigest, receipt, frameShown),
                                () -> Digest.read(shownDigest) + " is torn");
                        shown.incrementAndGet();
                    });
                    assertTrue(reader.roots().size() <= 1);
                    reader.refresh();
                }
            });
            try (Arena own = Arena.ofConfined()) {
                final long frames = own.allocate(64L * LatticeFrame.LENGTH, 64).address();
                final long digests = own.allocate(64 * 32, 8).address();
                for (int round = 0; round < 60 || shown.get() < 10_000 && !reading.isDone(); round++) {
                    for (int i = 0; i < 64; i++) {
                        StoreWorkload.fill(frames + i * (long) LatticeFrame.LENGTH, round * 64L + i);
                    }
                    store.put(frames, LatticeFrame.LENGTH, 64, digests);
                    store.pin(digests);
                    if (round % 4 == 3) {
                        store.unpin(digests);
                        store.sweep(FrameReferences.NONE);
                    } else {
                        store.unpin(digests);
                    }
                }
            } finally {
                isDone.set(true);
            }
            reading.get();
        }
        assertTrue(shown.get() > 0);
    }

    @Test
    void shouldNotShowAFrameThatHasLeftTheIndexAndIsStillToBeCleared() throws IOException {
        for (long value = 0; value < 40; value++) {
            put(value);
        }
        final StoreHeader header;
        final long generation;
        try (Control control = Control.open(folder, false)) {
            header = control.header();
            generation = control.indexGeneration();
        }
        final List<Long> found = new ArrayList<>();
        try (StoreReader reader = new StoreReader(folder, kernels, VerifyPolicy.NEVER);
                Segments segments = new Segments(folder, header, false);
                SlotIndex index = SlotIndex.open(folder, header, generation, segments, true)) {
            reader.forEach((shownDigest, receipt, shown) -> {
                if (found.isEmpty()) {
                    // removes the last frame from the index, as a sweep does before it clears the slot
                    index.remove(digest, index.find(digest));
                }
                found.add(OffHeap.getU64(shown));
            });
        }
        assertEquals(LongStream.range(0, 39).boxed().toList(), found);
    }

    @Test
    void shouldFollowItsWriterToAnotherJournal() throws IOException {
        put(1);
        store.pin(digest);
        final Digest root = Digest.read(digest);
        try (StoreReader reader = reader()) {
            assertEquals(Map.of(root, 1L), reader.roots());
            final long before = reader.position();
            store.force();
            store.abandon();
            damage("journal-00000000", JournalLayout.RECORDS_OFFSET + JournalLayout.SLOT_OFFSET);
            open();
            assertEquals(Map.of(root, 1L), reader.roots());
            put(2);
            store.pin(digest);
            assertEquals(Map.of(root, 1L, Digest.read(digest), 1L), reader.roots());
            assertTrue(Files.exists(folder.resolve("journal-00000001")));
            assertTrue(reader.position() > before);

            final long position = reader.position();
            store.close();
            Files.delete(folder.resolve("journal-00000001"));
            open();
            assertTrue(reader.mayLackRoots());
            assertEquals(Map.of(), reader.roots());
            assertTrue(store.position() > position, "no sequence is given twice");
            assertTrue(Files.exists(folder.resolve("journal-00000002")), "nor a generation");
        }
    }

    @Test
    void shouldSeeThatItsJournalWasCut() throws IOException {
        put(1);
        store.pin(digest);
        try (StoreReader reader = reader()) {
            assertEquals(1, reader.roots().size());
            store.abandon();
            damage("journal-00000000", JournalLayout.RECORDS_OFFSET + JournalLayout.SLOT_OFFSET);
            open();
            assertEquals(Map.of(), reader.roots(), "nothing was forced");
            put(2);
            store.pin(digest);
            assertEquals(Map.of(Digest.read(digest), 1L), reader.roots());
            store.abandon();
            damage("journal-00000000", JournalLayout.RECORDS_OFFSET + JournalLayout.SLOT_OFFSET);
            open();
            put(3);
            put(4);
            store.pin(digest);
            assertEquals(Map.of(Digest.read(digest), 1L), reader.roots(), "cut and longer than before");
        }
    }

    @Test
    void shouldSayWhereRootsMayBeLost() throws IOException {
        put(1);
        store.pin(digest);
        final long first = JournalLayout.RECORDS_OFFSET + JournalLayout.RECORD_LENGTH;
        damage("journal-00000000", first);
        try (StoreReader reader = reader()) {
            assertEquals(Map.of(Digest.read(digest), 1L), reader.roots(), "the copy is used");
        }
        damage("journal-00000000", first + JournalLayout.RECORD_LENGTH);
        try (StoreReader reader = reader()) {
            final UncheckedIOException refused = assertThrows(UncheckedIOException.class, reader::roots);
            assertTrue(refused.getMessage().contains("records 1 and 2 are damaged"), refused.getMessage());
            assertEquals(
                    refused.getMessage(),
                    assertThrows(UncheckedIOException.class, reader::statistics).getMessage(),
                    "again");
            assertTrue(reader.copy(digest, frame));
        }
    }

    @Test
    void shouldLeaveNothingMappedWhereItCannotBeOpened() throws IOException {
        store.abandon();
        Files.delete(folder.resolve(StoreLock.NAME));
        assertThrows(NoSuchFileException.class, this::reader);
        final String control = folder.toRealPath().resolve("control").toString();
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"))) {
            assertEquals(
                    List.of(),
                    mappings.filter(mapping -> mapping.contains(control)).toList());
        }
    }

    private void damage(final String name, final long offset) throws IOException {
        damage(folder.resolve(name), offset);
    }

    @Test
    void shouldKeepSweptFramesForReadersOfOlderEpochs() throws IOException {
        try (StoreReader reader = reader()) {
            put(1);
            final long view = reader.get(digest);
            assertEquals(new SweepResult(0, 1, 0), store.sweep(FrameReferences.NONE));
            put(2);
            assertEquals(1, OffHeap.getU64(view), "the slot is not used again");
            assertEquals(1, store.statistics().freeSlots());
            reader.refresh();
            put(3);
            assertEquals(0, store.statistics().freeSlots());
            assertEquals(3, OffHeap.getU64(view), "now it is");
        }
    }

    @Test
    void shouldKeepNothingForAReaderThatHasLeftItsEpoch() throws IOException {
        try (StoreReader reader = reader()) {
            put(1);
            reader.leave();
            assertEquals(new SweepResult(0, 1, 0), store.sweep(FrameReferences.NONE));
            put(2);
            assertEquals(0, store.statistics().freeSlots(), "its slot is used again");
            reader.refresh();
            final long view = reader.get(digest);
            assertEquals(new SweepResult(0, 1, 0), store.sweep(FrameReferences.NONE));
            put(3);
            assertEquals(2, OffHeap.getU64(view), "it stands in an epoch again");
        }
    }

    @Test
    void shouldForgetReadersWhoseProcessIsGone() throws IOException {
        put(1);
        store.sweep(FrameReferences.NONE);
        enterDeadReader();
        put(2);
        assertEquals(0, store.statistics().freeSlots());
    }

    /** The JDK's lock stands for that of an earlier release, and a second channel for that of another class loader. */
    @Test
    void shouldKeepTheLockOfAReaderAfterItsProcessHasReadTheFile() throws IOException {
        assumeTrue(NativeLibrary.isAvailable());
        final Path file = folder.resolve(ReaderLocks.NAME);
        try (StoreReader _ = reader();
                FileChannel other = FileChannel.open(file, StandardOpenOption.WRITE)) {
            assertEquals(0, Files.readAllBytes(file).length);
            assertNull(other.tryLock(0, 1, false));
            assertTrue(other.tryLock(1, 1, false).isValid());
            try (StoreReader _ = reader()) {
                assertNull(other.tryLock(2, 1, false));
            }
        }
    }

    @Test
    void shouldLockTheFileOfTheNewStoreIfADirectoryIsReplaced() throws IOException {
        final Path directory = Files.createDirectory(folder.resolve("replaced"));
        try (ReaderLocks old = ReaderLocks.open(directory)) {
            assertTrue(old.tryLock(0));
            Files.move(directory, folder.resolve("old"));
            Files.createDirectory(directory);
            try (ReaderLocks locks = ReaderLocks.open(directory);
                    ReaderLocks same = ReaderLocks.open(directory)) {
                assertTrue(locks.tryLock(0));
                assertEquals(locks, same);
            }
        }
    }

    @Test
    void shouldKeepSweptFramesForReadersInOtherContainers() throws Exception {
        put(1);
        final ProcessBuilder command = KilledProcessTest.java(HoldingReaderChild.class, folder.toString());
        command.command().addAll(0, inOwnContainer());
        final Process child = command.redirectInput(ProcessBuilder.Redirect.PIPE)
                .redirectOutput(ProcessBuilder.Redirect.PIPE)
                .start();
        try (BufferedReader output = child.inputReader();
                BufferedWriter input = child.outputWriter()) {
            assertEquals("1", output.readLine());
            assertEquals(new SweepResult(0, 1, 0), store.sweep(FrameReferences.NONE));
            put(2);
            input.write("\n");
            input.flush();
            assertEquals("1", output.readLine(), "the slot is not used again");
            child.descendants().forEach(ProcessHandle::destroyForcibly);
            child.waitFor();
        } finally {
            child.destroyForcibly();
        }
        put(3);
        assertEquals(0, store.statistics().freeSlots(), "the reader was killed");
    }

    /** Returns the start of a command that runs a program with process ids of its own. */
    private static List<String> inOwnContainer() throws Exception {
        final List<String> unshare = List.of("unshare", "--map-root-user", "--pid", "--fork", "--kill-child");
        final List<String> probe = new ArrayList<>(unshare);
        probe.add("true");
        boolean isPossible = false;
        try {
            isPossible = new ProcessBuilder(probe).start().waitFor() == 0;
        } catch (final IOException _) {
            // unshare is not installed
        }
        assumeTrue(isPossible, "skipped: this system does not let the test create a pid namespace");
        return unshare;
    }

    /** Leaves the entry of a reader whose process was killed: an epoch without a lock. */
    private void enterDeadReader() throws IOException {
        try (Control control = Control.open(folder, true)) {
            control.readerEpoch(0, Control.FIRST_EPOCH);
        }
    }

    @Test
    void shouldReadAClosedStore() throws IOException {
        put(1);
        store.close();
        try (StoreReader reader = reader()) {
            assertNotEquals(FrameSource.NOT_FOUND, reader.get(digest));
            assertEquals(1, reader.frameCount());
        }
        open();
    }

    @Test
    void shouldRefuseAStoreThatMustBeRecoveredFirst() throws IOException {
        put(1);
        store.abandon();
        final StoreException refused = assertThrows(StoreException.class, this::reader);
        assertTrue(refused.getMessage().contains("Recover the store"), refused.getMessage());
        open();
        assertTrue(store.contains(digest));
    }

    @Test
    void shouldReadOnWithItsIndexWhileARecoveryMakesAnother() throws IOException {
        put(1);
        try (StoreReader reader = reader()) {
            store.abandon();
            open();
            store.abandon();
            // like a recovery that was killed
            Files.move(folder.resolve("index-00000001"), folder.resolve("index-00000002"));
            reader.refresh();
            assertTrue(reader.copy(digest, frame));
            try (StoreLock _ = StoreLock.take(folder)) {
                final StoreException refused = assertThrows(StoreException.class, this::reader);
                assertTrue(refused.getMessage().contains("try again"), refused.getMessage());
            }
            open();
            put(2);
            assertTrue(reader.copy(digest, frame));
            assertFalse(Files.exists(folder.resolve("index-00000002")));
        }
    }

    @Test
    void shouldNotFindWhatIsDamaged() throws IOException {
        put(1);
        damage("segment-00000000", SegmentLayout.framesOffset(64) + 4_096);
        try (StoreReader reader = reader()) {
            assertFalse(reader.copy(digest, frame));
            assertEquals(FrameSource.NOT_FOUND, reader.get(digest));
            put(2);
            final List<Long> found = new ArrayList<>();
            reader.forEach((shownDigest, receipt, shown) -> found.add(OffHeap.getU64(shown)));
            assertEquals(List.of(2L), found);
        }
    }

    private StoreReader reader() throws IOException {
        return new StoreReader(folder, kernels, VerifyPolicy.ALWAYS);
    }

    private void put(final long value) {
        put(store, value);
    }
}
