package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.internal.codec.ledger.TransactionStep;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.TransactionOutcome;
import io.venation.ledger.internal.TransactionTable.Participant;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import io.venation.sim.internal.PlantedBug;
import io.venation.sim.internal.ledger.BankScenario;
import io.venation.store.RootedStore;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulator finds mistakes in transactions. Each bug has the seed that found it. */
@Tag("long")
final class PlantedTransactionBugsTest {
    /** Creates the map of a member with a bug. */
    @FunctionalInterface
    private interface Maps {
        TransactionMap create(
                RootedStore store, Digest ledger, Set<Digest> partners, Predicate<Certificate> signatures);
    }

    private static BankScenario with(final Maps maps) {
        return new BankScenario() {
            @Override
            protected TransactionMap map(
                    final RootedStore store,
                    final Digest ledger,
                    final Set<Digest> partners,
                    final Predicate<Certificate> signatures) {
                return maps.create(store, ledger, partners, signatures);
            }
        };
    }

    private enum Bug {
        ABORTS_AFTER_A_COMMIT(
                2,
                () -> with((store, ledger, partners, signatures) ->
                        new TransactionMap(store, ledger, partners, signatures) {
                            @Override
                            TransactionStatus known(
                                    final TransactionStep step, final TransactionId id, final long logTimeMs) {
                                final TransactionStatus known = super.known(step, id, logTimeMs);
                                return step == TransactionStep.ABORT && known == TransactionStatus.COMMITTED
                                        ? null
                                        : known;
                            }
                        })),
        OVERWRITES_A_DECISION(
                5,
                () -> with((store, ledger, partners, signatures) ->
                        new TransactionMap(store, ledger, partners, signatures) {
                            @Override
                            TransactionStatus known(
                                    final TransactionStep step, final TransactionId id, final long logTimeMs) {
                                final TransactionStatus known = super.known(step, id, logTimeMs);
                                return step == TransactionStep.COMMIT && known == TransactionStatus.ABORTED
                                        ? null
                                        : known;
                            }
                        })),
        PUTS_A_LOCKED_KEY(
                10,
                () -> with((store, ledger, partners, signatures) ->
                        new TransactionMap(store, ledger, partners, signatures) {
                            private boolean isPut;

                            @Override
                            public int apply(
                                    final long logTimeMs,
                                    final DirectBuffer command,
                                    final int offset,
                                    final int length,
                                    final MutableDirectBuffer result) {
                                isPut = !TransactionCommand.isStep(command.getByte(offset));
                                return super.apply(logTimeMs, command, offset, length, result);
                            }

                            @Override
                            boolean isLocked(final byte... key) {
                                return !isPut && super.isLocked(key);
                            }
                        })),
        LOCKS_NO_READS(
                10,
                () -> with((store, ledger, partners, signatures) ->
                        new TransactionMap(store, ledger, partners, signatures) {
                            @Override
                            List<OrderedMap.Change> locked(final List<OrderedMap.Change> changes) {
                                return changes.stream()
                                        .filter(change -> !Arrays.equals(change.value(), change.expected()))
                                        .toList();
                            }
                        })),
        FORGETS_A_DECISION_TOO_EARLY(
                32,
                () -> with((store, ledger, partners, signatures) ->
                        new TransactionMap(store, ledger, partners, signatures) {
                            @Override
                            List<Participant> participants(final TransactionPlan plan) {
                                return List.of();
                            }
                        })),
        SHOWS_FORGOTTEN_AS_AN_ABORT(0, () -> new BankScenario() {
            @Override
            protected TransactionOutcome.Kind concluded(final TransactionOutcome outcome) {
                return outcome.kind() == TransactionOutcome.Kind.UNKNOWN && outcome.receipt() != null
                        ? TransactionOutcome.Kind.BUSY
                        : outcome.kind();
            }
        }),
        SHOWS_EACH_TIMEOUT_AS_A_REFUSAL(36, () -> new BankScenario() {
            @Override
            protected TransactionOutcome.Kind concluded(final TransactionOutcome outcome) {
                return outcome.receipt() == null ? TransactionOutcome.Kind.UNAVAILABLE : outcome.kind();
            }
        }),
        ACCEPTS_THE_RECEIPT_OF_ANOTHER_TRANSACTION(
                2,
                () -> with((store, ledger, partners, signatures) ->
                        new TransactionMap(store, ledger, partners, signatures) {
                            @Override
                            boolean isOf(final TransactionId id, final TransactionCommand command) {
                                return true;
                            }
                        }));

        private final PlantedBug bug;

        Bug(final long seed, final Supplier<BankScenario> scenario) {
            bug = new PlantedBug(name(), seed, scenario::get, BankScenario::new);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheBugAgain(final Bug planted) {
        planted.bug.assertFound();
    }
}
