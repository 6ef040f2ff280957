package io.venation.bench.internal.measure;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the numbers of the rounds, the warm-up and the estimators. */
final class FiguresTest {
    private final Figures<String> figures = new Figures<>();

    @Test
    void shouldRunTheWarmUpAndIgnoreItsValues() throws Exception {
        final List<Integer> rounds = new ArrayList<>();
        figures.measure(2, 3, round -> {
            rounds.add(round);
            figures.add("row", round);
            figures.add("row", "square", round * round);
        });
        assertEquals(List.of(-2, -1, 0, 1, 2), rounds);
        assertArrayEquals(new double[] {0, 1, 2}, figures.get("row").values());
        assertArrayEquals(
                new double[] {0, 1, 4}, figures.row("row").get("square").values());
    }

    @Test
    void shouldKeepRowsInTheOrderOfTheirFirstCountedValues() throws Exception {
        figures.measure(1, 0, _ -> figures.add("a", 1));
        figures.add("b", 2);
        figures.add("a", 3);
        final List<String> rows = new ArrayList<>();
        figures.forEach((key, figure) -> rows.add(key + figure.median()));
        assertEquals(List.of("b2.0", "a3.0"), rows);
    }

    @Test
    void shouldDivideRoundByRound() {
        final Map<String, Double> row =
                new Figure(8, 1, 6, 4).over(new Figure(1, 1, 3, 1)).range().named("ratio");
        assertEquals(Map.of("ratio", 3.0, "ratio_min", 1.0, "ratio_max", 8.0), row);
    }
}
