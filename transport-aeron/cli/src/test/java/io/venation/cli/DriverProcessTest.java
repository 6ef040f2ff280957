package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how commands handle the files of media drivers in shared memory: old files, missing space, and cleaning up. */
@Timeout(120)
final class DriverProcessTest {
    @TempDir
    private Path folder;

    private Path source() throws IOException {
        return Files.writeString(folder.resolve("source"), "content");
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicate", "hash"})
    @Tag("slow")
    void shouldRemoveWhatAProcessLeftThatWasKilledWhileItsDriverStarted(final String next) throws Exception {
        final String target = folder.resolve("target").toString();
        try (Forked killed =
                Forked.start(List.of(), Map.of(), "receive", "--listen", FreePort.findAddress(), "--into", target)) {
            killed.waitFor(() -> killed.err().contains("receiving at"));
            killed.process().destroyForcibly().waitFor();
            clearControlFile(killed.process().pid());

            final String source = source().toString();
            final CommandRun outcome =
                    next.equals("hash") ? Forked.run(next, source) : Forked.run(next, source, target + "/copy");
            assertEquals(0, outcome.exitCode(), outcome::toString);
            assertEquals("", outcome.err());
            assertEquals(0, killed.driverDirectories());
        }
    }

    /**
     * Leaves the file as it is before a driver has initialised it. Another command on this machine may have removed it.
     */
    private static void clearControlFile(final long pid) throws IOException {
        for (final Path place : List.of(Path.of("/dev/shm"), Path.of(System.getProperty("java.io.tmpdir")))) {
            try (DirectoryStream<Path> directories = Files.newDirectoryStream(place, "venation-" + pid + "-*")) {
                for (final Path directory : directories) {
                    final Path file = directory.resolve("aeron/cnc.dat");
                    Files.write(file, new byte[(int) Files.size(file)], StandardOpenOption.WRITE);
                }
            } catch (final NoSuchFileException e) {
                // the file does not exist
            }
        }
    }

    /**
     * Returns the words that run a command with its own shared memory, which no other process changes.
     *
     * @param script shell commands that prepare the shared memory.
     */
    private static List<String> withOwnMemory(final String script) throws Exception {
        final List<String> words = List.of(
                "unshare",
                "--mount",
                "--map-root-user",
                "sh",
                "-c",
                "mount -t tmpfs tmpfs /dev/shm && " + script + " && exec \"$@\"",
                "sh");
        final List<String> probe = new ArrayList<>(words);
        probe.add("true");
        boolean isPossible = false;
        try {
            isPossible = new ProcessBuilder(probe)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (final IOException e) {
            // unshare is not installed
        }
        assumeTrue(isPossible, "skipped: this system does not let the test mount a file system");
        return words;
    }

    @Test
    @Tag("slow")
    void shouldNotFollowLinksInSharedMemory() throws Exception {
        final Path victim = Files.createDirectories(folder.resolve("victim/aeron"));
        Files.createFile(victim.resolve("file"));
        final String link = "ln -s '" + victim.getParent() + "' /dev/shm/venation-999999999-";
        final CommandRun outcome = Forked.run(
                withOwnMemory(link + "1 && " + link + "0000000000001-1"),
                Map.of(),
                "replicate",
                source().toString(),
                folder.resolve("target").toString());
        assertEquals(0, outcome.exitCode(), outcome::toString);
        assertTrue(Files.exists(victim.resolve("file")));
    }

    @Test
    @Tag("slow")
    void shouldSayThatSharedMemoryAndTheTemporaryDirectoryAreFull() throws Exception {
        final Path small = Files.createDirectory(folder.resolve("small"));
        final String shrink = "mount -o remount,size=8m /dev/shm && mount -t tmpfs -o size=8m tmpfs '" + small + "'";
        final CommandRun outcome = Forked.run(
                withOwnMemory(shrink),
                Map.of("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + small),
                "receive",
                "--listen",
                "127.0.0.1:40912",
                "--into",
                small.resolve("in").toString());
        assertEquals(1, outcome.exitCode(), outcome::toString);
        final List<String> errors = outcome.err()
                .lines()
                .filter(line -> !line.startsWith("NOTE: Picked up JDK_JAVA_OPTIONS"))
                .toList();
        assertEquals(2, errors.size(), outcome::toString);
        assertTrue(errors.getFirst().contains("/dev/shm has 8.0 MiB free of 8.0 MiB"), outcome::toString);
        assertTrue(errors.getLast().contains("no room for the media driver in " + small), outcome::toString);
    }

    /** Streams between nodes stay open for days, so their senders do not begin them again. */
    @Test
    @Tag("slow")
    void shouldAcceptAStreamWhenSharedMemoryIsFreeAgain() throws Exception {
        final List<String> command = new ArrayList<>(withOwnMemory("mount -o remount,size=300m /dev/shm"));
        command.addAll(
                Forked.java("-XX:TieredStopAtLevel=1", FullMemoryProcess.class.getName(), FreePort.findAddress()));
        final Process process =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        assertTrue(output.contains(" is full"), output);
    }

    @Test
    @Tag("slow")
    void shouldSayWhatALineNeedsIfSharedMemoryIsSmall() throws Exception {
        final CommandRun outcome = Forked.run(
                withOwnMemory("mount -o remount,size=512m /dev/shm"),
                Map.of(),
                "tune",
                "link",
                "--rtt",
                "80ms",
                "--rate",
                "10g");
        assertEquals(0, outcome.exitCode(), outcome::toString);
        assertTrue(
                outcome.err()
                        .contains("/dev/shm: 512.0 MiB are free, but a receiver needs 12.0 GiB. Enlarge it, or set"
                                + " venation.line.term=33554432 for"),
                outcome::toString);
    }

    @Test
    void shouldSayInOneLineThatAPortIsInUse() throws Exception {
        final String store = folder.resolve("store").toString();
        assertEquals(
                0,
                CommandRun.of("store", "put", "--store", store, source().toString())
                        .exitCode());
        try (DatagramSocket port = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            final String address = "127.0.0.1:" + port.getLocalPort();
            for (final CommandRun run : List.of(
                    CommandRun.of(
                            "receive",
                            "--listen",
                            address,
                            "--into",
                            folder.resolve("in").toString()),
                    CommandRun.of("store", "serve", "--listen", address, "--store", store),
                    CommandRun.of(
                            "link",
                            "source",
                            "--listen",
                            address,
                            folder.resolve("journal").toString()))) {
                assertEquals(1, run.exitCode());
                assertEquals(1, run.err().lines().count(), run.err());
                assertTrue(run.err().startsWith("venation: cannot listen at " + address + ": "), run.err());
                assertTrue(run.err().contains("--listen"), run.err());
                assertFalse(run.err().contains("aeron"), run.err());
            }
        }
    }
}
