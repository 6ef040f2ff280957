package io.venation.cli.internal.trial;

import static io.venation.cli.internal.trial.BankHistory.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.internal.trial.BankHistory.Value;
import io.venation.ledger.TransactionOutcome.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Transfer 1 uses the accounts 0 and 1, and transfer 2 the accounts 2 and 3. Both begin at time 10. */
final class BankHistoryTest {
    private static final List<Value> NONE = List.of(FIRST, FIRST, FIRST, FIRST);
    private static final List<Value> ONE = List.of(new Value(99, 1), new Value(101, 1), FIRST, FIRST);
    private static final List<Value> TWO = List.of(FIRST, FIRST, new Value(99, 2), new Value(101, 2));
    private static final List<Value> BOTH = List.of(ONE.get(0), ONE.get(1), TWO.get(2), TWO.get(3));

    private final BankHistory history = new BankHistory();

    BankHistoryTest() {
        history.begin(10, 0, FIRST, 1, FIRST);
        history.begin(10, 2, FIRST, 3, FIRST);
    }

    @Test
    void shouldAcceptAnyOutcomeOfAnUnfinishedTransfer() {
        history.read(0, 20, NONE);
        history.end(1, 30, Kind.COMMITTED);
        history.read(25, 40, ONE);
        assertNull(history.firstWrong(ONE));
        assertNull(history.firstWrong(BOTH));
        assertFalse(history.isApplied(2, ONE));
        assertTrue(history.isApplied(2, BOTH));
    }

    @Test
    void shouldFindWrongOutcomes() {
        history.end(1, 30, Kind.COMMITTED);
        history.end(2, 30, Kind.CHANGED);
        assertEquals("transfer 1 was committed, but is lost", history.firstWrong(NONE));
        assertEquals("transfer 2 was refused, but has changed its accounts", history.firstWrong(BOTH));
        assertEquals(
                "transfer 1 has changed only one of its accounts",
                history.firstWrong(List.of(ONE.get(0), FIRST, FIRST, FIRST)));
    }

    @Test
    void shouldFindAReadOfHalfATransfer() {
        history.read(0, 20, List.of(ONE.get(0), FIRST, FIRST, FIRST));
        assertEquals("a read has shown a total of 399 instead of 400", history.firstWrong(ONE));
    }

    @Test
    void shouldFindAReadOfAnAbortedTransfer() {
        history.read(0, 20, ONE);
        assertEquals("a read has shown transfer 1, which was not committed", history.firstWrong(NONE));
    }

    @Test
    void shouldFindAnOutdatedRead() {
        history.end(1, 30, Kind.COMMITTED);
        history.read(31, 40, NONE);
        assertEquals("operation 1 follows one that began after its end", history.firstWrong(ONE));
    }

    @Test
    void shouldFindReadsThatDisagreeAboutTheOrder() {
        history.read(0, 99, ONE);
        history.read(0, 99, TWO);
        assertEquals("no order of the transfers explains all reads", history.firstWrong(BOTH));
    }
}
