package io.venation.ledger;

import io.venation.sim.PlantedBug;
import io.venation.sim.ScenarioContract;
import java.lang.reflect.Proxy;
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

    @Test
    void shouldFindAMemberThatForgetsItsSignatures() {
        new PlantedBug("no record", 0, WithoutRecord::new, DisksScenario::new).assertFound();
    }
}
