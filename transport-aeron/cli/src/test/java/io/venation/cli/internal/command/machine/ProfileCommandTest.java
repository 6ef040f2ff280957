package io.venation.cli.internal.command.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.session.SessionEndpoint;
import io.venation.tuning.Profile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Tests that {@code tune} writes profiles, and that commands use them. */
final class ProfileCommandTest {
    @TempDir
    private Path folder;

    @AfterEach
    void clear() {
        System.clearProperty(Profile.PROPERTY);
    }

    @Test
    void shouldFindATunedProfileByItsName() throws Exception {
        final Map<String, String> environment = Map.of("XDG_CONFIG_HOME", folder.toString());
        final CommandRun tuned = Forked.run(List.of(), environment, "tune", "udp", "--seconds", "2", "--json");
        assertEquals(0, tuned.exitCode(), tuned::toString);
        assertEquals(
                Set.of("loopback.term", "loopback.mtu", "batch", "idle", "threads"),
                ((Map<?, ?>) JSON.std.mapFrom(tuned.out()).get("values")).keySet());
        final Path file = folder.resolve("venation/profiles/udp.properties");
        assertEquals(1, file.getParent().toFile().list().length);
        final CommandRun used = Forked.run(
                List.of(), environment, "replicate", file + "", folder.resolve("copy") + "", "--profile", "udp");
        assertEquals(0, used.exitCode(), used::toString);
    }

    @Test
    void shouldMeasureBothTransports() throws Exception {
        assertTrue(StreamSpeed.measure(Profile.named("small"), true, 1_000_000) > 0);
        assertTrue(StreamSpeed.measure(Profile.named("low-latency").with(Profile.Key.IDLE, "yield"), false, 1_000_000)
                > 0);
    }

    @Test
    void shouldCopyWithAProfile() throws Exception {
        final Path profile = Files.writeString(
                folder.resolve("profile"),
                "ipc.term=512k\nloopback.term=1m\nloopback.mtu=6272\nbatch=3\nidle=sleep\nthreads=dedicated");
        final byte[] content = new byte[3_000_000];
        new SplittableRandom(1).nextBytes(content);
        final Path source = Files.write(folder.resolve("source"), content);
        for (final String transport : List.of("ipc", "udp")) {
            final Path copy = folder.resolve(transport);
            final CommandRun run = CommandRun.of(
                    "replicate", "--transport", transport, "--profile", profile + "", source + "", copy + "");
            assertEquals(0, run.exitCode(), run::toString);
            assertEquals(-1, Files.mismatch(source, copy));
        }
        assertTrue(SessionEndpoint.ipc().frameChannel().contains("term-length=512k"));
        final String local = SessionEndpoint.to("127.0.0.1", 1, 0).frameChannel();
        assertTrue(local.contains("term-length=1m") && local.contains("mtu=6272"), local);
    }

    @Test
    void shouldRefuseWrongNamesBeforeAnyWork() throws Exception {
        final CommandRun missing = CommandRun.of("replicate", "a", "b", "--profile", "fastest");
        assertEquals(2, missing.exitCode());
        assertTrue(missing.err().contains("Use one of default, low-latency, small"), missing::toString);
        assertEquals(2, CommandRun.of("tune", "ipc", "--name", "default").exitCode());
        assertEquals(
                2, CommandRun.of("tune", "ipc", "--name", folder.toString()).exitCode());
        final Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("/dev/null"));
        assertEquals(
                2,
                CommandRun.of("tune", "ipc", "--seconds", "1", "--name", link.toString())
                        .exitCode());
        final CommandRun device = CommandRun.of("replicate", "a", "b", "--profile", "/dev/null");
        assertTrue(device.err().contains("not a regular file"), device::toString);
        final Path file = Files.createFile(folder.resolve("file"));
        final CommandRun below = CommandRun.of("tune", "ipc", "--name", file + "/profile");
        assertEquals(1, below.exitCode());
        assertEquals(1, below.err().lines().count(), below::toString);
    }
}
