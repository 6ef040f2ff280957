package io.venation.cli.internal.command.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.venation.MemoryFolder;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DriverCommandTest {
    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private static Forked start(final String directory) throws IOException {
        return Forked.start(
                List.of(), Map.of(), "driver", "--aeron-dir", directory, "-Daeron.ipc.term.buffer.length=128k");
    }

    private static void useWithAStockClient(final Forked driver, final String directory) throws Exception {
        driver.waitFor(() -> driver.err().contains("media driver in " + directory));
        try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(directory))) {
            final Subscription subscription = aeron.addSubscription("aeron:ipc", 1);
            final Publication publication = aeron.addPublication("aeron:ipc", 1);
            assertEquals(128 * 1024, publication.termBufferLength());
            Turns.until(() -> publication.offer(new UnsafeBuffer(new byte[3])) > 0);
            Turns.until(() -> subscription.poll((_, _, _, _) -> {}, 1) == 1);
        }
    }

    @Test
    void shouldServeClientsAndStartAgainAfterAKill() throws Exception {
        final String directory = folder.resolve("aeron").toString();
        try (Forked killed = start(directory)) {
            useWithAStockClient(killed, directory);
            killed.signal("STOP");
            final CommandRun second = CommandRun.of("driver", "--aeron-dir", directory);
            assertEquals(1, second.exitCode());
            assertTrue(second.err().contains("another media driver runs there. Connect"), second::toString);
        }
        try (Forked next = start(directory)) {
            useWithAStockClient(next, directory);
            next.interrupt();
        }
        try (Stream<Path> left = Files.walk(folder)) {
            assertEquals(List.of(), left.filter(Files::isRegularFile).toList());
        }
    }

    @Test
    void shouldRefuseWrongProperties() throws Exception {
        assertEquals(2, CommandRun.of("driver", "-Dmtu=1").exitCode());
        final CommandRun run = Forked.run("driver", "--aeron-dir", folder + "/aeron", "-Daeron.mtu.length=1001");
        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("cannot start") && run.err().contains("1001"), run::toString);
        assertArrayEquals(new String[0], folder.toFile().list());
    }
}
