package io.venation.link.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.hashing.Kernels;
import io.venation.link.internal.write.Originals;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which journals a command takes from one directory. */
final class JournalSearchTest {
    @Test
    void shouldNotTakeTheTailsOfALostJournalForStreams(@TempDir final Path folder) throws IOException {
        final Path tail = folder.resolve("tail-1");
        Originals.open(tail, Kernels.select(), SystemEpochClock.INSTANCE).close();
        assertEquals(List.of(tail), JournalSearch.journalsAt(folder));
        Files.createFile(folder.resolve(StoreLock.NAME));
        assertEquals(List.of(folder), JournalSearch.journalsAt(folder));
    }
}
