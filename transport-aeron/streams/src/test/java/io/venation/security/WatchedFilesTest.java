package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.security.internal.WatchedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the layout of a Kubernetes Secret: each file is a link into a linked directory, which an update replaces. */
final class WatchedFilesTest {
    private final List<String> log = new ArrayList<>();

    @TempDir
    private Path folder;

    private Path file;
    private WatchedFiles<Integer> number;

    @BeforeEach
    void start() throws IOException {
        update("1");
        file = Files.createSymbolicLink(folder.resolve("number"), Path.of("..data/number"));
        number = watch(List.of(file));
    }

    /** The number is a grant, and 0 is none. */
    private WatchedFiles<Integer> watch(final List<Path> files) throws IOException {
        return new WatchedFiles<>(
                files,
                () -> Integer.valueOf(Files.readString(file)),
                (last, lines) ->
                        lines.apply(file).stream().anyMatch(line -> line.text().equals(last.toString())) ? last : 0);
    }

    private void update(final String text) throws IOException {
        final Path version = Files.createTempDirectory(folder, "..");
        Files.writeString(version.resolve("number"), text);
        Files.move(
                Files.createSymbolicLink(folder.resolve("..new"), version),
                folder.resolve("..data"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private List<String> poll(final int count) {
        for (int i = 1; i < count; i++) {
            number.poll(Instant.EPOCH, log::add);
        }
        return number.poll(Instant.EPOCH, log::add);
    }

    @Test
    void shouldUseOnlyContentsThatHaveStoppedChanging() throws IOException {
        update("2");
        poll(1);
        Files.writeString(file, "23");
        poll(1);
        assertEquals(1, number.get());
        poll(3);
        assertEquals(23, number.get());
        assertEquals(List.of("read again: " + file), log);
    }

    @Test
    void shouldKeepTheLastValueAndWarnWhileTheFileIsCutOffOrMissing() throws IOException {
        update("two");
        assertTrue(poll(3).getFirst().contains("two"));
        Files.delete(file.toRealPath());
        assertTrue(poll(2).getFirst().contains(file + ": is missing"));
        assertEquals(1, number.get());
        update("1");
        assertEquals(List.of(), poll(2));
    }

    @Test
    void shouldKeepOnlyTheGrantsThatAreStillInAnInvalidFile() throws IOException {
        update("1\ntwo\n");
        assertEquals(1, poll(2).size());
        assertEquals(1, number.get());
        update("two\n");
        poll(2);
        assertEquals(0, number.get());
        update("1\ntwo\n");
        poll(2);
        assertEquals(0, number.get());
        update("1");
        assertEquals(List.of(), poll(2));
        assertEquals(1, number.get());
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "tw"})
    void shouldWithdrawAGrantIfAReplacementDoesNotEnd(final String text) throws IOException {
        if (text == null) {
            Files.delete(file.toRealPath());
        } else {
            update(text);
        }
        final Instant start = Instant.EPOCH.plusSeconds(60);
        number.poll(start, log::add);
        number.poll(start.plusMillis(2_999), log::add);
        assertEquals(1, number.get());
        assertEquals(1, number.poll(start.plusSeconds(3), log::add).size());
        assertEquals(0, number.get());
    }

    @Test
    void shouldWithdrawAGrantIfAnotherFileCannotBeReadAgain() throws IOException {
        number = watch(List.of(file, Path.of("/dev/null")));
        update("2\n");
        assertTrue(poll(2).getFirst().contains("one is a pipe"));
        assertEquals(0, number.get());
    }
}
