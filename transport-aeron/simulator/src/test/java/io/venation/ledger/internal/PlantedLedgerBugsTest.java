package io.venation.ledger.internal;

import io.venation.hashing.FrameKernels;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import io.venation.sim.internal.PlantedBug;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.LedgerScenario;
import io.venation.sim.internal.ledger.ModelLedger;
import io.venation.store.MemoryFrameStore;
import io.venation.store.RootedStore;
import io.venation.tree.TreeBatch;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulator finds mistakes. Each bug has the seed that found it. */
final class PlantedLedgerBugsTest {

    /** Refuses every second command, by the clock of the member. */
    private record ClockedMap(Host host, StateMachine map) implements StateMachine {
        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            if (host.clockMs() % 2 == 0) {
                return map.apply(logTimeMs, command, offset, length, result);
            }
            result.putByte(0, (byte) OrderedMap.CONDITION_FAILED);
            return 1;
        }

        @Override
        public Digest root() {
            return map.root();
        }

        @Override
        public void open(final Digest root) {
            map.open(root);
        }
    }

    private enum Bug {
        FORGETS_THE_CLIENTS_AT_A_HAND_OVER(0, () -> new LedgerScenario() {
            @Override
            public ReplicatedStateMachine machine(
                    final Host host,
                    final EpochHistory history,
                    final Epoch epoch,
                    final RootedStore store,
                    final StateMachine map,
                    final FrameKernels kernels) {
                return new ReplicatedStateMachine(history, epoch, store, map, kernels) {
                    @Override
                    void writeClients(final TreeBatch changes) {
                        // the state has no clients
                    }
                };
            }
        }),
        APPLIES_COMMANDS_BY_THE_WALL_CLOCK(0, () -> new LedgerScenario() {
            @Override
            public ReplicatedStateMachine machine(
                    final Host host,
                    final EpochHistory history,
                    final Epoch epoch,
                    final RootedStore store,
                    final StateMachine map,
                    final FrameKernels kernels) {
                return super.machine(host, history, epoch, store, new ClockedMap(host, map), kernels);
            }
        }),
        BEGINS_WITHOUT_A_RECEIPT(0, () -> new LedgerScenario() {
            @Override
            public ReplicatedStateMachine machine(
                    final Host host,
                    final EpochHistory history,
                    final Epoch epoch,
                    final RootedStore store,
                    final StateMachine map,
                    final FrameKernels kernels) {
                final Epoch first = new Epoch(1, 0, epoch.members());
                return super.machine(host, history, first, store, map, kernels);
            }
        }),
        BEGINS_TWO_ATTEMPTS(56, () -> new LedgerScenario() {
            @Override
            public ReplicatedStateMachine machine(
                    final Host host,
                    final EpochHistory history,
                    final Epoch epoch,
                    final RootedStore store,
                    final StateMachine map,
                    final FrameKernels kernels) {
                return new ReplicatedStateMachine(history, epoch, store, map, kernels) {
                    @Override
                    boolean provesStart(final EpochProof start) {
                        return history.isValid(start);
                    }
                };
            }
        }),
        ACCEPTS_COMMANDS_AFTER_THE_END_OF_ITS_EPOCH(0, () -> new LedgerScenario() {
            @Override
            public ReplicatedStateMachine machine(
                    final Host host,
                    final EpochHistory history,
                    final Epoch epoch,
                    final RootedStore store,
                    final StateMachine map,
                    final FrameKernels kernels) {
                return new ReplicatedStateMachine(history, epoch, store, map, kernels) {
                    @Override
                    public boolean isClosed() {
                        return false;
                    }
                };
            }
        }),
        ACCEPTS_COMMANDS_WITHOUT_THE_TOKEN(1, () -> new LedgerScenario() {
            @Override
            public ReplicatedStateMachine machine(
                    final Host host,
                    final EpochHistory history,
                    final Epoch epoch,
                    final RootedStore store,
                    final StateMachine map,
                    final FrameKernels kernels) {
                return new ReplicatedStateMachine(history, epoch, store, map, kernels) {
                    @Override
                    boolean isOwner(final ClientTable.Client client, final Digest token) {
                        return true;
                    }
                };
            }
        }),
        SIGNS_BEFORE_THE_FSYNC(0, () -> new LedgerScenario() {
            @Override
            protected ModelLedger clusters(final World world, final ModelLedger.NodeFactory factory) {
                return new ModelLedger(world, factory) {
                    @Override
                    public void force(final Host host, final MemoryFrameStore disk, final Runnable onDurable) {
                        super.force(host, disk, () -> {});
                        onDurable.run();
                    }
                };
            }
        }),
        CONTINUES_AS_AN_OLD_MEMBER_AFTER_A_RECOVERY(2, () -> new LedgerScenario() {
            @Override
            protected List<Epoch> epochs(final List<Epoch> needed, final EpochHistory known) {
                return known.epochs();
            }
        }),
        FOLLOWS_STATES_WITH_FORGED_SIGNATURES(3, () -> new LedgerScenario() {
            @Override
            protected EpochHistory founding(final World world, final Digest founder) {
                return new EpochHistory(founder, founder, certificate -> true);
            }
        });

        private final PlantedBug bug;

        Bug(final long seed, final Supplier<LedgerScenario> scenario) {
            bug = new PlantedBug(name(), seed, scenario::get, LedgerScenario::new);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheBugAgain(final Bug planted) {
        planted.bug.assertFound();
    }
}
