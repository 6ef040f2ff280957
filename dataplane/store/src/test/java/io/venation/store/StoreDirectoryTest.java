package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StoreDirectoryTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldForceTheParentsOfANewStore(final boolean exists, @TempDir final Path folder) throws IOException {
        final Path top = folder.toRealPath();
        final Path store = top.resolve("a/b/store");
        if (exists) {
            Files.createDirectories(store);
        }
        assertTrue(open(store).include(top, top.resolve("a"), top.resolve("a/b"), store));
        assertFalse(open(store).include(top));
    }

    private static ForcedDirectories open(final Path store) throws IOException {
        final ForcedDirectories forced = new ForcedDirectories();
        MappedFrameStore.open(store, Kernels.select(), StoreOptions.DEFAULT, new StoreListener() {}, forced)
                .close();
        return forced;
    }
}
