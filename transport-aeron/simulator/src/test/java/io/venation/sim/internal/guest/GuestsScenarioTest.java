package io.venation.sim.internal.guest;

import io.venation.guest.internal.Guests;
import io.venation.guest.internal.ProofOfWork;
import io.venation.receipt.Digest;
import io.venation.sim.internal.PlantedBug;
import io.venation.sim.internal.ScenarioContract;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class GuestsScenarioTest extends ScenarioContract {
    GuestsScenarioTest() {
        super(GuestsScenario::new, 20, 5);
    }

    private enum Bug {
        ACCEPTS_THE_PROOF_OF_ANOTHER_NODE((work, nodes) -> new Guests(work) {
            @Override
            public Digest check(final Digest node, final Digest beacon, final long nonce) {
                return nodes.stream()
                        .map(other -> super.check(other, beacon, nonce))
                        .filter(proof -> proof != null)
                        .findFirst()
                        .orElse(null);
            }
        }),
        ACCEPTS_A_BEACON_OF_LAST_WEEK((work, nodes) -> new Guests(work) {
            @Override
            protected boolean isValid(final Digest beacon) {
                return true;
            }
        });

        private final PlantedBug bug;

        Bug(final BiFunction<ProofOfWork, List<Digest>, Guests> guests) {
            bug = new PlantedBug(
                    name(),
                    0,
                    () -> new GuestsScenario() {
                        @Override
                        Guests guests(final ProofOfWork checking, final List<Digest> nodes) {
                            return guests.apply(checking, nodes);
                        }
                    },
                    GuestsScenario::new);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheBugAgain(final Bug planted) {
        planted.bug.assertFound();
    }
}
