package io.venation.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.graph.ReachableFrames;
import io.venation.hashing.Kernels;
import io.venation.ledger.internal.Answer;
import io.venation.ledger.internal.LogCommand;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.receipt.Digest;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a member with a store on disk. */
final class LedgerStoreTest {
    private static final int FRAME_COUNT = 40;
    private static final int KEY_COUNT = 2_000;

    @TempDir
    private Path directory;

    private TestMember open() throws Exception {
        final TestMember member = new TestMember(
                1, MappedFrameStore.open(directory, Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE));
        member.found();
        return member;
    }

    private static byte[] number(final int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static List<LogCommand> log() {
        final List<LogCommand> log = new ArrayList<>(List.of(TestMember.REGISTER));
        for (int i = 0, number = 1; i < FRAME_COUNT; i++) {
            final byte[][] commands = new byte[100][];
            for (int k = 0; k < commands.length; k++) {
                commands[k] = OrderedMap.put(number((i * 100 + k) * 7 % KEY_COUNT), number(i));
            }
            log.add(TestMember.batch(1, number, number - 1, false, commands));
            number += commands.length;
        }
        return log;
    }

    /** Applies the log, with a state after each entry. */
    private static void apply(final TestMember member) {
        final List<LogCommand> log = log();
        for (int i = 0; i < log.size(); i++) {
            assertEquals(
                    Answer.Code.APPLIED,
                    member.answer(1_000L * (i + 1), log.get(i)).code());
            member.certify(member.history().network());
        }
    }

    private static void unpinAll(final RootedStore store) {
        try (Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(32, Long.BYTES).address();
            for (final Digest root : store.roots().keySet()) {
                root.write(digest);
                while (store.unpin(digest)) {
                    // a state can have several pins
                }
            }
        }
    }

    @Test
    void shouldKeepItsStateThroughSweepsAndRestarts() throws Exception {
        final LedgerState state;
        try (TestMember member = open()) {
            apply(member);
            state = member.machine.state();
            final MappedFrameStore store = (MappedFrameStore) member.store;
            assertTrue(store.sweep(ReachableFrames::visit).freed() > FRAME_COUNT);
            assertArrayEquals(number(FRAME_COUNT - 1), member.map.get(number((FRAME_COUNT * 100 - 1) * 7 % KEY_COUNT)));
            final Digest root = ReplicatedStateMachine.applicationRoot(store, state);
            final OrderedMap follower = new OrderedMap(store);
            follower.open(root);
            assertEquals(
                    KEY_COUNT, follower.scan(new byte[0], Integer.MAX_VALUE).size());
            member.answer(100_000, 1, FRAME_COUNT * 100 + 1, 0, OrderedMap.delete(number(0)));
            assertEquals(state.height() + 1, member.machine.state().height());
        }
        try (TestMember member = open()) {
            unpinAll(member.store);
            apply(member);
            assertEquals(state, member.machine.state());
        }
    }
}
