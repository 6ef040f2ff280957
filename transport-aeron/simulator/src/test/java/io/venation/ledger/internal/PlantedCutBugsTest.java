package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.MapCondition;
import io.venation.ledger.Ledger;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import io.venation.sim.internal.PlantedBug;
import io.venation.sim.internal.ledger.CutScenario;
import io.venation.store.FrameStore;
import io.venation.store.LocalStore;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulator finds mistakes with provisional writes. Each bug has the seed that found it. */
@Tag("nightly")
final class PlantedCutBugsTest {

    /** Changes a map in a wrong way. */
    private abstract static class WrongMap implements StateMachine {
        final OrderedMap map;

        WrongMap(final FrameStore store) {
            map = new OrderedMap(store);
        }

        abstract byte[] merge(ProvisionalWrite write);

        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            final UnsafeBuffer bytes = new UnsafeBuffer(command, offset, length);
            if (length == 0 || bytes.getByte(0) != MapCondition.PROVISIONAL.value()) {
                return map.apply(logTimeMs, command, offset, length, result);
            }
            final byte[] changed = merge(ProvisionalWrite.parse(bytes));
            return map.apply(logTimeMs, new UnsafeBuffer(changed), 0, changed.length, result);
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
        MERGES_A_BRANCH_OUT_OF_ORDER(0, () -> new CutScenario() {
            @Override
            protected StateMachine map(final FrameStore store) {
                final OrderedMap map = new OrderedMap(store);
                map.onRecovery(0); // it accepts any order now
                return map;
            }

            @Override
            public ProvisionalWrites writes(
                    final Host host,
                    final LocalStore store,
                    final LedgerProtocol protocol,
                    final LocalStates states,
                    final Consumer<Runnable> force,
                    final Supplier<List<Digest>> neighbours,
                    final Ledger client) {
                return new ProvisionalWrites(host, store, protocol, states, force, neighbours, client) {
                    @Override
                    Stream<ProvisionalWrite> unmerged() {
                        return super.unmerged().sorted(Comparator.reverseOrder());
                    }
                };
            }
        }),
        RESTARTS_A_COUNTER(1, () -> new CutScenario() {
            @Override
            public ProvisionalWrites writes(
                    final Host host,
                    final LocalStore store,
                    final LedgerProtocol protocol,
                    final LocalStates states,
                    final Consumer<Runnable> force,
                    final Supplier<List<Digest>> neighbours,
                    final Ledger client) {
                return new ProvisionalWrites(host, store, protocol, states, force, neighbours, client) {
                    @Override
                    Digest newWriter() {
                        return host.self();
                    }
                };
            }
        }),
        CONFIRMS_A_WRITE_BEFORE_THE_FSYNC(6, () -> new CutScenario() {
            @Override
            public ProvisionalWrites writes(
                    final Host host,
                    final LocalStore store,
                    final LedgerProtocol protocol,
                    final LocalStates states,
                    final Consumer<Runnable> force,
                    final Supplier<List<Digest>> neighbours,
                    final Ledger client) {
                return super.writes(host, store, protocol, states, Runnable::run, neighbours, client);
            }
        }),
        DROPS_A_CONFLICT(0, () -> new CutScenario() {
            @Override
            protected StateMachine map(final FrameStore store) {
                return new WrongMap(store) {
                    @Override
                    byte[] merge(final ProvisionalWrite write) {
                        return MergedWrites.replaces(write, map.get(write.key()))
                                ? write.toBytes()
                                : new ProvisionalWrite(
                                                write.writer(), write.clock(), new byte[] {'z'}, null, map.get((byte)
                                                        'z'))
                                        .toBytes();
                    }
                };
            }
        }),
        LETS_THE_LAST_WRITE_WIN(0, () -> new CutScenario() {
            @Override
            protected StateMachine map(final FrameStore store) {
                return new WrongMap(store) {
                    @Override
                    byte[] merge(final ProvisionalWrite write) {
                        return new ProvisionalWrite(
                                        write.writer(), write.clock(), write.key(), write.value(), map.get(write.key()))
                                .toBytes();
                    }
                };
            }
        });

        private final PlantedBug bug;

        Bug(final long seed, final Supplier<CutScenario> scenario) {
            bug = new PlantedBug(name(), seed, scenario::get, CutScenario::new);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheBugAgain(final Bug planted) {
        planted.bug.assertFound();
    }
}
