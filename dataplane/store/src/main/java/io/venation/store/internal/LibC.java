package io.venation.store.internal;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Calls functions of the C library on a 64-bit system. All share one method handle, because each further one delays the start of a
 * command. A function ignores surplus arguments. Any thread.
 */
public final class LibC {
    /** Arm and Power have different numbers for two flags of open(2) on Linux. */
    private static final boolean HAS_OWN_NUMBERS = System.getProperty("os.arch").matches("aarch64|arm.*|ppc.*");

    public static final int O_DIRECTORY = HAS_OWN_NUMBERS ? 040000 : 0200000;
    public static final int O_NOFOLLOW = HAS_OWN_NUMBERS ? 0100000 : 0400000;
    public static final int O_CLOEXEC = 02000000;
    public static final int O_PATH = 010000000;

    private static final int ARGUMENT_COUNT = 6;
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            Collections.nCopies(ARGUMENT_COUNT, ValueLayout.JAVA_LONG)
                                    .toArray(new MemoryLayout[0])),
                    Linker.Option.captureCallState("errno"));
    private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO_OFFSET = STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
    private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();

    private LibC() {}

    /** Returns whether the library has a function. */
    public static boolean has(final String name) {
        return FUNCTIONS.containsKey(name)
                || Linker.nativeLinker().defaultLookup().find(name).isPresent();
    }

    /** Allocates the memory in which a call receives errno. */
    public static MemorySegment state(final Arena arena) {
        return arena.allocate(STATE);
    }

    /**
     * Calls a function that returns an int. Returns its result, or −errno.
     *
     * @param arguments each is a number, the {@code byte[]} of a C string, or a segment of the heap, which the function can change.
     */
    public static int call(final String name, final Object... arguments) {
        try (Arena arena = Arena.ofConfined()) {
            final long[] values = new long[ARGUMENT_COUNT];
            final MemorySegment[] copies = new MemorySegment[ARGUMENT_COUNT];
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof final Number number) {
                    values[i] = number.longValue();
                } else {
                    final MemorySegment bytes = arguments[i] instanceof final byte[] text
                            ? MemorySegment.ofArray(text)
                            : (MemorySegment) arguments[i];
                    copies[i] = arena.allocate(bytes.byteSize() + 1, Long.BYTES).copyFrom(bytes);
                    values[i] = copies[i].address();
                }
            }
            final int result = call(state(arena), name, values);
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof final MemorySegment output) {
                    MemorySegment.copy(copies[i], 0, output, 0, output.byteSize());
                }
            }
            return result;
        }
    }

    /** Does the same for a caller that has its own native memory, with a {@link #state} and six numbers or addresses. */
    public static int call(final MemorySegment state, final String name, final long[] values) {
        final int result = (int) invoke(state, name, values);
        return result >= 0 ? result : -state.get(ValueLayout.JAVA_INT, ERRNO_OFFSET);
    }

    private static long invoke(final MemorySegment state, final String name, final long[] values) {
        final MemorySegment function = FUNCTIONS.computeIfAbsent(
                name, key -> Linker.nativeLinker().defaultLookup().findOrThrow(key));
        try {
            return (long)
                    CALL.invokeExact(function, state, values[0], values[1], values[2], values[3], values[4], values[5]);
        } catch (final RuntimeException | Error e) {
            throw e;
        } catch (final Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the result of a call, or throws its error. The path is for the exception, and can be null. */
    public static int require(final int result, final Path path) throws FileSystemException {
        if (result < 0) {
            throw new FileSystemException(path == null ? null : path.toString(), null, text(-result));
        }
        return result;
    }

    /** Returns the translated text for an errno, which the exceptions of the JDK also contain. */
    public static String text(final int errno) {
        try (Arena arena = Arena.ofConfined()) {
            final long address = invoke(state(arena), "strerror", new long[] {errno, 0, 0, 0, 0, 0});
            // getString supports only a few encodings
            final String bytes = MemorySegment.ofAddress(address)
                    .reinterpret(Integer.MAX_VALUE)
                    .getString(0, StandardCharsets.ISO_8859_1);
            return new String(
                    bytes.getBytes(StandardCharsets.ISO_8859_1),
                    Charset.forName(System.getProperty("native.encoding"), StandardCharsets.UTF_8));
        }
    }
}
