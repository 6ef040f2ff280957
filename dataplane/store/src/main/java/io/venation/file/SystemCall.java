package io.venation.file;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** Calls functions of the C library for which the JDK has no method. They return an int and set errno. Any thread. */
final class SystemCall {
    private static final Linker LINKER = Linker.nativeLinker();
    private static final StructLayout STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO_OFFSET = STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

    private SystemCall() {}

    /**
     * Finds a function.
     *
     * @param name      of the function.
     * @param arguments layouts of its arguments.
     * @return a handle that takes {@link #state} before the arguments.
     */
    static MethodHandle of(final String name, final MemoryLayout... arguments) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments),
                Linker.Option.captureCallState("errno"));
    }

    static MemorySegment state(final Arena arena) {
        return arena.allocate(STATE);
    }

    static MemorySegment terminated(final Arena arena, final byte[] bytes) {
        final MemorySegment segment = arena.allocate(bytes.length + 1L);
        MemorySegment.copy(bytes, 0, segment, ValueLayout.JAVA_BYTE, 0, bytes.length);
        return segment;
    }

    /** Returns an exception with the system's text for errno. */
    static IOException failure(final MemorySegment state, final Path path) {
        return new FileSystemException(path.toString(), null, text(errno(state)));
    }

    static int errno(final MemorySegment state) {
        return state.get(ValueLayout.JAVA_INT, ERRNO_OFFSET);
    }

    static String text(final int errno) {
        return Errors.text(errno);
    }

    /** Linked only when the first call fails. */
    private static final class Errors {
        private static final MethodHandle STRERROR = LINKER.downcallHandle(
                LINKER.defaultLookup().findOrThrow("strerror"),
                FunctionDescriptor.of(
                        ValueLayout.ADDRESS.withTargetLayout(
                                MemoryLayout.sequenceLayout(Long.MAX_VALUE, ValueLayout.JAVA_BYTE)),
                        ValueLayout.JAVA_INT));

        static String text(final int errno) {
            try {
                return ((MemorySegment) STRERROR.invokeExact(errno)).getString(0);
            } catch (final RuntimeException | Error e) {
                throw e;
            } catch (final Throwable e) {
                throw new AssertionError(e);
            }
        }
    }
}
