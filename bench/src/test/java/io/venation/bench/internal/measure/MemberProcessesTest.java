package io.venation.bench.internal.measure;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.internal.process.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets a process of a benchmark fail. */
final class MemberProcessesTest {
    @TempDir
    private Path directory;

    @Test
    void shouldReportOnlyAProcessThatHasEndedByItself() throws IOException {
        try (MemberProcesses processes = new MemberProcesses(directory, "NoSuchClass")) {
            processes.start();
            processes.kill(0);
            processes.requireAlive();

            processes.start();
            final CommandFailure failure =
                    assertThrows(CommandFailure.class, () -> processes.waitIdle(Integer.MAX_VALUE));
            assertTrue(failure.getMessage().contains("exit code 1"), failure::getMessage);
            assertTrue(failure.getMessage().contains("NoSuchClass"), failure::getMessage);
        }
    }
}
