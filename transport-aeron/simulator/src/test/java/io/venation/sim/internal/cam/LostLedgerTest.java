package io.venation.sim.internal.cam;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import io.venation.sim.internal.ScenarioContract;
import io.venation.sim.internal.Simulation;
import io.venation.sim.internal.World;
import io.venation.store.FrameStore;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovers the ledger from an old state, while nodes use the store. */
final class LostLedgerTest extends ScenarioContract {
    LostLedgerTest() {
        super(LostLedgerScenario::new, 4, 10);
    }

    /**
     * With the first two seeds, the recovered state has an upload that a lost sweep has ended. The holders free its frames before or after
     * the recovery. With the third seed, a node does not learn whether the ledger has opened its upload. With the last one,
     * a node repeats a lost OPEN.
     */
    @ParameterizedTest
    @ValueSource(longs = {793, -718_255_265_233_196_082L, 8_622_517_764_208_109_163L, 2_762})
    @Tag("nightly")
    void shouldLoseNoFramesOfUploadsThatSpanTheRecovery(final long seed) {
        assertNull(failure(seed));
    }

    /** With this seed, a former holder needs a second attempt to return frames that are garbage. */
    @Test
    void shouldFreeGarbageThatANodeReturnsLate() {
        assertNull(failure(745_381_900_481_875_866L));
    }

    private static String failure(final long seed) {
        return new Simulation(LostLedgerScenario::new)
                .run(seed, EnumSet.allOf(Fault.class), null)
                .failure();
    }

    /**
     * One of three members of the ledger recovers it from a state that is up to 10 s old. No disk loses the last copy of a frame that a root
     * in the ledger needs. In the end, all holders have exactly these frames.
     */
    private static final class LostLedgerScenario extends NetworkScenario {
        private static final int MEMBER_COUNT = 3;
        private static final long REPEAT_MS = 1_000;
        private static final long EARLIEST_LOSS_MS = 15_000;
        private static final long LATEST_LOSS_MS = 40_000;
        private static final long LONGEST_PAUSE_MS = 10_000;
        private static final int SWEEP_INTERVAL = 20;

        private World world;
        /** Roots that a user has removed. The ledger can lose the removal. */
        private final Set<Digest> removed = new HashSet<>();

        private boolean isLost;
        private int missingCount;

        @Override
        public void start(final World newWorld) {
            super.start(newWorld);
            world = newWorld;
            replaceMembers();
            world.after(world.random().nextLong(EARLIEST_LOSS_MS, LATEST_LOSS_MS), this::pauseMember);
        }

        private List<Digest> members() {
            return world.nodes().subList(0, MEMBER_COUNT);
        }

        /** Lets the founder add the other members. */
        private void replaceMembers() {
            final ModelSite founder = site(world.nodes().getFirst());
            if (!isLost
                    && (founder == null || founder.ledger().history().latest().number() == 1)) {
                if (founder != null) {
                    founder.ledger().replaceMembers(members());
                }
                world.after(REPEAT_MS, this::replaceMembers);
            }
        }

        /** Lets a member miss some commands. Then all others crash. */
        private void pauseMember() {
            final Digest member = members().get(world.random().nextInt(MEMBER_COUNT));
            final long durationMs = world.random().nextLong(LONGEST_PAUSE_MS);
            world.pause(member, durationMs);
            world.after(durationMs, () -> {
                isLost = true;
                final List<Digest> others = new ArrayList<>(world.nodes());
                others.remove(member);
                others.forEach(world::crash);
                recover(member, others);
            });
        }

        private void recover(final Digest member, final List<Digest> others) {
            final ModelSite site = site(member);
            if (site != null && site.ledger().recover(List.of(member))) {
                world.after(REPEAT_MS, () -> others.forEach(world::start));
            } else {
                world.start(member);
                world.after(REPEAT_MS, () -> recover(member, others));
            }
        }

        /** Each sweep ends the uploads that are open. The time of the ledger can stop for long, because the clocks of the nodes differ. */
        @Override
        protected StoreLedger machine(final FrameStore store, final ShardMap first, final long uploadMs) {
            return super.machine(store, first, 0);
        }

        @Override
        void remove(final Digest root) {
            removed.add(root);
            super.remove(root);
        }

        @Override
        void loseDisk() {
            // the recovered ledger can name holders that have freed the shard, so the others could have the only copies
        }

        @Override
        public String violation(final World sameWorld) {
            if (!isLost) {
                return super.violation(world);
            }
            return roots().stream()
                            .filter(root -> !removed.contains(root))
                            .flatMap(root -> framesOf(root).stream())
                            .allMatch(frame -> copyCount(world.nodes(), frame) > 0)
                    ? null
                    : "no disk has a wanted frame";
        }

        @Override
        public String missing(final World sameWorld) {
            roots().stream().filter(removed::contains).forEach(this::remove);
            final String missing = super.missing(world);
            if (openUploads().contains(StoreCommand.NONE) && missingCount++ % SWEEP_INTERVAL == 0) {
                anySite().store().sweep();
            }
            return missing;
        }
    }
}
