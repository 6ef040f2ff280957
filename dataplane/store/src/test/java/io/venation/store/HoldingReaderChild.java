package io.venation.store;

import io.venation.frame.internal.OffHeap;
import io.venation.hashing.Kernels;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;

/** Keeps the address of a frame in a store, and prints the frame's first word at the start and for each line of input. */
final class HoldingReaderChild {
    private HoldingReaderChild() {}

    /** Argument: the directory of the store. */
    public static void main(final String[] arguments) throws Exception {
        final long[] view = {0};
        try (StoreReader reader = new StoreReader(Path.of(arguments[0]), Kernels.select(), VerifyPolicy.NEVER);
                BufferedReader input = new BufferedReader(new InputStreamReader(System.in))) {
            reader.forEach((digest, receipt, frame) -> view[0] = frame);
            do {
                System.out.println(OffHeap.getU64(view[0]));
            } while (input.readLine() != null);
        }
    }
}
