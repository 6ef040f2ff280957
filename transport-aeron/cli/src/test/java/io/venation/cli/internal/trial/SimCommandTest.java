package io.venation.cli.internal.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.sim.Fault;
import io.venation.sim.internal.Simulation;
import io.venation.sim.internal.World;
import io.venation.sim.internal.overlay.NodesScenario;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

final class SimCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"bank", "cut", "ledger", "nodes"})
    @Tag("nightly")
    void shouldRunNewSeeds(final String scenario) {
        final CommandRun run = CommandRun.of("sim", scenario, "--seeds", "3");
        assertEquals(0, run.exitCode(), run::toString);
        assertTrue(run.out().matches("3 runs with [\\d,]+ messages, no failure\n"), run::toString);
    }

    @Test
    void shouldTraceASeed() {
        final CommandRun run = CommandRun.of("sim", "nodes", "--seed", "3", "--trace");
        assertEquals(0, run.exitCode(), run::toString);
        assertTrue(run.out().contains(" ms  node 1 to node 2: Ping["), "no ping in the trace");
        assertTrue(run.out().contains("all faults end\n"), "no end of the faults in the trace");
    }

    @Test
    void shouldNameTheFaultsThatAFailureNeeds() throws Exception {
        final Simulation simulation = new Simulation(() -> new NodesScenario() {
            @Override
            public String violation(final World world) {
                return world.nodes().stream().anyMatch(node -> world.startCount(node) > 1) ? "a restart" : null;
            }
        });
        final Simulation.Result failed = LongStream.range(0, 100)
                .mapToObj(seed -> simulation.run(seed, EnumSet.allOf(Fault.class), null))
                .filter(result -> result.failure() != null)
                .findFirst()
                .orElseThrow();
        final Simulation.Result smallest = simulation.reduce(failed);
        final SimCommand.Run run =
                new SimCommand.Run(failed.seed(), failed.failure(), failed.messageCount(), smallest::faults);

        assertLinesMatch(
                List.of(
                        "seed " + failed.seed() + " fails after [\\d,]+ ms: a restart",
                        "it also fails with these faults alone: [CRASHES]",
                        "repeat it: venation sim nodes --seed " + failed.seed() + " --trace"),
                SimCommand.describe("nodes", run, false));
        assertEquals(
                List.of("CRASHES"),
                JSON.std
                        .mapFrom(SimCommand.describe("nodes", run, true).getFirst())
                        .get("faults"));
    }

    @Test
    void shouldRefuseAnUnknownScenarioAndATraceOfManySeeds() {
        assertEquals(2, CommandRun.of("sim", "shop").exitCode());
        assertTrue(
                CommandRun.of("sim", "shop")
                        .err()
                        .contains(
                                "shop: unknown scenario. Choose one of: bank, cut, disks, guests, ledger, link, loads, network, nodes"));
        assertEquals(2, CommandRun.of("sim", "nodes", "--trace").exitCode());
    }
}
