package io.venation.bench.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.internal.trial.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets the start of a member fail. */
final class RatisLedgerTest {
    @TempDir
    private Path directory;

    @Test
    void shouldEndTheOtherMembersIfOneCannotStart() throws IOException {
        Files.createDirectory(directory.resolve("1.out")); // the output of the second member cannot be opened
        final List<ProcessHandle> before = ProcessHandle.current().children().toList();
        try (ReservedPorts ports = new ReservedPorts(0)) {
            assertThrows(IOException.class, () -> new RatisLedger(directory, ports.first()));
        }
        assertTrue(Files.exists(directory.resolve("0.out")));
        assertEquals(
                List.of(),
                ProcessHandle.current()
                        .children()
                        .filter(child -> !before.contains(child))
                        .toList());
    }
}
