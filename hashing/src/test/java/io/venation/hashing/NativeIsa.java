package io.venation.hashing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.nativehash.internal.NativeHash;
import io.venation.nativehash.internal.NativeLibrary;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Names an instruction set of the native kernels, and selects it for a test. The selection applies to the whole JVM.
 * Tests that use it must therefore run isolated, and restore the previous selection.
 *
 * @param number one of the {@code NativeHash.ISA_*} constants.
 */
record NativeIsa(int number) {
    private static final int AT_START = NativeLibrary.isAvailable() ? NativeHash.isa() : NativeHash.ISA_PORTABLE;

    /**
     * Returns all instruction sets that this machine supports. If the library is not available, returns only the
     * portable one.
     */
    static List<NativeIsa> all() {
        final int supported = NativeLibrary.isAvailable() ? NativeHash.supportedIsas() : 1 << NativeHash.ISA_PORTABLE;
        return IntStream.range(0, Integer.SIZE)
                .filter(number -> (supported & 1 << number) != 0)
                .mapToObj(NativeIsa::new)
                .toList();
    }

    /**
     * Selects this instruction set and creates its kernels. If the library is not available, skips the test, or fails
     * it if the build used {@code -Dnative=required}.
     */
    FrameKernels select() {
        if (!"required".equals(System.getProperty("venation.native.mode"))) {
            assumeTrue(
                    NativeLibrary.isAvailable(),
                    () -> "skipped, the native kernels are not available: " + NativeLibrary.unavailabilityCause());
        }
        NativeLibrary.ensureAvailable();
        assertEquals(NativeHash.OK, NativeHash.selectIsa(number), toString());
        final FrameKernels kernels = new NativeFrameKernels();
        assertEquals(toString(), kernels.isa());
        return kernels;
    }

    static void restore() {
        if (NativeLibrary.isAvailable()) {
            NativeHash.selectIsa(AT_START);
        }
    }

    @Override
    public String toString() {
        return NativeLibrary.isaName(number);
    }
}
