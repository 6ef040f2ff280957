package io.venation.closing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.ReachableFrames;
import io.venation.graph.internal.DigestSet;
import io.venation.hashing.Kernels;
import io.venation.peer.ServeAgent;
import io.venation.peer.StoreClient;
import io.venation.receipt.Digest;
import io.venation.replica.FollowListener;
import io.venation.replica.FollowOptions;
import io.venation.replica.StoreFollower;
import io.venation.replica.internal.SetReconciler;
import io.venation.store.FollowedStore;
import io.venation.store.LocalStore;
import io.venation.store.LocalView;
import io.venation.store.LogHandler;
import io.venation.store.LogLimit;
import io.venation.store.MappedFrameStore;
import io.venation.store.MemoryFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreLog;
import io.venation.store.StoreReader;
import io.venation.store.VerifyPolicy;
import io.venation.store.internal.StoreLock;
import io.venation.transfer.ReceiveAgent;
import io.venation.transfer.SendAgent;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class StoreCloseTest extends CloseContract {
    private static final int DIGEST_COUNT = 4;
    private static final long FRAME = StoreContent.allocate(LatticeFrame.LENGTH);

    @Override
    @Test
    @Tag("nightly")
    @SuppressWarnings("JUnitMethodInvoked") // the override only changes the tag
    void shouldCloseBesideCallsAndFreeDirectMemory() throws Exception {
        super.shouldCloseBesideCallsAndFreeDirectMemory();
    }

    @Override
    List<Subject> subjects() {
        return List.of(
                Subject.of(MappedFrameStore.class, StoreCloseTest::mapped)
                        .withCallback()
                        .failingWith(StoreCloseTest::failInRecovery),
                Subject.of(MemoryFrameStore.class, StoreCloseTest::memory).withCallback(),
                Subject.of(StoreReader.class, StoreCloseTest::reader)
                        .withCallback()
                        .failingWith(scene -> {
                            StoreContent.put(scene.folder);
                            delete(scene.folder, "index");
                            openReader(scene.folder);
                        }),
                Subject.of(StoreLog.class, scene -> log(scene, source(scene))).withCallback(),
                Subject.of(StoreLog.class, StoreCloseTest::memoryLog).withCallback(),
                Subject.of(StoreLock.class, StoreCloseTest::lock).failingWith(scene -> {
                    scene.owner(StoreLock.take(scene.folder));
                    StoreLock.take(scene.folder);
                }),
                Subject.of(StoreFollower.class, StoreCloseTest::follower)
                        .withCallback()
                        .failingWith(scene -> {
                            scene.inCallback(StoreCloseTest::fail);
                            follower(scene);
                        }),
                Subject.of(SetReconciler.class, StoreCloseTest::reconciler).withCallback(),
                Subject.of(DigestSet.class, StoreCloseTest::digestSet),
                Subject.of(ServeAgent.class, PeerScenes::server).withCallback(),
                Subject.of(StoreClient.class, PeerScenes::client)
                        .withCallback()
                        .failingWith(PeerScenes::failInHandshake),
                Subject.of(SendAgent.class, PeerScenes::sender).withCallback(),
                Subject.of(ReceiveAgent.class, PeerScenes::receiver).withCallback());
    }

    private static void fail() {
        throw new Scene.CallbackFailure();
    }

    private static void mapped(final Scene scene) throws IOException {
        final MappedFrameStore store = scene.subject(StoreContent.open(scene.folder, StoreListener.NONE));
        final long digests = StoreContent.put(store).fileDigest();
        final long view = StoreContent.allocate(Long.BYTES);
        callWriter(
                scene,
                store,
                () -> store.get(digests, 1, view),
                () -> store.copy(digests, FRAME),
                () -> store.receipt(digests),
                () -> store.scrub(Long.MAX_VALUE).doWork(0),
                () -> store.scrub(1).skip(),
                () -> store.sweep(ReachableFrames::visit),
                () -> store.undo(store.position()),
                () -> store.releaseSpace(1),
                store::trustRoots,
                store::releaseWriter);
        scene.thread(store::force, () -> store.awaitDurable(store.durablePosition(), 0));
        store.releaseWriter();
    }

    private static void failInRecovery(final Scene scene) throws IOException {
        StoreContent.put(scene.folder);
        delete(scene.folder, "checkpoint");
        StoreContent.open(scene.folder, new StoreListener() {
            @Override
            public void onRecovered(final String what) {
                fail();
            }
        });
    }

    private static void delete(final Path folder, final String prefix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            Files.delete(files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .findAny()
                    .orElseThrow());
        }
    }

    private static MemoryFrameStore openMemory() {
        return new MemoryFrameStore(Kernels.select(), StoreContent.ALGORITHM);
    }

    private static void memory(final Scene scene) {
        callWriter(scene, scene.subject(openMemory()));
    }

    private static void callWriter(final Scene scene, final LocalStore store, final Scene.Call... others) {
        final long digest = StoreContent.allocate(DigestSet.DIGEST_LENGTH);
        final long frame = StoreContent.allocate(LatticeFrame.LENGTH);
        final Stream<Scene.Call> changes = Stream.of(
                () -> store.put(frame, LatticeFrame.LENGTH, 1, digest),
                () -> store.contains(digest),
                () -> store.pin(digest),
                () -> store.unpin(digest),
                () -> store.free(Set.of(Digest.read(digest))));
        callView(scene, store, StoreContent.put(store), Stream.concat(changes, Stream.of(others)));
    }

    private static void callView(
            final Scene scene, final LocalView view, final StoreContent content, final Stream<Scene.Call> others) {
        final long digest = content.fileDigest();
        final Stream<Scene.Call> reads = Stream.of(
                content.fetch(scene, view),
                content.readFile(view),
                content.lookUp(view),
                content.scan(view),
                () -> view.copy(digest, FRAME),
                () -> view.forEach((_, _, frame) -> StoreContent.receive(scene, frame)),
                view::roots,
                view::statistics);
        scene.thread(Stream.concat(reads, others).toArray(Scene.Call[]::new));
    }

    private static StoreReader openReader(final Path directory) throws IOException {
        return new StoreReader(directory, Kernels.select(), VerifyPolicy.ALWAYS);
    }

    private static void reader(final Scene scene) throws IOException {
        final StoreContent content = StoreContent.put(scene.folder);
        final StoreReader reader = scene.subject(openReader(scene.folder));
        final long digest = content.fileDigest();
        final Stream<Scene.Call> others = Stream.of(
                () -> reader.read(
                        new long[] {reader.slot(digest)}, 1, new ByteBuffer[] {ByteBuffer.allocate(LatticeFrame.LENGTH)
                        }),
                reader::position,
                () -> reader.log(LogLimit.PUBLISHED).close(),
                reader::leave,
                reader::refresh,
                reader::handOver);
        callView(scene, reader, content, others);
    }

    private static StoreReader source(final Scene scene) throws IOException {
        StoreContent.put(scene.folder);
        return scene.owner(openReader(scene.folder));
    }

    private static void memoryLog(final Scene scene) throws IOException {
        final MemoryFrameStore store = scene.owner(openMemory());
        StoreContent.put(store);
        log(scene, store);
    }

    /** Each poll shows one change, so that later polls have callbacks too. */
    private static void log(final Scene scene, final FollowedStore store) throws IOException {
        final StoreLog log = scene.subject(store.log(store.logPosition(0), LogLimit.PUBLISHED));
        final LogHandler handler = new LogHandler() {
            @Override
            public void onPut(final long sequence, final long digest, final long receipt) {
                StoreContent.receive(scene, digest);
            }
        };
        scene.thread(() -> log.poll(handler, 1), log::roots, log::position, log::end);
    }

    private static void lock(final Scene scene) throws IOException {
        scene.subject(StoreLock.take(scene.folder));
        scene.thread(() -> StoreLock.isHeld(scene.folder));
    }

    /** Each turn copies a new frame. */
    private static void follower(final Scene scene) throws IOException {
        final MappedFrameStore writer = scene.owner(StoreContent.open(scene.folder, StoreListener.NONE));
        StoreContent.put(writer);
        final StoreReader source = scene.owner(openReader(scene.folder));
        final AtomicBoolean hasBegun = new AtomicBoolean();
        final NanoClock clock = () -> {
            if (hasBegun.getAndSet(true)) { // the first call precedes the log
                scene.callback();
            }
            return 0;
        };
        final StoreFollower follower = scene.subject(StoreFollower.resume(
                scene.owner(openMemory()),
                source,
                Kernels.select(),
                StoreContent.ALGORITHM,
                new FollowOptions(LogLimit.PUBLISHED, true, 1),
                clock,
                new FollowListener() {}));
        final long digest = StoreContent.allocate(DigestSet.DIGEST_LENGTH);
        scene.thread(
                () -> {
                    OffHeap.putU64(FRAME, writer.position());
                    writer.put(FRAME, LatticeFrame.LENGTH, 1, digest);
                },
                follower::doWork,
                follower::remember,
                follower::result,
                writer::releaseWriter,
                source::handOver);
    }

    /** Returns a set that is large enough for the system to unmap its memory. */
    private static DigestSet digests(final long first, final int count) {
        try (Arena arena = Arena.ofConfined()) {
            final int capacity = 1 << 15;
            final long digests =
                    arena.allocate((long) capacity * DigestSet.DIGEST_LENGTH).address();
            for (int i = 0; i < capacity; i++) {
                OffHeap.putU64(digests + (long) i * DigestSet.DIGEST_LENGTH, first + i % count);
            }
            return new DigestSet(digests, capacity);
        }
    }

    private static void reconciler(final Scene scene) {
        final int limit = SetReconciler.MIN_MESSAGE_LIMIT;
        final UnsafeBuffer message = new UnsafeBuffer(new byte[limit]);
        final UnsafeBuffer answer = new UnsafeBuffer(new byte[limit]);
        final int length;
        try (DigestSet theirs = digests(1, DIGEST_COUNT);
                SetReconciler peer = new SetReconciler(theirs, _ -> {}, limit)) {
            length = peer.begin(message);
        }
        final SetReconciler reconciler = scene.subject(new SetReconciler(
                scene.owner(digests(2, DIGEST_COUNT)), digest -> StoreContent.receive(scene, digest), limit));
        scene.thread(
                () -> assertEquals(length, reconciler.begin(answer)),
                () -> reconciler.answer(message, 0, length, answer));
    }

    private static void digestSet(final Scene scene) {
        final DigestSet set = scene.subject(digests(1, DIGEST_COUNT));
        final long digest = StoreContent.allocate(DigestSet.DIGEST_LENGTH);
        OffHeap.putU64(digest, 2);
        scene.thread(() -> assertEquals(1, set.lowerBound(digest, 0)), set::count);
        scene.thread(() -> set.whileOpen(() -> DigestSet.compare(set.digest(0), digest)));
    }
}
