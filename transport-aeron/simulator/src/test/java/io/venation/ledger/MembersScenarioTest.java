package io.venation.ledger;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.ledger.internal.MembersScenario;
import io.venation.sim.Fault;
import io.venation.sim.internal.ScenarioContract;
import io.venation.sim.internal.Simulation;
import java.util.EnumSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MembersScenarioTest extends ScenarioContract {
    MembersScenarioTest() {
        super(MembersScenario::new, 4, 4);
    }

    /** The lines of the liar are slow, and its clock is ahead. Its lies leave evidence only when one of its blocks gets a certificate. */
    @ParameterizedTest
    @ValueSource(longs = {3014, -7114902839820495021L})
    void shouldReplaceALiarWhoseVotesAreAlwaysLate(final long seed) {
        assertNull(new Simulation(MembersScenario::new)
                .run(seed, EnumSet.allOf(Fault.class), null)
                .failure());
    }
}
