package io.venation.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ledger.Outcome;
import io.venation.ledger.internal.LedgerNode;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LedgerExampleTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));

    @Test
    void shouldCountEachVoteOnce() {
        final List<Outcome> outcomes = new ArrayList<>();
        // begin world
        final Set<Fault> faults = EnumSet.of(Fault.LOSS, Fault.CUTS, Fault.CLOCKS);
        try (LedgerSimulator simulator = new LedgerSimulator(42, faults, 3, VoteCounter::new)) {
            final UnsafeBuffer name = new UnsafeBuffer("Ada".getBytes(UTF_8));
            for (int i = 0; i < 100; i++) {
                simulator.member(i % 3).submit(name, 0, name.capacity(), i % 10 == 0, outcomes::add);
                simulator.run(100);
            }
            simulator.run(60_000);
        }
        // end world
        assertEquals(100, outcomes.size());
        assertEquals(
                10,
                outcomes.stream().filter(outcome -> outcome.receipt() != null).count());
        assertEquals(
                100,
                outcomes.stream()
                        .mapToLong(outcome -> ByteBuffer.wrap(outcome.result()).getLong())
                        .distinct()
                        .count());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7})
    void shouldMakeEachNodeAMemberDespiteLostProposals(final int memberCount) {
        for (int seed = 0; seed < 20; seed++) {
            try (LedgerSimulator simulator =
                    new LedgerSimulator(seed, EnumSet.of(Fault.LOSS, Fault.CUTS), memberCount, VoteCounter::new)) {
                simulator.run(120_000);
                final LedgerNode founder = (LedgerNode) simulator.member(0);
                assertEquals(memberCount, founder.history().latest().members().size(), "seed " + seed);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    void shouldRefuseAnImpossibleNumberOfMembers(final int memberCount) {
        final IllegalArgumentException refusal = assertThrows(
                IllegalArgumentException.class, () -> new LedgerSimulator(1, Set.of(), memberCount, VoteCounter::new));
        assertEquals("memberCount=" + memberCount + ": must be from 1 to 7", refusal.getMessage());
    }

    @ParameterizedTest
    @CsvSource({"VoteCounter, machine", "LedgerExampleTest, world"})
    void shouldShowTheExampleThatCompiles(final String name, final String part) throws Exception {
        final String source = Files.readString(Path.of("src/test/java/io/venation/sim/" + name + ".java"));
        final String compiled = source.substring(
                        source.indexOf("// begin " + part) + ("// begin " + part).length(),
                        source.lastIndexOf("// end " + part))
                .stripIndent()
                .strip();
        final String page = Files.readString(ROOT.resolve("docs/guides/ledger.md"));
        assertTrue(page.contains("```java\n" + compiled + "\n```"), compiled);
    }
}
