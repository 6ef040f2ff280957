package io.venation.graph;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Contains the example of docs/guides/store.md: stores bytes and reads them back. */
final class StoreExample {
    private StoreExample() {}

    static ByteBuffer storedAndRead(final Path directory, final byte[] content) throws IOException {
        // begin
        final FrameKernels kernels = Kernels.select(); // for this thread only
        try (MappedFrameStore store =
                MappedFrameStore.open(directory, kernels, StoreOptions.DEFAULT, StoreListener.NONE)) {
            final ObjectWriter writer = new ObjectWriter(store);
            writer.write(content, 0, content.length); // for a file, pass its FileChannel
            final Digest root = writer.finish(); // identifies the content
            store.pin(root); // otherwise the next sweep frees the frames
            store.force(); // from now on, they survive a loss of power

            final ObjectReader reader = ObjectReader.verifying(store, kernels, Suite.DEFAULT.digestAlgorithm());
            reader.open(root);
            final ByteBuffer copy = ByteBuffer.allocateDirect((int) reader.length());
            reader.read(0, copy); // throws if a frame is damaged
            store.sweep(ReachableFrames::visit); // garbage collection
            return copy.flip();
        }
        // end
    }
}
