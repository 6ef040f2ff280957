package io.venation.file;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Calls symlink(2). The text of a link can contain any bytes. A {@link Path} cannot represent it, because it removes
 * repeated slashes. Any thread.
 */
final class SymbolicLink {
    private static final MethodHandle SYMLINK = SystemCall.of("symlink", ValueLayout.ADDRESS, ValueLayout.ADDRESS);

    private SymbolicLink() {}

    /**
     * Creates a symbolic link.
     *
     * @param link absolute path that does not exist.
     * @param text not empty, without NUL.
     * @throws IOException if the system refuses, with its reason.
     */
    static void create(final Path link, final byte[] text) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment state = SystemCall.state(arena);
            final int result = (int) SYMLINK.invokeExact(
                    state, SystemCall.terminated(arena, text), SystemCall.terminated(arena, RawPath.bytes(link)));
            if (result != 0) {
                throw SystemCall.failure(state, link);
            }
        } catch (final IOException | RuntimeException | Error e) {
            throw e;
        } catch (final Throwable e) {
            throw new AssertionError(e);
        }
    }
}
