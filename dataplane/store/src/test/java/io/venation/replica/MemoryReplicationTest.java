package io.venation.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.graph.internal.DigestSet;
import io.venation.hashing.DigestAlgorithm;
import io.venation.receipt.Digest;
import io.venation.replica.internal.MalformedMessageException;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.replica.internal.SetReconciler;
import io.venation.replica.internal.StoreReconciliation;
import io.venation.snapshot.SnapshotFixture;
import io.venation.store.LocalStore;
import io.venation.store.LogLimit;
import io.venation.store.MemoryFrameStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a whole replication in one thread, without files and without a system clock. A seed repeats it. */
class MemoryReplicationTest {
    private static final int STEPS = 120;
    private static final FollowOptions MIRROR = new FollowOptions(LogLimit.DURABLE, true, 1_000);

    private final SnapshotFixture fixture = new SnapshotFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    private MemoryFrameStore store(final long id) {
        return new MemoryFrameStore(fixture.kernels, DigestAlgorithm.BLAKE3, new UUID(0, id));
    }

    @Test
    void shouldRepeatAReplicationFromItsSeed() throws IOException {
        long pins = 0;
        long unpins = 0;
        for (long seed = 1; seed <= 4; seed++) {
            final List<FollowResult> results = replicate(seed);
            assertEquals(results, replicate(seed), "seed=" + seed);
            for (final FollowResult result : results) {
                pins = Math.max(pins, result.pins());
                unpins = Math.max(unpins, result.unpins());
            }
        }
        assertTrue(pins > 3 && unpins > 0, "pins=" + pins + " unpins=" + unpins);
    }

    private List<FollowResult> replicate(final long seed) throws IOException {
        final SplittableRandom random = new SplittableRandom(seed);
        final CachedNanoClock clock = new CachedNanoClock();
        final List<FollowResult> results = new ArrayList<>();
        try (MemoryFrameStore source = store(1);
                MemoryFrameStore target = store(2);
                MemoryFrameStore other = store(3)) {
            StoreFollower follower = follow(target, source, clock);
            for (int step = 0; step < STEPS; step++) {
                clock.update(step * 300L);
                switch (random.nextInt(6)) {
                    case 0, 1, 2 -> {
                        SnapshotFixture.write(source, SnapshotFixture.bytes(random.nextInt(50), 40_000))
                                .write(fixture.digest);
                        source.pin(fixture.digest);
                    }
                    case 3 -> {
                        final List<Digest> roots = List.copyOf(source.roots().keySet());
                        if (!roots.isEmpty()) {
                            roots.get(random.nextInt(roots.size())).write(fixture.digest);
                            source.unpin(fixture.digest);
                        }
                    }
                    case 4 -> source.force();
                    default -> {
                        follower.doWork();
                        if (random.nextBoolean()) { // the next follower continues at the last saved position
                            follower.close();
                            follower = follow(target, source, clock);
                        }
                    }
                }
                results.add(follower.result());
            }
            follower.close();
            source.force();
            follower = follow(target, source, clock);
            while (follower.doWork() > 0) {
                // until the target has all changes
            }
            results.add(follower.result());
            follower.close();
            assertEquals(source.roots().keySet(), target.roots().keySet(), "seed=" + seed);
            for (final Digest root : source.roots().keySet()) {
                assertEquals(fixture.reachable(source, root), fixture.reachable(target, root), "seed=" + seed);
            }
            StoreReconciliation.run(other, source, fixture.kernels, DigestAlgorithm.BLAKE3, FetchListener.NONE);
            assertEquals(frames(source), frames(other), "seed=" + seed);
        }
        return results;
    }

    /** The peer begins again in each answer. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldEndAReconciliationThatAPeerProlongs() {
        final MemoryFrameStore target = store(1);
        final MemoryFrameStore other = store(2);
        SnapshotFixture.write(target, SnapshotFixture.bytes(1, 1_000_000));
        SnapshotFixture.write(other, SnapshotFixture.bytes(2, 1_000_000));
        try (DigestSet digests = DigestSet.of(other);
                SetReconciler there = new SetReconciler(digests, digest -> {}, SetReconciler.MAX_MESSAGE_LIMIT)) {
            assertThrows(
                    MalformedMessageException.class,
                    () -> StoreReconciliation.run(
                            target,
                            (message, offset, length, answer) -> there.begin(answer),
                            List.of(other),
                            fixture.kernels,
                            DigestAlgorithm.BLAKE3,
                            FetchListener.NONE));
        }
    }

    private StoreFollower follow(
            final MemoryFrameStore target, final MemoryFrameStore source, final CachedNanoClock clock)
            throws IOException {
        return StoreFollower.resume(
                target, source, fixture.kernels, DigestAlgorithm.BLAKE3, MIRROR, clock, FollowListener.NONE);
    }

    private static Set<Digest> frames(final LocalStore store) {
        final Set<Digest> frames = new HashSet<>();
        store.forEach((digest, receipt, frame) -> frames.add(Digest.read(digest)));
        return frames;
    }

    /** A fetch of all roots must take linear time, so no call may copy all roots. */
    @Test
    void shouldNotListAllRootsForEachRoot() {
        final Map<String, Integer> calls = new HashMap<>();
        try (MemoryFrameStore target = store(1)) {
            final LocalStore counting = (LocalStore) Proxy.newProxyInstance(
                    LocalStore.class.getClassLoader(), new Class<?>[] {LocalStore.class}, (_, method, arguments) -> {
                        calls.merge(method.getName(), 1, Integer::sum);
                        try {
                            return method.invoke(target, arguments);
                        } catch (final InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
            final ReplicaFetch fetch = new ReplicaFetch(
                    counting, fixture.kernels, DigestAlgorithm.BLAKE3, List.of(fixture.source), FetchListener.NONE);
            for (int i = 0; i < 1_000; i++) {
                assertTrue(fetch.fetch(SnapshotFixture.write(fixture.source, SnapshotFixture.bytes(i, 20)))
                        .isComplete());
            }
            assertEquals(1_000, target.roots().size());
            assertEquals(1_000, calls.get("isPinned"));
            assertEquals(0, calls.getOrDefault("roots", 0));
        }
    }
}
