package io.venation.consensus.internal;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.consensus.TwinsTest;
import io.venation.consensus.internal.ConsensusMessage.Durable;
import io.venation.consensus.internal.ConsensusMessage.GiveUp;
import io.venation.consensus.internal.TwinsSchedule.Wrong;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import io.venation.sim.internal.PlantedBug;
import io.venation.sim.internal.consensus.StrangersScenario;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows what breaks without each rule of {@code docs/internals/consensus.md}. Each bug has the seed that found it. */
@Tag("long")
final class PlantedConsensusBugsTest {
    /** The rules of a member. */
    private static class Member extends ReceiptConsensus {
        Member(final Host host, final Committee committee, final BlockLog log, final SafetyRules rules) {
            super(host, committee, node -> true, log, rules);
        }

        Member(final Host host, final Committee committee, final BlockLog log) {
            this(host, committee, log, new SafetyRules());
        }
    }

    private static StrangersScenario of(final TwinsSchedule.Factory factory) {
        return new StrangersScenario() {
            @Override
            protected ReceiptConsensus consensus(final Host host, final Committee members, final BlockLog target) {
                return factory.create(host, members, target);
            }
        };
    }

    private static StrangersScenario ofRules(final Supplier<SafetyRules> rules) {
        return of((host, committee, log) -> new Member(host, committee, log, rules.get()));
    }

    private enum Bug {
        FORGETS_ITS_VOTE_AT_A_RESTART(
                1,
                () -> ofRules(() -> new SafetyRules() {
                    @Override
                    void restore(final State durable) {
                        super.restore(new State(0, durable.lockedRound(), durable.ballot()));
                    }
                })),
        FORGETS_ITS_LOCK_AT_A_RESTART(
                3,
                () -> of((host, committee, log) -> new Member(host, committee, log) {
                    @Override
                    void restore(final Durable durable) {
                        final SafetyRules.State safety = durable.safety();
                        super.restore(new Durable(
                                new SafetyRules.State(safety.lastRound(), 0, safety.ballot()),
                                committee.startCertificate(),
                                null,
                                durable.saved(),
                                durable.state(),
                                List.of(),
                                List.of()));
                    }
                })),
        VOTES_BEFORE_THE_FSYNC(
                52,
                () -> of((host, committee, log) -> new Member(
                        new HostDecorator(host) {
                            @Override
                            public void persist(final Message state, final Runnable onDurable) {
                                super.persist(state, () -> {});
                                after(0, onDurable);
                            }
                        },
                        committee,
                        log))),
        PROPOSES_BEFORE_THE_FSYNC(
                6,
                () -> of((host, committee, log) -> new Member(
                        new HostDecorator(host) {
                            @Override
                            public void persist(final Message state, final Runnable onDurable) {
                                final long round = ((Durable) state).safety().lastRound();
                                if (round > 0 && self().equals(committee.leader(round))) {
                                    super.persist(state, () -> {});
                                    after(0, onDurable);
                                } else {
                                    super.persist(state, onDurable);
                                }
                            }
                        },
                        committee,
                        log))),
        VOTES_WITHOUT_THE_FRAMES(
                0,
                () -> of((host, committee, log) -> new Member(host, committee, log) {
                    @Override
                    protected boolean hasFrames(final List<Block> path) {
                        return true;
                    }
                })),
        VOTES_FOR_ANY_TIME(
                0,
                () -> of((host, committee, log) -> new Member(host, committee, log) {
                    @Override
                    protected boolean isTimely(final Block block) {
                        return true;
                    }
                })),
        ACCEPTS_COMMANDS_OF_OTHER_NODES(
                0,
                () -> of((host, committee, log) -> new Member(host, committee, log) {
                    @Override
                    void check(final CommandFrame frame, final Digest id, final Runnable then) {
                        then.run();
                    }
                })),
        NEVER_GIVES_UP(
                0,
                () -> of((host, committee, log) -> new Member(host, committee, log) {
                    @Override
                    TurnTimer newTimer() {
                        return new TurnTimer(host.nanoTime()) {
                            @Override
                            boolean isOver(final long nowNs, final long arrivedNs) {
                                return false;
                            }
                        };
                    }
                }));

        private final PlantedBug bug;

        Bug(final long seed, final Supplier<StrangersScenario> scenario) {
            bug = new PlantedBug(name(), seed, scenario::get, StrangersScenario::new);
        }
    }

    private static TwinsSchedule.Factory member(final Supplier<SafetyRules> rules) {
        return (host, committee, log) -> new Member(host, committee, log, rules.get());
    }

    /** Wrong rules that the schedules of {@link TwinsSchedule} find. */
    private enum WrongRule {
        ACCEPTS_2F_VOTES(22, Wrong.QUORUM, TwinsTest::member),
        COUNTS_A_SIGNER_TWICE(0, Wrong.SIGNERS, TwinsTest::member),
        IGNORES_THE_EPOCH(0, Wrong.EPOCH, TwinsTest::member),
        DECIDES_ACROSS_A_GAP(9097, Wrong.GAP, TwinsTest::member),
        VOTES_FOR_A_PARENT_BELOW_THE_TIMEOUTS(5, Wrong.NOTHING, member(() -> new SafetyRules() {
            @Override
            protected boolean follows(final Block block) {
                return isAllowed(block)
                        || block.timeouts() != null
                                && block.round() == block.timeouts().round() + 1;
            }
        })),
        VOTES_TWICE_IN_A_ROUND(4, Wrong.NOTHING, member(() -> new SafetyRules() {
            @Override
            boolean isLate(final long round) {
                return round < state().lastRound();
            }
        })),
        VOTES_AFTER_IT_HAS_GIVEN_UP(4, Wrong.NOTHING, member(() -> new SafetyRules() {
            @Override
            boolean isLate(final long round) {
                return round <= state().ballot().round();
            }
        })),
        BELIEVES_CLAIMED_ROUNDS(392, Wrong.NOTHING, (host, committee, log) -> new Member(host, committee, log) {
            @Override
            boolean isProven(final GiveUp giveUp) {
                return true;
            }
        }),
        HAS_A_FIXED_TIME_LIMIT(1, Wrong.NOTHING, (host, committee, log) -> new Member(host, committee, log) {
            @Override
            TurnTimer newTimer() {
                return new TurnTimer(host.nanoTime()) {
                    @Override
                    long limitNs() {
                        return TimeUnit.MILLISECONDS.toNanos(200);
                    }
                };
            }
        });

        private static final int LIMIT = 10_000;

        private final long seed;
        private final Wrong wrong;
        private final TwinsSchedule.Factory factory;

        WrongRule(final long seed, final Wrong wrong, final TwinsSchedule.Factory factory) {
            this.seed = seed;
            this.wrong = wrong;
            this.factory = factory;
        }

        private static String failure(final long number, final Wrong wrong, final TwinsSchedule.Factory factory) {
            return new TwinsSchedule(TwinsTest.randomOptions(number), number, (int) (number % 3) + 1, 1, wrong, factory)
                    .failure();
        }

        /** Returns the first schedule that fails. */
        private long search() {
            long found = 0;
            while (found < LIMIT && failure(found, wrong, factory) == null) {
                found++;
            }
            System.out.println(name() + ": seed " + found);
            return found;
        }
    }

    /** If the protocol has changed, {@code -Dvenation.sim.search=true} finds new seeds. */
    @ParameterizedTest
    @EnumSource
    void shouldFindTheWrongRuleAgain(final WrongRule rule) {
        final boolean isSearch = Boolean.getBoolean("venation.sim.search")
                && WrongRule.failure(rule.seed, rule.wrong, rule.factory) == null;
        final long seed = isSearch ? rule.search() : rule.seed;
        assertNotNull(WrongRule.failure(seed, rule.wrong, rule.factory), "the rule has another seed now");
        assertNull(WrongRule.failure(seed, Wrong.NOTHING, TwinsTest::member), "with the correct rule");
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheBugAgain(final Bug planted) {
        planted.bug.assertFound();
    }
}
