package io.venation.cli.internal.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.cli.internal.trial.MapHistory.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Passes right and wrong histories to the check. The last two numbers of each event are its start and its end. */
final class MapHistoryTest {
    private static Event put(final String value, final long height, final long startNs, final long endNs) {
        return new Event("k", value, false, null, startNs, endNs, height, 0, true);
    }

    private static Event putIf(
            final String expected,
            final String value,
            final boolean isMet,
            final long height,
            final long startNs,
            final long endNs) {
        return new Event("k", value, true, expected, startNs, endNs, height, 0, isMet);
    }

    private static Event read(final String value, final long height, final long startNs, final long endNs) {
        return new Event("k", null, true, value, startNs, endNs, height, MapHistory.READ, true);
    }

    private static Event unanswered(final String expected, final String value, final long startNs) {
        return new Event("k", value, expected != null, expected, startNs, startNs, 0, 0, true);
    }

    private static void assertRight(final Event... events) {
        assertNull(MapHistory.firstWrong(List.of(events)));
    }

    private static void assertWrong(final String problem, final Event... events) {
        assertEquals(problem, MapHistory.firstWrong(List.of(events)));
    }

    @Test
    void shouldAcceptRightAnswers() {
        assertRight();
        assertRight(
                read("c", 4, 8, 9),
                read(null, 1, 0, 1),
                putIf(null, "a", true, 2, 2, 5),
                putIf(null, "b", false, 3, 3, 4),
                putIf("a", "c", true, 4, 6, 7));
    }

    @Test
    void shouldFindALostWrite() {
        assertWrong(
                "a read of k at height 2 found no value, but the commands before it left a",
                put("a", 1, 0, 1),
                read(null, 2, 2, 3));
        assertWrong(
                "the command that puts b to k at height 2 found no value, but the commands before it left a",
                put("a", 1, 0, 1),
                putIf(null, "b", true, 2, 2, 3));
        assertWrong(
                "the command that puts b to k at height 2 did not find a, but the commands before it left a",
                put("a", 1, 0, 1),
                putIf("a", "b", false, 2, 2, 3));
    }

    @Test
    void shouldFindACommandThatWasAppliedTwice() {
        final String problem = "a read of k at height 3 found a, but the commands before it left b";
        assertWrong(problem, put("a", 1, 0, 1), put("b", 2, 2, 3), read("a", 3, 4, 5));
        assertWrong(problem, unanswered(null, "a", 0), read("a", 1, 0, 1), put("b", 2, 2, 3), read("a", 3, 4, 5));
    }

    @Test
    void shouldFindAnOldValue() {
        assertWrong(
                "the command that puts b to k at height 2 was ordered after a read of k at height 1, although it had its answer"
                        + " before that one was sent",
                put("a", 1, 0, 1),
                put("b", 2, 2, 3),
                read("a", 1, 4, 5));
    }

    @Test
    void shouldFindAWrongOrder() {
        assertWrong(
                "the command that puts a to k at height 2 was ordered after the command that puts b to k at height 1, although"
                        + " it had its answer before that one was sent",
                put("a", 2, 0, 1),
                put("b", 1, 2, 3));
        assertWrong(
                "the command that puts b to k at height 1 has the same place as the command that puts a to k at height 1",
                put("a", 1, 0, 1),
                put("b", 1, 2, 3));
    }

    @Test
    void shouldApplyCommandsWithoutAnswersIfTheyExplainAResult() {
        assertRight(put("a", 1, 0, 1), unanswered(null, "b", 2), read("a", 1, 3, 4), read("b", 2, 5, 6));
        assertRight(put("a", 1, 0, 1), unanswered(null, "b", 2), unanswered("b", "c", 2), read("c", 2, 5, 6));
        assertRight(put("a", 1, 0, 1), unanswered(null, "b", 2), putIf("a", "c", false, 2, 5, 6));
        assertWrong(
                "a read of k at height 2 found c, but the commands before it left a",
                put("a", 1, 0, 1),
                unanswered("b", "c", 2),
                read("c", 2, 5, 6));
        assertWrong(
                "a read of k at height 1 was ordered after the command that puts b to k without an answer, although"
                        + " it had its answer before that one was sent",
                unanswered(null, "b", 2),
                read("b", 1, 0, 1));
    }
}
