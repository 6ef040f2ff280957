package io.venation.host.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DropoutsTest {
    private final List<Digest> members =
            List.of(new Digest(1, 0, 0, 0), new Digest(2, 0, 0, 0), new Digest(3, 0, 0, 0));
    private final Epoch epoch = new Epoch(2, 1, members);
    private final List<String> warnings = new ArrayList<>();
    private final Dropouts dropouts =
            new Dropouts(members.getFirst(), Path.of("ledger"), node -> "site-" + node.word0(), warnings::add);

    private int checksUntilRequest(final long number) {
        int count = 0;
        while (count < 1_000 && !dropouts.check(new Epoch(number, 1, members), members, 7, 9)) {
            count++;
        }
        return count;
    }

    @Test
    void shouldRequestANewLogLessOftenIfItDoesNotHelp() {
        assertEquals(Dropouts.PATIENCE, checksUntilRequest(2));
        assertEquals(1, warnings.size());
        assertEquals(2 * Dropouts.PATIENCE, checksUntilRequest(3));
    }

    @Test
    void shouldAcceptAMemberThatIsAlwaysALittleBehind() {
        for (int i = 0; i < 100; i++) {
            assertFalse(dropouts.check(epoch, members, i, i + 3));
        }
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldReportASlowMemberAndKeepItsLog() {
        for (int i = 0; i < 100; i++) {
            assertFalse(dropouts.check(epoch, members, i, 1_000));
        }
        assertEquals(1, warnings.size());
        assertTrue(warnings.getFirst().startsWith("ledger: this member has dropped out"), warnings::toString);
    }

    @Test
    void shouldNameTheOthersIfNoMajorityRuns() {
        for (int i = 0; i < 100; i++) {
            assertFalse(dropouts.check(epoch, members.subList(0, 1), 0, 9));
        }
        assertEquals(2, warnings.size());
        assertTrue(warnings.getLast().startsWith("ledger: member site-3 has dropped out"), warnings::toString);
    }
}
