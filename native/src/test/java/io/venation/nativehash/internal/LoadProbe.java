package io.venation.nativehash.internal;

/**
 * Main class of a child process. Prints the selected instruction set, or the reason why the kernels are not available.
 */
final class LoadProbe {
    private LoadProbe() {}

    public static void main(final String[] args) {
        final Throwable cause = NativeLibrary.unavailabilityCause();
        System.out.println(cause == null ? NativeLibrary.isaName(NativeHash.isa()) : cause.getMessage());
    }
}
