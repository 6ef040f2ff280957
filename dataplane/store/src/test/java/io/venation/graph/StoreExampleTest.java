package io.venation.graph;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreExampleTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));

    @TempDir
    private Path directory;

    @Test
    void shouldReadTheStoredBytes() throws Exception {
        final byte[] content = new byte[100_000];
        new Random(3).nextBytes(content);
        assertEquals(ByteBuffer.wrap(content), StoreExample.storedAndRead(directory.resolve("store"), content));
    }

    @Test
    void shouldPinAndUnpinADigest() throws Exception {
        try (MappedFrameStore store =
                MappedFrameStore.open(directory, Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE)) {
            final ObjectWriter writer = new ObjectWriter(store);
            writer.write(new byte[] {1}, 0, 1);
            final Digest root = writer.finish();
            assertFalse(store.pin(new Digest(1, 2, 3, 4)));
            assertTrue(store.pin(root));
            assertTrue(store.unpin(root));
            assertFalse(store.unpin(root));
        }
    }

    @Test
    void shouldShowTheExampleThatCompiles() throws Exception {
        final String source = Files.readString(Path.of("src/test/java/io/venation/graph/StoreExample.java"));
        final Matcher shown = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(ROOT.resolve("docs/guides/store.md")));
        assertTrue(shown.find());
        final String compiled = source.substring(source.indexOf("// begin\n") + 9, source.indexOf("        // end"));
        assertEquals(
                compiled.stripTrailing().stripIndent().strip(), shown.group(1).strip());
    }
}
