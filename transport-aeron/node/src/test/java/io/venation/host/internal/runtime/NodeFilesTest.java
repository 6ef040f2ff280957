package io.venation.host.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the state of a protocol after a loss of power, and after damage. */
final class NodeFilesTest {
    private static final String NAME = "consensus";
    private static final int HEADER_LENGTH = NodeFiles.RECORD_HEADER_LENGTH;
    /** Without its last byte, this length is valid too. */
    private static final int LAST_LENGTH = 300;

    @TempDir
    private Path path;

    private NodeFiles directory;

    @BeforeEach
    void writeAStateAndTwoChanges() throws IOException {
        directory = new NodeFiles(path, new KeyDirectory(NodeFiles.keysIn(path), new char[0]));
        directory.state(NAME, new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10});
        directory.change(NAME, new byte[] {1, 2, 3, 4, 5}, HEADER_LENGTH + 10);
        final byte[] last = new byte[LAST_LENGTH];
        Arrays.fill(last, (byte) 1);
        directory.change(NAME, last, 2 * HEADER_LENGTH + 15);
    }

    private List<Integer> lengths() throws IOException {
        return directory.states(NAME).stream().map(state -> state.length).toList();
    }

    @Test
    void shouldIgnoreAnIncompleteChange() throws IOException {
        assertEquals(List.of(10, 5, LAST_LENGTH), lengths());
        final byte[] file = Files.readAllBytes(path.resolve(NAME));
        final int lastOffset = 2 * HEADER_LENGTH + 15;
        for (int end = lastOffset; end < file.length; end++) {
            Files.write(path.resolve(NAME), Arrays.copyOf(file, end));
            assertEquals(List.of(10, 5), lengths());
            Files.write(path.resolve(NAME), Arrays.copyOf(Arrays.copyOf(file, end), file.length));
            final List<Integer> expected = Arrays.equals(file, Files.readAllBytes(path.resolve(NAME)))
                    ? List.of(10, 5, LAST_LENGTH)
                    : List.of(10, 5);
            assertEquals(expected, lengths(), "the disk has " + end + " bytes, and zeroes");
        }
    }

    @Test
    void shouldRefuseADamagedStateOrChange() throws IOException {
        final byte[] file = Files.readAllBytes(path.resolve(NAME));
        for (int i = 0; i < 2 * HEADER_LENGTH + 15; i++) {
            final boolean isLengthOfChange = i >= HEADER_LENGTH + 10 && i < HEADER_LENGTH + 10 + Integer.BYTES;
            if (!isLengthOfChange) { // then it looks like an incomplete one
                final byte[] damaged = file.clone();
                damaged[i]++;
                Files.write(path.resolve(NAME), damaged);
                assertThrows(IOException.class, this::lengths, "byte " + i);
            }
        }
    }

    @Test
    void shouldReplaceAStateWithItsChanges() throws IOException {
        directory.state(NAME, new byte[] {7});
        assertEquals(List.of(1), lengths());
        assertArrayEquals(new byte[] {7}, directory.state(NAME));
    }
}
