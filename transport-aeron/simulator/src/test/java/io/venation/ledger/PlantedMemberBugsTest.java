package io.venation.ledger;

import io.venation.consensus.internal.Evidence;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.MembersScenario;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.receipt.Digest;
import io.venation.sim.internal.PlantedBug;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows what one liar could do without the rules for changes of the members. Each bug has the seed that found it. */
@Tag("nightly")
final class PlantedMemberBugsTest {
    private enum Bug {
        CHANGES_THE_MEMBERS_WITH_ONE_SIGNATURE(1, () -> new MembersScenario() {
            @Override
            protected ReplicatedStateMachine machine(final Parts parts) {
                return new ReplicatedStateMachine(
                        parts.history(), parts.epoch(), parts.store(), parts.map(), parts.kernels(), parts.evidence()) {
                    @Override
                    protected int signerCount() {
                        return 1;
                    }
                };
            }
        }),
        ACCEPTS_AN_OLD_SIGNATURE(37, () -> new MembersScenario() {
            @Override
            protected ReplicatedStateMachine machine(final Parts parts) {
                return new ReplicatedStateMachine(
                        parts.history(), parts.epoch(), parts.store(), parts.map(), parts.kernels(), parts.evidence()) {
                    @Override
                    protected boolean isLatest(final Digest member, final long timeMs) {
                        return true;
                    }
                };
            }
        }),
        BELIEVES_FORGED_EVIDENCE(0, () -> new MembersScenario() {
            @Override
            protected ReplicatedStateMachine machine(final Parts parts) {
                return new ReplicatedStateMachine(
                        parts.history(),
                        parts.epoch(),
                        parts.store(),
                        parts.map(),
                        parts.kernels(),
                        proof -> Evidence.parse(proof).liar());
            }
        }),
        REPLACES_MEMBERS_WITHOUT_A_REASON(0, () -> new MembersScenario() {
            @Override
            protected boolean isLost(final LedgerNode node, final Digest other, final boolean isGone) {
                return node.history().latest().members().contains(other);
            }
        });

        private final PlantedBug bug;

        Bug(final long seed, final Supplier<MembersScenario> scenario) {
            bug = new PlantedBug(name(), seed, scenario::get, MembersScenario::new);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheBugAgain(final Bug planted) {
        planted.bug.assertFound();
    }
}
