package io.venation.cli;

import io.venation.hashing.Kernels;
import io.venation.store.StoreReader;
import io.venation.store.VerifyPolicy;
import java.io.IOException;
import java.nio.file.Path;

/** Counts the frames of a store to which another process writes or has written. */
public final class StoreFrames {
    private StoreFrames() {}

    public static long count(final Path directory) throws IOException {
        try (StoreReader reader = new StoreReader(directory, Kernels.select(), VerifyPolicy.NEVER)) {
            return reader.frameCount();
        } catch (final IOException | IllegalArgumentException e) {
            return 0; // the store does not exist yet
        }
    }
}
