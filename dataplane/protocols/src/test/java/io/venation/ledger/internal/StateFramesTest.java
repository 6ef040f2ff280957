package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.graph.ReachableFrames;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.TestMember;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import io.venation.store.MappedFrameStore;
import io.venation.store.MemoryFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes a map in a store on disk all the time. */
final class StateFramesTest {
    private static final int BATCH_COUNT = 100;

    @TempDir
    private Path directory;

    private TestMember member;
    private StateFrames frames;
    private long number = 1;
    private long timeMs = 1_000;

    @BeforeEach
    void open() throws Exception {
        member = new TestMember(
                1, MappedFrameStore.open(directory, Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE));
        member.found();
        frames = new StateFrames(member.store, new SplittableRandom(1));
        member.answer(timeMs, TestMember.REGISTER);
    }

    @AfterEach
    void close() {
        member.close();
    }

    private static byte[] bytes(final int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Changes entries, which makes a state. */
    private void put(final byte[]... commands) {
        timeMs += 1_000;
        assertEquals(
                Answer.Code.APPLIED,
                member.answer(timeMs, 1, number, number - 1, commands).code());
        number += commands.length;
        frames.update(nowNs());
    }

    private long nowNs() {
        return timeMs * 1_000_000;
    }

    private void certify() {
        member.certify(member.history().network());
        frames.update(nowNs());
    }

    private void free() {
        while (frames.hasOld(nowNs())) {
            frames.free(nowNs());
        }
        member.store.force(); // so that new frames use the space
    }

    private Set<Digest> reachable() {
        return reachable(member.store);
    }

    /** Finds the frames of all pinned states with a full walk. It throws if a node is missing. */
    private static Set<Digest> reachable(final LocalStore store) {
        final Set<Digest> reachable = new HashSet<>();
        ReachableFrames.visit(store, digest -> {
            assertTrue(store.contains(digest));
            reachable.add(Digest.read(digest));
        });
        return reachable;
    }

    /** Another node copies each state. For the later ones, it needs only the frames that have changed. */
    @Test
    void shouldFindTheMissingFramesOfAState() {
        for (int i = 0; i < 20_000; i++) {
            member.map.set(bytes(i), bytes(i));
        }
        try (MemoryFrameStore copy = new MemoryFrameStore(member.kernels, DigestAlgorithm.BLAKE3);
                Arena arena = Arena.ofConfined()) {
            final StateFrames known = new StateFrames(copy, new SplittableRandom(1));
            final long digest = arena.allocate(32, Long.BYTES).address();
            final int[] count = {0};
            final FrameSource source = new FrameSource() {
                @Override
                public long get(final long wanted) {
                    assertFalse(copy.contains(wanted));
                    return count[0]++ % 3 == 0 ? NOT_FOUND : member.store.get(wanted);
                }

                @Override
                public void fetch(final long digests, final int wantedCount, final Sink sink) {
                    assertTrue(wantedCount < 2 * StateFetch.REQUEST_LIMIT);
                    FrameSource.super.fetch(digests, wantedCount, sink);
                }
            };
            for (int i = 0; i < 10; i++) {
                put(OrderedMap.put(bytes(i * 1_000), bytes(0)));
                certify();
                final Digest root = member.machine.state().stateRoot();
                final int before = count[0];
                final StateFetch fetch = new StateFetch(root, copy, known, 0);
                while (!fetch.work(source, nowNs())) {
                    // the source does not have all frames at once
                }
                root.write(digest);
                copy.pin(digest);
                known.update(nowNs());
                assertTrue(i == 0 || count[0] - before <= 5, "copied " + (count[0] - before));
                assertEquals(reachable(copy).size(), copy.frameCount());
            }
        }
    }

    /** The same entries come back again and again, and so do the frames of earlier states. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldKeepAllFramesOfThePinnedStates(final long seed) {
        final SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 400; i++) {
            final byte[][] commands = new byte[random.nextInt(1, BATCH_COUNT)][];
            final int first = random.nextInt(1_500);
            final byte[] value = new byte[random.nextInt(2) * 60];
            for (int k = 0; k < commands.length; k++) {
                commands[k] = random.nextInt(4) == 0
                        ? OrderedMap.delete(bytes(first + k))
                        : OrderedMap.put(bytes(first + k), value);
            }
            put(commands);
            if (random.nextInt(3) == 0) {
                certify();
            }
            timeMs += random.nextInt(5_000);
            if (random.nextBoolean()) {
                free();
                reachable();
            }
        }
        certify();
        timeMs += 10_000;
        free();
        final int unknownCount = 10; // of the empty maps at the start, and above the root of a map that became smaller
        assertTrue(member.store.frameCount() <= reachable().size() + unknownCount);
    }

    /**
     * Three states are pinned at most, and each of them can have other frames. While the unused ones stay for 10 s, ten more
     * states come.
     */
    @Test
    @Tag("nightly")
    void shouldLimitTheStore() {
        final int entryCount = 100_000;
        final byte[][] commands = new byte[BATCH_COUNT][];
        for (int i = 0; i < entryCount; i++) {
            member.map.set(bytes(i), bytes(0));
        }
        final SplittableRandom random = new SplittableRandom(1);
        long limit = 0;
        for (int i = 0; i < 300; i++) {
            for (int k = 0; k < BATCH_COUNT; k++) {
                commands[k] = OrderedMap.put(bytes(random.nextInt(entryCount)), bytes(i));
            }
            put(commands);
            certify();
            free();
            if (i == 0) {
                limit = 13L * reachable().size();
            }
            assertTrue(member.store.frameCount() <= limit, i + ": " + member.store.frameCount() + " of " + limit);
        }
        final long slotCount =
                member.store.frameCount() + member.store.statistics().freeSlots();
        assertTrue(slotCount <= limit, slotCount + " of " + limit);
    }
}
