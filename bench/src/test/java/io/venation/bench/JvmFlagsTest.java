package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.internal.trial.ReservedPorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs programs with only the flags that docs/reference/jvm-flags.md gives for them. */
final class JvmFlagsTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (`.*?) \\| (.*) \\|$");
    private static final String STREAMS = "transport-aeron-streams";
    private static final String STORE = "dataplane-store";
    private static final String BLAKE3_OF_NOTHING = "af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262";

    @TempDir
    private Path folder;

    /** The code in the two cells of a row of a table. */
    private record Row(List<String> left, List<String> right) {}

    @ParameterizedTest
    @CsvSource({"G1, Using G1, false", "Z, Using The Z Garbage Collector, false", "G1, Using G1, true"})
    void shouldLeaveCollectorAndLoggingToTheApplication(
            final String collector, final String logged, final boolean usesFile) throws Exception {
        compileExampleOfGuide();
        final List<String> words = new ArrayList<>(List.of("-XX:+Use" + collector + "GC", "-Xlog:gc", "-Xmx256m"));
        words.addAll(
                usesFile
                        ? List.of("@" + ROOT.resolve(".config/jvm.options"))
                        : required(STREAMS).right());
        words.addAll(List.of("-cp", folder + File.pathSeparator + CLASS_PATH, "Example"));
        final String output = java(words);
        assertTrue(output.contains(logged) && output.contains("\n0: hello\n"), output);
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {false, true})
    void shouldWorkWithTheRequiredFlags(final boolean isModule) throws Exception {
        for (final Row row : table("Required flags")) {
            use(row.left(), row.right(), isModule);
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {false, true})
    void shouldWarnOnlyOfTheVectorApiWithTheOptionalFlags(final boolean isModule) throws Exception {
        final List<String> flags = new ArrayList<>(required(STORE).right());
        table("Optional flags").forEach(row -> flags.addAll(row.left()));
        final List<String> artifacts = table("Required flags").stream()
                .flatMap(row -> row.left().stream())
                .toList();
        assertEquals(
                List.of("WARNING: Using incubator modules: jdk.incubator.vector"),
                use(artifacts, flags, isModule)
                        .lines()
                        .filter(line -> line.startsWith("WARNING"))
                        .toList());
    }

    /** Aeron itself runs with these two flags. */
    @Test
    void shouldStreamAndLinkWithAnExportAndWithoutUnsafe() throws Exception {
        use(
                required(STREAMS).left(),
                List.of(
                        "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=deny"),
                false);
    }

    /** Runs {@link ArtifactUses}, checks its results, and returns its output. */
    private String use(final List<String> artifacts, final List<String> flags, final boolean isModule)
            throws Exception {
        final List<String> words = new ArrayList<>(List.of("-Dvenation.line.loopback=true")); // as between machines
        if (isModule) {
            words.add(code(section("Module path")).getFirst());
            for (final String flag : flags) {
                words.add(forModules(flag));
            }
            words.addAll(List.of("-p", modulePath(), "-m", "application/" + ArtifactUses.class.getName()));
        } else {
            words.addAll(flags);
            words.addAll(List.of("-cp", CLASS_PATH, ArtifactUses.class.getName()));
        }
        try (ReservedPorts ports = new ReservedPorts(0)) {
            words.addAll(List.of(folder.toString(), Integer.toString(ports.first())));
        }
        words.addAll(artifacts);
        final String output = java(words);
        for (final String artifact : artifacts) {
            final String result = artifact.equals("hashing") ? BLAKE3_OF_NOTHING : "hello";
            assertTrue(output.contains(artifact + ": " + result + "\n"), output);
        }
        return output;
    }

    private static String forModules(final String flag) throws IOException {
        return table("Module path").stream()
                .filter(row -> flag.contains(row.left().getFirst()))
                .map(row -> flag.replace("ALL-UNNAMED", row.right().getFirst()))
                .findFirst()
                .orElse(flag);
    }

    private String modulePath() throws IOException {
        final Path jar = folder.resolve("application.jar");
        final String name = ArtifactUses.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                InputStream in = ArtifactUses.class.getResourceAsStream("/" + name)) {
            out.putNextEntry(new JarEntry(name));
            in.transferTo(out);
        }
        return jar + File.pathSeparator + String.join(File.pathSeparator, EmbeddingTest.nestedModules());
    }

    private void compileExampleOfGuide() throws IOException {
        final Matcher example = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(ROOT.resolve("docs/guides/embedding.md")));
        assertTrue(example.find());
        final Path source = Files.writeString(folder.resolve("Example.java"), """
                import static java.lang.System.out;
                import io.venation.aeron.*;
                import io.venation.message.*;
                import org.agrona.concurrent.UnsafeBuffer;

                void main() throws Exception { %s }
                """.formatted(example.group(1)));
        final ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertEquals(0, javac.run(System.out, System.err, "-cp", CLASS_PATH, source.toString()));
    }

    private String java(final List<String> words) throws Exception {
        final List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1"));
        command.addAll(words);
        final Path log = folder.resolve("log");
        final Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            final boolean hasEnded = process.waitFor(3, TimeUnit.MINUTES);
            final String output = Files.readString(log);
            assertTrue(hasEnded && process.exitValue() == 0, output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    private static Row required(final String artifact) throws IOException {
        return table("Required flags").stream()
                .filter(row -> row.left().contains(artifact))
                .findFirst()
                .orElseThrow();
    }

    private static List<Row> table(final String heading) throws IOException {
        final List<Row> rows = ROW.matcher(section(heading))
                .results()
                .map(row -> new Row(code(row.group(1)), code(row.group(2))))
                .toList();
        assertFalse(rows.isEmpty(), heading);
        return rows;
    }

    private static String section(final String heading) throws IOException {
        return Stream.of(Files.readString(ROOT.resolve("docs/reference/jvm-flags.md"))
                        .split("\n## "))
                .filter(section -> section.startsWith(heading))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> code(final String text) {
        return CODE.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
