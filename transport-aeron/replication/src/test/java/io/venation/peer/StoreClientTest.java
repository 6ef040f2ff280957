package io.venation.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.aeron.FreePort;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.receipt.Digest;
import io.venation.replica.FetchListener;
import io.venation.replica.FetchResult;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.replica.internal.StoreReconciliation;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.store.FrameReferences;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.store.Scrub;
import io.venation.transfer.TestLink;
import io.venation.transfer.Turns;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class StoreClientTest {
    private static final int LIMIT = 4;

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private static void waitFor(final BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) { // the test's timeout ends it
            Thread.sleep(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRequestTheFirstFrameWithTheHandshake(final boolean isStored) throws Exception {
        final Digest root = TestServe.fill(folder.resolve("source"), 1, 100);
        final Digest first = isStored ? root : Digest.of();
        try (TestServe serve = new TestServe(TestLink.Channel.UDP_1440, folder.resolve("source"), LIMIT);
                Arena arena = Arena.ofConfined()) {
            serve.peer(first).close();
            Turns.until(() -> !serve.ended.isEmpty());
            assertEquals(1, serve.ended.getFirst().questions(), "only the request of the handshake");

            try (StoreClient peer = serve.peer(first)) {
                final long digest = arena.allocate(32).address();
                first.write(digest);
                assertEquals(isStored, peer.get(digest) != FrameSource.NOT_FOUND);
                assertEquals(List.of(root), peer.roots());
            }
            Turns.until(() -> serve.ended.size() == 2);
            assertEquals(2, serve.ended.getLast().questions(), "the frame is requested once");
        }
    }

    @Test
    void shouldReportTheEndOfItsSessionAlthoughFetchesAreAnnounced() throws Exception {
        TestServe.fill(folder.resolve("source"), 1, 100);
        try (TestServe serve = new TestServe(TestLink.Channel.IPC, folder.resolve("source"), LIMIT);
                StoreClient peer = serve.peer();
                Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(32).address();
            peer.announce(digest, 1);
            peer.announce(digest, 1);
            serve.stop();
            assertThrows(SessionException.class, () -> peer.fetch(digest, 1, (index, frame) -> {}));
            peer.announce(digest, 1);
            assertThrows(SessionException.class, () -> peer.fetch(digest, 1, (index, frame) -> {}));
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = TestLink.Channel.class,
            names = {"IPC", "UDP_62400", "UDP_6272", "UDP_1440"})
    @Tag("nightly")
    void shouldFetchAllThatARootStandsOn(final TestLink.Channel channel) throws Exception {
        final Digest root = TestServe.fill(folder.resolve("source"), 1, 30_000_000, 0, 100, 12_288, 500_000);
        try (TestServe serve = new TestServe(channel, folder.resolve("source"), LIMIT)) {
            try (MappedFrameStore target = TestServe.open(folder.resolve("target"));
                    StoreClient peer = serve.peer()) {
                final FetchResult result =
                        TestServe.fetch(target, FetchListener.NONE, peer).fetch(root);
                assertTrue(result.isComplete());
                assertEquals(target.frameCount(), result.fetched());
                assertEquals(Set.of(root), target.roots().keySet());
                assertTrue(result.fetched() > 2_000, result.toString());
                assertEquals(4, peer.roundTrips(), "directory, files, nodes, chunks");
                assertTrue(
                        peer.wireBytes() > 30_512_388 && peer.wireBytes() < 30_512_388 * 1.04,
                        "zeroes cost nothing, and receipts and addresses little: " + peer.wireBytes());
                final FetchResult again =
                        TestServe.fetch(target, FetchListener.NONE, peer).fetch(root);
                assertEquals(result.fetched(), again.shared());
                assertEquals(4, peer.roundTrips(), "nothing is asked for that is there");
                try (MappedFrameStore other = TestServe.open(folder.resolve("other"));
                        Arena arena = Arena.ofConfined()) {
                    final long digest = arena.allocate(32).address();
                    root.write(digest);
                    assertTrue(peer.get(digest) != FrameSource.NOT_FOUND);
                    assertEquals(
                            result,
                            TestServe.fetch(other, FetchListener.NONE, peer).fetch(root));
                    assertEquals(8, peer.roundTrips(), "the root is requested once");

                    final long missing = arena.allocate(32).address();
                    final List<Integer> found = new ArrayList<>();
                    peer.get(digest);
                    peer.announce(digest, 1);
                    peer.announce(missing, 1);
                    peer.fetch(digest, 1, (index, frame) -> found.add(index));
                    peer.fetch(missing, 1, (index, frame) -> found.add(-1));
                    assertEquals(List.of(0), found);
                }
                try (MappedFrameStore source = TestServe.open(folder.resolve("source"))) {
                    assertEquals(TestServe.addresses(source), TestServe.addresses(target));
                    assertEquals(
                            new StoreClient.PeerPosition(
                                    source.position(), source.durablePosition(), source.frameCount()),
                            peer.position());
                }
            }
            waitFor(() -> serve.ended.size() == 1);
            assertEquals(null, serve.ended.getFirst().failure());
            assertTrue(serve.damaged.isEmpty());
        }
    }

    /** An idle peer would otherwise keep the space of all frames that are swept while it is connected. */
    @Test
    void shouldLetTheWriterReuseSpaceWhileAPeerIsIdle() throws Exception {
        TestServe.fill(folder, 2, 100_000);
        try (MappedFrameStore writer = TestServe.open(folder);
                TestServe serve = new TestServe(TestLink.Channel.IPC, folder, LIMIT);
                StoreClient peer = serve.peer();
                Arena arena = Arena.ofConfined()) {
            final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
            final long digest = arena.allocate(32, 8).address();
            writer.put(frame, LatticeFrame.LENGTH, 1, digest);
            assertTrue(peer.get(digest) != FrameSource.NOT_FOUND);
            peer.position(); // the server has completed the request before
            assertEquals(1, writer.sweep(FrameReferences.NONE).kept());
            final long free = writer.statistics().freeSlots();
            writer.put(frame, LatticeFrame.LENGTH, 1, digest);
            assertEquals(free - 1, writer.statistics().freeSlots());
        }
    }

    @Test
    void shouldServeWhatIsPutMeanwhile() throws Exception {
        TestServe.fill(folder, 2, 100_000);
        try (MappedFrameStore writer = TestServe.open(folder);
                TestServe serve = new TestServe(TestLink.Channel.IPC, folder, LIMIT);
                StoreClient peer = serve.peer();
                Arena arena = Arena.ofConfined()) {
            final long frame = arena.allocate(12_288, 64).address();
            final long digest = arena.allocate(32, 8).address();
            writer.put(frame, 12_288, 1, digest);
            final Set<Digest> all = TestServe.addresses(writer);
            assertTrue(all.contains(Digest.read(digest)));
            serve.assertGives(peer, all);
            assertTrue(peer.get(digest) != FrameSource.NOT_FOUND);
            new Digest(1, 2, 3, 4).write(digest);
            assertEquals(FrameSource.NOT_FOUND, peer.get(digest));
        }
    }

    @Test
    @Tag("nightly")
    void shouldServeManyAtOnceAndRefuseThoseAboveTheLimit() throws Exception {
        final Digest root = TestServe.fill(folder.resolve("source"), 3, 8_000_000, 4_000);
        try (TestServe serve = new TestServe(TestLink.Channel.UDP_62400, folder.resolve("source"), 3);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            final List<Future<FetchResult>> results = new ArrayList<>();
            final List<StoreClient> peers = List.of(serve.peer(), serve.peer(), serve.peer());
            final SessionException refused = assertThrows(SessionException.class, serve::peer);
            assertTrue(refused.getMessage().contains("serves 3 sessions already"), refused.getMessage());
            for (int i = 0; i < peers.size(); i++) {
                final Path directory = folder.resolve("target " + i);
                final StoreClient peer = peers.get(i);
                final Callable<FetchResult> sync = () -> {
                    try (MappedFrameStore target = TestServe.open(directory)) {
                        return TestServe.fetch(target, FetchListener.NONE, peer).fetch(root);
                    }
                };
                results.add(threads.submit(sync));
            }
            for (final Future<FetchResult> result : results) {
                assertTrue(result.get().isComplete() && result.get().fetched() > 600);
            }
            peers.forEach(StoreClient::close);
            waitFor(() -> serve.ended.size() == 4);
            serve.peer().close();
        }
    }

    /** Flips a bit at the first place in a store's segments where some bytes occur. */
    private static void damage(final Path directory, final byte[] start) throws Exception {
        final Path segment = directory.resolve("segment-00000000");
        final byte[] stored = Files.readAllBytes(segment);
        final int at =
                new String(stored, StandardCharsets.ISO_8859_1).indexOf(new String(start, StandardCharsets.ISO_8859_1));
        assertTrue(at > 0);
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {(byte) (stored[at] ^ 4)}), at);
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = TestLink.Channel.class,
            names = {"UDP_62400", "UDP_1440"})
    void shouldRejectWhatIsDamagedAndAskTheNextOne(final TestLink.Channel channel) throws Exception {
        final Digest root = TestServe.fill(folder.resolve("source"), 4, 300_000, 12_000);
        TestServe.fill(folder.resolve("good"), 4, 300_000, 12_000);
        final byte[] start = new byte[40];
        new SplittableRandom(4).nextBytes(start);
        damage(folder.resolve("source"), start);
        final Set<Digest> rejected = new HashSet<>();
        final Set<Digest> missing = new HashSet<>();
        final FetchListener listener = new FetchListener() {
            @Override
            public void onRejected(final Digest address, final int source) {
                assertEquals(0, source);
                rejected.add(address);
            }

            @Override
            public void onMissing(final Digest address) {
                missing.add(address);
            }
        };
        try (TestServe serve = new TestServe(channel, folder.resolve("source"), LIMIT);
                StoreClient peer = serve.peer()) {
            try (MappedFrameStore target = TestServe.open(folder.resolve("alone"))) {
                final FetchResult result =
                        TestServe.fetch(target, listener, peer).fetch(root);
                assertEquals(1, result.rejected());
                assertEquals(1, result.missing());
                assertTrue(target.roots().isEmpty());
                assertEquals(rejected, missing);
            }
            assertEquals(rejected, serve.damaged, "the serving side knows");
            try (TestServe good = new TestServe(TestLink.Channel.IPC, folder.resolve("good"), LIMIT);
                    StoreClient other = good.peer();
                    MappedFrameStore target = TestServe.open(folder.resolve("target"))) {
                final FetchResult result =
                        TestServe.fetch(target, listener, peer, other).fetch(root);
                assertTrue(result.isComplete());
                assertEquals(1, result.rejected());
                assertEquals(1, other.roundTrips(), "for the one frame");
            }
            try (MappedFrameStore target = TestServe.open(folder.resolve("alone"));
                    MappedFrameStore good = TestServe.open(folder.resolve("good"))) {
                assertTrue(TestServe.fetch(target, listener, good).fetch(root).isComplete());
                assertEquals(Set.of(root), target.roots().keySet());
            }
        }
    }

    @Test
    void shouldRepairWhatAScrubFinds() throws Exception {
        TestServe.fill(folder.resolve("good"), 5, 300_000);
        TestServe.fill(folder.resolve("bad"), 5, 300_000);
        final byte[] start = new byte[40];
        new SplittableRandom(5).nextBytes(start);
        damage(folder.resolve("bad"), start);
        try (TestServe serve = new TestServe(TestLink.Channel.UDP_62400, folder.resolve("good"), LIMIT);
                StoreClient peer = serve.peer();
                MappedFrameStore bad = TestServe.open(folder.resolve("bad"))) {
            bad.repairFrom(peer);
            final Scrub scrub = bad.scrub(Long.MAX_VALUE);
            while (!scrub.isDone()) {
                scrub.doWork(System.nanoTime());
            }
            assertEquals(1, scrub.repairedCount());
            assertEquals(0, scrub.lostCount());
        }
    }

    @Test
    @Tag("nightly")
    void shouldGoOnWhereAPeerThatIsGoneHasLeftIt() throws Exception {
        final Path source = folder.resolve("source");
        final Digest root = TestServe.fill(source, 6, 20_000_000);
        try (TestServe serve = new TestServe(TestLink.Channel.UDP_62400, source, LIMIT)) {
            long before = 0;
            try (MappedFrameStore target = TestServe.open(folder.resolve("target"));
                    StoreClient peer = serve.peer()) {
                final FetchListener listener = new FetchListener() {
                    @Override
                    public void onProgress(final long bytes) {
                        if (bytes > 500L * LatticeFrame.LENGTH) {
                            serve.stop();
                        }
                    }
                };
                final ReplicaFetch fetch = TestServe.fetch(target, listener, peer);
                final SessionException gone = assertThrows(SessionException.class, () -> fetch.fetch(root));
                assertTrue(gone.getMessage().contains(serve.peerEndpoint.name()), gone.getMessage());
                assertTrue(target.roots().isEmpty());
                before = target.frameCount();
                assertTrue(before > 500, "before=" + before);
                final SessionException again = assertThrows(SessionException.class, () -> fetch.fetch(root));
                assertTrue(again.getMessage().contains("has ended"), again.getMessage());
            }
            serve.serve(LIMIT);
            try (MappedFrameStore target = TestServe.open(folder.resolve("target"));
                    StoreClient peer = serve.peer()) {
                assertEquals(before, target.frameCount());
                final FetchResult result =
                        TestServe.fetch(target, FetchListener.NONE, peer).fetch(root);
                assertTrue(result.isComplete());
                assertEquals(target.frameCount() - before, result.fetched(), "what was stored is not fetched again");
                assertFalse(target.roots().isEmpty());
            }
        }
    }

    @Test
    void shouldListRootsAndGiveAStoreWhatItLacksWithoutACommonRoot() throws Exception {
        final Path source = folder.resolve("source");
        TestServe.fill(source, 8, 20_000_000);
        TestServe.fill(folder.resolve("target"), 9, 9_000_000);
        try (MappedFrameStore writer = TestServe.open(source);
                TestServe serve = new TestServe(TestLink.Channel.UDP_62400, source, LIMIT);
                Arena arena = Arena.ofConfined();
                StoreClient peer = serve.peer()) {
            final long frame = arena.allocate(12_288, 64).address();
            final long digest = arena.allocate(32, 8).address();
            for (int i = 0; i < 600; i++) { // three replies
                OffHeap.putU16(frame, i);
                writer.put(frame, 12_288, 1, digest);
                writer.pin(digest);
            }
            final long before = peer.roundTrips();
            assertEquals(List.copyOf(writer.roots().keySet()), peer.roots());
            assertEquals(3, peer.roundTrips() - before);
            final Set<Digest> all = TestServe.addresses(writer);
            try (MappedFrameStore target = TestServe.open(folder.resolve("target"))) {
                all.addAll(TestServe.addresses(target));
                final long there = target.frameCount();
                for (int round = 0; round < 2; round++) {
                    final StoreReconciliation.Result result = StoreReconciliation.run(
                            target, peer, List.of(peer), serve.kernels, DigestAlgorithm.BLAKE3, FetchListener.NONE);
                    assertEquals(
                            round == 0 ? all.size() - there : 0, result.frames().fetched());
                    assertTrue(result.messages() <= 6, result.toString());
                    assertEquals(all, TestServe.addresses(target));
                    OffHeap.putU16(frame, 600 + round);
                    writer.put(frame, 12_288, 1, digest);
                    all.add(Digest.read(digest));
                    target.put(frame, 12_288, 1, digest);
                }
            }
        }
    }

    @Test
    @SmallProfile
    @Tag("nightly")
    void shouldFreeItsPlaceWhenItLeaves() throws Exception {
        TestServe.fill(folder, 10, 100);
        try (TestServe serve = new TestServe(TestLink.Channel.UDP_62400, folder, 1)) {
            for (int round = 1; round <= 20; round++) {
                final int count = round;
                serve.peer().close();
                waitFor(() -> serve.ended.size() == count); // ten seconds each without Close
            }
            assertTrue(serve.ended.stream().allMatch(end -> end.failure() == null));
        }
    }

    @Test
    void shouldSayThatNobodyServes() throws Exception {
        TestServe.fill(folder, 7, 100);
        try (TestServe serve = new TestServe(TestLink.Channel.IPC, folder, LIMIT)) {
            final SessionEndpoint nobody = SessionEndpoint.to("127.0.0.1", FreePort.find(), 0);
            final AtomicLong nanos = new AtomicLong();
            final SessionException failure = assertThrows(
                    SessionException.class,
                    () -> new StoreClient(
                            serve.context(() -> nanos.addAndGet(100_000_000)),
                            nobody,
                            new SleepingMillisIdleStrategy(1)));
            assertTrue(failure.getMessage().contains(nobody.name()), failure.getMessage());
            assertTrue(failure.getMessage().contains("venation store serve"), failure.getMessage());
        }
    }
}
