package io.venation.aeron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import io.venation.receipt.Suite;
import io.venation.seal.RejectReason;
import io.venation.store.MemoryFrameStore;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the Java examples in the documents of commit dd52d43f. The expected results are those of that commit. */
@Timeout(180)
final class DeprecatedApiTest {
    @TempDir
    private Path folder;

    @Test
    void shouldCompileAndRunTheExamples() throws Exception {
        final List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
        for (final String name : List.of("EmbeddingExample.java", "PlaneExamples.java", "Examples.java")) {
            try (InputStream source = DeprecatedApiTest.class.getResourceAsStream("dd52d43f/" + name + ".txt")) {
                arguments.add(
                        Files.write(folder.resolve(name), source.readAllBytes()).toString());
            }
        }
        final ByteArrayOutputStream errors = new ByteArrayOutputStream();
        final int exitCode =
                ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, exitCode, errors.toString(UTF_8));

        try (URLClassLoader loader = new URLClassLoader(
                        new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
                MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), Suite.DEFAULT.digestAlgorithm())) {
            assertEquals(
                    List.of(
                            "16 verified, chain head e2bc95ca8b6879243f549b784e49b2b37392848f62e717078b8765698ba7de69",
                            "sum 4950",
                            "sum of workers 4950",
                            "mismatch -1",
                            "verified 1",
                            "at 64: not 12,448 bytes long",
                            "2 posts, typed map 246061a4dc9c7936f51f3d9bbc7733a82daeee9e5da67d3bb16086f7d80c383a"),
                    loader.loadClass("Examples")
                            .getMethod("run", Path.class, MemoryFrameStore.class)
                            .invoke(null, folder, store));
        }
    }

    /** Also fails if a new reason has no constant in the deprecated type. */
    @Test
    void shouldThrowIfAHandlerTakesNoRejections() {
        final FrameBlockHandler handler = _ -> {};
        for (final RejectReason reason : RejectReason.values()) {
            final String message = assertThrows(IllegalStateException.class, () -> handler.onRejected(64, reason))
                    .getMessage();
            assertTrue(message.startsWith("position=64: " + reason.sentence()), message);
        }
    }
}
