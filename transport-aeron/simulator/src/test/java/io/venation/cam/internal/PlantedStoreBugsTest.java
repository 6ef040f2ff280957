package io.venation.cam.internal;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.Offer;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.ledger.Ledger;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import io.venation.sim.internal.PlantedBug;
import io.venation.sim.internal.cam.NetworkScenario;
import io.venation.store.FrameStore;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulator finds mistakes. Each bug has the seed that found it. */
@Tag("long")
final class PlantedStoreBugsTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);

    private interface Nodes {
        StoreNode create(Host host, Ledger ledger, FrameHost frames);
    }

    private interface Machines {
        StoreLedger create(FrameStore store, ShardMap first, long uploadMs);
    }

    private static Supplier<NetworkScenario> withNodes(final Nodes nodes) {
        return () -> new NetworkScenario() {
            @Override
            protected StoreNode node(final Host host, final Ledger ledger, final FrameHost frames) {
                return nodes.create(host, ledger, frames);
            }
        };
    }

    private static Supplier<NetworkScenario> withMachines(final Machines machines) {
        return () -> new NetworkScenario() {
            @Override
            protected StoreLedger machine(final FrameStore store, final ShardMap first, final long uploadMs) {
                return machines.create(store, first, uploadMs);
            }
        };
    }

    /** Returns whether the signers are a majority, if some signatures count more than once. */
    private static boolean hasMajority(final List<Digest> nodes, final Collection<Digest> signers, final int extra) {
        return 2 * (nodes.stream().filter(signers::contains).count() + extra) > nodes.size();
    }

    private enum Bug {
        ACKNOWLEDGES_WITH_ONE_SIGNATURE_LESS(
                0, withNodes((host, ledger, frames) -> new StoreNode(host, NETWORK, ledger, frames) {
                    @Override
                    public boolean isStored(final Shard shard, final Collection<Digest> signers) {
                        return !signers.isEmpty()
                                && hasMajority(shard.holders(), signers, 1)
                                && hasMajority(shard.nextHolders(), signers, 1);
                    }
                })),
        COUNTS_ITSELF_TWICE(0, withNodes((host, ledger, frames) -> new StoreNode(host, NETWORK, ledger, frames) {
            @Override
            public boolean isStored(final Shard shard, final Collection<Digest> signers) {
                final int extra = signers.contains(host.self()) ? 1 : 0;
                return hasMajority(shard.holders(), signers, extra) && hasMajority(shard.nextHolders(), signers, extra);
            }
        })),
        COUNTS_COPIES_OF_NODES_THAT_ARE_NO_HOLDERS(
                0, withNodes((host, ledger, frames) -> new StoreNode(host, NETWORK, ledger, frames) {
                    @Override
                    public boolean isStored(final Shard shard, final Collection<Digest> signers) {
                        return 2 * signers.size() > shard.holders().size();
                    }
                })),
        FREES_BEFORE_THE_NEW_HOLDER_HAS_SIGNED(
                0, withNodes((host, ledger, frames) -> new StoreNode(host, NETWORK, ledger, frames) {
                    @Override
                    boolean isHolder(final Shard shard) {
                        return shard.nextHolders().contains(host.self());
                    }
                })),
        JOINS_WITH_THE_FRAMES_OF_ONE_HOLDER(
                19, withMachines((store, first, uploadMs) -> new StoreLedger(store, NETWORK, first, uploadMs) {
                    @Override
                    int neededCopies(final int holderCount) {
                        return 1;
                    }
                })),
        ACCEPTS_AN_OLD_MAP(18, withNodes((host, ledger, frames) -> new StoreNode(host, NETWORK, ledger, frames) {
            @Override
            boolean isCurrent(final Shard shard, final long version) {
                return true;
            }
        })),
        FORGETS_OFFERS_AT_A_RESTART(
                8, withNodes((host, ledger, frames) -> new StoreNode(host, NETWORK, ledger, frames) {
                    @Override
                    long lowestSweep(final State persisted) {
                        return 0;
                    }
                })),
        COPIES_FRAMES_WITHOUT_SWEEP_NUMBERS(
                0, withNodes((host, ledger, frames) -> new StoreNode(host, NETWORK, ledger, frames) {
                    @Override
                    Offer offer(final Digest frame) {
                        return new Offer(frame, 0);
                    }
                })),
        REVIVES_GARBAGE(5, withNodes((host, ledger, frames) -> new StoreNode(host, NETWORK, ledger, frames) {
            @Override
            long limitOf(final int shard) {
                return 0;
            }

            @Override
            Offer offer(final Digest frame) {
                return new Offer(frame, state().sweep());
            }
        })),
        ACCEPTS_A_ROOT_FROM_AN_EXPIRED_UPLOAD(
                4, withMachines((store, first, uploadMs) -> new StoreLedger(store, NETWORK, first, uploadMs) {
                    @Override
                    boolean isOpen(final StoreCommand command) {
                        return true;
                    }
                }));

        private final PlantedBug bug;

        Bug(final long seed, final Supplier<NetworkScenario> scenario) {
            bug = new PlantedBug(name(), seed, scenario::get, NetworkScenario::new);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheBugAgain(final Bug planted) {
        planted.bug.assertFound();
    }
}
