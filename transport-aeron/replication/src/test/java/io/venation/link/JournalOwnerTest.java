package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.hashing.Kernels;
import io.venation.journal.Retention;
import io.venation.link.internal.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands as root in the journal of a service that has another user. */
final class JournalOwnerTest {
    private static final int SERVICE_USER = 1_234;

    @TempDir
    private Path folder;

    private static List<Path> files(final Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.toList();
        }
    }

    @Test
    void shouldGiveNewFilesToTheOwnerOfTheJournal() throws IOException {
        assumeTrue((int) Files.getAttribute(folder, "unix:uid") == 0, "skipped: only root can give files away");
        final Path journal = folder.resolve("s");
        LinkTest.create(journal, 4, Kernels.select());
        for (final Path path : files(journal)) {
            Files.setAttribute(path, "unix:uid", SERVICE_USER);
        }
        Files.delete(journal.resolve("state-1"));

        try (LinkMessageWriter writer = LinkMessageWriter.open(journal, new Acknowledgement.Durable(), Retention.ALL)) {
            assertTrue(writer.offer(new UnsafeBuffer(new byte[100_000]), 0, 100_000) >= 0);
        }
        try (LinkConsumer local = LinkConsumer.open(journal, "local");
                LinkConsumer shared = LinkConsumer.open(journal, "shared")) {
            local.moveTo(1);
            shared.share();
        }

        assertTrue(Files.exists(journal.resolve("frames-0000000000000008")));
        final List<Path> foreign = new ArrayList<>();
        for (final Path path : files(journal)) {
            if ((int) Files.getAttribute(path, "unix:uid") != SERVICE_USER) {
                foreign.add(path);
            }
        }
        assertEquals(List.of(), foreign);
    }

    @Test
    void shouldNameTheFileThatTheServiceCannotOpen() {
        assertEquals(
                "s/control: Permission denied. Give it to the user of this service, with chown",
                FileErrors.describe(Path.of("s"), new UncheckedIOException(new AccessDeniedException("s/control"))));
    }
}
