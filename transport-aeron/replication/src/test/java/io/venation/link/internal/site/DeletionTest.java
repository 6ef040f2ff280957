package io.venation.link.internal.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import io.venation.link.internal.write.Originals;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeletionTest {
    @ParameterizedTest
    @ValueSource(ints = {246, 247, 255})
    void shouldDeleteAStreamWithALongName(final int length, @TempDir final Path parent) throws Exception {
        final Path stream = parent.resolve("s".repeat(length));
        Originals.open(stream, Kernels.select(), () -> 0).close();
        final Deletion deletion = new Deletion(stream, () -> 0);
        deletion.begin();

        assertTrue(Deletion.isUnfinished(stream));
        assertTrue(deletion.tryFinish());
        try (Stream<Path> left = Files.list(parent)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void shouldRemoveOnlyTheJournalsOfInterruptedDeletions(@TempDir final Path parent) throws Exception {
        final Path stream = parent.resolve("orders");
        Originals.open(stream, Kernels.select(), () -> 0).close();
        new Deletion(stream, () -> 0).begin();
        final Path foreign = Files.createDirectory(parent.resolve(".notes.deleted"));
        Deletion.removeLeftovers(parent);
        try (Stream<Path> left = Files.list(parent)) {
            assertEquals(List.of(foreign), left.toList());
        }
    }
}
