package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class LowPriorityTest {
    /** Prints the niceness of the compiler and of the calling thread. */
    static final class Transfer {
        public static void main(final String[] args) throws IOException {
            LowPriority.lowerCompiler();
            LowPriority.lowerCompiler(); // a command that connects again starts another driver
            final Set<Integer> compilers = new TreeSet<>();
            try (var threads = Files.newDirectoryStream(Path.of("/proc/self/task"), LowPriority::isCompiler)) {
                for (final Path thread : threads) {
                    compilers.add(LowPriority.niceness(thread));
                }
            }
            System.out.print(compilers + " " + LowPriority.niceness(Path.of("/proc/thread-self")));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 15})
    @Tag("nightly")
    void shouldPutTheCompilerBelowTheCommand(final int added) throws Exception {
        final List<String> command = new ArrayList<>(List.of("nice", "-n", String.valueOf(added)));
        // One compiler thread of each kind, which lives as long as the JVM.
        command.addAll(TestJvm.java("-XX:+TieredCompilation", "-XX:CICompilerCount=2", Transfer.class.getName()));
        final Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        final int niceness = Math.min(19, LowPriority.niceness(Path.of("/proc/thread-self")) + added);
        assertEquals(
                "[" + Math.min(19, niceness + 10) + "] " + niceness,
                new String(process.getInputStream().readAllBytes()));
        assertEquals(0, process.waitFor());
    }
}
