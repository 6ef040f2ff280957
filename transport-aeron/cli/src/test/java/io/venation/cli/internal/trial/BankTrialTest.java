package io.venation.cli.internal.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Gives commands to {@code venation try bank}. */
@Timeout(1_800)
@Tag("slow")
final class BankTrialTest {
    @Test
    void shouldMoveMoneyAsTold() throws Exception {
        final CommandRun run = Forked.withInput("""
                run 1
                kill client
                run
                put colour green
                quit
                """.getBytes(UTF_8), "try", "bank", "--port", "0");
        assertEquals(0, run.exitCode(), run::toString);
        assertLinesMatch(
                List.of(
                        "4 nodes keep 2 ledgers with 1,000 accounts each\\. Page: http://127\\.0\\.0\\.1:\\d+/",
                        "[\\d,]+ transfers, \\d+ of them retried; the total was right in all \\d+ reads",
                        "\\d transfers were unfinished: \\d committed, \\d aborted, after \\d+\\.\\d s"),
                run.out().lines().toList());
        assertEquals("""
                venation: run: add the number of seconds, from 1 to 3600
                venation: put: unknown command. Use run, kill, start, stop, cont, cut, heal or quit
                """, run.err());
    }
}
