package io.venation.bench;

import static io.venation.bench.BenchRuns.assertRows;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code bench ledger} with members that trust nobody. */
@Tag("long")
final class BenchByzantineLedgerTest {
    @Test
    void shouldPrintRows() throws IOException, InterruptedException {
        assertRows(8, "ledger --seconds 0.2 --warm-up 0 --rounds 1 --trust nobody --pause 1");
    }
}
