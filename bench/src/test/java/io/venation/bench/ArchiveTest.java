package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the archive that {@code mvn package -Pdist} makes: its size, its contents, and commands in a read-only directory. */
@Tag("slow")
final class ArchiveTest {
    /** Without the jars in {@code lib/kafka}, which have a limit of their own. */
    private static final long LENGTH_MAX = 25_000_000;

    private static final long KAFKA_LENGTH_MAX = 14_500_000;

    private static final Path TARGET = Path.of(System.getProperty("venation.root"), "transport-aeron", "target");

    @TempDir
    private Path directory;

    private Path product;

    @BeforeEach
    void unpack() throws Exception {
        final List<Path> archives = list(TARGET, ".tar.gz");
        assumeTrue(!archives.isEmpty(), "skipped: no archive; add -Pdist");
        assertEquals(1, archives.size(), archives::toString);
        run("tar", "xzf", archives.getFirst().toString());
        product = list(directory, "").getFirst();
        long kafkaLength = 0;
        for (final Path jar : list(product.resolve("lib/kafka"), ".jar")) {
            kafkaLength += Files.size(jar);
        }
        assertTrue(kafkaLength <= KAFKA_LENGTH_MAX, "lib/kafka");
        assertTrue(Files.size(archives.getFirst()) - kafkaLength <= LENGTH_MAX, archives::toString);
        run("chmod", "-R", "a-w", product.toString());
    }

    @Test
    void shouldRunFromAReadOnlyDirectory() throws Exception {
        final Path file = Files.createFile(directory.resolve("empty"));
        assertEquals(
                "af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262  empty\n",
                run(product + "/venation", "hash", "empty"));
        Files.writeString(file, "content");
        final String[] put = run(product + "/venation", "store", "put", "empty", "--store", "store")
                .split("\n");
        run(product + "/venation", "store", "get", put[put.length - 1], "copy", "--store", "store");
        assertEquals("content", Files.readString(directory.resolve("copy")));
    }

    @Test
    void shouldContainManualCompletionAndLicences() throws Exception {
        final String licences = Files.readString(product.resolve("THIRD-PARTY.txt"));
        for (final Path jar : jars()) {
            final String name = name(jar);
            final boolean isOwn = List.of("venation", "native", "hashing", "dataplane", "tuning")
                            .contains(name)
                    || name.startsWith("transport-aeron");
            assertTrue(isOwn || licences.contains(name), () -> "THIRD-PARTY.txt lacks " + name);
        }
        assertTrue(Files.readString(product.resolve("share/man/man1/venation-store-put.1"))
                .contains(".SH SYNOPSIS\n.nf\nvenation store put "));
        run("bash", "-n", product + "/share/bash-completion/completions/venation");
    }

    @Test
    void shouldListTheComponents() throws Exception {
        final Path sbom = product.resolve("sbom.json");
        assumeTrue(Files.exists(sbom), "skipped: Maven makes the list of components only online");
        final String components = Files.readString(sbom);
        for (final Path jar : jars()) {
            final String name = name(jar);
            assertTrue(
                    name.equals("venation") || components.contains("\"" + name + "\""),
                    () -> "sbom.json lacks " + name);
        }
    }

    private List<Path> jars() throws IOException {
        return Stream.concat(
                        list(product.resolve("lib"), ".jar").stream(),
                        list(product.resolve("lib/kafka"), ".jar").stream())
                .toList();
    }

    private static String name(final Path jar) {
        return jar.getFileName().toString().replaceFirst("-\\d.*|\\.jar", "");
    }

    private String run(final String... command) throws IOException, InterruptedException {
        final ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("XDG_CACHE_HOME", "/dev/null"); // the launcher writes its cache nowhere
        final Process process = builder.start();
        final String output = new String(process.getInputStream().readAllBytes());
        assertEquals(0, process.waitFor(), () -> Arrays.toString(command) + "\n" + output);
        return output;
    }

    private static List<Path> list(final Path folder, final String ending) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> entry.toString().endsWith(ending)).toList();
        }
    }
}
