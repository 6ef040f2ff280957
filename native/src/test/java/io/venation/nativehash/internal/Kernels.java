package io.venation.nativehash.internal;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Checks that the native kernels are available. Tests that need them call this first. */
final class Kernels {
    private Kernels() {}

    /**
     * Skips the test if the build was allowed to omit the kernels ({@code -Dnative=off}, or no compiler). Fails the
     * test if the kernels should be available and are not.
     */
    static void required() {
        final String mode = System.getProperty("native", "auto");
        if (mode.equals("required")
                || NativeLibrary.class.getResource(NativeLibrary.FOLDER + NativeLibrary.resource()) != null) {
            NativeLibrary.ensureAvailable();
        }
        assumeTrue(
                NativeLibrary.isAvailable(),
                () -> "skipped, -Dnative=" + mode + ": "
                        + NativeLibrary.unavailabilityCause().getMessage());
    }
}
