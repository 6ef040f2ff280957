package io.venation.store;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Makes holes in files, with fallocate(2) and {@code FALLOC_FL_PUNCH_HOLE} on Linux. On other systems, and on file
 * systems without holes, it does nothing. Any thread.
 */
final class FileHole {
    private static final int O_RDWR = 2;
    private static final int KEEP_SIZE_AND_PUNCH_HOLE = 1 | 2;

    private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
    private static final MethodHandle OPEN =
            handle("open", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
    private static final MethodHandle FALLOCATE = handle(
            "fallocate",
            FunctionDescriptor.of(
                    ValueLayout.JAVA_INT,
                    ValueLayout.JAVA_INT,
                    ValueLayout.JAVA_INT,
                    ValueLayout.JAVA_LONG,
                    ValueLayout.JAVA_LONG));
    private static final MethodHandle CLOSE =
            handle("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private FileHole() {}

    private static MethodHandle handle(final String name, final FunctionDescriptor type) {
        final Linker linker = Linker.nativeLinker();
        return linker.defaultLookup()
                .find(name)
                .map(symbol -> linker.downcallHandle(symbol, type))
                .orElse(null);
    }

    /** Frees the space of a range of a file. The range then reads as zeroes. Returns false if that is not possible. */
    static boolean punch(final Path path, final long offset, final long length) {
        if (!IS_LINUX || FALLOCATE == null) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            final int file = (int) OPEN.invokeExact(arena.allocateFrom(path.toString()), O_RDWR);
            if (file < 0) {
                return false;
            }
            final int result = (int) FALLOCATE.invokeExact(file, KEEP_SIZE_AND_PUNCH_HOLE, offset, length);
            final int _ = (int) CLOSE.invokeExact(file);
            return result == 0;
        } catch (final RuntimeException | Error e) {
            throw e;
        } catch (final Throwable e) {
            throw new AssertionError(e);
        }
    }
}
