package io.venation.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.security.KeyDirectory;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the example of docs/guides/ledger.md, in which an application is a node. */
@Timeout(120)
final class NodeExampleTest {
    private static final int PORT_COUNT = 5;

    @TempDir
    private Path folder;

    public static void main(final String[] args) throws Exception {
        putAndGet(Path.of(args[0]), "127.0.0.1:0");
    }

    private static String putAndGet(final Path path, final String hostPort) throws Exception {
        // begin
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(path), new char[0]); // no password
        final NodeContext context = new NodeContext(new NodeDirectory(path, keys));
        try (VenationNode node = VenationNode.launch(context.listen(hostPort).ledger())) {
            final ClusterLedger ledger = node.ledger();
            final byte[] key = "colour".getBytes(UTF_8);
            final byte[] put = OrderedMap.put(key, "green".getBytes(UTF_8));
            final CompletableFuture<Outcome> done = new CompletableFuture<>();
            ledger.submit(new UnsafeBuffer(put), 0, put.length, true, done::complete); // true: with a receipt
            final Outcome outcome = done.get(60, TimeUnit.SECONDS);
            final CertifiedMap map = ledger.map(outcome.receipt().state()); // contains the put
            return new String(map.get(key), UTF_8);
        }
        // end
    }

    @Test
    void shouldReadItsOwnPut() throws Exception {
        assertEquals("green", putAndGet(folder, "127.0.0.1:" + FreePort.find(PORT_COUNT)));
    }

    @ParameterizedTest
    @CsvSource({
        "aeron-cluster, needs the libraries io.aeron:aeron-cluster",
        "chronicle-, needs the library net.openhft:chronicle-bytes",
        "no such library, --add-opens=java.base/jdk.internal.misc"
    })
    @Tag("nightly")
    void shouldNameWhatIsMissingBeforeItFoundsANetwork(final String omitted, final String message) throws Exception {
        final String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        final String classPath = Arrays.stream(all.split(File.pathSeparator))
                .filter(entry -> !entry.contains(omitted))
                .collect(Collectors.joining(File.pathSeparator));
        final Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        final Path path = folder.resolve("node");
        final Process process = new ProcessBuilder(
                        java.toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        classPath,
                        NodeExampleTest.class.getName(),
                        path.toString())
                .redirectErrorStream(true)
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(1, process.waitFor(), output);
        assertTrue(output.contains(message), output);
        assertFalse(Files.exists(path));
    }

    @Test
    void shouldShowTheExampleThatCompiles() throws Exception {
        final Path root = Path.of(System.getProperty("venation.root"));
        final String source = Files.readString(Path.of("src/test/java/io/venation/host/NodeExampleTest.java"));
        final String compiled = source.substring(source.indexOf("// begin\n") + 9, source.indexOf("        // end"));
        assertTrue(Files.readString(root.resolve("docs/guides/ledger.md"))
                .contains("```java\n" + compiled.stripTrailing().stripIndent() + "\n```"));
    }
}
