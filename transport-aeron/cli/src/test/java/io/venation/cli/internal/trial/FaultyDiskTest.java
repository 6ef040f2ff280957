package io.venation.cli.internal.trial;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages files, and reads the remedies for them. */
final class FaultyDiskTest {
    @Test
    void shouldHitTheOnlyByteInUse(@TempDir final Path node, @TempDir final Path copies) throws IOException {
        final Random random = new Random(1);
        final byte[] intact = new byte[1 << 20];
        intact[700_001] = 42;
        final Path file = Files.write(node.resolve("segment"), intact);
        final FaultyDisk disk = new FaultyDisk(node, copies, Files.writeString(node.resolve("log"), "x")::equals);
        assertEquals(List.of(file), disk.files());
        disk.backUp(random);
        assertNull(disk.damage(file, DiskFault.OLDER, random), "an equal copy is no fault");
        for (final DiskFault fault : List.of(DiskFault.FLIP, DiskFault.ZERO, DiskFault.TRUNCATE)) {
            disk.damage(file, fault, random);
            assertEquals(700_001, Arrays.mismatch(intact, Files.readAllBytes(file)));
            assertEquals("segment is an older copy", disk.damage(file, DiskFault.OLDER, random));
            assertArrayEquals(intact, Files.readAllBytes(file));
        }
        disk.damage(file, DiskFault.DELETE, random);
        assertFalse(Files.exists(file));
    }

    @Test
    void shouldAcceptOnlyAHaltWithFileAndRemedy() {
        final Path node = Path.of("/n");
        final Path file = node.resolve("epochs");
        assertEquals(
                new Remedy(Remedy.Action.NEW_NODE, file),
                Remedy.parse("/n/epochs: is damaged. Delete /n, and join", node, Set.of(file)));
        assertNull(Remedy.parse("/n/epochs: is damaged", node, Set.of(file)));
        assertNull(Remedy.parse("/n: is damaged. Delete /n, and join", node, Set.of(file)));
    }
}
