package io.venation.sim.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.sim.Fault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SimulationTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final Set<Fault> HONEST = EnumSet.complementOf(EnumSet.of(Fault.LIARS));

    @Test
    void shouldRunTheExample() {
        final Simulation simulation = new Simulation(HighestNumberScenario::new);
        for (long seed = 0; seed < 200; seed++) {
            assertNull(simulation.run(seed, HONEST, null).failure(), "seed=" + seed);
        }
    }

    @Test
    void shouldFindTheFaultsThatAFailureNeeds() {
        final Simulation simulation = new Simulation(SimulationTest::hasty);
        Simulation.Result result = simulation.run(0, HONEST, null);
        for (long seed = 1; result.failure() == null; seed++) {
            result = simulation.run(seed, HONEST, null);
        }
        final Simulation.Result smallest = simulation.reduce(result);
        assertNotNull(smallest.failure());
        assertTrue(smallest.faults().contains(Fault.CRASHES), smallest::toString);
        assertTrue(smallest.faults().size() < HONEST.size(), smallest::toString);
    }

    /** Its nodes show a number before it is durable. */
    private static HighestNumberScenario hasty() {
        return new HighestNumberScenario() {
            @Override
            HighestNumber protocol(final Host host) {
                return super.protocol(new HostDecorator(host) {
                    @Override
                    public void persist(final Message state, final Runnable onDurable) {
                        super.persist(state, () -> {});
                        onDurable.run();
                    }
                });
            }
        };
    }

    @Test
    void shouldRepeatARunAndTraceIt() {
        final Simulation simulation = new Simulation(HighestNumberScenario::new);
        final List<String> first = new ArrayList<>();
        final List<String> second = new ArrayList<>();
        final Simulation.Result result = simulation.run(3, HONEST, first::add);
        assertEquals(result, simulation.run(3, HONEST, second::add));
        assertEquals(first, second);
        assertTrue(first.stream()
                .anyMatch(line -> line.matches(" *[\\d,.]+ ms  node 1 to node 2: Highest\\[number=\\d+]")));
    }

    @ParameterizedTest
    @CsvSource({"HighestNumber, protocol", "HighestNumberScenario, scenario"})
    void shouldShowTheExampleThatCompiles(final String name, final String part) throws Exception {
        final String source = Files.readString(Path.of("src/test/java/io/venation/sim/internal/" + name + ".java"));
        final String compiled = source.substring(
                source.indexOf("// begin " + part) + ("// begin " + part).length(), source.indexOf("// end " + part));
        assertTrue(Files.readString(ROOT.resolve("docs/internals/simulator.md"))
                .contains("```java\n" + compiled.strip() + "\n```"));
    }
}
