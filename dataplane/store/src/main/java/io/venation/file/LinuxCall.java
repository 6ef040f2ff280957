package io.venation.file;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/**
 * Calls functions of the C library on 64-bit Linux through one method handle, because each further one delays the start of a command. Each
 * thread has its own instance, with memory for the arguments.
 */
final class LinuxCall {
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG),
                    Linker.Option.captureCallState("errno"));
    private static final ThreadLocal<LinuxCall> INSTANCES = ThreadLocal.withInitial(LinuxCall::new);
    private static final int STRUCT_LENGTH = 256;
    private static final int NAME_LENGTH = RawPath.LENGTH_LIMIT + 1;

    private final MemorySegment state = SystemCall.state(Arena.ofAuto());
    private final ByteBuffer memory =
            ByteBuffer.allocateDirect(STRUCT_LENGTH + 2 * NAME_LENGTH).order(ByteOrder.nativeOrder());
    private final long address = MemorySegment.ofBuffer(memory).address();

    private LinuxCall() {}

    static LinuxCall get() {
        return INSTANCES.get();
    }

    static MemorySegment find(final String name) {
        return Linker.nativeLinker().defaultLookup().findOrThrow(name);
    }

    /** Returns memory for a structure of up to 256 bytes. */
    ByteBuffer struct() {
        return memory;
    }

    long structAddress() {
        return address;
    }

    /** Returns the address of a name as C string number 0 or 1. Null gives the empty string. */
    long name(final int index, final Path name) {
        return text(index, name == null ? new byte[0] : RawPath.name(name));
    }

    long text(final int index, final byte[] bytes) {
        final int offset = STRUCT_LENGTH + index * NAME_LENGTH;
        memory.put(offset, bytes).put(offset + bytes.length, (byte) 0);
        return address + offset;
    }

    /** Returns the result of a function, or −errno. The function ignores surplus arguments. */
    int call(final MemorySegment function, final long a, final long b, final long c, final long d, final long e) {
        try {
            final int result = (int) CALL.invokeExact(function, state, a, b, c, d, e);
            return result >= 0 ? result : -SystemCall.errno(state);
        } catch (final RuntimeException | Error error) {
            throw error;
        } catch (final Throwable error) {
            throw new AssertionError(error);
        }
    }

    static void require(final int result) throws IOException {
        if (result < 0) {
            throw new FileSystemException(null, null, SystemCall.text(-result));
        }
    }
}
