package io.venation.transfer;

import io.venation.file.internal.target.FileTreeRestorer;
import io.venation.hashing.Kernels;
import io.venation.object.DirectoryLimits;
import io.venation.object.DirectoryReader;
import io.venation.object.ObjectReader;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.OptionalInt;

/** Helps tests to store and restore objects. */
final class StoreFolder {
    private StoreFolder() {}

    static MappedFrameStore open(final Path directory) throws IOException {
        return open(directory, TestLink.SUITE);
    }

    static MappedFrameStore open(final Path directory, final Suite suite) throws IOException {
        return open(directory, StoreOptions.DEFAULT.withSuite(suite).withSegmentSlots(256));
    }

    static MappedFrameStore open(final Path directory, final StoreOptions options) throws IOException {
        return MappedFrameStore.open(directory, Kernels.select(), options, new StoreListener() {});
    }

    /** Restores an object as a file or file tree. */
    static void restore(final FrameSource frames, final Digest root, final boolean isDirectory, final Path target) {
        final var hash = TestLink.SUITE.digestAlgorithm();
        final FileTreeRestorer restorer = new FileTreeRestorer(
                ObjectReader.verifying(frames, Kernels.select(), hash),
                DirectoryReader.verifying(frames, Kernels.select(), hash),
                DirectoryLimits.DEFAULT,
                bytes -> {},
                _ -> {});
        if (isDirectory) {
            restorer.restoreDirectory(root, OptionalInt.empty(), target);
        } else {
            restorer.restoreFile(root, OptionalInt.empty(), target);
        }
    }

    static long frame(final FrameSource frames, final Digest address) {
        try (Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(32, Long.BYTES).address();
            address.write(digest);
            return frames.get(digest);
        }
    }
}
