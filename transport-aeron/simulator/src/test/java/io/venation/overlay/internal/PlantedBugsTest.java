package io.venation.overlay.internal;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Signer;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.Compare;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.overlay.internal.OverlayMessage.Ping;
import io.venation.overlay.internal.OverlayMessage.State;
import io.venation.receipt.Digest;
import io.venation.sim.internal.PlantedBug;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.overlay.NodesScenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulator finds mistakes. Each bug has the seed that found it. */
final class PlantedBugsTest {

    /** Trusts all signatures of some kinds. */
    private record TrustingSigner(Signer signer, Set<Statement.Kind> kinds) implements Signer {
        @Override
        public void sign(final Statement statement, final Consumer<Signature> onSigned) {
            signer.sign(statement, onSigned);
        }

        @Override
        public void verify(
                final Digest node,
                final Statement statement,
                final Signature signature,
                final Consumer<Boolean> onVerified) {
            signer.verify(
                    node,
                    statement,
                    signature,
                    isValid -> onVerified.accept(isValid || kinds.contains(statement.kind())));
        }
    }

    /** Leaves the next node out of the statement of a hop. */
    private record ShortHopSigner(Signer signer) implements Signer {
        private static Statement shorten(final Statement full) {
            return full.kind() == Statement.Kind.HOP
                    ? new Statement(full.network(), full.epoch(), full.kind(), full.slot(), full.slot())
                    : full;
        }

        @Override
        public void sign(final Statement statement, final Consumer<Signature> onSigned) {
            signer.sign(shorten(statement), onSigned);
        }

        @Override
        public void verify(
                final Digest node,
                final Statement statement,
                final Signature signature,
                final Consumer<Boolean> onVerified) {
            signer.verify(node, shorten(statement), signature, onVerified);
        }
    }

    private static UnaryOperator<Host> trusting(final Statement.Kind... kinds) {
        return host -> new HostDecorator(host) {
            @Override
            public Signer signer() {
                return new TrustingSigner(super.signer(), Set.of(kinds));
            }
        };
    }

    private static UnaryOperator<Host> persisting(final UnaryOperator<State> change) {
        return host -> new HostDecorator(host) {
            @Override
            public void persist(final Message state, final Runnable onDurable) {
                super.persist(change.apply((State) state), onDurable);
            }
        };
    }

    private interface Filter {
        boolean sends(Host host, Digest to, Message message);
    }

    private static UnaryOperator<Host> sending(final Filter filter) {
        return host -> new HostDecorator(host) {
            @Override
            public void send(final Digest to, final Message message) {
                if (filter.sends(this, to, message)) {
                    super.send(to, message);
                }
            }
        };
    }

    private enum Bug {
        USES_AN_INCARNATION_BEFORE_THE_FSYNC(14, host -> new HostDecorator(host) {
            @Override
            public void persist(final Message state, final Runnable onDurable) {
                super.persist(state, () -> {});
                onDurable.run();
            }
        }),
        FORGETS_ITS_INCARNATION(1, persisting(state -> new State(0, state.members()))),
        FORGETS_THE_OTHER_NODES(22, persisting(state -> new State(state.incarnation(), List.of()))),
        NEVER_PINGS_GONE_NODES(
                5, sending((host, to, message) -> !(message instanceof final Ping ping && ping.number() == 0))),
        NEVER_COMPARES_MEMBERS(0, sending((host, to, message) -> !(message instanceof Compare))),
        NEVER_CONTRADICTS(
                1,
                sending((host, to, message) -> !(message instanceof final News news
                        && news.members().stream().anyMatch(member -> member.incarnation() > 1)))),
        FORWARDS_WITHOUT_VALIDATION(10, trusting(Statement.Kind.BROADCAST, Statement.Kind.HOP)),
        SIGNS_A_HOP_WITHOUT_THE_NEXT_NODE(10, host -> new HostDecorator(host) {
            @Override
            public Signer signer() {
                return new ShortHopSigner(super.signer());
            }
        }),
        FORGETS_OLD_MESSAGES(0, UnaryOperator.identity(), limits -> new OverlayParts(limits) {
            @Override
            OldMessages oldMessages(final Members members) {
                return new OldMessages(members, limits) {
                    @Override
                    void add(final Digest id, final Digest origin) {} // so a node knows a message for only 30 s
                };
            }
        }),
        DOES_NOT_WRAP_AROUND_THE_TORUS(0, UnaryOperator.identity(), limits -> new OverlayParts(limits) {
            @Override
            LatticeRouter router(final Members members) {
                return new LatticeRouter(members) {
                    @Override
                    List<Member> page(final int page) {
                        return page < 0 ? new ArrayList<>() : super.page(page);
                    }
                };
            }
        }),
        ACCEPTS_FORGED_MEMBERS(1149, trusting(Statement.Kind.MEMBER)),
        ACCEPTS_FORGED_DELIVERIES(2, trusting(Statement.Kind.DELIVERY)),
        ACCEPTS_ANY_NUMBER_OF_MESSAGES(
                2, UnaryOperator.identity(), limits -> new OverlayParts(limits.withoutOrigins())),
        NEVER_FORGETS_INVENTED_NODES(
                2,
                UnaryOperator.identity(),
                limits -> new OverlayParts(new Limits(
                        limits.memberCount(),
                        Long.MAX_VALUE,
                        limits.messageCount(),
                        limits.idCount(),
                        limits.originBurst(),
                        limits.originIntervalNs()))),
        MEASURES_WITH_THE_WALL_CLOCK(0, host -> new HostDecorator(host) {
            @Override
            public long nanoTime() {
                return clockMs() * 1_000_000;
            }
        });

        private final long seed;
        private final UnaryOperator<Host> plant;
        private final Function<Limits, OverlayParts> change;

        Bug(final long seed, final UnaryOperator<Host> plant) {
            this(seed, plant, OverlayParts::new);
        }

        Bug(final long seed, final UnaryOperator<Host> plant, final Function<Limits, OverlayParts> change) {
            this.seed = seed;
            this.plant = plant;
            this.change = change;
        }

        private Scenario scenario() {
            return new NodesScenario() {
                @Override
                public Overlay overlay(
                        final Host host, final String address, final BroadcastListener listener, final Limits limits) {
                    return super.overlay(plant.apply(host), address, listener, limits);
                }

                @Override
                protected OverlayParts parts(final Limits limits) {
                    return change.apply(limits);
                }
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheBugAgain(final Bug bug) {
        new PlantedBug(bug.name(), bug.seed, bug::scenario, NodesScenario::new).assertFound();
    }
}
