package io.venation.journal.internal.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedMappingTest {
    @Test
    void shouldKeepTheMappingUntilItsLastUserHasClosedIt(@TempDir final Path folder) throws IOException {
        ControlMap.allocate(folder);
        final ControlMap first = ControlMap.open(folder);
        final ControlMap second = ControlMap.open(folder);
        assertEquals(first.memory.address(), second.memory.address());
        first.stateCommit(7);
        first.close();
        first.close();
        assertThrows(IllegalStateException.class, first::stateCommit);
        assertEquals(7, second.stateCommit());
        second.close();
        assertFalse(second.memory.scope().isAlive());
    }

    @Test
    void shouldNotPassTheMappingOfADeletedFileToItsSuccessor(@TempDir final Path folder) throws IOException {
        ControlMap.allocate(folder);
        try (ControlMap deleted = ControlMap.open(folder)) {
            deleted.stateCommit(7);
            Files.delete(folder.resolve(ControlMap.NAME));
            ControlMap.allocate(folder);
            try (ControlMap successor = ControlMap.open(folder)) {
                assertEquals(0, successor.stateCommit());
            }
        }
    }
}
