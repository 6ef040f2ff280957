package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.ReachableFrames;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.hashing.R96Rule;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each fault of a file separately. Each has one defined outcome and one message. */
class StoreFaultsTest extends StoreFixture {
    private static final int COUNT = 200;
    private static final int SLOTS = 64;
    private static final long BAD_VALUE = 70; // slot 6 of segment 1

    private Path directory;

    @BeforeEach
    void fill() throws IOException {
        directory = folder.resolve("store");
        try (MappedFrameStore store = open()) {
            for (long value = 0; value < COUNT; value++) {
                put(store, value);
            }
            digest(3);
            assertTrue(store.pin(digest));
        }
        said.clear();
    }

    // ---- writers

    @Test
    void shouldRefuseASecondWriterInTheSameProcess() throws IOException {
        try (MappedFrameStore store = open()) {
            assertMessage(assertThrows(StoreException.class, this::open), StoreLock.NAME, "in this process");
            assertEquals(COUNT, store.frameCount());
        }
        open().close();
    }

    /** Holds the lock of a store as a writer or as a reader, until its standard input ends. */
    static final class LockHolder {
        static Process start(final Path directory, final String role) throws IOException {
            final Process child = KilledProcessTest.java(LockHolder.class, directory.toString(), role)
                    .redirectInput(Redirect.PIPE)
                    .redirectOutput(Redirect.PIPE)
                    .start();
            assertEquals("locked", child.inputReader().readLine());
            return child;
        }

        public static void main(final String[] arguments) throws IOException {
            final Path directory = Path.of(arguments[0]);
            final BooleanSupplier hold = () -> IO.readln("locked\n") == null;
            if (arguments[1].equals("reader")) {
                StoreLock.isFreeAnd(directory, hold);
            } else {
                try (StoreLock _ = StoreLock.take(directory)) {
                    hold.getAsBoolean();
                }
            }
        }
    }

    @Test
    void shouldNameTheProcessThatWrites() throws Exception {
        final Process child = LockHolder.start(directory, "writer");
        try {
            assertMessage(
                    assertThrows(StoreException.class, this::open), StoreLock.NAME, "pid " + child.pid(), "started");
        } finally {
            child.destroyForcibly().waitFor();
        }
        open().close();
    }

    @Test
    void shouldWaitForAReaderThatStallsWhileItChecksForAWriter() throws Exception {
        final Process child = LockHolder.start(directory, "reader");
        try {
            final FutureTask<StoreLock> lock = new FutureTask<>(() -> StoreLock.take(directory));
            final long writer = Thread.ofPlatform().start(lock).threadId();
            while (!lock.isDone() && attemptCount(writer) < 20) { // more than for another writer
                Thread.sleep(1);
            }
            child.getOutputStream().close();
            lock.get().close();
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    private static long attemptCount(final long thread) {
        final ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread);
        return info == null ? 0 : info.getWaitedCount();
    }

    /** The reader sees that the store is open. The writer closes it before the reader tests the lock. */
    @Test
    void shouldOpenAReaderWhileTheWriterCloses() throws Exception {
        final Path other = Files.createDirectory(folder.resolve("other"));
        StoreLock.take(other).close();
        final FutureTask<Long> frameCount = new FutureTask<>(() -> {
            try (StoreReader reader = new StoreReader(directory, Kernels.select(), VerifyPolicy.ALWAYS)) {
                return reader.frameCount();
            }
        });
        final MappedFrameStore store = open();
        // This call holds the monitor of StoreLock, so the reader blocks before it tests the lock.
        StoreLock.isFreeAnd(other, () -> {
            final Thread reader = Thread.ofPlatform().start(frameCount);
            while (reader.isAlive() && reader.getState() != Thread.State.BLOCKED) {
                Thread.yield();
            }
            CloseHelper.close(store);
            return true;
        });
        assertEquals(COUNT, frameCount.get());
    }

    @Test
    void shouldRefuseAnotherSuite() {
        final StoreOptions sha3 = options().withSuite(new Suite(R96Rule.MOD96, DigestAlgorithm.SHA3_256));
        assertMessage(
                assertThrows(
                        StoreException.class,
                        () -> MappedFrameStore.open(directory, kernels, sha3, listener, UnforcedFiles.INSTANCE)),
                "mod96+blake3",
                "mod96+sha3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"journal-00000000", "segment-00000001", "index-00000000", "control", "checkpoint"})
    void shouldRefuseAnUnknownVersion(final String name) throws IOException {
        final ByteBuffer page = page(name);
        page.putShort(StoreFileLayout.VERSION_OFFSET, (short) (StoreFileLayout.VERSION + 1));
        write(name, sealed(page));
        assertMessage(assertThrows(StoreException.class, this::open), name, "version " + (StoreFileLayout.VERSION + 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment-00000001", "index-00000000", "control", "checkpoint"})
    void shouldRefuseAFileOfAnotherStore(final String name) throws IOException {
        final Path mine = directory;
        directory = folder.resolve("another");
        try (MappedFrameStore store = open()) {
            for (long value = 0; value < COUNT; value++) {
                put(store, value);
            }
        }
        Files.copy(directory.resolve(name), mine.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        directory = mine;
        assertMessage(assertThrows(StoreException.class, this::open), name, "belongs to store");
    }

    /** A closed channel releases the locks of its process, so a test for a writer must not open the file of a writer. */
    @Test
    void shouldTakeTheLockWhileAnotherThreadTestsIt() throws Exception {
        final CompletableFuture<Void> tests = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 5_000; i++) {
                try {
                    StoreLock.isHeld(directory);
                } catch (final IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        });
        while (!tests.isDone()) {
            StoreLock.take(directory).close();
        }
        tests.get();
    }

    // ---- one bit

    @Test
    void shouldVerifyASegmentWhoseHeaderIsDamaged() throws IOException {
        flip("segment-00000001", 20);
        assertAllThere("every frame of segment 1 is verified");
        flip("segment-00000001", 3_000);
        assertAllThere("every frame of segment 1 is verified");
    }

    @Test
    void shouldQuarantineABadFrameOfASegmentWhoseHeaderIsDamaged() throws IOException {
        flip("segment-00000001", 20);
        flipFrame();
        try (MappedFrameStore store = open()) {
            assertSaid("every frame of segment 1 is verified");
            assertSaid("slot 70 lost");
            assertMissing(store, 1);
        }
        try (MappedFrameStore store = open()) {
            assertMissing(store, 1);
        }
    }

    @Test
    void shouldNotSweepANeededFrameWhoseDigestIsDamaged() throws IOException {
        flip("segment-00000001", SegmentLayout.digestsOffset(SLOTS) + 6 * 32 + 17);
        try (MappedFrameStore store = open()) {
            digest(BAD_VALUE);
            assertEquals(
                    COUNT - 2,
                    store.sweep((view, reached) -> reached.accept(digest)).freed());
            assertScrub(store, 1, 1, 0);
            digest(BAD_VALUE);
            assertTrue(store.contains(digest));
        }
    }

    @Test
    void shouldFindAndRepairADamagedDigest() throws IOException {
        flip("segment-00000001", SegmentLayout.digestsOffset(SLOTS) + 6 * 32 + 17);
        try (MappedFrameStore store = open()) {
            digest(BAD_VALUE);
            assertFalse(store.contains(digest), "what is not found is not served");
            assertScrub(store, COUNT - 1, 1, 0);
            assertTrue(store.contains(digest));
            assertSaid("slot 70 repaired");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 24, 70, 100})
    void shouldFindAndRepairADamagedReceiptFromTheJournal(final int offset) throws IOException {
        flip("segment-00000001", SegmentLayout.receiptsOffset(SLOTS) + 6 * 128 + offset);
        try (MappedFrameStore store = open()) {
            assertScrub(store, COUNT - 1, 1, 0);
            assertScrub(store, COUNT, 0, 0);
            assertAllThere(store);
        }
    }

    @Test
    void shouldKeepARootThatIsRepairedDuringASweep() throws IOException {
        try (MappedFrameStore store = open()) {
            digest(BAD_VALUE);
            store.pin(digest);
        }
        flipFrame();
        try (MappedFrameStore store = open();
                MemoryFrameStore peer = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3)) {
            put(peer, BAD_VALUE);
            store.repairFrom(peer);
            final SweepResult result = store.sweep(ReachableFrames::visit);
            assertSaid("slot 70 repaired");
            assertEquals(2, result.kept());
            digest(BAD_VALUE);
            assertTrue(store.contains(digest));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void shouldNeverServeABadFrameThatIsVerified(final boolean isThereAPeer, final boolean isBatch) throws IOException {
        flipFrame();
        try (MappedFrameStore store = open();
                MemoryFrameStore peer = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3)) {
            put(peer, BAD_VALUE);
            if (isThereAPeer) {
                store.repairFrom(peer);
            }
            digest(BAD_VALUE);
            assertEquals(isThereAPeer, isBatch ? isInBatch(store) : store.get(digest) != FrameSource.NOT_FOUND);
            assertEquals(isThereAPeer, store.copy(digest, frame));
            assertSaid(isThereAPeer ? "slot 70 repaired" : "slot 70 lost");
            assertEquals(1, store.statistics().quarantined());
            assertEquals(isThereAPeer ? COUNT : COUNT - 1, store.frameCount());
        }
        try (MappedFrameStore store = open()) {
            assertEquals(isThereAPeer ? COUNT : COUNT - 1, store.frameCount());
            assertScrub(store, store.frameCount(), 0, 0);
        }
    }

    @Test
    void shouldFindABadFrameByScrub() throws IOException {
        flipFrame();
        try (MappedFrameStore store = open()) {
            assertScrub(store, COUNT - 1, 0, 1);
            assertMissing(store, 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 2_000, 4_096 + 33, 4_096 + 4_000})
    void shouldUseTheOtherHeaderOfTheJournal(final int offset) throws IOException {
        flip("journal-00000000", offset);
        assertAllThere("");
        assertAllThere("");
    }

    @Test
    void shouldWriteTheJournalAnewWhereBothHeadersAreDamaged() throws IOException {
        flip("journal-00000000", 10);
        flip("journal-00000000", 4_096 + 10);
        assertAllThere("headers are damaged");
        assertRootsMustBeTrusted();
    }

    @Test
    void shouldWriteTheJournalAnewWhereItIsMissing() throws IOException {
        Files.delete(directory.resolve("journal-00000000"));
        assertAllThere("the journal is missing");
        assertRootsMustBeTrusted();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8, 13, 17, 50, 159})
    void shouldWriteTheJournalAnewWhereARecordIsDamaged(final int offset) throws IOException {
        flip("journal-00000000", JournalLayout.RECORDS_OFFSET + 77 * 160 + offset);
        assertAllThere(""); // the checkpoint has all data
        crash();
        assertAllThere("record 77 of the journal");
        try (MappedFrameStore store = open()) {
            assertEquals(1, store.roots().size(), "the checkpoint knew them");
        }
        assertTrue(Files.exists(directory.resolve("damaged-journal-00000000")));
    }

    /** Only the marks in the journal show that the pin behind the damaged record was durable. */
    @Test
    void shouldKeepLaterPinsWithoutCheckpointAndControlFile() throws IOException {
        Files.delete(directory.resolve("checkpoint"));
        crash();
        Files.delete(directory.resolve("control"));
        flip("journal-00000000", JournalLayout.RECORDS_OFFSET + 77 * 160 + 50);
        try (MappedFrameStore store = open()) {
            assertEquals(1, store.roots().size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldUseTheOtherCopyOfAPin(final int copy) throws IOException {
        final long pin = COUNT + copy;
        Files.delete(directory.resolve("checkpoint"));
        crash();
        flip("journal-00000000", JournalLayout.RECORDS_OFFSET + pin * 160 + 100);
        try (MappedFrameStore store = open()) {
            assertSaid("their copies are used");
            assertEquals(1, store.roots().size());
            assertAllThere(store);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 1_000, 4_096 + 801, 8_000})
    void shouldRebuildADamagedIndex(final int offset) throws IOException {
        flip("index-00000000", offset);
        assertAllThere("the index is rebuilt");
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 4_000, 4_096, 4_096 + 20, 4_096 + 100})
    void shouldReadTheJournalWhereTheCheckpointIsDamaged(final int offset) throws IOException {
        flip("checkpoint", offset);
        assertAllThere("was not closed");
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 3_000, 4_096, 4_104, 4_112, 4_120, 4_128, 4_136, 8_192, 9_000})
    void shouldNotDependOnTheControlFile(final int offset) throws IOException {
        flip("control", offset);
        assertAllThere("");
    }

    // ---- truncated and missing files

    @Test
    void shouldWriteTheJournalAnewWhereItIsCut() throws IOException {
        cut("journal-00000000", JournalLayout.RECORDS_OFFSET + 150 * 160 + 7);
        assertAllThere("record 150 of the journal");
        try (MappedFrameStore store = open()) {
            assertEquals(1, store.roots().size());
        }
    }

    @Test
    void shouldQuarantineWhatIsCutOffASegment() throws IOException {
        cut("segment-00000001", SegmentLayout.framesOffset(SLOTS) + 60 * LatticeFrame.LENGTH + 100);
        try (MappedFrameStore store = open()) {
            assertSaid("every frame of segment 1 is verified");
            assertMissing(store, 4);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldVerifyARepairedSegmentToTheEndHoweverOftenItIsKilled(final boolean isCut) throws IOException {
        if (isCut) {
            cut("segment-00000001", SegmentLayout.framesOffset(SLOTS) + 60 * LatticeFrame.LENGTH + 100);
        } else {
            flip("segment-00000001", 20);
            flipFrame();
        }
        for (int attempt = 0; !isOpenedWithForces(attempt); attempt++) {
            assertTrue(attempt < 100, "never");
        }
        final int lost = isCut ? 4 : 1;
        said.clear();
        try (MappedFrameStore store = open()) {
            assertMissing(store, lost);
            assertScrub(store, COUNT - lost, 0, 0);
            assertEquals(List.of(), said, "once");
        }
    }

    /** Returns whether the store opens completely if it dies at a later force. */
    private boolean isOpenedWithForces(final int forceCount) throws IOException {
        final int[] left = {forceCount};
        final StoreFiles files = new StoreFiles() {
            @Override
            public void force(final Path path, final FileChannel channel) throws IOException {
                if (left[0]-- == 0) {
                    throw new IOException("killed");
                }
                super.force(path, channel);
            }
        };
        try {
            MappedFrameStore.open(directory, kernels, options().withVerifyPolicy(VerifyPolicy.NEVER), listener, files)
                    .close();
            return left[0] >= 0; // a close that cannot write its checkpoint does not throw
        } catch (final IOException | UncheckedIOException e) {
            return false;
        }
    }

    @Test
    void shouldQuarantineTheFramesOfAMissingSegment() throws IOException {
        Files.delete(directory.resolve("segment-00000001"));
        try (MappedFrameStore store = open()) {
            assertMissing(store, SLOTS);
        }
    }

    @Test
    void shouldReportAFileCutWhileItIsMapped() throws IOException {
        final long views = arena.allocate(Long.BYTES, 8).address();
        try (MappedFrameStore store = open();
                StoreReader reader = new StoreReader(directory, kernels, VerifyPolicy.ALWAYS)) {
            digest(BAD_VALUE);
            for (int i = 0; i < 20_000; i++) { // compiled code notices the error later than interpreted code
                assertTrue(store.get(digest) != FrameSource.NOT_FOUND && reader.get(digest) != FrameSource.NOT_FOUND);
                store.get(digest, 1, views);
            }
            cut("segment-00000001", SegmentLayout.framesOffset(SLOTS) + 4_096);
            assertThrows(UncheckedIOException.class, () -> store.copy(digest, frame));
            assertThrows(UncheckedIOException.class, () -> store.get(digest));
            assertThrows(UncheckedIOException.class, () -> store.get(digest, 1, views));
            assertThrows(UncheckedIOException.class, () -> reader.get(digest));
            assertThrows(UncheckedIOException.class, () -> reader.copy(digest, frame));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"index-00000000", "checkpoint", "control"})
    void shouldDoWithoutWhatIsCutOrMissing(final String name) throws IOException {
        cut(name, 4_100);
        assertAllThere("");
        cut(name, 100);
        assertAllThere("");
        try (var paths = Files.list(directory)) {
            for (final Path path : paths.filter(
                            path -> path.getFileName().toString().startsWith(name.substring(0, 5)))
                    .toList()) {
                Files.delete(path);
            }
        }
        assertAllThere("");
    }

    // ---- the disk

    @Test
    void shouldRefuseToWriteAfterAFailedForce() throws Exception {
        final boolean[] isBroken = {false};
        final StoreFiles files = new StoreFiles() {
            @Override
            public void force(final Path path, final FileChannel channel) throws IOException {
                if (isBroken[0]) {
                    throw new IOException("Input/output error");
                }
                super.force(path, channel);
            }
        };
        final MappedFrameStore store =
                MappedFrameStore.open(directory, kernels, options().withDurability(Durability.SYNC), listener, files);
        put(store, 1_000);
        final long durable = store.durablePosition();
        isBroken[0] = true;
        assertMessage(assertThrows(UncheckedIOException.class, () -> put(store, 1_001)), "Input/output error");
        isBroken[0] = false;
        assertMessage(assertThrows(UncheckedIOException.class, () -> put(store, 1_002)), "earlier write has failed");
        assertThrows(UncheckedIOException.class, () -> store.awaitDurable(store.position(), 1));
        assertTrue(store.awaitDurable(durable, 1));
        digest(1_000);
        assertTrue(store.contains(digest), "reading goes on");
        assertMessage(assertThrows(UncheckedIOException.class, store::close), "earlier write has failed");
        store.close(); // the store is closed, so this has no effect
        try (MappedFrameStore again = open()) {
            assertTrue(again.contains(digest));
        }
    }

    @Test
    void shouldChangeNothingWhereTheDiskIsFull() throws Exception {
        final Path root = folder.resolve("disk");
        try (SmallDisk disk = SmallDisk.mount(root, "24m")) {
            assumeTrue(disk != null, "skipped: this user cannot mount a small disk");
            directory = root.resolve("store");
            final Path filler = root.resolve("filler");
            Files.write(filler, new byte[1 << 20]);
            long value = 0;
            try (MappedFrameStore store = open()) {
                try {
                    for (; ; value++) {
                        put(store, value);
                    }
                } catch (final UncheckedIOException e) {
                    assertMessage(e, "No space left on device");
                }
                assertEquals(value, store.frameCount());
                digest(value);
                assertFalse(store.contains(digest));
                Files.delete(filler);
                put(store, value);
                assertTrue(store.copy(digest, frame));
            }
            try (MappedFrameStore store = open()) {
                assertEquals(value + 1, store.frameCount());
                assertScrub(store, value + 1, 0, 0);
            }
        }
    }

    @Test
    void shouldBeReadableWhereNothingCanBeWritten() throws Exception {
        final Path root = folder.resolve("disk");
        try (SmallDisk disk = SmallDisk.mount(root, "24m")) {
            assumeTrue(disk != null, "skipped: this user cannot mount a small disk");
            directory = root.resolve("store");
            try (MappedFrameStore store = open()) {
                put(store, 5);
            }
            disk.makeReadOnly();
            final IOException refused = assertThrows(IOException.class, this::open);
            assertMessage(refused, StoreLock.NAME, "Read-only file system");
            try (StoreReader reader = new StoreReader(directory, kernels, VerifyPolicy.ALWAYS)) {
                digest(5);
                assertTrue(reader.copy(digest, frame));
                assertEquals(1, reader.frameCount());
            }
        }
    }

    /** The damaged put ends the journal, so the removal of the frame before it is lost. */
    @Test
    void shouldVerifyAFrameWhoseRemovalIsLost() throws IOException {
        final MappedFrameStore store = open();
        put(store, COUNT);
        put(store, COUNT + 1);
        digest(COUNT);
        store.free(Set.of(Digest.read(digest)));
        store.abandon();
        final long offset = SegmentLayout.framesOffset(SLOTS) + COUNT % SLOTS * (long) LatticeFrame.LENGTH;
        try (FileChannel segment = FileChannel.open(directory.resolve("segment-00000003"), StandardOpenOption.WRITE)) {
            StoreFiles.writeZeroes(segment, offset, 2L * LatticeFrame.LENGTH);
        }
        assertAllThere("of which 0 were verified");
    }

    /** Scattered frames would need more writes to the disk. */
    @Test
    void shouldReuseSlotsInAscendingOrder() throws IOException {
        final int count = 20;
        try (MappedFrameStore store = open()) {
            final Set<Digest> freed = new HashSet<>();
            final List<Long> addresses = new ArrayList<>();
            for (long value = 10; value < 10 + count; value++) {
                digest(value);
                freed.add(Digest.read(digest));
                addresses.add(store.get(digest));
            }
            store.free(freed);
            store.force();

            for (int i = 0; i < count; i++) {
                put(store, COUNT + i);
                assertEquals(addresses.get(i), store.get(digest));
            }
        }
    }

    @Test
    void shouldForceThoughTheClockWasSetBack() throws IOException {
        final long[] nowNs = {1_000_000_000_000L};
        try (MappedFrameStore store = open()) {
            final GroupCommit commit = new GroupCommit(store, () -> nowNs[0], 1_000_000);
            put(store, 1_000);
            assertEquals(1, commit.doWork());
            put(store, 1_001);
            assertEquals(0, commit.doWork());
            nowNs[0] -= 3_600_000_000_000L;
            assertEquals(1, commit.doWork());
            assertEquals(store.position(), store.durablePosition());
        }
    }

    // ---- helpers

    private StoreOptions options() {
        return StoreOptions.DEFAULT.withSegmentSlots(SLOTS).withVerifyPolicy(VerifyPolicy.ALWAYS);
    }

    private MappedFrameStore open() throws IOException {
        return MappedFrameStore.open(directory, kernels, options(), listener, UnforcedFiles.INSTANCE);
    }

    /** Opens the store, makes no relevant change, and leaves it like a killed process. */
    private void crash() throws IOException {
        final MappedFrameStore store = open();
        digest(3);
        store.pin(digest);
        store.unpin(digest);
        store.force();
        store.abandon();
        said.clear();
    }

    private void assertAllThere(final String said) throws IOException {
        try (MappedFrameStore store = open()) {
            assertAllThere(store);
            if (!said.isEmpty()) {
                assertSaid(said);
            }
        }
    }

    private void assertAllThere(final MappedFrameStore store) {
        assertEquals(COUNT, store.frameCount());
        for (long value = 0; value < COUNT; value++) {
            digest(value);
            assertTrue(store.copy(digest, frame), "value=" + value);
            assertEquals(value, OffHeap.getU64(frame));
        }
    }

    /** Requests the damaged frame together with its neighbours. */
    private boolean isInBatch(final MappedFrameStore store) {
        final long digests = arena.allocate(10 * 32, 8).address();
        final long views = arena.allocate(10 * 8, 8).address();
        for (int i = 0; i < 10; i++) {
            digest(BAD_VALUE - 9 + i);
            Digests.copy(digest, digests + i * 32L);
        }
        store.get(digests, 10, views);
        for (int i = 0; i < 9; i++) {
            assertEquals(BAD_VALUE - 9 + i, OffHeap.getU64(OffHeap.getU64(views + i * 8L)));
        }
        return OffHeap.getU64(views + 9 * 8) != FrameSource.NOT_FOUND;
    }

    private void assertMissing(final MappedFrameStore store, final int count) {
        assertEquals(COUNT - count, store.frameCount());
        assertEquals(count, store.statistics().quarantined());
        digest(BAD_VALUE);
        int missing = 0;
        for (long value = 0; value < COUNT; value++) {
            digest(value);
            if (!store.copy(digest, frame)) {
                missing++;
            }
        }
        assertEquals(count, missing);
    }

    private static void assertScrub(
            final MappedFrameStore store, final long whole, final long repaired, final long lost) {
        final Scrub scrub = store.scrub(1 << 30);
        for (long nowNs = 0; !scrub.isDone(); nowNs += 1_000_000) {
            scrub.doWork(nowNs);
        }
        assertEquals(
                List.of(whole, repaired, lost), List.of(scrub.wholeCount(), scrub.repairedCount(), scrub.lostCount()));
    }

    private void assertRootsMustBeTrusted() throws IOException {
        try (MappedFrameStore store = open()) {
            assertTrue(store.mayLackRoots());
            assertThrows(IllegalStateException.class, () -> store.sweep(FrameReferences.NONE));
            digest(9);
            store.pin(digest);
            store.trustRoots();
            store.sweep(FrameReferences.NONE);
        }
        try (MappedFrameStore store = open()) {
            assertFalse(store.mayLackRoots());
            assertTrue(store.contains(digest));
        }
    }

    private void assertSaid(final String what) {
        assertTrue(said.stream().anyMatch(line -> line.contains(what)), () -> what + " is not in " + said);
    }

    private static void assertMessage(final Throwable thrown, final String... parts) {
        for (final String part : parts) {
            assertTrue(thrown.toString().contains(part), () -> part + " is not in " + thrown);
        }
    }

    private void flipFrame() throws IOException {
        flip("segment-00000001", SegmentLayout.framesOffset(SLOTS) + 6 * LatticeFrame.LENGTH + 5_000);
    }

    private void flip(final String name, final long offset) throws IOException {
        damage(directory.resolve(name), offset);
    }

    private void cut(final String name, final long length) throws IOException {
        final Path path = directory.resolve(name);
        if (Files.exists(path)) {
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.truncate(length);
            }
        }
    }

    private ByteBuffer page(final String name) throws IOException {
        final ByteBuffer page = ByteBuffer.allocate(StoreFileLayout.PAGE_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel channel = FileChannel.open(directory.resolve(name), StandardOpenOption.READ)) {
            StoreFiles.read(channel, page, 0);
        }
        return page.flip();
    }

    private static ByteBuffer sealed(final ByteBuffer page) {
        return page.putInt(StoreFileLayout.CHECKSUM_OFFSET, Checksums.of(page, StoreFileLayout.CHECKSUM_OFFSET));
    }

    private void write(final String name, final ByteBuffer page) throws IOException {
        try (FileChannel channel = FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
            StoreFiles.write(channel, page.duplicate(), 0);
            if (name.startsWith("journal")) {
                StoreFiles.write(channel, page.duplicate(), JournalLayout.SECOND_HEADER_OFFSET);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotWriteIntoAStoreThatHasReplacedItsOwn(final boolean hasUnforcedChanges) throws IOException {
        final Path other = folder.resolve("other");
        MappedFrameStore.open(other, kernels, options(), listener, UnforcedFiles.INSTANCE)
                .close();
        final MappedFrameStore store = open();
        if (hasUnforcedChanges) {
            put(store, 999);
        }
        Files.move(directory, folder.resolve("old"));
        Files.move(other, directory);
        final Executable puts = () -> IntStream.range(1_000, 1_000 + COUNT).forEach(number -> put(store, number));
        assertMessage(assertThrows(UncheckedIOException.class, puts), "deleted or replaced");
        assertThrows(UncheckedIOException.class, store::close);
        try (MappedFrameStore again = open()) {
            assertEquals(0, again.frameCount());
        }
    }

    @Test
    void shouldWriteAgainWhatTheLastWriterHasFailedToForce() throws IOException {
        final PowerLoss files = new PowerLoss(directory);
        final MappedFrameStore store = MappedFrameStore.open(directory, kernels, options(), listener, files);
        put(store, 1_000);
        files.failAt(0);
        assertThrows(UncheckedIOException.class, store::close);
        final List<Path> paths = List.of(directory.resolve("segment-00000003"), directory.resolve("journal-00000000"));
        for (final Path path : paths) {
            Files.setLastModifiedTime(path, FileTime.fromMillis(1_000));
        }
        open().abandon();
        for (final Path path : paths) {
            assertTrue(Files.getLastModifiedTime(path).toMillis() > 1_000, path::toString);
        }
    }

    @Test
    void shouldStopIfTheListenerClosesTheStore() throws IOException {
        flipFrame();
        final MappedFrameStore[] store = new MappedFrameStore[1];
        final StoreListener closing = new StoreListener() {
            @Override
            public void onDamaged(final Digest damaged, final long slot, final boolean isRepaired) {
                store[0].close();
            }
        };
        store[0] = MappedFrameStore.open(directory, kernels, options(), closing, UnforcedFiles.INSTANCE);
        assertThrows(IllegalStateException.class, () -> assertScrub(store[0], COUNT - 1, 0, 1));
    }
}
