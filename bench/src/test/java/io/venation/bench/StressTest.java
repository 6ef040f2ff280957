package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs all {@code *Stress} classes with jcstress, in separate JVMs. The report is in {@code target/jcstress}.
 *
 * <p>By default, each test runs only briefly. Set {@code venation.stress.options} for a longer run. A forbidden outcome
 * is always a bug, even if it is rare.
 */
@Tag("slow")
final class StressTest {
    private static final String OPTIONS = System.getProperty(
            "venation.stress.options", "-m sanity -f 1 -time 100 -sc false -af NONE -jvmArgs -XX:TieredStopAtLevel=1");

    @Test
    void shouldSeeNoForbiddenOutcome() throws IOException, InterruptedException {
        final Path directory = Files.createDirectories(Path.of("target", "jcstress"));
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("--"))
                .toList()); // jcstress passes them on to its own JVMs
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "org.openjdk.jcstress.Main"));
        command.addAll(List.of(OPTIONS.split(" ")));
        // few states at a time: jcstress does not know that each ring uses 128 KiB outside the heap
        command.addAll(List.of("-strideSize", "16", "-strideCount", "8", "-v"));
        final Path output = directory.toAbsolutePath().resolve("output.txt");
        final Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            final int exitCode = process.waitFor();
            final String said = Files.readString(output);
            assertEquals(0, exitCode, said);
            assertTrue(said.contains("RUN RESULTS:") && !said.contains("[SKIPPED]"), said);
        } finally {
            process.destroyForcibly();
        }
    }
}
