package io.venation.bench;

import static io.venation.bench.BenchRuns.assertRows;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the benchmarks of a network of nodes. */
@Tag("nightly")
final class BenchNodesTest {
    @ParameterizedTest
    @CsvSource({
        "nodes --messages 5 --warm-up 0 --rounds 1 --idle 1, 6",
        "transactions --seconds 0.1 --warm-up 0 --rounds 1, 12"
    })
    @Tag("long")
    void shouldPrintRowsOfLongerRuns(final String benchmark, final int rowCount)
            throws IOException, InterruptedException {
        assertRows(rowCount, benchmark);
    }

    @ParameterizedTest
    @CsvSource({"work --rounds 1 --millis 10, 2", "cut --entries 1000 --writes 100 --rounds 1, 1"})
    void shouldPrintRows(final String benchmark, final int rowCount) throws IOException, InterruptedException {
        assertRows(rowCount, benchmark);
    }
}
