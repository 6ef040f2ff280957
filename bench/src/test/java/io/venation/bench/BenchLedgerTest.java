package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Contains the two longest cases of {@link BenchCommandTest}. As a class of their own, they run at the same time as the others. */
final class BenchLedgerTest {
    @ParameterizedTest
    @CsvSource({"--entries 100 --hand-overs 1, 13", "--trust nobody --pause 1, 8"})
    void shouldPrintRows(final String options, final int rowCount) throws IOException, InterruptedException {
        final String command = "bench ledger --seconds 0.2 --warm-up 0 --rounds 1 --json " + options;
        final List<Object> rows = JSON.std.listFrom(BenchCommandTest.output(command.split(" ")));
        assertEquals(rowCount, rows.size(), rows::toString);
    }
}
