package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.Kernels;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StoreSpaceTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFreeFramesThatNoTransferAndNoRootNeeds(final boolean hasRoot) throws IOException {
        try (MappedFrameStore store =
                        MappedFrameStore.open(folder, Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE);
                Arena arena = Arena.ofConfined()) {
            final StoreSpace space = new StoreSpace(store);
            space.enter();
            space.enter();
            final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
            store.put(
                    frame,
                    LatticeFrame.LENGTH,
                    1,
                    arena.allocate(32, Long.BYTES).address());
            if (hasRoot) {
                space.rooted();
            }
            space.full();
            space.leave();
            assertEquals(1, store.frameCount(), "another transfer may need it");
            space.leave();
            assertEquals(hasRoot ? 1 : 0, store.frameCount());
        }
    }
}
