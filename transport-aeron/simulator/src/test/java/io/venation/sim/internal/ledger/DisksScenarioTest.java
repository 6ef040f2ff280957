package io.venation.sim.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.ledger.internal.Clusters;
import io.venation.sim.Fault;
import io.venation.sim.internal.PlantedBug;
import io.venation.sim.internal.ScenarioContract;
import io.venation.sim.internal.Simulation;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

final class DisksScenarioTest extends ScenarioContract {
    DisksScenarioTest() {
        super(DisksScenario::new, 50, 10);
    }

    private static final class WithoutRecord extends DisksScenario {
        @Override
        Clusters clusters(final Clusters model) {
            return (Clusters) Proxy.newProxyInstance(
                    Clusters.class.getClassLoader(),
                    new Class<?>[] {Clusters.class},
                    (_, method, arguments) ->
                            method.getName().equals("lastSigned") ? null : method.invoke(model, arguments));
        }
    }

    /** A member has the certified commands with other times, so it has made no state at the certified height. */
    @Test
    void shouldSendReceiptsAfterAStateThatTheMemberHasNotMade() {
        assertNull(new Simulation(DisksScenario::new)
                .run(8_456_953_248_540_175_348L, EnumSet.of(Fault.LOSS, Fault.PAUSES, Fault.CLOCKS), null)
                .failure());
    }

    @Test
    void shouldFindAMemberThatForgetsItsSignatures() {
        new PlantedBug("no record", 0, WithoutRecord::new, DisksScenario::new).assertFound();
    }
}
