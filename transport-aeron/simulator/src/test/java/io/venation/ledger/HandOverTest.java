package io.venation.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.ModelLedger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills a node at each step of a hand-over from the nodes 0, 1 and 2 to the nodes 1, 2 and 3. Node 4 writes all the time. */
@Tag("nightly")
final class HandOverTest {
    private static final long NEXT_EPOCH = 3;
    private static final long LIMIT_MS = 120_000;
    private static final long WRITE_MS = 50;
    private static final long PROPOSAL_MS = 3_000;

    /** Each step has happened as soon as one node has done it. */
    private enum Step {
        CANDIDATE,
        NEW_MEMBER_STARTS,
        CLOSE,
        RECEIPT,
        START,
        FIRST_CERTIFICATE
    }

    private record Machine(Digest node, Epoch epoch, ReplicatedStateMachine machine) {}

    private final World world = new World(16, EnumSet.noneOf(Fault.class), null);
    private final List<Digest> nodes = Stream.generate(world::newId).limit(5).toList();
    private final List<Digest> next = nodes.subList(1, 4);
    private final EpochHistory founding = new EpochHistory(nodes.getFirst(), nodes.getFirst(), world::isValid);
    private final List<Machine> machines = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final ModelLedger ledger = new ModelLedger(
            world,
            (host, store, kernels, others, clusters) ->
                    new LedgerNode(host, founding, store, kernels, OrderedMap::new, others, clusters, () -> nodes) {
                        @Override
                        public ReplicatedStateMachine machine(
                                final EpochHistory history, final Epoch epoch, final StateMachine map) {
                            machines.add(new Machine(host.self(), epoch, super.machine(history, epoch, map)));
                            return machines.getLast().machine;
                        }
                    });
    private boolean isWriting = true;
    private int writeCount;

    @AfterEach
    void close() {
        ledger.close();
    }

    static Stream<Arguments> faults() {
        return Stream.of(Step.values())
                .flatMap(step -> IntStream.range(0, 4)
                        .boxed()
                        .flatMap(victim -> Stream.of(false, true).map(returns -> Arguments.of(step, victim, returns))));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void shouldApplyEachCommandOnce(final Step step, final int victim, final boolean returns) {
        nodes.forEach(node -> world.add(node, null, ledger::start));
        propose(nodes.subList(0, 3), NEXT_EPOCH - 1);
        await(() -> ledger.running().stream()
                        .filter(node -> hasState(node, NEXT_EPOCH - 1))
                        .count()
                == nodes.size());
        write();
        await(() -> !outcomes.isEmpty());

        propose(next, NEXT_EPOCH);
        await(() -> hasHappened(step));
        world.crash(nodes.get(victim));
        if (returns) {
            world.after(PROPOSAL_MS, () -> world.start(nodes.get(victim)));
        }
        await(() -> hasState(writer(), NEXT_EPOCH));
        isWriting = false;
        await(() -> outcomes.size() == writeCount);

        outcomes.forEach(outcome -> assertArrayEquals(new byte[] {OrderedMap.DONE}, outcome.result()));
        final long height = outcomes.stream().mapToLong(Outcome::height).max().orElseThrow();
        await(() -> writer().localState().height() >= height);
        final List<byte[]> keys = new ArrayList<>();
        ledger.entries(nodes.getLast(), writer().localState()).scan(new byte[0], (key, value) -> keys.add(key));
        assertEquals(writeCount, keys.size());
        assertEquals(next, writer().history().latest().members());
    }

    private boolean hasHappened(final Step step) {
        return switch (step) {
            case CANDIDATE -> machines(NEXT_EPOCH - 1).anyMatch(each -> each.machine.candidate() != null);
            case NEW_MEMBER_STARTS -> machines(NEXT_EPOCH).anyMatch(each -> each.node.equals(next.getLast()));
            case CLOSE -> machines(NEXT_EPOCH - 1).anyMatch(each -> each.machine.isClosed());
            case RECEIPT ->
                ledger.running().stream()
                        .anyMatch(node -> node.history().latest().number() == NEXT_EPOCH);
            case START -> machines(NEXT_EPOCH).anyMatch(each -> each.machine.proof() != null);
            case FIRST_CERTIFICATE -> ledger.running().stream().anyMatch(node -> hasState(node, NEXT_EPOCH));
        };
    }

    private Stream<Machine> machines(final long epoch) {
        return machines.stream().filter(each -> each.epoch.number() == epoch);
    }

    private static boolean hasState(final LedgerNode node, final long epoch) {
        return node.state() != null && node.state().epoch() == epoch;
    }

    private LedgerNode writer() {
        return world.protocol(nodes.getLast(), LedgerNode.class);
    }

    /** Puts a new key if it is absent. So a second application would fail. */
    private void write() {
        if (isWriting) {
            final byte[] key = ByteBuffer.allocate(Integer.BYTES)
                    .putInt(1 << 24 | writeCount++)
                    .array();
            final byte[] command = OrderedMap.putIfAbsent(key, key);
            assertTrue(writer().submit(new UnsafeBuffer(command), 0, command.length, writeCount % 4 == 0, outcomes::add)
                    >= 0);
            world.after(WRITE_MS, this::write);
        }
    }

    /** Lets the first running node propose the members, until their epoch has begun. */
    private void propose(final List<Digest> members, final long epoch) {
        world.after(PROPOSAL_MS, () -> {
            if (ledger.running().stream()
                    .allMatch(node -> node.history().latest().number() < epoch)) {
                ledger.running().getFirst().replaceMembers(members);
                propose(members, epoch);
            }
        });
    }

    private void await(final BooleanSupplier condition) {
        for (long ms = 0; !condition.getAsBoolean(); ms++) {
            assertTrue(ms < LIMIT_MS, "the ledger does not advance");
            world.run(1);
        }
    }
}
