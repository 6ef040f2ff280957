package io.venation.nativehash.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class ProcessDirectoryTest {
    /** Prefix of the directory names of another process. */
    private static final String FOREIGN = "venation-1-0000000000001-";

    @TempDir
    private Path place;

    @Test
    void shouldMakeFreshDirectoriesForThisUserOnly() throws IOException {
        try (ProcessDirectory first = ProcessDirectory.create(place);
                ProcessDirectory second = ProcessDirectory.create(place)) {
            assertNotEquals(first.path(), second.path());
            assertEquals(place, first.path().getParent());
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(first.path())));
        }
        assertEquals(Set.of(), entries());
    }

    @Test
    void shouldDeleteWhatAKilledProcessLeft() throws Exception {
        final Process process = probe(1);
        final Path directory = path(process);
        ProcessDirectory.deleteDead(place);
        assertTrue(Files.exists(directory.resolve("folder/file")), "the directory of a running process is gone");

        process.destroyForcibly().waitFor();
        ProcessDirectory.deleteDead(place);
        assertEquals(Set.of(), entries());
    }

    @Test
    void shouldDeleteWhatAProcessLeftThatWasKilledAtTheVeryStart() throws IOException {
        directory(FOREIGN + 1);
        Files.createFile(directory(FOREIGN + 2).resolve(".alive"));
        ProcessDirectory.deleteDead(place);
        assertEquals(Set.of(), entries());
    }

    @Test
    void shouldNotDeleteDirectoriesOfProcessesThatStartAtTheSameTime() throws Exception {
        final List<Process> processes = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                processes.add(probe(300));
            }
            for (final Process process : processes) {
                assertTrue(Files.exists(path(process).resolve("folder/file")));
            }
        } finally {
            for (final Process process : processes) {
                process.destroyForcibly().waitFor();
            }
        }
        ProcessDirectory.deleteDead(place);
        assertEquals(Set.of(), entries());
    }

    @Test
    void shouldDeleteFromSeveralThreads() throws Exception {
        final Path left = directory(FOREIGN + 1);
        Files.createFile(left.resolve(".alive"));
        for (int i = 0; i < 5_000; i++) { // the first thread is still deleting when the others arrive
            Files.createFile(left.resolve("file" + i));
        }
        try (ExecutorService pool = Executors.newFixedThreadPool(4)) {
            final Callable<Object> delete = Executors.callable(() -> ProcessDirectory.deleteDead(place));
            for (final Future<Object> result : pool.invokeAll(Collections.nCopies(4, delete))) {
                result.get();
            }
        }
        assertEquals(Set.of(), entries());
    }

    @Test
    void shouldNotFollowLinks(@TempDir final Path elsewhere) throws IOException {
        final Path victim = Files.createDirectories(elsewhere.resolve("aeron"));
        Files.createFile(elsewhere.resolve(".alive"));
        Files.createFile(victim.resolve("file"));
        Files.setPosixFilePermissions(elsewhere, PosixFilePermissions.fromString("rwx------"));

        Files.createSymbolicLink(place.resolve(FOREIGN + 1), elsewhere);
        final Path left = directory(FOREIGN + 2);
        Files.createFile(left.resolve(".alive"));
        Files.createSymbolicLink(left.resolve("aeron"), victim);
        final Path linked = directory(FOREIGN + 3);
        Files.createSymbolicLink(linked.resolve(".alive"), elsewhere.resolve(".alive"));

        ProcessDirectory.deleteDead(place);
        assertTrue(Files.exists(victim.resolve("file")));
        assertTrue(Files.exists(elsewhere.resolve(".alive")));
        assertFalse(Files.exists(left), "a link in the directory has prevented its deletion");
        assertEquals(Set.of(FOREIGN + 1, FOREIGN + 3), entries());
    }

    @Test
    void shouldLeaveOtherDirectoriesAlone() throws IOException {
        final Set<String> names = Set.of("venation-store", "venation-2026-12-17", FOREIGN + 1, FOREIGN + 2);
        for (final String name : names) {
            Files.createFile(directory(name).resolve(name.endsWith("2") ? "file" : ".alive"));
        }
        Files.setPosixFilePermissions(place.resolve(FOREIGN + 1), PosixFilePermissions.fromString("rwxrwx---"));
        ProcessDirectory.deleteDead(place);
        assertEquals(names, entries());
    }

    @Test
    void shouldLeaveDirectoriesOfOtherUsersAlone() throws IOException {
        final Path directory = directory(FOREIGN + 1);
        Files.createFile(directory.resolve(".alive"));
        assumeTrue((int) Files.getAttribute(directory, "unix:uid") == 0, "skipped: only root can give files away");
        Files.setAttribute(directory, "unix:uid", 65_534);
        ProcessDirectory.deleteDead(place);
        assertEquals(Set.of(FOREIGN + 1), entries());
    }

    private Path directory(final String name) throws IOException {
        return Files.createDirectory(
                place.resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private Set<String> entries() throws IOException {
        try (var entries = Files.list(place)) {
            return entries.map(entry -> entry.getFileName().toString()).collect(Collectors.toSet());
        }
    }

    private Process probe(final int count) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        DirectoryProbe.class.getName(),
                        place.toString(),
                        String.valueOf(count))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Returns the last directory that a probe has created. */
    private static Path path(final Process probe) throws IOException {
        final String line = probe.inputReader().readLine();
        assertTrue(line != null, "the probe failed");
        return Path.of(line);
    }
}
