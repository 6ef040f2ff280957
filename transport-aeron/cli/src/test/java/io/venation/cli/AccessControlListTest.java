package io.venation.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks the modes of copies whose sources have access control lists. */
@EnabledOnOs(OS.LINUX)
final class AccessControlListTest {
    @Test
    void shouldGrantNothingThatTheListDenies(@TempDir final Path work) throws Throwable {
        final Path source = Files.createDirectory(work.resolve("source"));
        setList(source, "775775");
        setList(Files.createFile(source.resolve("private")), "660660");
        setList(Files.createFile(source.resolve("without-user")), "604444");
        setList(Files.createFile(source.resolve("without-group")), "644044");
        setList(Files.createFile(source.resolve("masked")), "666646");
        setList(Files.createFile(source.resolve("public")), "644444");
        final String store = "--store=" + work.resolve("store");

        assertWarnings(5, "replicate", source.toString(), work + "/sent");
        assertWarnings(5, "snapshot", "create", "one", source.toString(), store);
        assertWarnings(0, "snapshot", "restore", "one", work + "/restored", store, "--keep-modes");

        final Map<String, Integer> modes = Map.of(
                "", 0755, "private", 0600, "without-user", 0600, "without-group", 0640, "masked", 0644, "public", 0644);
        for (final String copy : List.of("sent", "restored")) {
            for (final Map.Entry<String, Integer> expected : modes.entrySet()) {
                final Path path = work.resolve(copy, expected.getKey());
                assertEquals(expected.getValue(), (int) Files.getAttribute(path, "unix:mode") & 0777, path::toString);
            }
        }
    }

    private static void assertWarnings(final int count, final String... words) {
        final CommandRun run = CommandRun.of(words);
        assertEquals(0, run.exitCode(), run::toString);
        assertEquals(count, run.err().lines().count(), run::toString);
    }

    /** Sets the rights of the owner, a named user, the group, a named group, the mask and others, with one digit for each. */
    private static void setList(final Path path, final String rights) throws Throwable {
        final ByteBuffer list = ByteBuffer.allocate(4 + 8 * rights.length()).order(ByteOrder.LITTLE_ENDIAN);
        list.putInt(2);
        for (int i = 0; i < rights.length(); i++) {
            list.putShort((short) (1 << i))
                    .putShort((short) (rights.charAt(i) - '0'))
                    .putInt(1234);
        }
        final Linker linker = Linker.nativeLinker();
        try (Arena arena = Arena.ofConfined()) {
            final int result = (int) linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("setxattr"),
                            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT))
                    .invokeExact(
                            arena.allocateFrom(path.toString()),
                            arena.allocateFrom("system.posix_acl_access"),
                            arena.allocateFrom(JAVA_BYTE, list.array()),
                            (long) list.capacity(),
                            0);
            assumeTrue(result == 0, "the file system has no access control lists");
        }
    }
}
